using KRaftSharp.Broker.Replication.Core;

namespace KRaftSharp.Broker.Replication.Partitions;

/// <summary>One partition's part of a leader's fetch response.</summary>
internal interface IFollowerStep
{
    /// <summary>True if the step cuts the log, which flushes it.</summary>
    bool Truncates { get; }

    /// <summary>Appends or truncates. Runs on the partition's strand.</summary>
    void Run(ReplicationState state);
}
