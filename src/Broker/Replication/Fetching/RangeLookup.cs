using KRaftSharp.Broker.Replication.Partitions;
using KRaftSharp.Log;
using KRaftSharp.Log.Storage;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Topics;
using KRaftSharp.Quorum.Transport;

namespace KRaftSharp.Broker.Replication.Fetching;

/// <summary>Handles OFFSET_OUT_OF_RANGE by looking up the leader's offsets. Truncates a log that is ahead of the leader
/// (after an unclean election), and restarts one that ends before the leader's log start.</summary>
internal sealed class RangeLookup(
    FetchedPartition fetched, IRpcChannel channel, FetcherServices services, Action<FetchedPartition> ended)
{
    private const short MaxVersion = 11;
    private const long Latest = -1;
    private const long Earliest = -2;

    public void Start() => RequestOffset(Latest, latest =>
    {
        latest = Math.Min(latest, StartOfFutureEpoch());
        if (latest < fetched.Partition.Log.LogEndOffset)
        {
            Change(log => log.TruncateTo(fetched.Partition.Removals.CutFor(latest)), latest);
        }
        else
        {
            RequestOffset(Earliest, earliest =>
            {
                if (earliest > fetched.Partition.Log.FetchOffset)
                {
                    Change(log => log.TruncateFullyAndStartAt(earliest, earliest), earliest);
                }
                else
                {
                    ended(fetched);
                }
            });
        }
    });

    /// <summary>Returns the first offset of a leader epoch that is newer than the leader's own, or the maximum if the
    /// log has none. Such an epoch can only come from a corrupt batch that recovery has read. No leader would ever know
    /// it, so a replica outside the ISR truncates there.</summary>
    private long StartOfFutureEpoch() => fetched.Partition.View.Isr.Contains(services.Options.BrokerId)
        ? long.MaxValue
        : fetched.Partition.Log.Epochs.Entries.Where(entry => entry.Epoch > fetched.LeaderEpoch)
            .Select(static entry => entry.StartOffset).FirstOrDefault(long.MaxValue);

    private void RequestOffset(long timestamp, Action<long> found)
    {
        TopicPartition partition = fetched.Partition.TopicPartition;
        var request = new ListOffsetsRequest
        {
            ReplicaId = services.Options.BrokerId,
            Topics =
            [
                new ListOffsetsRequest.ListOffsetsTopic
                {
                    Name = partition.Topic,
                    Partitions =
                    [
                        new ListOffsetsRequest.ListOffsetsPartition
                        {
                            PartitionIndex = partition.Partition,
                            CurrentLeaderEpoch = fetched.LeaderEpoch,
                            Timestamp = timestamp,
                        },
                    ],
                },
            ],
        };
        TimeSpan timeout = TimeSpan.FromMilliseconds(services.Options.ReplicaSocketTimeoutMs);
        channel.Send(request, MaxVersion, timeout, response =>
        {
            using (response)
            {
                if (response.Response is ListOffsetsResponse { Topics: [{ Partitions: [{ } result] }] }
                    && result.ErrorCode == ErrorCode.None && result.Offset >= 0)
                {
                    found(result.Offset);
                    return;
                }
            }

            ended(fetched);
        });
    }

    private void Change(Action<PartitionLog> change, long offset) => fetched.Partition.PostFlushing(() =>
    {
        PartitionLog log = fetched.Partition.Log;
        ReplicaView view = fetched.Partition.View;
        try
        {
            if (!view.IsLeader && view.LeaderEpoch == fetched.LeaderEpoch && !fetched.IsAbandoned)
            {
                ReplicationLogMessages.ResetToLeaderRange(
                    services.Logger, log.TopicPartition, offset, log.LogEndOffset);
                change(log);
            }
        }
        catch (StorageException error) when (error.Kind == StorageErrorKind.Postponed)
        {
            // The log cannot be changed yet. The fetcher has already reported the leader's error. It gets that error
            // again with its next fetch, and so tries again.
        }
        catch (StorageException error)
        {
            services.OnStorageError(error);
        }

        if (services.Tier?.TrySkipAhead(fetched, ended) != true)
        {
            ended(fetched);
        }
    });
}
