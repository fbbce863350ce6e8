using System.Text.Unicode;
using static MessagePack.MessagePackCode;

namespace KRaftSharp.Operations.Search.Decoding;

/// <summary>Tells MessagePack from other bytes, because nothing in a record marks it.</summary>
/// <remarks>The library reports other bytes by an exception, which is too slow for each record of a scan.</remarks>
internal static class MessagePackFrame
{
    /// <summary>True if the bytes are exactly one value. Text, and a number of one byte, do not count.</summary>
    public static bool IsLikely(ReadOnlySpan<byte> bytes) =>
        bytes is [>= MinFixMap and <= Map32, ..] && HasValues(bytes, 1) && !Utf8.IsValid(bytes);

    /// <summary>True if the bytes are exactly this number of values.</summary>
    public static bool HasValues(ReadOnlySpan<byte> rest, int count)
    {
        for (long pending = count; pending > 0; pending--)
        {
            if (pending > rest.Length || rest[0] == NeverUsed || LengthBytes(rest[0]) >= rest.Length)
            {
                return false;
            }

            byte code = rest[0];
            long length = 0;
            foreach (byte digit in rest.Slice(1, LengthBytes(code)))
            {
                length = (length << 8) | digit;
            }

            rest = rest[(1 + LengthBytes(code))..];
            (long values, long size) = ContentOf(code, length);
            bool isText = code is (>= MinFixStr and <= MaxFixStr) or Str8 or Str16 or Str32;
            if (size > rest.Length || (isText && !Utf8.IsValid(rest[..(int)size])))
            {
                return false;
            }

            rest = rest[(int)size..];
            pending += values;
        }

        return rest.IsEmpty;
    }

    private static int LengthBytes(byte code) => code switch
    {
        Bin8 or Str8 or Ext8 => 1,
        Bin16 or Str16 or Ext16 or Array16 or Map16 => 2,
        Bin32 or Str32 or Ext32 or Array32 or Map32 => 4,
        _ => 0,
    };

    /// <summary>Returns the nested values and the bytes that follow a type code and its length.</summary>
    private static (long Values, long Bytes) ContentOf(byte code, long length) => code switch
    {
        >= MinFixMap and <= MaxFixMap => (2 * (code - MinFixMap), 0),
        >= MinFixArray and <= MaxFixArray => (code - MinFixArray, 0),
        >= MinFixStr and <= MaxFixStr => (0, code - MinFixStr),
        Map16 or Map32 => (2 * length, 0),
        Array16 or Array32 => (length, 0),
        Ext8 or Ext16 or Ext32 => (0, 1 + length),
        >= FixExt1 and <= FixExt16 => (0, 1 + (1 << (code - FixExt1))),

        // The two low bits of a number's code give its size.
        >= Float32 and < FixExt1 => (0, 1 << (code & 3)),
        _ => (0, length),
    };
}
