using System.Buffers.Binary;

namespace KRaftSharp.Cli.Dump;

/// <summary>Prints the entries of a segment's indexes. Skips the preallocated zeros at the end.</summary>
internal static class IndexDump
{
    public const int OffsetEntryBytes = 8;
    public const int TimeEntryBytes = 12;
    public const int TransactionEntryBytes = 34;

    /// <summary>Prints an offset index. Entry: relative offset (4 bytes), position (4 bytes).</summary>
    public static bool WriteOffsets(ReadOnlySpan<byte> bytes, long baseOffset, DumpOutput output)
    {
        int last = 0;
        for (int at = 0; at + OffsetEntryBytes <= bytes.Length; at += OffsetEntryBytes)
        {
            int relative = BinaryPrimitives.ReadInt32BigEndian(bytes[at..]);
            int position = BinaryPrimitives.ReadInt32BigEndian(bytes[(at + sizeof(int))..]);
            if (bytes[at..].IndexOfAnyExcept((byte)0) < 0)
            {
                break;
            }

            if (at > 0 && relative <= last)
            {
                return output.WriteError($"offset {baseOffset + relative} follows {baseOffset + last}", at);
            }

            last = relative;
            output.WriteLine(("offset", baseOffset + relative), ("position", position));
        }

        return true;
    }

    /// <summary>Prints a time index. Entry: timestamp (8 bytes), relative offset (4 bytes).</summary>
    public static bool WriteTimes(ReadOnlySpan<byte> bytes, long baseOffset, DumpOutput output)
    {
        long last = long.MinValue;
        for (int at = 0; at + TimeEntryBytes <= bytes.Length; at += TimeEntryBytes)
        {
            if (bytes[at..].IndexOfAnyExcept((byte)0) < 0)
            {
                break;
            }

            long timestamp = BinaryPrimitives.ReadInt64BigEndian(bytes[at..]);
            int relative = BinaryPrimitives.ReadInt32BigEndian(bytes[(at + sizeof(long))..]);
            if (timestamp < last)
            {
                return output.WriteError($"timestamp {timestamp} follows {last}", at);
            }

            last = timestamp;
            output.WriteLine(("timestamp", timestamp), ("offset", baseOffset + relative));
        }

        return true;
    }

    /// <summary>Prints an index of aborted transactions.</summary>
    public static bool WriteTransactions(ReadOnlySpan<byte> bytes, DumpOutput output)
    {
        for (int at = 0; at + TransactionEntryBytes <= bytes.Length; at += TransactionEntryBytes)
        {
            output.WriteLine(TransactionFields(bytes[at..]));
        }

        return true;
    }

    public static (string Name, long Value)[] TransactionFields(ReadOnlySpan<byte> entry) =>
    [
        ("version", BinaryPrimitives.ReadInt16BigEndian(entry)),
        ("producerId", BinaryPrimitives.ReadInt64BigEndian(entry[2..])),
        ("firstOffset", BinaryPrimitives.ReadInt64BigEndian(entry[10..])),
        ("lastOffset", BinaryPrimitives.ReadInt64BigEndian(entry[18..])),
        ("lastStableOffset", BinaryPrimitives.ReadInt64BigEndian(entry[26..])),
    ];
}
