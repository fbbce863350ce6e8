using KRaftSharp.Log.Storage;
using KRaftSharp.Protocol.Records;

namespace KRaftSharp.Log.Integrity.Comparing;

/// <summary>The notes that a comparison of replicas needs and leaves in a log.</summary>
/// <remarks>Each method throws <see cref="StorageException"/> if the disk fails.</remarks>
public static class ComparedLog
{
    /// <summary>Tests if a cleaner has removed something from or before the next batches of a follower. It may have
    /// been a tombstone or a marker for a record that the follower has.</summary>
    public static bool WouldMiss(this PartitionLog log, ReadOnlySpan<byte> records)
    {
        long expected = log.LogEndOffset;
        foreach (RecordBatchView batch in new RecordBatchEnumerator(records))
        {
            if (batch.BaseOffset > expected || batch.RecordCount <= batch.LastOffsetDelta)
            {
                return true;
            }

            expected = batch.NextOffset;
        }

        return false;
    }

    /// <summary>Notes that the next batches may be compacted. On the owner's strand, before their append.</summary>
    public static void NoteUnproven(this PartitionLog log, long leaderStableOffset, long leaderHighWatermark)
    {
        if (log.Options.IsCompacted)
        {
            log.State.NoteCompaction(leaderStableOffset, leaderHighWatermark);
        }

        log.State.Damage.NoteDoubt(DamageKind.Unproven, log.LogEndOffset, log.LogEndOffset + 1);
    }

    /// <summary>Any thread.</summary>
    public static void NoteDifference(this PartitionLog log, long firstOffset, long endOffset) =>
        log.State.Damage.NoteDoubt(DamageKind.Differs, firstOffset, endOffset);

    /// <summary>Any thread.</summary>
    public static void Forget(this PartitionLog log, DamageKind kind) =>
        log.State.Damage.Forget(range => range.Kind == kind);
}
