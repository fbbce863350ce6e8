using KRaftSharp.Log.Segments;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Records;

namespace KRaftSharp.Log.Integrity;

/// <summary>Finds the replica that has a batch, during one attempt to repair a log.</summary>
/// <param name="isInSync">True if the damaged replica is in the ISR.</param>
internal sealed class OtherReplicas(PartitionLog log, IEnumerable<RepairSource> sources, bool isInSync)
{
    private readonly long _sharedEnd = isInSync ? log.HighWatermark : 0;

    private readonly List<ReplicaCursor> _cursors =
        [.. sources.OrderBy(static one => !one.IsInSync).Select(one => new ReplicaCursor(one, log.HighWatermark))];

    private ReplicaCursor? _lastUsed;

    /// <summary>A replica that has given no usable response, or null.</summary>
    public ReplicaCursor? Silent => _cursors.Find(static cursor => cursor.Failure != ErrorCode.None);

    /// <summary>Returns a replica with the next batch from an offset on, or null.</summary>
    /// <param name="lowest">The lowest base offset that the batch may have.</param>
    public async ValueTask<ReplicaCursor?> FindAsync(long offset, long lowest)
    {
        ReplicaCursor? best = null;
        for (int i = 0; i < _cursors.Count; i++)
        {
            ReplicaCursor cursor = _cursors[i];
            ReplicaContent holding = await cursor.SeekAsync(offset);
            if (holding == ReplicaContent.Unknown && cursor == _lastUsed && log.Options.IsCompacted)
            {
                return null; // the others may have compacted less or more
            }

            if (holding != ReplicaContent.Batch || cursor.Batch.BaseOffset < lowest || !HasOwnHistory(cursor))
            {
                continue;
            }

            if (log.Options.IsCompacted ? cursor.Source.IsInSync : cursor.Batch.BaseOffset <= offset)
            {
                (_cursors[i], _cursors[0]) = (_cursors[0], cursor);
                return _lastUsed = cursor;
            }

            best = best?.Batch.BaseOffset <= cursor.Batch.BaseOffset ? best : cursor;
        }

        // The best batch so far may lie after a gap. Mirrors and restores leave gaps, but so does a loss that a replica
        // has not noticed. So accept it only if every replica has responded, and none has an earlier one.
        return Silent is null ? best : null;
    }

    /// <summary>Tests that no unclean election has given the offset to other records (KIP-101). Between in-sync
    /// replicas that is certain, so an epoch that was lost with the records is no obstacle. Old messages have none.
    /// </summary>
    private bool HasOwnHistory(ReplicaCursor cursor)
    {
        BatchInfo batch = cursor.Batch;
        int known = log.Epochs.EpochOf(batch.LastOffset);
        return batch.LeaderEpoch == known || (cursor.Source.IsInSync && LegacyMessage.MayStart(cursor.Bytes.Span))
            || (cursor.Source.IsInSync && batch.LastOffset < _sharedEnd && batch.LeaderEpoch > known
                && batch.LeaderEpoch <= log.LatestEpoch);
    }
}
