using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Runtime.Intrinsics;
using System.Runtime.Intrinsics.X86;

namespace KRaftSharp.Protocol.Records;

/// <summary>Computes CRC-32C in 8 KiB pieces with carry-less multiplication and the CRC instruction in parallel, which
/// is faster than the instruction alone.</summary>
/// <remarks>
/// The first part of a piece is folded: each 128-bit word is multiplied by a power of x and added to the word 128 bytes
/// later. Meanwhile the CRC instruction processes the rest in three lanes. Bits are reflected: the lowest bit is the
/// highest power.
/// </remarks>
internal static class Crc32CWide
{
    private const int Rounds = 30;
    private const int BlockBytes = 4 * BlockWord;
    private const int BlockWord = 32;
    private const int CacheLine = 64;
    private const int LaneWords = 6;
    private const int Lane = Rounds * LaneWords * sizeof(ulong);

    /// <summary>The folded part, three lanes, and the eight bytes that absorb the combined checksum.</summary>
    private const int PieceBytes = (Rounds * BlockBytes) + (3 * Lane) + sizeof(ulong);

    private static readonly Vector256<ulong> NextBlock =
        Vector256.Create(FoldFactors(BlockBytes), FoldFactors(BlockBytes));
    private static readonly Vector256<ulong> NextWord =
        Vector256.Create(FoldFactors(BlockWord), FoldFactors(BlockWord));
    private static readonly Vector128<ulong> NextHalf = FoldFactors(BlockWord / 2);
    private static readonly ulong OverThree = Crc32C.ShiftFactor((3 * Lane) + sizeof(ulong));
    private static readonly ulong OverTwo = Crc32C.ShiftFactor((2 * Lane) + sizeof(ulong));
    private static readonly ulong OverOne = Crc32C.ShiftFactor(Lane + sizeof(ulong));

    public static bool IsSupported => Pclmulqdq.V256.IsSupported && Sse42.X64.IsSupported;

    /// <summary>Consumes all whole pieces at the start of <paramref name="bytes"/>.</summary>
    /// <param name="state">The raw CRC state.</param>
    /// <param name="bytes">The input; on return, the remainder.</param>
    /// <returns>The updated state.</returns>
    public static uint Append(uint state, ref ReadOnlySpan<byte> bytes)
    {
        while (bytes.Length >= PieceBytes)
        {
            ref byte at = ref MemoryMarshal.GetReference(bytes);
            state = OfPiece(state, ref at, ref Unsafe.Add(ref at, Math.Min(PieceBytes, bytes.Length - PieceBytes)));
            bytes = bytes[PieceBytes..];
        }

        return state;
    }

    private static uint OfPiece(uint state, ref byte at, ref byte next)
    {
        ref byte lanes = ref Unsafe.Add(ref at, Rounds * BlockBytes);
        ref byte foldedEnd = ref lanes;
        (ulong a, ulong b, ulong c) = (0, 0, 0);
        Vector256<ulong> first = Load(ref at, 0) ^ Vector256.CreateScalar((ulong)state);
        Vector256<ulong> second = Load(ref at, 1);
        Vector256<ulong> third = Load(ref at, 2);
        Vector256<ulong> fourth = Load(ref at, 3);
        Vector256<ulong> nextBlock = NextBlock;
        while (true)
        {
            Prefetch(ref next);
            next = ref Unsafe.Add(ref next, PieceBytes / Rounds);
            Step(ref lanes, 0, ref a, ref b, ref c);
            Step(ref lanes, 1, ref a, ref b, ref c);
            Step(ref lanes, 2, ref a, ref b, ref c);
            Step(ref lanes, 3, ref a, ref b, ref c);
            Step(ref lanes, 4, ref a, ref b, ref c);
            Step(ref lanes, 5, ref a, ref b, ref c);
            lanes = ref Unsafe.Add(ref lanes, LaneWords * sizeof(ulong));
            at = ref Unsafe.Add(ref at, BlockBytes);
            if (!Unsafe.IsAddressLessThan(ref at, ref foldedEnd))
            {
                break;
            }

            first = Move(first, nextBlock) ^ Load(ref at, 0);
            second = Move(second, nextBlock) ^ Load(ref at, 1);
            third = Move(third, nextBlock) ^ Load(ref at, 2);
            fourth = Move(fourth, nextBlock) ^ Load(ref at, 3);
        }

        second ^= Move(first, NextWord);
        third ^= Move(second, NextWord);
        fourth ^= Move(third, NextWord);
        Vector128<ulong> folded = Move(fourth.GetLower(), NextHalf) ^ fourth.GetUpper();
        ulong front = Sse42.X64.Crc32(Sse42.X64.Crc32(0, folded.ToScalar()), folded.GetElement(1));
        ulong joined = Crc32C.Product(front, OverThree).ToScalar()
            ^ Crc32C.Product(a, OverTwo).ToScalar()
            ^ Crc32C.Product(b, OverOne).ToScalar();
        return (uint)Sse42.X64.Crc32(
            c, Unsafe.ReadUnaligned<ulong>(ref Unsafe.Add(ref lanes, 2 * Lane)) ^ joined);
    }

    // The CPU's own prefetcher does not predict the four short sequences in which a piece is read. A prefetch never
    // faults, so the memory need not be pinned.
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static unsafe void Prefetch(ref byte at)
    {
        byte* address = (byte*)Unsafe.AsPointer(ref at);
        Sse.Prefetch0(address);
        Sse.Prefetch0(address + CacheLine);
        Sse.Prefetch0(address + (2 * CacheLine));
        Sse.Prefetch0(address + (3 * CacheLine));
        Sse.Prefetch0(address + (4 * CacheLine));
    }

    private static Vector256<ulong> Load(ref byte at, int word) =>
        Vector256.LoadUnsafe(ref at, (nuint)(word * BlockWord)).AsUInt64();

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static void Step(ref byte lanes, int word, ref ulong a, ref ulong b, ref ulong c)
    {
        ref byte at = ref Unsafe.Add(ref lanes, word * sizeof(ulong));
        a = Sse42.X64.Crc32(a, Unsafe.ReadUnaligned<ulong>(ref at));
        b = Sse42.X64.Crc32(b, Unsafe.ReadUnaligned<ulong>(ref Unsafe.Add(ref at, Lane)));
        c = Sse42.X64.Crc32(c, Unsafe.ReadUnaligned<ulong>(ref Unsafe.Add(ref at, 2 * Lane)));
    }

    private static Vector256<ulong> Move(Vector256<ulong> words, Vector256<ulong> by) =>
        Pclmulqdq.V256.CarrylessMultiply(words, by, 0x00) ^ Pclmulqdq.V256.CarrylessMultiply(words, by, 0x11);

    private static Vector128<ulong> Move(Vector128<ulong> word, Vector128<ulong> by) =>
        Pclmulqdq.CarrylessMultiply(word, by, 0x00) ^ Pclmulqdq.CarrylessMultiply(word, by, 0x11);

    // The factors for a 128-bit word's two halves: the first is 64 powers ahead of the second. The product of two
    // reflected numbers is off by one power.
    private static Vector128<ulong> FoldFactors(int bytes)
    {
        const int half = 64;
        int bits = 8 * bytes;
        return Vector128.Create(
            (ulong)Crc32C.PowerOfX(bits + half - 1) << 32, (ulong)Crc32C.PowerOfX(bits - 1) << 32);
    }
}
