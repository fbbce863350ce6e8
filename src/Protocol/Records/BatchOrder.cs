using System.Buffers.Binary;
using System.Runtime.CompilerServices;
using static KRaftSharp.Protocol.Records.RecordBatchLayout;

namespace KRaftSharp.Protocol.Records;

/// <summary>Decides whether the offsets of a batch can be believed. No checksum covers a base offset.</summary>
/// <remarks>Compaction leaves gaps between batches, but only corruption makes them overlap. If corruption has lowered a
/// base offset, the batch overlaps the one before it. If it has raised the offset, that looks like a gap, but the batch
/// overlaps the one after it or passes the end.</remarks>
public static class BatchOrder
{
    /// <summary>Judges the batch with the offsets from <paramref name="first"/> to <paramref name="last"/>.</summary>
    /// <param name="expected">The offset after the previous batch.</param>
    /// <param name="first">The base offset of the batch.</param>
    /// <param name="last">Its last offset.</param>
    /// <param name="end">An offset that no batch reaches.</param>
    /// <param name="next">The base offset of the batch that is stored after it, if that is known.</param>
    /// <param name="isStart">True if there is no previous batch, and the expected offset can lie inside this one.
    /// </param>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static OrderVerdict Judge(
        long expected, long first, long last, long end = long.MaxValue, long? next = null, bool isStart = false)
    {
        if (first < 0 || last < first || last >= end || (isStart ? last : first) < expected)
        {
            return OrderVerdict.Damaged;
        }

        if (first == expected)
        {
            return OrderVerdict.Sound;
        }

        if (next is null)
        {
            return OrderVerdict.NeedsNext;
        }

        // If this batch overlaps the next one, either of them can have the wrong offset, so this one is not trusted.
        return Overlaps(last, next) ? OrderVerdict.Damaged : OrderVerdict.Sound;
    }

    /// <summary>True if a batch with this last offset and the one that is stored after it cannot both be right.
    /// </summary>
    public static bool Overlaps(long last, long? next) => next <= last;

    /// <summary>Returns the base offset of the batch that the bytes begin, or null if they begin none. The first
    /// <see cref="SizeUpToMagic"/> bytes are enough, so the incomplete batch at the end of a response counts.</summary>
    /// <remarks>For a compressed message of format 0 or 1, the result is its last offset instead. That can hide an
    /// overlap, but never shows a false one.</remarks>
    public static long? BaseOffsetOf(ReadOnlySpan<byte> bytes) =>
        bytes.Length >= SizeUpToMagic && bytes[MagicAt] <= CurrentMagic
        && BinaryPrimitives.ReadInt32BigEndian(bytes[LengthAt..]) >= MinLength
            ? BinaryPrimitives.ReadInt64BigEndian(bytes)
            : null;
}
