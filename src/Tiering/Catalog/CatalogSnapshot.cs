using System.Buffers;
using System.Buffers.Binary;
using KRaftSharp.Log.Remote;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Records;

namespace KRaftSharp.Tiering.Catalog;

/// <summary>The catalog at a position in each partition of its topic. A start reads only the records after it.
/// </summary>
/// <remarks>The bytes: version, topic id and the positions; each segment as a size and Kafka's record, list by list;
/// a CRC-32C of all that.</remarks>
/// <param name="TopicId">The id of the catalog's topic. It is random, so it also identifies the cluster.</param>
/// <param name="Lists">The lists that have segments.</param>
internal sealed record CatalogSnapshot(
    Uuid TopicId, IReadOnlyList<CatalogPosition> Positions, IReadOnlyList<RemoteSegmentList> Lists)
{
    private const short Version = 0;
    private const int HeaderBytes = sizeof(short) + Uuid.Size + sizeof(int);
    private const int PositionBytes = sizeof(long) + sizeof(int) + sizeof(bool);

    /// <summary>Encodes the snapshot in pieces, so that it never needs one large buffer.</summary>
    /// <param name="write">Receives each piece, which is valid only during the call.</param>
    public void Encode(Action<ReadOnlyMemory<byte>> write)
    {
        const int PieceBytes = 32 * 1024;
        ArrayBufferWriter<byte> piece = new();
        uint crc = 0;
        WireWriter header = new(piece.GetSpan(HeaderBytes + (Positions.Count * PositionBytes)));
        header.WriteInt16(Version);
        header.WriteUuid(TopicId);
        header.WriteArrayLength(Positions.Count, compact: false);
        foreach (CatalogPosition position in Positions)
        {
            header.WriteInt64(position.Offset);
            header.WriteInt32(position.Epoch);
            header.WriteBool(position.HasGap);
        }

        piece.Advance(header.Position);
        foreach (byte[] record in Lists.SelectMany(static list => list.All).Select(SegmentRecords.EncodeWhole))
        {
            WireWriter writer = new(piece.GetSpan(sizeof(int) + record.Length));
            writer.WriteBytes(record, compact: false);
            piece.Advance(writer.Position);
            if (piece.WrittenCount >= PieceBytes)
            {
                crc = Crc32C.Append(crc, piece.WrittenSpan);
                write(piece.WrittenMemory);
                piece.ResetWrittenCount();
            }
        }

        crc = Crc32C.Append(crc, piece.WrittenSpan);
        BinaryPrimitives.WriteUInt32BigEndian(piece.GetSpan(sizeof(uint)), crc);
        piece.Advance(sizeof(uint));
        write(piece.WrittenMemory);
    }

    /// <summary>Returns null if the bytes are damaged or of another version.</summary>
    public static CatalogSnapshot? Decode(ReadOnlyMemory<byte> bytes)
    {
        if (bytes.Length < HeaderBytes + sizeof(uint) || Crc32C.Compute(bytes.Span[..^sizeof(uint)])
            != BinaryPrimitives.ReadUInt32BigEndian(bytes.Span[^sizeof(uint)..]))
        {
            return null;
        }

        WireReader reader = new(bytes[..^sizeof(uint)]);
        short version = reader.ReadInt16();
        Uuid topicId = reader.ReadUuid();
        List<CatalogPosition> positions = [];
        for (int left = reader.ReadArrayLength(compact: false, PositionBytes); left > 0; left--)
        {
            positions.Add(new CatalogPosition(reader.ReadInt64(), reader.ReadInt32(), reader.ReadBool()));
        }

        bool isValid = version == Version && !reader.HasError && positions.TrueForAll(static at => at.Offset >= 0);
        return isValid && ReadLists(ref reader) is { } lists ? new CatalogSnapshot(topicId, positions, lists) : null;
    }

    private static List<RemoteSegmentList>? ReadLists(ref WireReader reader)
    {
        List<RemoteSegmentList> lists = [];
        List<RemoteSegment> run = [];
        while (reader.Remaining > 0)
        {
            RemotePartition? last = run.Count > 0 ? run[0].Partition : null;
            if (SegmentRecords.Decode(reader.ReadBytes(compact: false)) is not RemoteLogSegmentMetadataRecord record
                || SegmentRecords.SegmentOf(record, last) is not { } segment)
            {
                return null;
            }

            if (last is not null && (last.TopicId, last.Index) != (segment.Partition.TopicId, segment.Partition.Index))
            {
                lists.Add(RemoteSegmentList.Of(run));
                run.Clear();
            }

            run.Add(segment);
        }

        return run.Count > 0 ? [.. lists, RemoteSegmentList.Of(run)] : lists;
    }
}
