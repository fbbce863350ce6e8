using KRaftSharp.Broker.Replication.Core;

namespace KRaftSharp.Broker.Replication.Partitions;

/// <summary>One partition's part of a leader's fetch response.</summary>
internal interface IFollowerStep
{
    /// <summary>True if the step may cut the log, or write a note about damage.</summary>
    bool MayFlush { get; }

    /// <summary>Appends or truncates. Runs on the partition's strand.</summary>
    void Run(ReplicationState state);
}
