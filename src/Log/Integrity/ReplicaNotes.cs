using KRaftSharp.Log.Storage;

namespace KRaftSharp.Log.Integrity;

/// <summary>Gives the broker access to the state of a log that only replication, the comparison of replicas and repairs
/// need: how far it is compacted, and its <c>LogDamage</c>.</summary>
/// <remarks>A change of the damage throws <see cref="StorageException"/> if the disk fails.</remarks>
public static class ReplicaNotes
{
    /// <summary>Notes that the leader may have compacted the next batches. On the owner's strand.</summary>
    public static void NoteCompaction(this PartitionLog log, long leaderStableOffset, long leaderHighWatermark) =>
        log.State.NoteCompaction(leaderStableOffset, leaderHighWatermark);

    /// <summary>Returns the offset from which no record has replaced an older one. On the owner's strand.</summary>
    public static long CompactedEnd(this PartitionLog log) => log.State.Compaction.End;

    /// <summary>True if the log has an open transaction. On the owner's strand.</summary>
    public static bool AwaitsMarker(this PartitionLog log) => log.State.Producers.Unstable.FirstOpenOffset is not null;

    /// <summary>Returns the greatest timestamp of the last segment that has records, or null.</summary>
    public static long? NewestMs(this PartitionLog log) =>
        Array.FindLast(log.Segments, static segment => segment.SizeBytes > 0)?.NewestMs;

    /// <summary>Returns the end of the <see cref="DamageKind.RemovedStart"/>, or 0.</summary>
    public static long RemovedStartEnd(this PartitionLog log) =>
        log.State.Damage.NoteOf(DamageKind.RemovedStart)?.EndOffset ?? 0;

    public static void NoteDifference(this PartitionLog log, long firstOffset, long endOffset) =>
        log.State.Damage.NoteDoubt(DamageKind.Differs, firstOffset, endOffset);

    public static void Forget(this PartitionLog log, DamageKind kind) =>
        log.State.Damage.Forget(range => range.Kind == kind);
}
