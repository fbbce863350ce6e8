using KRaftSharp.Broker.Replication.Partitions;
using KRaftSharp.History;
using KRaftSharp.Protocol.Records;
using KRaftSharp.Tests.Property.Simulation.World;

namespace KRaftSharp.Tests.Property.Simulation.Cluster;

/// <summary>Notes when a leader had fewer in-sync replicas than min.insync.replicas. A write with acks=1 is then
/// acknowledged by the leader alone, and is lost if another replica succeeds it.</summary>
internal sealed class SmallIsrs(SimWorld world) : IReplicaObserver
{
    private readonly Dictionary<PartitionId, long> _lastSeenMs = [];

    public bool WasSeenSince(PartitionId partition, long sinceMs) =>
        _lastSeenMs.TryGetValue(partition, out long seenMs) && seenMs >= sinceMs;

    public void Changed(ClusterMachine machine, Partition partition)
    {
        if (partition.View is { IsLeader: true, Isr.Count: < ClusterRun.MinInsyncReplicas })
        {
            (string topic, int index) = partition.TopicPartition;
            _lastSeenMs[new PartitionId(topic, index)] = world.Scheduler.NowMs;
        }
    }

    public void Appended(ClusterMachine machine, Partition partition, RecordBatchView batch)
    {
    }

    public void OnInspected(ClusterMachine machine)
    {
    }
}
