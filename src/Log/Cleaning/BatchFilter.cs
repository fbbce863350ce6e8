using KRaftSharp.Protocol.Records;
using KRaftSharp.Protocol.Scheduling;

namespace KRaftSharp.Log.Cleaning;

/// <summary>Filters the records of a batch for compaction, and rewrites the batch if needed. Not thread-safe.</summary>
/// <remarks>
/// Follows Kafka's cleaner. A record is kept if it is the latest for its key and not an expired tombstone. A batch with
/// tombstones or an obsolete marker gets a delete horizon at its first cleaning (KIP-534). An empty batch is kept if it
/// carries a producer's sequence or is the last of the round.
/// </remarks>
internal sealed class BatchFilter(CleaningRound round) : IDisposable
{
    private readonly RecordBatchBuilder _builder = new();
    private bool[] _retained = new bool[64];
    private bool _hasKeptObsoleteRecords;

    /// <summary>The limit for the remaining records of a compressed batch. Above it, the batch is kept whole.</summary>
    public long MaxHeldBytes { get; init; } = RecordReader.MaxHeldBytes;

    /// <summary>Returns the bytes to write for a batch, or none to drop it. Valid until the next call.</summary>
    /// <exception cref="UncleanableLogException">The records are malformed.</exception>
    public ReadOnlySpan<byte> Filter(RecordBatchView batch)
    {
        bool isDispensable = round.Transactions.IsDispensable(batch);
        bool isObsoleteMarker = isDispensable && batch.IsControl;
        bool discards = isDispensable && (!batch.IsControl || HasPassed(batch.DeleteHorizonMs));
        bool retainsEmpty = IsLastOfProducer(batch) || batch.NextOffset == round.EndOffset;
        if (discards)
        {
            return retainsEmpty ? WithoutRecords(batch) : default;
        }

        int kept = Mark(batch, out int count, out bool hasTombstones, out long keptBytes);
        if (kept == 0)
        {
            return retainsEmpty ? WithoutRecords(batch) : default;
        }

        if (keptBytes > MaxHeldBytes && batch.Compression != Protocol.Compression.CompressionCodec.None)
        {
            // Later tombstones must stay as long as the obsolete records do, or deleted keys would reappear.
            _hasKeptObsoleteRecords |= kept < count;
            return batch.Bytes;
        }

        bool needsHorizon = (hasTombstones || isObsoleteMarker) && !batch.HasDeleteHorizon
            && round.NowMs != TimeExtensions.NothingExpiresMs;
        return kept == count && !needsHorizon
            ? batch.Bytes
            : WithKept(batch, needsHorizon ? round.NowMs + round.DeleteRetentionMs : batch.DeleteHorizonMs);
    }

    /// <summary>Notes that obsolete records stay. Later tombstones must then stay too.</summary>
    public void KeepTombstones() => _hasKeptObsoleteRecords = true;

    public void Dispose() => _builder.Dispose();

    private bool HasPassed(long? horizonMs) => horizonMs is { } horizon && horizon <= round.NowMs;

    private bool IsLastOfProducer(RecordBatchView batch) =>
        batch.HasProducerId && round.Producers.TryGetValue(batch.ProducerId, out LastRecord last)
        && last.DataOffset switch
        {
            LastRecord.Any => !batch.IsControl,
            LastRecord.OnlyMarkers => batch.IsControl && last.Epoch == batch.ProducerEpoch,
            long offset => offset == batch.LastOffset,
        };

    /// <summary>Marks the records to keep and returns their count.</summary>
    private int Mark(RecordBatchView batch, out int count, out bool hasTombstones, out long keptBytes)
    {
        int kept = 0;
        count = 0;
        keptBytes = 0;
        hasTombstones = false;
        bool keepsTombstones = !batch.HasDeleteHorizon || !HasPassed(batch.DeleteHorizonMs);
        using var records = new RecordReader(batch) { KeyOnlyAboveBytes = MaxHeldBytes };
        while (records.MoveNext())
        {
            if (count == _retained.Length)
            {
                Array.Resize(ref _retained, 2 * count);
            }

            bool isRetained = batch.IsControl
                || ShouldRetain(records.Current, keepsTombstones || _hasKeptObsoleteRecords);
            _retained[count++] = isRetained;
            if (isRetained)
            {
                kept++;
                keptBytes += (uint)records.Current.SizeInBytes;
                hasTombstones |= !records.Current.HasValue;
            }
        }

        UncleanableLogException.ThrowIf(records.Error, batch.BaseOffset);
        return kept;
    }

    private bool ShouldRetain(in RecordView record, bool keepsTombstones) =>
        record.Offset > round.Map.LatestOffset || record.IsKeySkipped
        || (record.HasKey && record.Offset >= round.Map.Get(record.Key) && (record.HasValue || keepsTombstones));

    private ReadOnlySpan<byte> WithoutRecords(RecordBatchView batch)
    {
        _builder.Reset(OptionsOf(batch) with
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
