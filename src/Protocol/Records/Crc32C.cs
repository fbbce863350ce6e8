using System.Buffers.Binary;
using System.Numerics;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Runtime.Intrinsics;
using System.Runtime.Intrinsics.X86;
using Arm = System.Runtime.Intrinsics.Arm;

namespace KRaftSharp.Protocol.Records;

/// <summary>Hardware-accelerated CRC-32C (Castagnoli), the checksum of record batches.</summary>
/// <remarks>The CRC instruction has a latency of up to three cycles, but one can start every cycle. So long inputs are
/// split into three parallel lanes, which are combined by carry-less multiplication.</remarks>
public static class Crc32C
{
    private const uint Polynomial = 0x82F63B78;

    // Three lanes plus the eight bytes that absorb the combined checksum make 8 KiB and 512 bytes.
    private const int LongLane = 2728;
    private const int ShortLane = 168;

    // A word has 2^3 bytes.
    private const int WordBits = 3;

    // x^8, x^16, x^32 and so on: shifts by 1, 2, 4... bytes.
    private static readonly uint[] BytePowers = PowersOfBytes();

    // The factors for shifting a checksum by 8, 16, 32... bytes in hardware.
    private static readonly uint[] WordFactors = FactorsOfWords();

    private static readonly ulong LongFirst = ShiftFactor((2 * LongLane) + sizeof(ulong));
    private static readonly ulong LongSecond = ShiftFactor(LongLane + sizeof(ulong));
    private static readonly ulong ShortFirst = ShiftFactor((2 * ShortLane) + sizeof(ulong));
    private static readonly ulong ShortSecond = ShiftFactor(ShortLane + sizeof(ulong));

    private static bool HasLanes =>
        (Sse42.X64.IsSupported && Pclmulqdq.IsSupported) || (Arm.Crc32.Arm64.IsSupported && Arm.Aes.IsSupported);

    public static uint Compute(ReadOnlySpan<byte> bytes) => Append(0, bytes);

    /// <summary>Extends a checksum with more bytes.</summary>
    public static uint Append(uint crc, ReadOnlySpan<byte> bytes)
    {
        uint state = ~crc;
        if (Crc32CWide.IsSupported)
        {
            state = Crc32CWide.Append(state, ref bytes);
        }

        ref byte at = ref MemoryMarshal.GetReference(bytes);
        int left = bytes.Length;
        if (HasLanes)
        {
            state = AppendLanes(state, ref at, ref left, LongLane, LongFirst, LongSecond);
            at = ref Unsafe.Add(ref MemoryMarshal.GetReference(bytes), bytes.Length - left);
            state = AppendLanes(state, ref at, ref left, ShortLane, ShortFirst, ShortSecond);
            at = ref Unsafe.Add(ref MemoryMarshal.GetReference(bytes), bytes.Length - left);
        }

        while (left >= sizeof(ulong))
        {
            ulong word = Unsafe.ReadUnaligned<ulong>(ref at);
            state = BitOperations.Crc32C(
                state, BitConverter.IsLittleEndian ? word : BinaryPrimitives.ReverseEndianness(word));
            at = ref Unsafe.Add(ref at, sizeof(ulong));
            left -= sizeof(ulong);
        }

        for (; left > 0; left--)
        {
            state = BitOperations.Crc32C(state, at);
            at = ref Unsafe.Add(ref at, 1);
        }

        return ~state;
    }

    /// <summary>Combines the checksums of two consecutive pieces.</summary>
    /// <param name="secondLength">Bytes of the second piece.</param>
    public static uint Join(uint first, uint second, int secondLength)
    {
        // Multiply the first checksum by x^(8 * length), one bit of the length at a time.
        uint moved = first;
        for (int bit = 0; secondLength >> bit != 0; bit++)
        {
            if ((secondLength >> bit & 1) != 0)
            {
                moved = bit >= WordBits && HasLanes
                    ? (uint)AppendWord(0, Product(moved, WordFactors[bit - WordBits]).ToScalar())
                    : Multiply(moved, BytePowers[bit]);
            }
        }

        return moved ^ second;
    }

