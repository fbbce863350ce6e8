using System.Buffers.Binary;
using KRaftSharp.Protocol.Compression;
using static KRaftSharp.Protocol.Records.RecordBatchLayout;

namespace KRaftSharp.Protocol.Records;

/// <summary>A zero-copy view of one complete format 2 batch.</summary>
/// <remarks>Only length and magic are validated. Even if <see cref="IsCrcValid"/>, the header fields may disagree with
/// the records.</remarks>
public readonly ref struct RecordBatchView
{
    private readonly ReadOnlySpan<byte> _bytes;

    private RecordBatchView(ReadOnlySpan<byte> bytes) => _bytes = bytes;

    /// <summary>The whole batch, from its base offset to its last record.</summary>
    public ReadOnlySpan<byte> Bytes => _bytes;

    /// <summary>The records after the header, compressed when <see cref="Compression"/> is set.</summary>
    public ReadOnlySpan<byte> Payload => _bytes[HeaderSize..];

    /// <summary>The size in the log and on the wire.</summary>
    public int SizeInBytes => LogOverhead + BatchLength;

    /// <summary>True for a message of format 0 or 1. <see cref="Bytes"/> is then a converted copy, which is only for
    /// reading. <see cref="LegacyBatches.Upgrade"/> gives one that can be stored.</summary>
    public bool IsLegacy => Magic < CurrentMagic;

    public long BaseOffset => BinaryPrimitives.ReadInt64BigEndian(_bytes);

    /// <summary>Bytes after the length field: <see cref="SizeInBytes"/> less <see cref="LogOverhead"/>.</summary>
    public int BatchLength => BinaryPrimitives.ReadInt32BigEndian(_bytes[LengthAt..]);

    public int PartitionLeaderEpoch => BinaryPrimitives.ReadInt32BigEndian(_bytes[PartitionLeaderEpochAt..]);

    public sbyte Magic => (sbyte)_bytes[MagicAt];

    public uint Crc => BinaryPrimitives.ReadUInt32BigEndian(_bytes[CrcAt..]);

    public short Attributes => BinaryPrimitives.ReadInt16BigEndian(_bytes[AttributesAt..]);

    /// <summary>The codec. Unknown ids (5 to 7) are returned unchanged.</summary>
    public CompressionCodec Compression => (CompressionCodec)(Attributes & CompressionMask);

    public TimestampType TimestampType =>
        (Attributes & TimestampTypeFlag) != 0 ? TimestampType.LogAppendTime : TimestampType.CreateTime;

    public bool IsTransactional => (Attributes & TransactionalFlag) != 0;

    public bool IsControl => (Attributes & ControlFlag) != 0;

    public bool HasDeleteHorizon => (Attributes & DeleteHorizonFlag) != 0;

    /// <summary>The time after which tombstones and markers may be removed (KIP-534), or null.</summary>
    public long? DeleteHorizonMs => HasDeleteHorizon ? BaseTimestamp : null;

    public int LastOffsetDelta => BinaryPrimitives.ReadInt32BigEndian(_bytes[LastOffsetDeltaAt..]);

    /// <summary>The offset of the original last record, which compaction may have removed.</summary>
    public long LastOffset => unchecked(BaseOffset + LastOffsetDelta);

    /// <summary>The first offset after this batch.</summary>
    public long NextOffset => unchecked(LastOffset + 1);

    /// <summary>The base of the timestamp deltas. Holds the delete horizon when that flag is set.</summary>
    public long BaseTimestamp => BinaryPrimitives.ReadInt64BigEndian(_bytes[BaseTimestampAt..]);

    public long MaxTimestamp => BinaryPrimitives.ReadInt64BigEndian(_bytes[MaxTimestampAt..]);

    public long ProducerId => BinaryPrimitives.ReadInt64BigEndian(_bytes[ProducerIdAt..]);

    public bool HasProducerId => ProducerId > NoProducerId;

    public short ProducerEpoch => BinaryPrimitives.ReadInt16BigEndian(_bytes[ProducerEpochAt..]);

    public int BaseSequence => BinaryPrimitives.ReadInt32BigEndian(_bytes[BaseSequenceAt..]);

    /// <summary>The sequence of the last record, wrapping from 2147483647 to 0; -1 without sequences.</summary>
    public int LastSequence =>
        BaseSequence == NoSequence ? NoSequence : IncrementSequence(BaseSequence, LastOffsetDelta);

    /// <summary>The declared record count. Unverified until the records are read.</summary>
    public int RecordCount => BinaryPrimitives.ReadInt32BigEndian(_bytes[RecordCountAt..]);

    /// <summary>Parses the batch at the start of <paramref name="bytes"/>. More bytes may follow it.</summary>
    /// <returns>False when the batch is incomplete, shorter than a header, or not of format 2.</returns>
    public static bool TryParse(ReadOnlySpan<byte> bytes, out RecordBatchView view)
    {
        if (bytes.Length >= HeaderSize && (sbyte)bytes[MagicAt] == CurrentMagic)
        {
            long size = LogOverhead + (long)BinaryPrimitives.ReadInt32BigEndian(bytes[LengthAt..]);
            if (size >= HeaderSize && size <= bytes.Length)
            {
                view = new RecordBatchView(bytes[..(int)size]);
                return true;
            }
        }

        view = default;
        return false;
    }

    /// <summary>Like <see cref="TryParse"/>, for bytes from a log, which can also have the formats 0 and 1.</summary>
    public static bool TryParseStored(ReadOnlySpan<byte> bytes, out RecordBatchView view)
    {
        if (!TryParse(bytes, out view))
        {
            view = new RecordBatchView(LegacyBatches.ViewOf(bytes));
        }

        return !view._bytes.IsEmpty;
    }

    /// <summary>Verifies the checksum, which covers the bytes from the attributes to the end.</summary>
    public bool IsCrcValid() => Crc32C.Compute(_bytes[AttributesAt..]) == Crc;
}
