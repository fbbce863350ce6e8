using System.Buffers.Binary;
using System.IO.Hashing;
using KRaftSharp.Protocol.Compression;
using static KRaftSharp.Protocol.Records.RecordBatchLayout;

namespace KRaftSharp.Protocol.Records;

/// <summary>One message of format 0 or 1. Kafka 4 writes neither, but still reads both (KIP-724).</summary>
/// <remarks>
/// <code>
/// offset (8), length (4), CRC-32 of the rest (4), magic (1), attributes (1), timestamp (8, only format 1), key, value
/// </code>
/// Key and value each have a length of four bytes, which is -1 for null. A compressed message is a wrapper: its value
/// holds further messages, and its offset is that of the last one.
/// </remarks>
public readonly ref struct LegacyMessage
{
    private const int FlagsAt = MagicAt + 1;
    private const int TimestampAt = FlagsAt + 1;

    private readonly ReadOnlySpan<byte> _frame;

    private LegacyMessage(ReadOnlySpan<byte> frame) => _frame = frame;

    public int SizeInBytes => _frame.Length;

    public long Offset => BinaryPrimitives.ReadInt64BigEndian(_frame);

    public uint Crc => BinaryPrimitives.ReadUInt32BigEndian(_frame[LogOverhead..]);

    public byte Magic => _frame[MagicAt];

    public CompressionCodec Compression => (CompressionCodec)(_frame[FlagsAt] & CompressionMask);

    public bool HasAppendTime => Magic > 0 && (_frame[FlagsAt] & TimestampTypeFlag) != 0;

    public long Timestamp => Magic > 0 ? BinaryPrimitives.ReadInt64BigEndian(_frame[TimestampAt..]) : NoTimestamp;

    /// <summary>True if the bytes have the magic of format 0 or 1. Nothing else is tested, so they can also be a batch
    /// of format 2 whose magic is corrupt.</summary>
    public static bool MayStart(ReadOnlySpan<byte> bytes) => bytes.Length > MagicAt && bytes[MagicAt] < CurrentMagic;

    /// <summary>Verifies the checksum of a frame of format 0 or 1.</summary>
    public static bool IsCrcValid(ReadOnlySpan<byte> frame) =>
        Crc32.HashToUInt32(frame[MagicAt..]) == new LegacyMessage(frame).Crc;

    /// <summary>Finds the complete message at the start of the bytes, without a look at its checksum.</summary>
    public static bool TryParse(ReadOnlySpan<byte> bytes, out LegacyMessage message)
    {
        RecordBatchSplitter frames = new(bytes);
        bool isMessage = MayStart(bytes) && frames.MoveNext();
        message = isMessage ? new LegacyMessage(frames.Current) : default;
        return isMessage;
    }

    /// <summary>Returns false if the lengths of key and value do not add up to that of the message.</summary>
    public bool TryRead(out ReadOnlyMemory<byte>? key, out ReadOnlyMemory<byte>? value)
    {
        ReadOnlySpan<byte> rest = _frame[(TimestampAt + (Magic * sizeof(long)))..];
        value = null;
        return TryTake(ref rest, out key) && TryTake(ref rest, out value) && rest.IsEmpty;
    }

    private static bool TryTake(ref ReadOnlySpan<byte> rest, out ReadOnlyMemory<byte>? field)
    {
        field = null;
        if (!BinaryPrimitives.TryReadInt32BigEndian(rest, out int length) || length > rest.Length - sizeof(int))
        {
            return false;
        }

        rest = rest[sizeof(int)..];
        if (length >= 0)
        {
            field = rest[..length].ToArray();
            rest = rest[length..];
        }

        return true;
    }
}
