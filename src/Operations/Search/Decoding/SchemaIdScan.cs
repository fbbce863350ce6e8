using System.Buffers.Binary;
using System.Numerics;
using System.Runtime.CompilerServices;
using KRaftSharp.Registry;

namespace KRaftSharp.Operations.Search.Decoding;

/// <summary>Checks quickly whether a batch has a record with a schema id.</summary>
/// <remarks>A search skips a batch whose bytes lack its text. But Avro does not store the number 12345 as that text, so
/// a batch with such a record must be decoded, or else be named as not decoded. To parse all records of each batch
/// would make the search of plain text much slower, so this scan reads only their lengths and first bytes.</remarks>
internal static class SchemaIdScan
{
    private const int Unknown = int.MinValue;

    // The high bit of each of eight bytes. It is clear in the last byte of a varint.
    private const ulong ContinuationBits = 0x8080_8080_8080_8080;

    // The names of the headers for a key's and a value's schema id both end in this.
    private static ReadOnlySpan<byte> HeaderSuffix => "_schema_id"u8;

    /// <summary>Returns false if no record has a schema id. It also returns true for a malformed record, and for one of
    /// 8 KiB or more, beside whose size a full parse costs little.</summary>
    /// <param name="records">The uncompressed payload of a batch.</param>
    /// <param name="hasRegistry">True if a registry will judge each id, so that the unlikely ones count too.</param>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public static bool MayHaveId(ReadOnlySpan<byte> records, bool keysOnly, bool hasRegistry)
    {
        for (int at = 0; at < records.Length;)
        {
            int length = ReadLength(records, ref at);
            if ((uint)length > (uint)(records.Length - at) || records.Length - at < sizeof(ulong))
            {
                return true;
            }

            // The attributes, the timestamp and the offset come before the key. Each ends at a byte below 0x80.
            int end = at + length;
            ulong ends = ~BinaryPrimitives.ReadUInt64LittleEndian(records[at..]) & ContinuationBits;
            ends &= ends - 1;
            ends &= ends - 1;
            at += (BitOperations.TrailingZeroCount(ends) >> 3) + 1;
            if (ends == 0 || PassPart(records, ref at, hasRegistry)
                || (PassPart(records, ref at, hasRegistry) && !keysOnly) || at >= end
                || (end - at > HeaderSuffix.Length && records[at..end].IndexOf(HeaderSuffix) >= 0))
            {
                return true;
            }

            at = end;
        }

        return false;
    }

    /// <summary>Moves past a key or value. Returns true if it may begin with a schema id, or is malformed.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static bool PassPart(ReadOnlySpan<byte> records, ref int at, bool hasRegistry)
    {
        int length = ReadLength(records, ref at);
        if (length <= 0 || length > records.Length - at)
        {
            return length is not (0 or -1);
        }

        int start = at;
        at += length;
        return records[start] <= 1 && (hasRegistry || RecordDecoder.HasSchemaId(records[start..at], []));
    }

    /// <summary>Reads a zigzag varint of one or two bytes.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static int ReadLength(ReadOnlySpan<byte> records, ref int at)
    {
        if ((uint)at >= (uint)records.Length)
        {
            return Unknown;
        }

        int zigZag = records[at++];
        if (zigZag >= 0x80)
        {
            if ((uint)at >= (uint)records.Length || records[at] >= 0x80)
            {
                return Unknown;
            }

            zigZag += (records[at++] << 7) - 0x80;
        }

        return (zigZag >> 1) ^ -(zigZag & 1);
    }
}