    /// <summary>Returns the carry-less product of a checksum and a <see cref="ShiftFactor"/>.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    internal static Vector128<ulong> Product(ulong left, ulong right) => Arm.Aes.IsSupported
        ? Arm.Aes.PolynomialMultiplyWideningLower(Vector64.Create(left), Vector64.Create(right))
        : Pclmulqdq.CarrylessMultiply(Vector128.CreateScalar(left), Vector128.CreateScalar(right), 0);

    // The state has 64 bits, as in the instruction of x64, so that the lanes need no conversions there.
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static ulong AppendWord(ulong state, ulong word) => Arm.Crc32.Arm64.IsSupported
        ? Arm.Crc32.Arm64.ComputeCrc32C((uint)state, word)
        : Sse42.X64.Crc32(state, word);

    private static uint AppendLanes(uint state, ref byte at, ref int left, int lane, ulong first, ulong second)
    {
        ulong a = state;
        while (left >= (3 * lane) + sizeof(ulong))
        {
            ref byte end = ref Unsafe.Add(ref at, lane);
            ulong b = 0;
            ulong c = 0;
            do
            {
                a = AppendWord(a, Unsafe.ReadUnaligned<ulong>(ref at));
                b = AppendWord(b, Unsafe.ReadUnaligned<ulong>(ref Unsafe.Add(ref at, lane)));
                c = AppendWord(c, Unsafe.ReadUnaligned<ulong>(ref Unsafe.Add(ref at, 2 * lane)));
                at = ref Unsafe.Add(ref at, sizeof(ulong));
            }
            while (Unsafe.IsAddressLessThan(ref at, ref end));

            at = ref Unsafe.Add(ref at, 2 * lane);
            Vector128<ulong> joined = Product(a, first) ^ Product(b, second);
            a = AppendWord(c, Unsafe.ReadUnaligned<ulong>(ref at) ^ joined.ToScalar());
            at = ref Unsafe.Add(ref at, sizeof(ulong));
            left -= (3 * lane) + sizeof(ulong);
        }

        return (uint)a;
    }

    // x^(8 * bytes - 33) modulo the polynomial, bit-reflected. Multiplying a checksum by it and applying the CRC
    // instruction shifts the checksum by that number of bytes. The instruction contributes x^32, and the product of two
    // reflected numbers one more power.
    internal static ulong ShiftFactor(int bytes) => PowerOfX((8 * bytes) - 33);

    /// <summary>Returns x^exponent modulo the polynomial, bit-reflected.</summary>
    internal static uint PowerOfX(int exponent)
    {
        uint power = 0x80000000;
        for (int i = 0; i < exponent; i++)
        {
            power = (power & 1) != 0 ? Polynomial ^ (power >> 1) : power >> 1;
        }

        return power;
    }

    private static uint[] PowersOfBytes()
    {
        uint[] powers = new uint[31];
        powers[0] = 0x80000000 >> 8;
        for (int i = 1; i < powers.Length; i++)
        {
            powers[i] = Multiply(powers[i - 1], powers[i - 1]);
        }

        return powers;
    }

    private static uint[] FactorsOfWords()
    {
        uint[] factors = new uint[BytePowers.Length - WordBits];
        factors[0] = (uint)ShiftFactor(sizeof(ulong));
        for (int i = 1; i < factors.Length; i++)
        {
            factors[i] = Multiply(factors[i - 1], BytePowers[i - 1 + WordBits]);
        }

        return factors;
    }

    // Modulo the polynomial; bits reflected, so that the highest stands for 1.
    private static uint Multiply(uint left, uint right)
    {
        uint product = 0;
        for (; left != 0; left <<= 1)
        {
            product ^= (left & 0x80000000) != 0 ? right : 0;
            right = (right & 1) != 0 ? Polynomial ^ (right >> 1) : right >> 1;
        }

        return product;
    }
}
