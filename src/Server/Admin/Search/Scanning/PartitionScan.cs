using System.Buffers.Binary;
using System.Text.RegularExpressions;
using KRaftSharp.Operations.Search.Matching;
using KRaftSharp.Protocol.Compression;
using KRaftSharp.Protocol.Records;

namespace KRaftSharp.Server.Admin.Search.Scanning;

/// <summary>Finds the matching records (hits) in the batches of one partition, for one round of a search (see
/// <c>SearchRun</c>). Allocates only for hits.</summary>
internal sealed class PartitionScan
{
    private const string Damaged = "the log is corrupt, because the checksum of a batch is wrong";

    // A batch that decompresses to more than this is read record by record.
    private const int MaxDecompressedBytes = 4 << 20;

    private readonly ScanOptions _options;
    private readonly int _maxHits;
    private long _bytesLeft;
    private long _seen;

    /// <param name="start">The first readable offset.</param>
    /// <param name="end">The offset after the last readable one.</param>
    public PartitionScan(ScanOptions options, ScanRange range, long start, long end)
    {
        (_options, _maxHits, _bytesLeft) = (options, range.MaxHits, range.MaxBytes);
        long to = Math.Min(range.To, end);
        long from = Math.Min(Math.Max(range.From, start), to);
        Result = new ScanResult(range.Partition) { From = from, To = to, Origin = options.IsBackward ? to : from };
        Result.IsRegistryDown = options.Filter.Decoder.Schemas is { IsCurrent: false };
        Result.Seen = _seen = options.Seen & ~(Evidence.Unreadable | Evidence.Undecoded | Evidence.SimilarKey);
    }

    /// <summary>The size limit of a hit.</summary>
    public static int MaxRecordBytes { get; } = (int)Math.Min(RecordReader.MaxHeldBytes / 4, 64 << 20);

    public ScanResult Result { get; }

    public bool IsDone => Result.From >= Result.To || Result.Hits.Count >= _maxHits || Result.NextHitBytes > 0;

    /// <summary>Scans whole batches that adjoin those scanned before.</summary>
    /// <param name="isAborted">Takes the producer id and base offset of a transactional batch.</param>
    public void Scan(ReadOnlySpan<byte> chunk, Func<long, long, bool> isAborted, ScanThreadState thread)
    {
        List<int> positions = thread.BatchPositions;
        positions.Clear();
        int end = 0;
        for (; RecordBatchView.TryParseStored(chunk[end..], out RecordBatchView found); end += found.SizeInBytes)
        {
            positions.Add(end);
        }

        if (end < chunk.Length)
        {
            Skip(_options.IsBackward ? Result.To : Result.From, "a batch header is corrupt");
        }

        try
        {
            for (int i = 0; i < positions.Count && !IsDone; i++)
            {
                int position = positions[_options.IsBackward ? ^(i + 1) : i];
                if (RecordBatchView.TryParseStored(chunk[position..], out RecordBatchView batch))
                {
                    Scan(batch, isAborted, thread);
                }
            }
        }
        catch (RegexMatchTimeoutException)
        {
            Result.Skipped = "The regular expression is too slow, so the rest of the partition was skipped";
            Pass(Result.From, Result.To);
        }

        Result.Seen = _seen;
    }

    /// <summary>Removes scanned offsets from the remaining range.</summary>
    public void Pass(long from, long to) => (Result.From, Result.To) = _options.IsBackward
        ? (Result.From, Math.Clamp(from, Result.From, Result.To))
        : (Math.Clamp(to, Result.From, Result.To), Result.To);

    private void Scan(RecordBatchView batch, Func<long, long, bool> isAborted, ScanThreadState thread)
    {
        bool isInRange = batch.BaseOffset < Result.To && batch.LastOffset >= Result.From;
        long before = Result.To - Result.From;
        thread.Spend(batch.SizeInBytes);
        bool isVisible = isInRange && !batch.IsControl
            && !(_options.IsCommitted && batch.IsTransactional && isAborted(batch.ProducerId, batch.BaseOffset));
        if (isVisible && batch.RecordCount > 0 && batch.MaxTimestamp >= _options.Filter.FromMs)
        {
            Result.ReachedMs = batch.MaxTimestamp;
            RecordBatchView records = Decompress(batch, thread);
            RecordFilter filter = _options.Filter;
            bool mayMatch = records.Compression != CompressionCodec.None || filter.MayMatch(records.Payload);
            bool isWorthReading = mayMatch || filter.MayAddEvidence(records.Payload, _seen)
                || filter.MayMatchBinary(records.Payload) || filter.MayMatchDecoded(records.Payload, _seen);
            if (isWorthReading && FindMatches(batch, records, mayMatch, thread))
            {
                CopyMatches(batch, records, thread);
            }
        }

        if (!IsDone)
        {
            Pass(batch.BaseOffset, batch.NextOffset);
        }

        // If this round has covered only a part of the batch, count only that part of its bytes and records. Otherwise
        // a batch that several rounds share would be counted several times.
        double part = isInRange ? Math.Min(1, (before - (Result.To - Result.From)) / (batch.LastOffsetDelta + 1.0)) : 0;
        Result.ScannedBytes += (long)(part * batch.SizeInBytes);
        Result.ScannedRecords += isVisible ? (long)Math.Round(part * batch.RecordCount) : 0;
    }

