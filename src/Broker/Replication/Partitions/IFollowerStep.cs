using KRaftSharp.Broker.Replication.Core;

namespace KRaftSharp.Broker.Replication.Partitions;

/// <summary>The work that one partition's part of a leader's fetch response causes on a follower. A fetcher passes it
/// to the partition, which runs it on its own strand.</summary>
internal interface IFollowerStep
{
    /// <summary>True if the step may wait for the disk, for example to truncate the log, and so must not run on a
    /// socket thread.</summary>
    bool MayFlush { get; }

    /// <summary>Appends or truncates. Runs on the partition's strand.</summary>
    void Run(ReplicationState state);
}
