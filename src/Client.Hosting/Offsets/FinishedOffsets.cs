using System.Buffers.Binary;
using System.Collections.ObjectModel;
using System.Globalization;
using System.IO.Hashing;
using System.Security.Cryptography;
using System.Text;
using KRaftSharp.Client.Consumer;
using KRaftSharp.Protocol.Records;

namespace KRaftSharp.Client.Hosting;

/// <summary>The finished offsets above a commit, and their text in the commit's metadata.</summary>
/// <remarks><para>A commit cannot pass an unfinished record. If a rebalance or a stop cancels the call for offset 5
/// after other keys have finished 6 to 499, the next owner of the partition would repeat all of those. So the commit of
/// 5 lists them, as <c>kraftsharp-finished-2:5,499,FINGERPRINT,1,494</c>. After the committed offset, the anchor and
/// its fingerprint, each pair of numbers counts the offsets to handle and then the offsets to skip.</para>
/// <para>A key that waits for a retry can leave thousands of gaps, which do not fit. The list then counts them as
/// finished, and names the key as an exception, as in <c>kraftsharp-finished-3:HASH,0/5,499,FINGERPRINT,0,495</c>. Each
/// pair before the slash is one of the <see cref="WaitingKeys"/>, with its distance from the commit.</para></remarks>
/// <param name="Anchor">The offset of the last finished record. After a truncation or a restore, other records can
/// have the listed offsets, so the list is valid only while the log still has this record.</param>
/// <param name="Fingerprint">The result of <see cref="FingerprintOf"/> for that record.</param>
/// <param name="Runs">Ascending ranges that do not overlap and do not pass the anchor. An end is exclusive.</param>
internal sealed record FinishedOffsets(long Anchor, long Fingerprint, IReadOnlyList<(long Start, long End)> Runs)
{
    private const string Prefix = "kraftsharp-finished-2:";
    private const string PrefixWithKeys = "kraftsharp-finished-3:";
    private const int HeadLength = 3;

    // The default size of the metadata holds this many gaps. A key takes the room of a few gaps, and all keys together
    // take at most half of the room.
    private const int MaxListedGaps = 600;
    private const int LeastGapsOfKey = 4;
    private const int MaxKeys = 100;

    /// <summary>The hashes of keys, each with the offset from which its records are unfinished even inside the
    /// <see cref="Runs"/>. A collision only repeats records.</summary>
    public IReadOnlyDictionary<long, long> WaitingKeys { get; private init; } = ReadOnlyDictionary<long, long>.Empty;

    /// <summary>Lists the offsets from a commit to the last finished record, except the unfinished ones.</summary>
    public static FinishedOffsets Between(long commit, ConsumerRecord last, IEnumerable<long> unfinished, string group)
    {
        List<(long, long)> runs = [];
        long start = commit;
        foreach (long end in unfinished.Where(offset => offset <= last.Offset).Order().Append(last.Offset + 1))
        {
            if (start < end)
            {
                runs.Add((start, end));
            }

            start = Math.Max(start, end + 1);
        }

        return new(last.Offset, FingerprintOf(last, group), runs);
    }

    /// <summary>Like <see cref="Between"/>, for a worker that finishes the records of a key in order.</summary>
    public static FinishedOffsets BetweenByKey(
        long commit, ConsumerRecord last, IEnumerable<ConsumerRecord> unfinished, string group)
    {
        ConsumerRecord[] gaps = [.. unfinished.Where(record => record.Offset <= last.Offset)];
        Dictionary<long, long> keys = gaps.Length <= MaxListedGaps ? [] : gaps
            .Where(record => record.Key is not null).GroupBy(HashOfKey, record => record.Offset)
            .Where(key => key.Count() >= LeastGapsOfKey).OrderByDescending(key => key.Count()).Take(MaxKeys)
            .ToDictionary(key => key.Key, key => key.Min());
        IEnumerable<long> others = gaps.Where(record => !IsOfWaitingKey(record, keys)).Select(record => record.Offset);
        return Between(commit, last, others, group) with { WaitingKeys = keys };
    }

    /// <summary>Parses the metadata of a commit. Returns null if another program has written it, if it is invalid, or
    /// if it was written for another offset.</summary>
    public static FinishedOffsets? Parse(OffsetAndMetadata commit)
    {
        if (commit.Metadata.StartsWith(Prefix, StringComparison.Ordinal))
        {
            return ParseRuns(commit.Metadata[Prefix.Length..], commit.Offset);
        }

        if (!commit.Metadata.StartsWith(PrefixWithKeys, StringComparison.Ordinal)
            || commit.Metadata[PrefixWithKeys.Length..].Split('/') is not [string pairs, string runs]
            || ParseRuns(runs, commit.Offset) is not { } list)
        {
            return null;
        }

        Dictionary<long, long> keys = [];
        foreach (long[] pair in ParseNumbers(pairs).Chunk(2))
        {
            if (pair is not [long hash and >= 0, long distance and >= 0] || distance > list.Anchor - commit.Offset
                || !keys.TryAdd(hash, commit.Offset + distance))
            {
                return null;
            }
        }

        return list with { WaitingKeys = keys };
    }

