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
    private const int PieceBytes = 32 * 1024;
    private const int HeaderBytes = sizeof(short) + Uuid.Size + sizeof(int);
    private const int PositionBytes = sizeof(long) + sizeof(int) + sizeof(bool);

    /// <summary>Encodes the snapshot in pieces, so that it never needs one large buffer.</summary>
    /// <param name="write">Receives each piece, which is valid only during the call.</param>
    public void Encode(Action<ReadOnlyMemory<byte>> write)
    {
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

    /// <summary>Decodes in pieces too. Returns null if the bytes are damaged or of another version.</summary>
    /// <param name="read">Fills a buffer from a position on.</param>
    public static CatalogSnapshot? Decode(long length, Action<Memory<byte>, long> read)
    {
        Pieces bytes = new(length, read);
        WireReader header = new(bytes.Take(HeaderBytes));
        (short version, Uuid topicId, int count) = (header.ReadInt16(), header.ReadUuid(), header.ReadInt32());
        List<CatalogPosition> positions = [];
        for (WireReader reader = new(bytes.Take((long)count * PositionBytes)); reader.Remaining > 0;)
        {
            positions.Add(new CatalogPosition(reader.ReadInt64(), reader.ReadInt32(), reader.ReadBool()));
        }

        bool isValid = version == Version && !header.HasError && positions.Count == count
            && positions.TrueForAll(static at => at.Offset >= 0);
        return isValid && ReadLists(bytes) is { } lists && bytes.Remaining == sizeof(uint)
            && bytes.Crc == (uint)bytes.TakeInt32()
            ? new CatalogSnapshot(topicId, positions, lists)
            : null;
    }

    private static List<RemoteSegmentList>? ReadLists(Pieces bytes)
    {
        List<RemoteSegmentList> lists = [];
        List<RemoteSegment> run = [];
        while (bytes.Remaining > sizeof(uint))
        {
            RemotePartition? last = run.Count > 0 ? run[0].Partition : null;
            if (SegmentRecords.Decode(bytes.Take(bytes.TakeInt32())) is not RemoteLogSegmentMetadataRecord record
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

    private sealed class Pieces(long length, Action<Memory<byte>, long> read)
    {
        private byte[] _buffer = new byte[PieceBytes];
        private Memory<byte> _unread;
        private long _position;

        public long Remaining => length - _position;

        /// <summary>The checksum of all that was taken.</summary>
        public uint Crc { get; private set; }

        public int TakeInt32() => new WireReader(Take(sizeof(int))).ReadInt32();

        /// <summary>Returns the next bytes, which are valid until the next call, or none if there are too few.
        /// </summary>
        public ReadOnlyMemory<byte> Take(long count)
        {
            if (count < 0 || count > Math.Min(Remaining, Array.MaxLength))
            {
                return default;
            }

            if (count > _unread.Length)
            {
                _buffer = count > _buffer.Length ? new byte[count] : _buffer;
                _unread = _buffer.AsMemory(0, (int)Math.Min(_buffer.Length, Remaining));
                read(_unread, _position);
            }

            Memory<byte> taken = _unread[..(int)count];
            (_unread, _position, Crc) = (_unread[(int)count..], _position + count, Crc32C.Append(Crc, taken.Span));
            return taken;
        }
    }
}