    /// <summary>Notes the matches that come first in scan order.</summary>
    private bool FindMatches(RecordBatchView stored, RecordBatchView batch, bool mayMatch, ScanThreadState thread)
    {
        int wanted = _maxHits - Result.Hits.Count;
        thread.Matches.Clear();
        using RecordReader reader = new(batch, maxRecordBytes: MaxRecordBytes);
        while ((_options.IsBackward || thread.Matches.Count < wanted) && reader.MoveNext()
            && reader.Current.Offset < Result.To)
        {
            ref readonly RecordView record = ref reader.Current;
            thread.Spend(record.SizeInBytes);
            bool isMatch = record.Offset >= Result.From
                && _options.Filter.IsMatch(record, mayMatch, ref _seen, thread.Check);
            if (Evidence.Has(_seen, Evidence.Unreadable))
            {
                Result.UnreadableOffset ??= record.Offset;
            }

            if (Evidence.Has(_seen, Evidence.Undecoded))
            {
                Result.UndecodedOffset ??= record.Offset;
            }

            if (Evidence.Has(_seen, Evidence.SimilarKey))
            {
                Result.SimilarKey ??= new(record.Offset, _options.Filter.ShowKey(record, thread.Check));
            }

            if (!isMatch)
            {
                continue;
            }

            if (SearchHit.SizeOf(record) > MaxRecordBytes)
            {
                Skip(record.Offset, $"a record is larger than {MaxRecordBytes} bytes");
                continue;
            }

            thread.Matches.Enqueue((record.Offset, record.Timestamp, SearchHit.SizeOf(record)));
            if (thread.Matches.Count > wanted)
            {
                thread.Matches.Dequeue();
            }
        }

        if (reader.Error != RecordErrorKind.None)
        {
            Skip(batch.BaseOffset, reader.Error switch
            {
                _ when !stored.IsCrcValid() => Damaged,
                RecordErrorKind.UnknownCompression or RecordErrorKind.DecompressionFailed =>
                    "a batch cannot be decompressed",
                _ when batch.Compression == CompressionCodec.None => "a record is malformed",
                _ => $"a compressed record is larger than {MaxRecordBytes} bytes, or malformed",
            });
        }

        return thread.Matches.Count > 0;
    }

    private void CopyMatches(RecordBatchView stored, RecordBatchView records, ScanThreadState thread)
    {
        if (!stored.IsCrcValid())
        {
            Skip(stored.BaseOffset, Damaged);
            return;
        }

        HashSet<long> taken = [];
        foreach (var match in _options.IsBackward ? thread.Matches.Reverse() : thread.Matches)
        {
            if ((_bytesLeft -= match.Bytes) < 0)
            {
                (Result.NextHitBytes, Result.ReachedMs) = (match.Bytes, match.TimestampMs);
                break;
            }

            taken.Add(match.Offset);
            Result.ReachedMs = match.TimestampMs;
            Pass(match.Offset, match.Offset + 1);
        }

        int first = Result.Hits.Count;
        using RecordReader reader = new(records, maxRecordBytes: MaxRecordBytes);
        while (taken.Count > 0 && reader.MoveNext())
        {
            thread.Spend(reader.Current.SizeInBytes);
            if (taken.Remove(reader.Current.Offset))
            {
                Result.Hits.Add(SearchHit.Of(reader.Current, stored));
            }
        }

        Result.Hits.Reverse(first, _options.IsBackward ? Result.Hits.Count - first : 0);
    }

    /// <summary>Returns an uncompressed copy of a batch, or the batch itself if none is needed or possible.</summary>
    private static RecordBatchView Decompress(RecordBatchView batch, ScanThreadState thread)
    {
        if (batch.Compression == CompressionCodec.None)
        {
            return batch;
        }

        PooledBytes copy = thread.Decompressed;
        copy.Clear();
        copy.Write(batch.Bytes[..RecordBatchLayout.HeaderSize]);
        var result = PayloadCodecs.TryDecompress(batch.Compression, batch.Payload, copy, MaxDecompressedBytes);
        thread.Spend(copy.Length);
        BinaryPrimitives.WriteInt32BigEndian(
            copy.MutableSpan[RecordBatchLayout.LengthAt..], copy.Length - RecordBatchLayout.LogOverhead);
        BinaryPrimitives.WriteInt16BigEndian(
            copy.MutableSpan[RecordBatchLayout.AttributesAt..],
            (short)(batch.Attributes & ~RecordBatchLayout.CompressionMask));
        return result == DecompressionResult.Complete && RecordBatchView.TryParse(copy.WrittenSpan, out var plain)
            ? plain
            : batch;
    }

    private void Skip(long offset, string reason) =>
        Result.Skipped ??= $"Records near offset {offset} were skipped: {reason}";
}
