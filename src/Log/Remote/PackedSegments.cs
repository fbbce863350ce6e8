using KRaftSharp.Log.Epochs;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Records;

namespace KRaftSharp.Log.Remote;

/// <summary>The bytes in which a <see cref="RemoteSegmentList"/> holds a segment. They are never stored.</summary>
internal static class PackedSegments
{
    private const int KeyBytes = sizeof(long) + Uuid.Size;
    private const int MaxNumberBytes = 10;
    private const int Numbers = 9;

    /// <summary>Returns the start of a packed segment, which sorts by offset and then by id.</summary>
    /// <param name="id">Null sorts before all ids.</param>
    public static ReadOnlyMemory<byte> KeyOf(long startOffset, Uuid? id = null)
    {
        // With the sign bits flipped, the bytes sort as the numbers do.
        byte[] key = new byte[KeyBytes];
        WireWriter writer = new(key);
        writer.WriteInt64(startOffset ^ long.MinValue);
        writer.WriteUuid(id is { } known ? Flipped(known) : Uuid.Zero);
        return key;
    }

    /// <summary>Returns the entry that leads from an id to its segment. That of offset 0 sorts first.</summary>
    public static ReadOnlyMemory<byte> PackId(Uuid id, long startOffset)
    {
        byte[] bytes = new byte[Uuid.Size + MaxNumberBytes];
        WireWriter writer = new(bytes);
        writer.WriteUuid(id);
        writer.WriteVarlong(startOffset);
        return bytes.AsMemory(0, writer.Position);
    }

    public static (Uuid Id, long StartOffset) UnpackId(ReadOnlyMemory<byte> bytes)
    {
        WireReader reader = new(bytes);
        return (reader.ReadUuid(), reader.ReadVarlong());
    }

    public static ReadOnlyMemory<byte> Pack(RemoteSegment segment)
    {
        int numbers = Numbers + (2 * segment.Epochs.Count);
        byte[] bytes = new byte[KeyBytes + (numbers * MaxNumberBytes) + (segment.CustomMetadata?.Length ?? 0)];
        WireWriter writer = new(bytes);
        writer.WriteRaw(KeyOf(segment.StartOffset, segment.Id).Span);
        writer.WriteVarlong(segment.EventTimestampMs);
        writer.WriteVarint(segment.Epochs.Count);
        foreach ((int epoch, long offset) in segment.Epochs)
        {
            writer.WriteVarint(epoch);
            writer.WriteVarlong(offset - segment.StartOffset);
        }

        writer.WriteVarlong(segment.EndOffset - segment.StartOffset);
        writer.WriteVarlong(segment.MaxTimestampMs - segment.EventTimestampMs);
        writer.WriteInt32(segment.SizeBytes);
        writer.WriteVarint(segment.BrokerId);
        writer.WriteInt8((sbyte)segment.State);
        writer.WriteBool(segment.IsTxnIndexEmpty);
        writer.WriteNullableBytes(RecordHeader.NullIfNoArray(segment.CustomMetadata), compact: true);
        return bytes.AsMemory(0, writer.Position);
    }

    public static RemoteSegment Unpack(ReadOnlyMemory<byte> bytes, RemotePartition partition)
    {
        WireReader reader = new(bytes);
        (long start, Uuid id) = (reader.ReadInt64() ^ long.MinValue, Flipped(reader.ReadUuid()));
        long eventMs = reader.ReadVarlong();
        var epochs = new EpochEntry[reader.ReadVarint()];
        for (int i = 0; i < epochs.Length; i++)
        {
            epochs[i] = new EpochEntry(reader.ReadVarint(), start + reader.ReadVarlong());
        }

        return new RemoteSegment
        {
            Partition = partition,
            Id = id,
            StartOffset = start,
            EventTimestampMs = eventMs,
            Epochs = epochs,
            EndOffset = start + reader.ReadVarlong(),
            MaxTimestampMs = eventMs + reader.ReadVarlong(),
            SizeBytes = reader.ReadInt32(),
            BrokerId = reader.ReadVarint(),
            State = (RemoteSegmentState)reader.ReadInt8(),
            IsTxnIndexEmpty = reader.ReadBool(),
            CustomMetadata = reader.ReadNullableBytes(compact: true)?.ToArray(),
        };
    }

    private static Uuid Flipped(Uuid id) => new(id.High ^ long.MinValue, id.Low ^ long.MinValue);
}
