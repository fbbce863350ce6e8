using System.Buffers.Binary;
using static KRaftSharp.Protocol.Records.RecordBatchLayout;

namespace KRaftSharp.Protocol.Records;

/// <summary>Changes the header fields of a format 2 batch in place.</summary>
/// <remarks>Each span must start at the batch and contain all of it. The checksum does not cover base offset and leader
/// epoch; the other setters recompute it.</remarks>
public static class RecordBatchMutator
{
    public static void SetBaseOffset(Span<byte> batch, long baseOffset) =>
        BinaryPrimitives.WriteInt64BigEndian(batch, baseOffset);

    /// <summary>Sets the base offset so that the last offset becomes <paramref name="lastOffset"/>.</summary>
    public static void SetLastOffset(Span<byte> batch, long lastOffset) =>
        SetBaseOffset(batch, lastOffset - BinaryPrimitives.ReadInt32BigEndian(batch[LastOffsetDeltaAt..]));

    public static void SetPartitionLeaderEpoch(Span<byte> batch, int epoch) =>
        BinaryPrimitives.WriteInt32BigEndian(batch[PartitionLeaderEpochAt..], epoch);

    /// <summary>Sets the max timestamp and the timestamp type, unless both already match.</summary>
    public static void SetMaxTimestamp(Span<byte> batch, TimestampType type, long maxTimestampMs)
    {
        short attributes = BinaryPrimitives.ReadInt16BigEndian(batch[AttributesAt..]);
        bool isAppendTime = (attributes & TimestampTypeFlag) != 0;
        bool wantAppendTime = type == TimestampType.LogAppendTime;
        if (isAppendTime == wantAppendTime
            && BinaryPrimitives.ReadInt64BigEndian(batch[MaxTimestampAt..]) == maxTimestampMs)
        {
            return;
        }

        const short known =
            CompressionMask | TransactionalFlag | ControlFlag | DeleteHorizonFlag;
        short changed = (short)((attributes & known) | (wantAppendTime ? TimestampTypeFlag : 0));
        BinaryPrimitives.WriteInt16BigEndian(batch[AttributesAt..], changed);
        BinaryPrimitives.WriteInt64BigEndian(batch[MaxTimestampAt..], maxTimestampMs);
        UpdateCrc(batch);
    }

    /// <summary>Sets the producer id, epoch and sequence of a built batch (KIP-98).</summary>
    public static void SetProducerState(Span<byte> batch, long producerId, short epoch, int baseSequence)
    {
        BinaryPrimitives.WriteInt64BigEndian(batch[ProducerIdAt..], producerId);
        BinaryPrimitives.WriteInt16BigEndian(batch[ProducerEpochAt..], epoch);
        BinaryPrimitives.WriteInt32BigEndian(batch[BaseSequenceAt..], baseSequence);
        UpdateCrc(batch);
    }

    /// <summary>Sets the producer id and corrects the checksum, without reading the records.</summary>
    /// <remarks>A CRC is linear. So the new checksum is the old one, combined with the difference that the change makes
    /// to the header's checksum, shifted over the rest of the batch.</remarks>
    public static void SetProducerId(Span<byte> batch, long producerId)
    {
        Span<byte> head = batch[AttributesAt..ProducerEpochAt];
        uint before = Crc32C.Compute(head);
        BinaryPrimitives.WriteInt64BigEndian(batch[ProducerIdAt..], producerId);
        int rest = LogOverhead + BinaryPrimitives.ReadInt32BigEndian(batch[LengthAt..]) - ProducerEpochAt;
        uint crc = BinaryPrimitives.ReadUInt32BigEndian(batch[CrcAt..]);
        BinaryPrimitives.WriteUInt32BigEndian(batch[CrcAt..], Crc32C.Join(before ^ Crc32C.Compute(head), crc, rest));
    }

    /// <summary>Computes and stores the checksum.</summary>
    public static void UpdateCrc(Span<byte> batch)
    {
        int size = LogOverhead + BinaryPrimitives.ReadInt32BigEndian(batch[LengthAt..]);
        uint crc = Crc32C.Compute(batch[AttributesAt..size]);
        BinaryPrimitives.WriteUInt32BigEndian(batch[CrcAt..], crc);
    }
}
