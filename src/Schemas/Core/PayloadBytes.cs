using System.Buffers;
using System.Buffers.Binary;

namespace KRaftSharp.Schemas.Core;

/// <summary>The varints and byte runs that Avro and Protobuf share. Reads advance the span.</summary>
internal static class PayloadBytes
{
    private const int MaxVarintBytes = 10;

    public static ReadOnlySpan<byte> Take(scoped ref ReadOnlySpan<byte> input, long count) =>
        TryTake(ref input, (ulong)count, out ReadOnlySpan<byte> taken) ? taken : throw EndsEarly();

    public static bool TryTake(scoped ref ReadOnlySpan<byte> input, ulong count, out ReadOnlySpan<byte> taken)
    {
        bool fits = count <= (ulong)input.Length;
        taken = fits ? input[..(int)count] : default;
        input = input[taken.Length..];
        return fits;
    }

    public static ulong ReadVarint(ref ReadOnlySpan<byte> input) => TryReadVarint(ref input, out ulong value)
        ? value
        : throw (input.Length < MaxVarintBytes ? EndsEarly() : new("a varint is longer than ten bytes"));

    public static bool TryReadVarint(ref ReadOnlySpan<byte> input, out ulong value)
    {
        value = 0;
        for (int i = 0; i < input.Length && i < MaxVarintBytes; i++)
        {
            value |= (ulong)(input[i] & 0x7F) << (7 * i);
            if (input[i] < 0x80)
            {
                input = input[(i + 1)..];
                return true;
            }
        }

        return false;
    }

    public static long ReadZigZag(ref ReadOnlySpan<byte> input) => Signed(ReadVarint(ref input));

    public static bool TryReadZigZag(ref ReadOnlySpan<byte> input, out long value)
    {
        bool isRead = TryReadVarint(ref input, out ulong bits);
        value = Signed(bits);
        return isRead;
    }

    public static void WriteVarint(IBufferWriter<byte> output, ulong value)
    {
        Span<byte> span = output.GetSpan(MaxVarintBytes);
        int length = 0;
        for (; value >= 0x80; value >>= 7)
        {
            span[length++] = (byte)(value | 0x80);
        }

        span[length] = (byte)value;
        output.Advance(length + 1);
    }

    public static void WriteZigZag(IBufferWriter<byte> output, long value) =>
        WriteVarint(output, (ulong)((value << 1) ^ (value >> 63)));

    /// <summary>Writes the low bytes of a value in little-endian order.</summary>
    public static void WriteFixed(IBufferWriter<byte> output, ulong value, int size)
    {
        BinaryPrimitives.WriteUInt64LittleEndian(output.GetSpan(8), value);
        output.Advance(size);
    }

    private static long Signed(ulong zigZag) => (long)(zigZag >> 1) ^ -(long)(zigZag & 1);

    private static FormatException EndsEarly() => new("the data ends in the middle of a value");
}
