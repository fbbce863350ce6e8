using System.Buffers;
using System.Buffers.Binary;

namespace KRaftSharp.Schemas.Core;

/// <summary>The varints and byte runs that Avro and Protobuf share. Reads advance the span.</summary>
internal static class PayloadBytes
{
    public static ReadOnlySpan<byte> Take(scoped ref ReadOnlySpan<byte> input, long count)
    {
        if (count < 0 || count > input.Length)
        {
            throw new FormatException("the data ends in the middle of a value");
        }

        ReadOnlySpan<byte> taken = input[..(int)count];
        input = input[(int)count..];
        return taken;
    }

    public static ulong ReadVarint(ref ReadOnlySpan<byte> input)
    {
        ulong value = 0;
        for (int shift = 0; shift < 64; shift += 7)
        {
            byte next = Take(ref input, 1)[0];
            value |= (ulong)(next & 0x7F) << shift;
            if (next < 0x80)
            {
                return value;
            }
        }

        throw new FormatException("a varint is longer than ten bytes");
    }

    public static long ReadZigZag(ref ReadOnlySpan<byte> input)
    {
        ulong value = ReadVarint(ref input);
        return (long)(value >> 1) ^ -(long)(value & 1);
    }

    public static void WriteVarint(IBufferWriter<byte> output, ulong value)
    {
        Span<byte> span = output.GetSpan(10);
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
}
