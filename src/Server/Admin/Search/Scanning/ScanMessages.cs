using System.Globalization;
using KRaftSharp.Operations.Search.Matching;
using KRaftSharp.Protocol.Compression;
using KRaftSharp.Protocol.Records;

namespace KRaftSharp.Server.Admin.Search.Scanning;

/// <summary>The part of a record search that is the same for all partitions. <c>SearchRun</c> explains the rounds in
/// which a search works.</summary>
/// <param name="StartMs">Starts each range at the first record of this time or later.</param>
/// <param name="EndMs">Ends each range before the first record of this time or later.</param>
internal sealed record ScanOptions(
    RecordFilter Filter, bool IsBackward, bool IsCommitted, long? StartMs = null, long? EndMs = null)
{
    /// <summary>The caller, whose scans take turns with those of other callers.</summary>
    public object Owner { get; init; } = "";

    /// <summary>The <see cref="Evidence"/> of earlier rounds, which a scan need not look for again.</summary>
    public long Seen { get; init; }
}

/// <summary>The offsets to scan in one partition, and the limits of one round.</summary>
/// <param name="To">The exclusive end.</param>
/// <param name="IsFirst">True in the first round, which looks up the offsets for the times.</param>
internal sealed record ScanRange(int Partition, long From, long To, int MaxHits, int MaxBytes, bool IsFirst)
{
    /// <summary>The factor by which hits from another node need more memory than their size: they arrive as base64, or
    /// within whole batches, before they are copied.</summary>
    public const int CopiesOfRemoteHits = 3;

    /// <exception cref="FormatException">The text is not from <see cref="ToString"/>.</exception>
    public static ScanRange Parse(string text) =>
        Array.ConvertAll(text.Split('.'), ParseNumber) is
            [<= int.MaxValue and var partition, var from, var to, > 0 and <= int.MaxValue and var hits,
            <= int.MaxValue and var bytes, var first]
            ? new ScanRange((int)partition, from, to, (int)hits, (int)bytes, first > 0)
            : throw new FormatException("a range has six numbers");

    public static long ParseNumber(string text) =>
        long.TryParse(text.Trim(), NumberStyles.None, CultureInfo.InvariantCulture, out long number)
            ? number
            : throw new FormatException($"'{text}' is not a number of 0 or more");

    public override string ToString() => $"{Partition}.{From}.{To}.{MaxHits}.{MaxBytes}.{(IsFirst ? 1 : 0)}";
}

/// <summary>The result of one round in one partition.</summary>
internal sealed record ScanResult(int Partition)
{
    /// <summary>The offset at which the round began.</summary>
    public long Origin { get; set; }

    /// <summary>The start of the range that remains.</summary>
    public long From { get; set; }

    public long To { get; set; }

    /// <summary>The matching records, in scan order.</summary>
    public List<SearchHit> Hits { get; set; } = [];

    /// <summary>The timestamp that the scan has reached, or null if it read no batch.</summary>
    public long? ReachedMs { get; set; }

    /// <summary>The size of the next hit, if it exceeded the limit of the round.</summary>
    public int NextHitBytes { get; set; }

    public long ScannedBytes { get; set; }

    public long ScannedRecords { get; set; }

    public long RemainingBytes { get; set; }

    /// <summary>The <see cref="Evidence"/> after the round.</summary>
    public long Seen { get; set; }

    /// <summary>The offset of a record whose value the JSON conditions could not read.</summary>
    public long? UnreadableOffset { get; set; }

    /// <summary>The offset of a record with a schema id that could not be decoded.</summary>
    public long? UndecodedOffset { get; set; }

    /// <summary>The first key for which <see cref="Evidence.SimilarKey"/> holds.</summary>
    public SeenKey? SimilarKey { get; set; }

    /// <summary>True if the leader could not read the registry's topic for this round.</summary>
    public bool IsRegistryDown { get; set; }

    /// <summary>The part of the range that an open transaction hides. Only the first round of a range tells it.
    /// </summary>
    public UnsearchedRange? Unread { get; set; }

    /// <summary>The reason why records were skipped.</summary>
    public string? Skipped { get; set; }

    /// <summary>The reason why the round failed and must be retried. The other properties are then unset.</summary>
    public string? Error { get; set; }

    /// <summary>Sets <see cref="Unread"/> if the range ends at the last stable offset, and records lie behind it.
    /// </summary>
    /// <param name="highWatermark">The caller must read it before the last stable offset. Otherwise records that arrive
    /// in between would seem to lie behind an open transaction.</param>
    public ScanResult NoteUnread(ScanRange range, long lastStable, long highWatermark)
    {
        (long from, long to) = (Math.Max(lastStable, range.From), Math.Min(highWatermark, range.To));
        Unread = range.IsFirst && Math.Max(Origin, To) >= lastStable && from < to ? new(Partition, from, to) : null;
        return this;
    }
}

/// <summary>The offsets of a partition that a search has not read, because they follow an open transaction.</summary>
/// <param name="EndOffset">The exclusive end.</param>
internal sealed record UnsearchedRange(int Partition, long Offset, long EndOffset);

/// <summary>The key of a record that is no hit, as a search shows it.</summary>
internal sealed record SeenKey(long Offset, string Text);

/// <summary>A copy of a matching record.</summary>
/// <param name="Bytes">The approximate size in memory.</param>
internal sealed record SearchHit(
    long Offset, long TimestampMs, int Bytes, byte[]? Key, byte[]? Value, List<HitHeader> Headers, HitBatch Batch)
{
    public static int SizeOf(in RecordView record) =>
        (int)Math.Min(int.MaxValue, record.SizeInBytes + (96L * (2 + record.HeaderCount)));

    public static SearchHit Of(in RecordView record, RecordBatchView batch)
    {
        List<HitHeader> headers = [];
        foreach (RecordHeaderView header in record.Headers)
        {
            headers.Add(new HitHeader(header.KeyText, header.HasValue ? header.Value.ToArray() : null));
        }

        return new SearchHit(
            record.Offset, record.Timestamp, SizeOf(record), record.HasKey ? record.Key.ToArray() : null,
            record.HasValue ? record.Value.ToArray() : null, headers, new HitBatch(
                batch.ProducerId, batch.ProducerEpoch, record.Sequence, batch.PartitionLeaderEpoch,
                PayloadCodecs.NameOf(batch.Compression), batch.IsTransactional,
                batch.TimestampType == TimestampType.LogAppendTime));
    }
}

internal sealed record HitHeader(string Name, byte[]? Value);

internal sealed record HitBatch(
    long ProducerId, short ProducerEpoch, int Sequence, int LeaderEpoch, string Compression, bool IsTransactional,
    bool IsAppendTime);
