using System.Runtime.InteropServices;
using KRaftSharp.Protocol.Records;
using KRaftSharp.Protocol.Scheduling;

namespace KRaftSharp.Log.Cleaning;

/// <summary>Filters the records of a batch for compaction, and rewrites the batch if needed. Not thread-safe.</summary>
/// <remarks>
/// Follows Kafka's cleaner. A record is kept if it is the latest for its key and not an expired tombstone. A batch with
/// tombstones or an obsolete marker gets a delete horizon at its first cleaning (KIP-534). An empty batch is kept if it
/// carries a producer's sequence, begins a leader epoch, or is the last of the round.
/// </remarks>
internal sealed class BatchFilter(CleaningRound round) : IDisposable
{
    private readonly RecordBatchBuilder _builder = new();
    private readonly List<bool> _retained = [];
    private bool _hasKeptObsoleteRecords;
    private int _epoch;

    /// <summary>The limit for the remaining records of a compressed batch. Above it, the batch is kept whole.</summary>
    public long MaxHeldBytes { get; init; } = RecordReader.MaxHeldBytes;

    /// <summary>The offset after the last tombstone or marker that has expired so far, or 0.</summary>
    public long RemovedTo { get; private set; }

    /// <summary>The limit that would let the cleaner remove all the expired tombstones and markers that it has kept for
    /// other replicas (<c>IReplicaSet</c>). Null if it has kept none.</summary>
    public RemovalLimit? Held { get; private set; }

    /// <summary>The limit that would let a later round remove the first of the tombstones that have not expired.
    /// </summary>
    public RemovalLimit NextExpiry { get; private set; } = RemovalLimit.Never;

    /// <summary>Returns the bytes to write for a batch, or none to drop it. Valid until the next call.</summary>
    /// <exception cref="UncleanableLogException">The records are malformed.</exception>
    public ReadOnlySpan<byte> Filter(RecordBatchView batch)
    {
        bool isDispensable = round.Transactions.IsDispensable(batch);
        bool isObsoleteMarker = isDispensable && batch.IsControl;
        bool discards = isDispensable && (!batch.IsControl || TryExpire(batch));
        bool beginsEpoch = batch.PartitionLeaderEpoch > _epoch && batch.BaseOffset > 0;
        _epoch = batch.PartitionLeaderEpoch;
        if (discards)
        {
            return RestOf(batch, beginsEpoch);
        }

        Mark(batch, out bool hasTombstones, out long keptBytes);
        int count = _retained.Count;
        int kept = CollectionsMarshal.AsSpan(_retained).Count(true);
        if (kept == 0)
        {
            return RestOf(batch, beginsEpoch);
        }

        if (keptBytes > MaxHeldBytes && batch.Compression != Protocol.Compression.CompressionCodec.None)
        {
            // Later tombstones must stay as long as the obsolete records do, or deleted keys would reappear.
            _hasKeptObsoleteRecords |= kept < count;
            return batch.Bytes;
        }

        bool needsHorizon = (hasTombstones || isObsoleteMarker) && !batch.HasDeleteHorizon
            && round.NowMs != TimeExtensions.NothingExpiresMs;
        long? horizonMs =
            needsHorizon ? TimeExtensions.After(round.NowMs, round.DeleteRetentionMs) : batch.DeleteHorizonMs;
        if (hasTombstones && horizonMs >= 0 && horizonMs < NextExpiry.HorizonMs && !HasExpired(batch, out _))
        {
            NextExpiry = new RemovalLimit(batch.NextOffset, horizonMs.Value);
        }

        return kept == count && !needsHorizon ? batch.Bytes : WithKept(batch, horizonMs);
    }

    /// <summary>Notes that obsolete records stay. Later tombstones must then stay too.</summary>
    public void KeepTombstones() => _hasKeptObsoleteRecords = true;

    public void Dispose() => _builder.Dispose();

    private bool HasExpired(RecordBatchView batch, out long horizonMs)
    {
        // A follower can get a batch whose delete horizon the leader has set, before it has cleaned the batch itself.
        // So the batch must also lie below the dirty part. There an earlier round has removed what the tombstone
        // deletes, and a replica that begins to copy during this round does not need it.
        // A negative horizon is endless: it is a sum that has overflowed, in Kafka or in release 0.7.
        horizonMs = batch.DeleteHorizonMs ?? -1;
        return horizonMs >= 0 && horizonMs <= round.NowMs && batch.NextOffset <= round.FirstDirtyOffset;
    }