    /// <summary>Parses a list with commas. An item that is no number, or a negative one, becomes -1.</summary>
    public static long[] ParseNumbers(string list) => Array.ConvertAll(
        list.Split(','),
        text => long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out long value) ? value : -1);

    /// <summary>Returns 63 bits of a hash of the record's offset, time and content, and of the group. A program can
    /// copy a commit with its metadata to another group, which has not handled the listed records.</summary>
    public static long FingerprintOf(ConsumerRecord record, string group)
    {
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        Append(Encoding.UTF8.GetBytes(group));
        AppendNumber(record.Offset);
        AppendNumber(record.TimestampMs);
        Append(record.Key);
        Append(record.Value);
        foreach (RecordHeader header in record.Headers)
        {
            Append(header.Key);
            Append(header.Value);
        }

        return BinaryPrimitives.ReadInt64BigEndian(hash.GetHashAndReset()) & long.MaxValue;

        void Append(ReadOnlyMemory<byte>? bytes)
        {
            AppendNumber(bytes?.Length ?? -1);
            hash.AppendData(bytes.GetValueOrDefault().Span);
        }

        void AppendNumber(long number)
        {
            Span<byte> bytes = stackalloc byte[sizeof(long)];
            BinaryPrimitives.WriteInt64BigEndian(bytes, number);
            hash.AppendData(bytes);
        }
    }

    /// <summary>Adds the offsets that another list has beyond this one's anchor.</summary>
    public FinishedOffsets ExtendWith(FinishedOffsets? other)
    {
        if (other is null || other.Anchor <= Anchor)
        {
            return this;
        }

        Dictionary<long, long> keys = new(WaitingKeys);
        foreach ((long hash, long first) in other.WaitingKeys)
        {
            keys.TryAdd(hash, Math.Max(first, Anchor + 1));
        }

        return other with { Runs = [.. Runs, .. other.RunsFrom(Anchor + 1)], WaitingKeys = keys };
    }

    /// <summary>Returns true if a record is unfinished even though one of the <see cref="Runs"/> may have it.</summary>
    public bool IsOfWaitingKey(ConsumerRecord record) => IsOfWaitingKey(record, WaitingKeys);

    /// <summary>Returns the metadata for a commit, with the first runs that fit; empty if there are none.</summary>
    public string Format(long commit, int maxLength)
    {
        IEnumerable<long> pairs = WaitingKeys.SelectMany(key => new[] { key.Key, Math.Max(key.Value - commit, 0) });
        StringBuilder text = new(WaitingKeys.Count == 0 ? Prefix : $"{PrefixWithKeys}{string.Join(',', pairs)}/");
        text.Append(CultureInfo.InvariantCulture, $"{commit},{Anchor},{Fingerprint}");
        (long previous, int length) = (commit, 0);
        foreach ((long start, long end) in RunsFrom(commit))
        {
            if (text.Append(CultureInfo.InvariantCulture, $",{start - previous},{end - start}").Length > maxLength)
            {
                break;
            }

            (previous, length) = (end, text.Length);
        }

        return text.ToString(0, length);
    }

    private static long HashOfKey(ConsumerRecord record) => XxHash32.HashToUInt32(record.Key!.Value.Span);

    private static bool IsOfWaitingKey(ConsumerRecord record, IReadOnlyDictionary<long, long> keys) =>
        keys.Count > 0 && record.Key is not null && keys.TryGetValue(HashOfKey(record), out long first)
        && record.Offset >= first;

    private static FinishedOffsets? ParseRuns(string text, long commit)
    {
        long[] numbers = ParseNumbers(text);
        if (numbers is not [long end, long anchor and < long.MaxValue, long fingerprint, _, ..]
            || end != commit || (numbers.Length - HeadLength) % 2 != 0 || numbers.Contains(-1))
        {
            return null;
        }

        List<(long, long)> runs = [];
        for (int i = HeadLength; i < numbers.Length; i += 2)
        {
            (long gap, long length) = (numbers[i], numbers[i + 1]);
            if (length == 0 || (Int128)end + gap + length > anchor + 1)
            {
                return null;
            }

            end += gap + length;
            runs.Add((end - length, end));
        }

        return new(anchor, fingerprint, runs);
    }

    private IEnumerable<(long Start, long End)> RunsFrom(long offset) =>
        Runs.Where(run => run.End > offset).Select(run => (Math.Max(run.Start, offset), run.End));
}
