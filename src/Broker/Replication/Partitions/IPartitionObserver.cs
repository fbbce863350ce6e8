namespace KRaftSharp.Broker.Replication.Partitions;

/// <summary>Observes the leadership of some partitions. Called on the partition's strand; must not
/// block.</summary>
public interface IPartitionObserver
{
    /// <summary>Chooses the topics to observe. Called once for each replica, on the manager's strand.</summary>
    bool Observes(string topic);

    /// <summary>Called when this node leads the partition in a new epoch.</summary>
    void OnBecameLeader(Partition partition, int leaderEpoch);

    /// <summary>Called when this node no longer leads the partition.</summary>
    void OnResigned(Partition partition);

    /// <summary>Called with the high watermark of a partition that this node leads.</summary>
    void HighWatermarkMoved(Partition partition, long highWatermark);
}
