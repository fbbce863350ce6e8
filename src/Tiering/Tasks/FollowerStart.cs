using KRaftSharp.Broker.Peers;
using KRaftSharp.Broker.Replication.Core;
using KRaftSharp.Broker.Replication.Fetching;
using KRaftSharp.Broker.Replication.Partitions;
using KRaftSharp.Log;
using KRaftSharp.Log.Remote;
using KRaftSharp.Log.Remote.Layout;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Tiering.Status;

namespace KRaftSharp.Tiering.Tasks;

/// <summary>One attempt to continue a follower's log after a remote segment (KIP-405, KIP-1023).</summary>
/// <remarks>
/// <para>Say the offsets 0 to 999 are only in the store, and a follower has a new disk. It should begin at 1000, and
/// not copy the history. But its log needs the leader epochs and the state of the producers up to that offset. The
/// follower reads both from the remote segment that ends at 999, as a <see cref="LogPrefix"/>, and then fetches from
/// the leader.</para>
/// <para>After an unclean election, the store can also have records that the leader has replaced, a lost branch. So a
/// segment is used only if its last epoch reaches at least as far in the leader's log. See
/// docs/internals/tiering.md.</para>
/// </remarks>
internal sealed class FollowerStart(FetchedPartition fetched, TierServices services, CancellationToken cancellation)
{
    private const long EarliestLocal = -4;

    private readonly Partition _partition = fetched.Partition;
    private readonly int _leaderId = fetched.Partition.View.LeaderId;
    private readonly long _logEnd = fetched.Partition.Log.FetchOffset;
    private readonly Dictionary<int, long> _epochEnds = [];

    private string Topic => _partition.TopicPartition.Topic;

    private int Index => _partition.TopicPartition.Partition;

    /// <summary>Returns false if the attempt should be repeated soon.</summary>
    /// <param name="skipsAll">True to skip also the tiered records that the leader still has on its disk.</param>
    /// <exception cref="ObjectStoreException">The store or the catalog failed, or lacks the segment.</exception>
    public async Task<bool> RunAsync(bool skipsAll)
    {
        if (await OffsetAtAsync(PeerMessages.Earliest) is not { } start
            || await OffsetAtAsync(EarliestLocal) is not { } localStart)
        {
            return false;
        }

        RemoteSegmentList listed = await services.Catalog.CatchUpAsync(_partition.TopicId, Index, cancellation);
        long minEnd = Math.Max(localStart - 1, Math.Max(start, _logEnd));
        foreach (RemoteSegment segment in listed.All
            .Where(one => one is { State: RemoteSegmentState.CopyFinished, Epochs.Count: > 0 }
                && one.EndOffset >= minEnd && (skipsAll || one.StartOffset < localStart))
            .OrderByDescending(static one => one.EndOffset))
        {
            if (await LeadersEndOfAsync(segment.Epochs[^1].Epoch) is not { } epochEnd)
            {
                return false;
            }

            // The store must also have all records from the leader's local start to the end of this segment. If it has
            // a gap there, the leader's disk has the only copy of those records, and the follower must not skip them.
            if (epochEnd > segment.EndOffset && await ReadPrefixAsync(segment, start) is var prefix
                && listed.In(prefix.Epochs, prefix.EndOffset).ReadableEnd(localStart) >= prefix.EndOffset)
            {
                return await services.OnStrandAsync(_partition, () => TryApply(prefix), mayFlush: true);
            }
        }

        return Math.Max(start, _logEnd) >= localStart ? true : throw new ObjectStoreException(
            ObjectStoreError.Missing,
            $"__remote_log_metadata lists no segment of the leader at offset {localStart - 1}");
    }

    private async Task<LogPrefix> ReadPrefixAsync(RemoteSegment segment, long logStart)
    {
        services.Stats.Add(Topic, TierCounter.BuildStateRequests);
        SegmentState state = await services.Segments.ReadStateAsync(segment, cancellation);
        return LogPrefix.TryParse(logStart, segment.EndOffset + 1, state.EpochFile, state.ProducerSnapshot)
            ?? throw services.Segments.Damaged(segment, "its producer snapshot or its leader epochs are not valid");
    }

    private bool TryApply(LogPrefix prefix)
    {
        PartitionLog log = _partition.Log;
        if (cancellation.IsCancellationRequested || fetched.IsAbandoned || !log.Options.IsTiered
            || _partition.View is not { Role: PartitionRole.Follower } view || view.LeaderEpoch != fetched.LeaderEpoch
            || log.FetchOffset != _logEnd || !log.TryStartAfter(prefix))
        {
            return false;
        }

        TierLogMessages.StartedFromTier(services.Logger, log.TopicPartition, prefix.EndOffset, prefix.LogStartOffset);
        return true;
    }

    private async Task<long?> OffsetAtAsync(long timestamp)
    {
        ListOffsetsRequest request = PeerMessages.ListOffsets([(Topic, Index)], timestamp, fetched.LeaderEpoch);
        request.ReplicaId = services.BrokerId;
        return await services.Brokers.SendAsync<ListOffsetsResponse>(_leaderId, request)
            is { Topics: [{ Partitions: [{ ErrorCode: ErrorCode.None, Offset: >= 0 and var offset }] }] }
                ? offset
                : null;
    }

    /// <summary>Returns the end of an epoch in the leader's log; -1 if it lacks the epoch; null after an error.
    /// </summary>
    private async Task<long?> LeadersEndOfAsync(int epoch)
    {
        if (_epochEnds.TryGetValue(epoch, out long known))
        {
            return known;
        }

        OffsetForLeaderEpochRequest.OffsetForLeaderPartition wanted = new()
        {
            Partition = Index,
            CurrentLeaderEpoch = fetched.LeaderEpoch,
            LeaderEpoch = epoch,
        };
        var response = await services.Brokers.SendAsync<OffsetForLeaderEpochResponse>(
            _leaderId,
            new OffsetForLeaderEpochRequest
            {
                ReplicaId = services.BrokerId,
                Topics = [new() { Topic = Topic, Partitions = [wanted] }],
            });
        if (response is not { Topics: [{ Partitions: [{ ErrorCode: ErrorCode.None } end] }] })
        {
            return null;
        }

        return _epochEnds[epoch] = end.LeaderEpoch == epoch ? end.EndOffset : -1;
    }
}
