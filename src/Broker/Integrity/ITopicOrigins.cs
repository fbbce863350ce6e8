using KRaftSharp.Broker.Replication.Partitions;
using KRaftSharp.Log.Integrity;

namespace KRaftSharp.Broker.Integrity;

/// <summary>The part of a node that knows where its topics come from, and what they lack.</summary>
internal interface ITopicOrigins
{
    /// <summary>Returns the log that a partition is a copy of, or null. The caller disposes the connection.</summary>
    (RepairSource Source, IDisposable Connection)? Open(Partition partition);

    /// <summary>Stores that offsets are given up. Returns the reason why it could not, or null.</summary>
    Task<string?> NoteLossAsync(Partition partition, IEnumerable<(long First, long End)> lost);
}