    /// <summary>Returns true if a tombstone or an obsolete marker of this batch may be removed now.</summary>
    private bool TryExpire(RecordBatchView batch)
    {
        if (!HasExpired(batch, out long horizonMs))
        {
            return false;
        }

        if (!round.Removals.Covers(batch.NextOffset, horizonMs))
        {
            Held = new RemovalLimit(batch.NextOffset, Math.Max(horizonMs, Held?.HorizonMs ?? 0));
            return false;
        }

        RemovedTo = batch.NextOffset;
        return true;
    }

    private bool IsLastOfProducer(RecordBatchView batch) =>
        batch.HasProducerId && round.Producers.TryGetValue(batch.ProducerId, out LastRecord last)
        && last.DataOffset switch
        {
            LastRecord.Any => !batch.IsControl,
            LastRecord.OnlyMarkers => batch.IsControl && last.Epoch == batch.ProducerEpoch,
            long offset => offset == batch.LastOffset,
        };

    /// <summary>Marks the records to keep.</summary>
    /// <param name="keptBytes">0 for a batch that is known to be small enough for a rewrite.</param>
    private void Mark(RecordBatchView batch, out bool hasTombstones, out long keptBytes)
    {
        keptBytes = 0;
        hasTombstones = false;
        if (round.Verdicts.TryRecall(batch, _retained))
        {
            return;
        }

        _retained.Clear();
        using var records = new RecordReader(batch) { KeyOnlyAboveBytes = MaxHeldBytes };
        while (records.MoveNext())
        {
            bool isRetained = batch.IsControl || ShouldRetain(records.Current, batch);
            _retained.Add(isRetained);
            if (isRetained)
            {
                keptBytes += (uint)records.Current.SizeInBytes;
                hasTombstones |= !records.Current.HasValue;
            }
        }

        UncleanableLogException.ThrowIf(records.Error, batch.BaseOffset);
    }

    private bool ShouldRetain(in RecordView record, RecordBatchView batch) =>
        record.Offset > round.Map.LatestOffset || record.IsKeySkipped
        || (record.HasKey && record.Offset >= round.Map.Get(record.Key)
            && (record.HasValue || _hasKeptObsoleteRecords || !TryExpire(batch)));

    /// <summary>Returns what stays of a batch that loses all its records.</summary>
    private ReadOnlySpan<byte> RestOf(RecordBatchView batch, bool beginsEpoch)
    {
        if (IsLastOfProducer(batch) || batch.NextOffset == round.EndOffset)
        {
            return WithoutRecords(batch, OptionsOf(batch));
        }

        if (!beginsEpoch)
        {
            return default;
        }

        // A new replica learns the epochs from the batches. Without one, it would later make a follower truncate
        // committed records. This batch stays for good, so it must keep neither a producer nor a marker alive.
        return batch is { RecordCount: 0, HasProducerId: false } ? batch.Bytes : WithoutRecords(batch, new()
        {
            BaseOffset = batch.BaseOffset,
            LastOffset = batch.LastOffset,
            PartitionLeaderEpoch = batch.PartitionLeaderEpoch,
        });
    }

    private ReadOnlySpan<byte> WithoutRecords(RecordBatchView batch, RecordBatchOptions options)
    {
        _builder.Reset(options with
        {
            Compression = Protocol.Compression.CompressionCodec.None,
            MaxTimestampMs = batch.MaxTimestamp,
        });
        return _builder.Build().Span;
    }

    private ReadOnlySpan<byte> WithKept(RecordBatchView batch, long? horizonMs)
    {
        _builder.Reset(OptionsOf(batch) with { DeleteHorizonMs = horizonMs });
        using var records = new RecordReader(batch) { KeyOnlyAboveBytes = MaxHeldBytes };
        for (int i = 0; records.MoveNext(); i++)
        {
            if (_retained[i])
            {
                _builder.AppendAt(records.Current.Offset, records.Current);
            }
        }

        return _builder.Build().Span;
    }

    /// <summary>Copies the header fields. The offset range stays the same even if records are removed.</summary>
    private static RecordBatchOptions OptionsOf(RecordBatchView batch) => new()
    {
        BaseOffset = batch.BaseOffset,
        LastOffset = batch.LastOffset,
        PartitionLeaderEpoch = batch.PartitionLeaderEpoch,
        Compression = batch.Compression,
        TimestampType = batch.TimestampType,
        LogAppendTimeMs = batch.MaxTimestamp,
        ProducerId = batch.ProducerId,
        ProducerEpoch = batch.ProducerEpoch,
        BaseSequence = batch.BaseSequence,
        IsTransactional = batch.IsTransactional,
        IsControl = batch.IsControl,
    };
}
