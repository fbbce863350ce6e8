using System.Buffers.Binary;
using KRaftSharp.Protocol.Records;
using static KRaftSharp.Protocol.Records.RecordBatchLayout;

namespace KRaftSharp.Log.Segments;

/// <summary>Tells intact batches from damaged ones, for a thread that holds their segment.</summary>
internal static class SegmentCheck
{
    private const int SearchChunkBytes = 16 * 1024;

    /// <summary>Applies <see cref="BatchOrder"/> to a batch of a segment.</summary>
    /// <param name="bytes">The file from the batch on: at least its header. More can save a read.</param>
    /// <param name="expected">The offset after the previous batch.</param>
    public static bool IsInOrder(LogSegment segment, ReadOnlySpan<byte> bytes, long position, long expected)
    {
        (long first, long last, long size) = Parse(bytes);
        OrderVerdict verdict = BatchOrder.Judge(expected, first, last, segment.NextOffset);
        if (verdict == OrderVerdict.NeedsNext)
        {
            long? next = BatchScanner.BaseOffsetAt(
                segment.File, position + size, segment.SizeBytes, bytes[(int)Math.Min(size, bytes.Length)..]);
            verdict = BatchOrder.Judge(expected, first, last, next: next);
        }

        return verdict != OrderVerdict.Damaged;
    }

    /// <summary>Returns the first damaged batch of a read, which must hold its first batch. Otherwise null.</summary>
    /// <param name="start">The place of the bytes.</param>
    public static BatchLocation? FindDamage(LogSegment segment, BatchLocation start, ReadOnlySpan<byte> bytes)
    {
        long expected = start.Offset;
        for (int at = 0; at == 0 || at <= bytes.Length - HeaderSize;)
        {
            ReadOnlySpan<byte> rest = bytes[at..];
            int position = start.Position + at;
            int minSize = LegacyMessage.MayStart(rest) ? LogOverhead + MinLength : HeaderSize;
            (_, long last, long size) = rest.Length < minSize ? default : Parse(rest);
            if (size < minSize || size > (at == 0 ? bytes.Length : segment.SizeBytes - position)
                || rest[MagicAt] > CurrentMagic || !IsInOrder(segment, rest, position, expected)
                || (size <= rest.Length && !HasValidChecksum(rest[..(int)size])))
            {
                return new BatchLocation(position, expected, IsDamaged: true);
            }

            (at, expected) = (at + (int)size, last + 1);
        }

        return null;
    }

    /// <summary>Tests that the whole batches in the leading bytes of a read are intact, and of format 2. It reads them
    /// through a buffer that fits the CPU's cache.</summary>
    public static bool IsIntact(LogSegment segment, BatchLocation start, int checkedBytes, int readBytes)
    {
        int end = start.Position + checkedBytes;
        int stop = Walk(segment, start, end, static batch => batch.IsLegacy, BatchScanner.ChunkBytes).Position;
        using BatchScanner last = new(segment.File, stop, segment.SizeBytes, chunkBytes: HeaderSize);
        return stop == end || (last.MoveNext() && !last.IsLegacy && last.Position > end
            && (stop > start.Position || last.SizeBytes <= readBytes));
    }

    /// <summary>Checks whole batches up to the first wanted one, the first damaged one, or the end.</summary>
    public static BatchLocation Walk(
        LogSegment segment, BatchLocation start, int end, Predicate<BatchScanner> isWanted,
        int chunkBytes = SearchChunkBytes)
    {
        using BatchScanner scanner = new(segment.File, start.Position, end, checksCrc: true, chunkBytes);
        long expected = start.Offset;
        while (scanner.MoveNext())
        {
            if (!scanner.IsInOrder(expected, segment.NextOffset, segment.SizeBytes))
            {
                scanner.RejectCurrent();
                break;
            }

            if (isWanted(scanner))
            {
                return new BatchLocation((int)scanner.BatchPosition, scanner.BaseOffset, scanner.SizeBytes);
            }

            expected = scanner.LastOffset + 1;
        }

        return new BatchLocation((int)scanner.Position, expected, IsDamaged: scanner.IsTorn);
    }

    public static bool HasValidChecksum(ReadOnlySpan<byte> batch) => LegacyMessage.MayStart(batch)
        ? LegacyMessage.IsCrcValid(batch)
        : RecordBatchView.TryParse(batch, out RecordBatchView view) && view.IsCrcValid();

    private static (long First, long Last, long Size) Parse(ReadOnlySpan<byte> header)
    {
        long first = BinaryPrimitives.ReadInt64BigEndian(header);

        // A compressed message of format 0 or 1 has only its last offset in the header, so the offsets of its other
        // records look like a gap.
        int delta =
            LegacyMessage.MayStart(header) ? 0 : BinaryPrimitives.ReadInt32BigEndian(header[LastOffsetDeltaAt..]);
        return (first, first + delta, LogOverhead + (long)BinaryPrimitives.ReadInt32BigEndian(header[LengthAt..]));
    }
}
