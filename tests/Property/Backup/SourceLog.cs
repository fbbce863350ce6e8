using KRaftSharp.Protocol.Compression;
using KRaftSharp.Protocol.Records;

namespace KRaftSharp.Tests.Property.Backup;

internal sealed record SourceRecord(long Offset, long Timestamp, string Key, string? Value);

/// <summary>One transaction of the model, with the truth about its parts.</summary>
internal sealed class SourceTransaction(long producer, short epoch, bool isBumped)
{
    public long Producer => producer;

    public short Epoch => epoch;

    public bool IsBumped => isBumped;

    /// <summary>Null until the producer has decided.</summary>
    public bool? IsCommit { get; set; }

    /// <summary>The marker in each log that has records, or null while it is not written.</summary>
    public Dictionary<SourceLog, SourceBatch?> Markers { get; } = [];

    public bool IsComplete => IsCommit is not null && !Markers.ContainsValue(null);
}

/// <param name="Records">None for a marker.</param>
internal sealed record SourceBatch(
    long BaseOffset, long NextOffset, int Epoch, long Timestamp, SourceRecord[] Records, SourceTransaction? Transaction)
{
    public bool IsMarker => Records.Length == 0;

    public byte[] Encode()
    {
        using RecordBatchBuilder builder = new(new RecordBatchOptions
        {
            BaseOffset = BaseOffset,
            LastOffset = NextOffset - 1,
            PartitionLeaderEpoch = Epoch,
            MaxTimestampMs = Timestamp,
            Compression = !IsMarker && BaseOffset % 11 == 0 ? CompressionCodec.Lz4 : CompressionCodec.None,
            ProducerId = Transaction?.Producer ?? -1,
            ProducerEpoch = (short)((Transaction?.Epoch ?? -1) + (IsMarker && Transaction!.IsBumped ? 1 : 0)),
            IsTransactional = Transaction is not null,
            IsControl = IsMarker,
        });
        if (IsMarker)
        {
            ControlRecords.AppendEndTxnMarker(builder, Timestamp, Transaction!.IsCommit == true, 0);
        }

        foreach (SourceRecord record in Records)
        {
            builder.AppendAt(record.Offset, record.Timestamp, Bytes(record.Key), Bytes(record.Value));
        }

        return builder.Build().ToArray();
    }

    private static ReadOnlyMemory<byte>? Bytes(string? text) =>
        text is null ? default(ReadOnlyMemory<byte>?) : System.Text.Encoding.UTF8.GetBytes(text);
}

/// <summary>A partition of the model. A truncation makes a new object, so that each has one history.</summary>
internal sealed class SourceLog(bool isCompacted)
{
    public bool IsCompacted => isCompacted;

    /// <summary>All batches as they were written.</summary>
    public List<SourceBatch> History { get; private init; } = [];

    /// <summary>The batches that compaction has left.</summary>
    public List<SourceBatch> Live { get; private set; } = [];

    public long Start { get; set; }

    public int Epoch { get; set; }

    public long End => History.Count > 0 ? History[^1].NextOffset : 0;

    public long LastStable => History.Find(
        batch => batch.Transaction is { } open && open.Markers.GetValueOrDefault(this) is null)?.BaseOffset ?? End;

    public SourceBatch Append(long timestamp, IEnumerable<(string Key, string? Value)> records, SourceTransaction? by)
    {
        SourceRecord[] numbered =
            [.. records.Select((one, i) => new SourceRecord(End + i, timestamp, one.Key, one.Value))];
        SourceBatch batch = new(End, End + Math.Max(numbered.Length, 1), Epoch, timestamp, numbered, by);
        History.Add(batch);
        Live.Add(batch);
        return batch;
    }

    /// <summary>Returns the log of a leader that lacks the last batches, or null if it cannot be made.</summary>
    public SourceLog? Truncated(int batches) =>
        isCompacted || History.Count < batches || History.Exists(batch => batch.Transaction is not null)
        || History[^batches].BaseOffset < Start
            ? null
            : new(false) { History = History[..^batches], Live = Live[..^batches], Start = Start, Epoch = Epoch + 1 };

    /// <summary>Returns the log of a disk that has only the first batches, or none.</summary>
    public SourceLog Shortened(int batches, int epoch)
    {
        long end = batches > 0 ? History[batches - 1].NextOffset : 0;
        return new(isCompacted)
        {
            History = History[..batches],
            Live = Live.FindAll(batch => batch.BaseOffset < end),
            Start = Math.Min(Start, end),
            Epoch = epoch,
        };
    }

    /// <summary>Removes replaced and aborted records, and the tombstones and markers from before a time.</summary>
    /// <param name="isOld">Tells if a batch was written before <c>delete.retention.ms</c>.</param>
    public void Compact(Func<SourceBatch, bool> isOld)
    {
        SourceBatch[] clean = [.. Live.SkipLast(1).TakeWhile(batch => batch.Transaction?.IsComplete != false)];
        HashSet<SourceRecord> newest =
        [
            .. clean.Where(batch => batch.Transaction?.IsCommit != false).SelectMany(batch => batch.Records)
                .GroupBy(record => record.Key).Select(versions => versions.Last()),
        ];
        List<SourceBatch> kept = [];
        foreach (SourceBatch batch in clean)
        {
            SourceRecord[] records =
                Array.FindAll(batch.Records, one => newest.Contains(one) && (one.Value is not null || !isOld(batch)));
            if (records.Length > 0
                || (batch.IsMarker && (!isOld(batch) || kept.Exists(one => one.Transaction == batch.Transaction))))
            {
                kept.Add(batch with { Records = records });
            }
        }

        Live = [.. kept, .. Live[clean.Length..]];
    }
}
