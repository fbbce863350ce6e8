namespace KRaftSharp.Broker.Replication.Partitions;

/// <summary>Starts and stops fetching for follower replicas. Called on the partition's strand.</summary>
internal interface IFollowedPartitions
{
    /// <summary>Starts fetching from this leader at the local log end.</summary>
    void Follow(Partition partition, int leaderId, int leaderEpoch, bool isInSync);

    /// <summary>Stops fetching for the partition.</summary>
    void Unfollow(Partition partition);
}
