using KRaftSharp.Broker.Replication.Partitions;
using KRaftSharp.Log.Integrity;

namespace KRaftSharp.Broker.Integrity;

/// <summary>Connects repairs to mirrors. A mirrored topic has one more copy of its records, in the source cluster, and
/// must record the offsets that it gives up. The Mirror project implements it.</summary>
internal interface ITopicOrigins
{
    /// <summary>Returns the partition in the source cluster as a source for a repair, or null if this partition is no
    /// mirror's copy. The caller disposes the connection.</summary>
    (RepairSource Source, IDisposable Connection)? Open(Partition partition);

    /// <summary>Records that the partition is about to give up these offsets. Returns the reason why that failed, or
    /// null.</summary>
    Task<string?> NoteLossAsync(Partition partition, IEnumerable<(long First, long End)> lost);
}
