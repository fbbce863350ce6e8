using KRaftSharp.Broker.Replication.Partitions;
using KRaftSharp.Log.Conditions;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Quorum.Transport;

namespace KRaftSharp.Broker.Replication;

/// <summary>Tells the controller which log directory holds each replica of this broker (AssignReplicasToDirs,
/// KIP-858).</summary>
/// <remarks>When a disk fails, the broker's heartbeat names only the directory. The controller needs these reports to
/// know which partitions must get another leader. The reports go in batches, with one request in flight, and are sent
/// again until they succeed.</remarks>
internal sealed class DirectoryAssigner(
    int brokerId, ControllerSend send, Func<long> brokerEpoch, TimeProvider time, ConditionBoard conditions,
    Action<Exception> onFatalError) : ControllerSender(send, time, onFatalError)
{
    private const int MaxAssignmentsPerRequest = 2250;
    private const int RetryMs = 100;
    private const int MaxDoublings = 7;

    private readonly SortedDictionary<(Uuid TopicId, int Partition), Uuid> _queued = [];
    private bool _isSupported;
    private int _failures;

    protected override bool HasQueued => _isSupported && _queued.Count > 0;

    /// <summary>Keeps the assignments queued until the metadata can store them. Thread-safe.</summary>
    public void SetVersion(MetadataVersion version) => Strand.Post(() =>
    {
        _isSupported = version.IsDirectoryAssignmentSupported;
        SendQueued();
    });

    /// <summary>Queues an assignment, replacing any queued one for the replica. Thread-safe.</summary>
    public void Assign(Uuid topicId, int partition, Uuid directory) => Strand.Post(() =>
    {
        _queued[(topicId, partition)] = directory;
        SendQueued();
    });

    protected override void SendBatch()
    {
        KeyValuePair<(Uuid TopicId, int Partition), Uuid>[] sent = [.. _queued.Take(MaxAssignmentsPerRequest)];
        var request = new AssignReplicasToDirsRequest { BrokerId = brokerId, BrokerEpoch = brokerEpoch() };
        foreach (var byDirectory in sent.GroupBy(static entry => entry.Value).OrderBy(static group => group.Key))
        {
            var directory = new AssignReplicasToDirsRequest.DirectoryData { Id = byDirectory.Key };
            foreach (var byTopic in byDirectory.GroupBy(static entry => entry.Key.TopicId))
            {
                directory.Topics.Add(new AssignReplicasToDirsRequest.TopicData
                {
                    TopicId = byTopic.Key,
                    Partitions =
                    [
                        .. byTopic.Select(static entry => new AssignReplicasToDirsRequest.PartitionData
                        {
                            PartitionIndex = entry.Key.Partition,
                        }),
                    ],
                });
            }

            request.Directories.Add(directory);
        }

        Send(request, AssignReplicasToDirsRequest.HighestVersion, result => OnResponse(sent, result));
    }

    private void OnResponse(KeyValuePair<(Uuid TopicId, int Partition), Uuid>[] sent, RpcResult result)
    {
        ErrorCode? error = (result.Response as AssignReplicasToDirsResponse)?.ErrorCode;
        conditions.ReportControllerRequest("report of the replicas' directories", (Enum?)error ?? result.Status);
        if (error != ErrorCode.None)
        {
            Pause(RetryMs << Math.Min(_failures++, MaxDoublings));
            return;
        }

        _failures = 0;

        // Partition errors need no retry: they mean that this broker is no longer a replica.
        foreach ((var replica, Uuid directory) in sent)
        {
            if (_queued.TryGetValue(replica, out Uuid now) && now == directory)
            {
                _queued.Remove(replica);
            }
        }
    }
}
