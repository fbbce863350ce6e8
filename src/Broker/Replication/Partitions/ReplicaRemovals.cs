using KRaftSharp.Log;
using KRaftSharp.Log.Cleaning;
using KRaftSharp.Log.Integrity;
using KRaftSharp.Protocol.Records;
using KRaftSharp.Protocol.Scheduling;

namespace KRaftSharp.Broker.Replication.Partitions;

/// <summary>Keeps a replica of a compacted topic from missing the tombstones and transaction markers that cleaners
/// remove.</summary>
/// <remarks>
/// <para>Say a follower stops with key A at offset 5, and a tombstone deletes A at offset 9. If the leader's cleaner
/// removes that tombstone before the follower has copied it, the follower keeps A, and the key is back when that
/// replica leads. So the cleaners wait for a replica outside the ISR, but only for a limited time.</para>
/// <para>For a follower that comes later, the leader sends the offset after its last removal, here 10. A follower whose
/// log ends below that offset may have missed a tombstone, so it empties its log and copies it again. See "Tombstones
/// and replicas" in docs/internals/log.md.</para>
/// </remarks>
internal sealed class ReplicaRemovals(Partition partition) : IReplicaSet
{
    // A follower counts as still copying for ten minutes after its offset last moved. Under a throttle, a partition can
    // wait minutes for its turn.
    private const int StuckMs = 600_000;

    private readonly PartitionLog _log = partition.Log;
    private int _lastLeaderId = -1;
    private bool _isNewCopy;

    public bool IsInSync => partition.View is { Replicas.Count: > 0 } view && view.Isr.Count == view.Replicas.Count;

    public long CopiedTo => partition.View.Followers
        .Where(one => one.LogEndOffset >= 0 && partition.Services.NowMs - one.MovedAtMs < StuckMs
            && partition.Services.Eligibility.IsAlive(one.Id))
        .Select(static one => one.LogEndOffset).DefaultIfEmpty(long.MaxValue).Min();

    private bool IsEmpty => _log.LogEndOffset <= _log.LocalStartOffset;

    /// <summary>Returns the offset after the leader's last removal, which it sends with the records that it has just
    /// read. Returns null for a follower that is in sync, which needs none.</summary>
    public static long? RemovedToFor(PartitionLog log, long fetchOffset) =>
        fetchOffset < log.RemovedTo || (log.Options.IsCompacted && fetchOffset < log.HighWatermark)
            ? log.RemovedTo
            : null;

    /// <summary>Returns true if the leader may have removed a tombstone or a marker that this follower has not copied,
    /// although the follower has records that it applies to.</summary>
    /// <param name="removedTo">Null if the leader has sent no offset.</param>
    public bool HasMissed(long? removedTo, ReadOnlySpan<byte> records, long highWatermark)
    {
        if (IsEmpty)
        {
            return false;
        }

        if (removedTo is null)
        {
            // The leader is Kafka or an old release, which neither waits for followers nor sends the offset. So guess:
            // a gap in the offsets, after a stop longer than delete.retention.ms, can hide a tombstone. A log that is
            // already being copied anew does not start again, because the next copy would meet the same gaps.
            return _log.Options.IsCompacted && !_isNewCopy && _log.LogEndOffset < highWatermark && HasGap(records)
                && partition.Services.Time.WallClockMs() - _log.NewestMs() > _log.Options.DeleteRetentionMs;
        }

        // The first case is a removal beyond all that this log has copied. The second is a marker that this log still
        // waits for. A cleaner keeps a marker only while a record of its transaction is left, and that differs between
        // replicas, so another leader may have removed it.
        return removedTo > _log.LogEndOffset
            && (removedTo > _log.RemovedTo || (partition.View.LeaderId != _lastLeaderId && _log.AwaitsMarker()));
    }

    /// <summary>Notes which leader sends the next records, and how far that leader has removed tombstones and markers.
    /// Call it on the strand, before the records are appended.</summary>
    public void OnCopying(long? removedTo, ReadOnlySpan<byte> records, long stableOffset, long highWatermark)
    {
        long end = _log.LogEndOffset;
        _log.RemovedTo = removedTo > end ? removedTo.Value : Math.Min(_log.RemovedTo, end);
        _lastLeaderId = partition.View.LeaderId;
        _isNewCopy = end < highWatermark && (_isNewCopy || IsEmpty);
        if (end < highWatermark && _log.Options.IsCompacted && HasGap(records))
        {
            _log.NoteCompaction(stableOffset, highWatermark);
        }
    }

    /// <summary>Returns where to truncate a log whose leader lacks its records from an offset on. On the strand.
    /// </summary>
    /// <remarks>After an unclean election, the truncated records are gone, so the older values of their keys are
    /// current again. If this replica's cleaner has already removed those older values, only a new copy of the log
    /// brings them back. A replica outside the ISR then truncates its whole local log.</remarks>
    public long CutFor(long offset) =>
        offset < Math.Min(_log.CompactedEnd(), _log.LogEndOffset)
        && !partition.View.Isr.Contains(partition.Services.Options.BrokerId)
            ? Math.Min(offset, _log.LocalStartOffset)
            : offset;

    private bool HasGap(ReadOnlySpan<byte> records)
    {
        long expected = _log.LogEndOffset;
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
}
