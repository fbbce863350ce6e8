using System.Buffers;
using System.Buffers.Binary;
using KRaftSharp.Log.Storage;
using KRaftSharp.Protocol.Records;
using static KRaftSharp.Protocol.Records.RecordBatchLayout;

namespace KRaftSharp.Log.Segments;

/// <summary>Walks the batches of a segment file by their headers, through one pooled buffer.</summary>
/// <remarks>Stops at the end of the file or at an invalid batch. <see cref="Position"/> is then the end of the valid
/// data, and <see cref="IsTorn"/> is true if bytes remain. Only <see cref="ReadBatch"/> loads a huge batch.</remarks>
internal sealed class BatchScanner : IDisposable
{
    public const int ChunkBytes = 64 * 1024;

    private const int MaxCheckedWholeBytes = 1 << 20;

    private readonly IStorageFile _file;
    private readonly long _end;
    private readonly bool _checksCrc;
    private readonly byte[] _chunk;
    private byte[]? _batch;
    private long _batchAt = -1;
    private byte[]? _legacyHeader;
    private long _chunkAt;
    private int _chunkLength;

    /// <param name="position">The position of the first batch.</param>
    /// <param name="end">The end position. A batch that crosses it is torn.</param>
    /// <param name="checksCrc">Compare checksums, which reads all bytes.</param>
    /// <param name="chunkBytes">The read size. Use a small one to read only a few headers.</param>
    public BatchScanner(
        IStorageFile file, long position, long end, bool checksCrc = false, int chunkBytes = ChunkBytes)
    {
        _file = file;
        _end = end;
        _checksCrc = checksCrc;
        _chunk = ArrayPool<byte>.Shared.Rent(chunkBytes);
        Position = position;
        BatchPosition = position;
    }

    /// <summary>The end of the last batch returned.</summary>
    public long Position { get; private set; }

    /// <summary>The position of the current batch.</summary>
    public long BatchPosition { get; private set; }

    public bool IsTorn { get; private set; }

    public int SizeBytes { get; private set; }

    /// <summary>The current batch's header, valid until the next call. An old message gets one of format 2.</summary>
    public ReadOnlySpan<byte> Header => _legacyHeader ?? _chunk.AsSpan((int)(BatchPosition - _chunkAt), HeaderSize);

    /// <inheritdoc cref="RecordBatchView.IsLegacy"/>
    public bool IsLegacy => _legacyHeader is not null;

    public long BaseOffset => BinaryPrimitives.ReadInt64BigEndian(Header);

    public long LastOffset => BaseOffset + BinaryPrimitives.ReadInt32BigEndian(Header[LastOffsetDeltaAt..]);

    public long MaxTimestampMs => BinaryPrimitives.ReadInt64BigEndian(Header[MaxTimestampAt..]);

    public int LeaderEpoch => BinaryPrimitives.ReadInt32BigEndian(Header[PartitionLeaderEpochAt..]);

    public short Attributes => BinaryPrimitives.ReadInt16BigEndian(Header[AttributesAt..]);

    public bool IsControl => (Attributes & ControlFlag) != 0;

    /// <summary>The hash of its offset and checksum. It is 0 without records, because no reader sees such a batch.
    /// </summary>
    public long Digest => !IsLegacy && BinaryPrimitives.ReadInt32BigEndian(Header[RecordCountAt..]) == 0
        ? 0
        : Digests.Of(LastOffset, BinaryPrimitives.ReadUInt32BigEndian(Header[CrcAt..]));

    public BatchInfo Info => new(BaseOffset, LastOffset, SizeBytes, MaxTimestampMs, LeaderEpoch);

    /// <summary>Returns the base offset of the batch at a position of a file, or null if none begins there.</summary>
    /// <param name="held">The bytes from that position on that are in memory.</param>
    public static long? BaseOffsetAt(IStorageFile file, long position, long fileBytes, ReadOnlySpan<byte> held)
    {
        Span<byte> buffer = stackalloc byte[SizeUpToMagic];
        return position >= fileBytes
            ? null
            : BatchOrder.BaseOffsetOf(held.Length >= buffer.Length ? held : buffer[..file.Read(buffer, position)]);
    }

    /// <summary>Applies <see cref="BatchOrder"/> to the current batch. A gap stands if no batch follows.</summary>
    /// <param name="fileBytes">The end of the batches in the file, which can lie beyond that of the scan.</param>
    public bool IsInOrder(long expected, long endOffset, long fileBytes)
    {
        (long first, long last) = (BaseOffset, LastOffset);
        OrderVerdict verdict = BatchOrder.Judge(expected, first, last, endOffset);
        if (verdict == OrderVerdict.NeedsNext)
        {
            Span<byte> held = _chunk.AsSpan(0, _chunkLength)[(int)Math.Min(Position - _chunkAt, _chunkLength)..];
            verdict = BatchOrder.Judge(expected, first, last, next: BaseOffsetAt(_file, Position, fileBytes, held));
        }

        return verdict != OrderVerdict.Damaged;
    }

    public bool MoveNext()
    {
        long at = Position;
        if (IsTorn || at >= _end)
        {
            return false;
        }

        if (_end - at < HeaderSize || !Fill(at, HeaderSize) || _chunk[at - _chunkAt + MagicAt] != CurrentMagic)
        {
            return MoveToLegacy(at) || MarkTorn();
        }

        ReadOnlySpan<byte> header = _chunk.AsSpan((int)(at - _chunkAt), HeaderSize);
        long size = LogOverhead + (long)BinaryPrimitives.ReadInt32BigEndian(header[LengthAt..]);
        int offsetDelta = BinaryPrimitives.ReadInt32BigEndian(header[LastOffsetDeltaAt..]);
        if (size < HeaderSize || size > _end - at || size > int.MaxValue
            || offsetDelta < 0 || BinaryPrimitives.ReadInt64BigEndian(header) < 0)
        {
            return MarkTorn();
        }

        if (_checksCrc && !IsCrcValid(at, (int)size))
        {
            return MarkTorn();
        }

        _legacyHeader = null;
        BatchPosition = at;
        SizeBytes = (int)size;
        Position = at + size;
        return true;
    }

    /// <summary>Makes the next <see cref="MoveNext"/> return the current batch again.</summary>
    public void RepeatCurrent() => Position = BatchPosition;

    /// <summary>Marks the current batch as invalid, so the valid data ends before it.</summary>
    public void RejectCurrent()
    {
        Position = BatchPosition;
        IsTorn = true;
    }

    /// <summary>The whole current batch, valid until the next call.</summary>
    public ReadOnlySpan<byte> ReadBatch() =>
        BatchPosition >= _chunkAt && BatchPosition + SizeBytes <= _chunkAt + _chunkLength
            ? _chunk.AsSpan((int)(BatchPosition - _chunkAt), SizeBytes)
            : Read(BatchPosition, SizeBytes);

    public void Dispose()
    {
        ArrayPool<byte>.Shared.Return(_chunk);
        ReturnBatch();
    }

    /// <summary>Loads a batch of which the chunk has only the start.</summary>
    private Span<byte> Read(long at, int size)
    {
        if (at == _batchAt)
        {
            return _batch.AsSpan(0, size);
        }

        if (_batch is null || _batch.Length < size)
        {
            ReturnBatch();
            _batch = ArrayPool<byte>.Shared.Rent(size);
        }

        Span<byte> held = _chunk.AsSpan((int)(at - _chunkAt).._chunkLength);
        held.CopyTo(_batch);
        int count = held.Length + _file.Read(_batch.AsSpan(held.Length..size), at + held.Length);
        _batchAt = count == size ? at : -1;
        return _batch.AsSpan(0, count);
    }

    /// <summary>Reads a whole message of format 0 or 1. Only its checksum tells it from a damaged batch.</summary>
    private bool MoveToLegacy(long at)
    {
        if (!Fill(at, SizeUpToMagic) || !LegacyMessage.MayStart(_chunk.AsSpan((int)(at - _chunkAt))))
        {
            return false;
        }

        int length = BinaryPrimitives.ReadInt32BigEndian(_chunk.AsSpan((int)(at - _chunkAt) + LengthAt));
        if (length < MinLength || length > Math.Min(LegacyBatches.MaxBytes, _end - at - LogOverhead))
        {
            return false;
        }

        int size = LogOverhead + length;
        ReadOnlySpan<byte> bytes = Fill(at, size) ? _chunk.AsSpan((int)(at - _chunkAt), size) : Read(at, size);
        if (!RecordBatchView.TryParseStored(bytes, out RecordBatchView message))
        {
            return false;
        }

        _legacyHeader = message.Bytes[..HeaderSize].ToArray();
        _legacyHeader[MagicAt] = (byte)CurrentMagic;
        (BatchPosition, SizeBytes, Position) = (at, size, at + size);
        return true;
    }

    private void ReturnBatch()
    {
        if (_batch is { } batch)
        {
            _batch = null;
            ArrayPool<byte>.Shared.Return(batch);
        }
    }

    private bool MarkTorn()
    {
        IsTorn = true;
        return false;
    }

    private bool Fill(long at, int length)
    {
        if (at >= _chunkAt && at + length <= _chunkAt + _chunkLength)
        {
            return true;
        }

        int wanted = (int)Math.Min(_chunk.Length, _end - at);
        int held = at >= _chunkAt ? (int)Math.Max(0, _chunkAt + _chunkLength - at) : 0;
        _chunk.AsSpan(_chunkLength - held, held).CopyTo(_chunk);
        _chunkLength = held + _file.Read(_chunk.AsSpan(held..wanted), at + held);
        _chunkAt = at;
        return _chunkLength >= length;
    }

    private bool IsCrcValid(long at, int size)
    {
        uint stored = BinaryPrimitives.ReadUInt32BigEndian(_chunk.AsSpan((int)(at - _chunkAt) + CrcAt));
        if (at + size > _chunkAt + _chunkLength && size <= _chunk.Length)
        {
            if (!Fill(at, size))
            {
                return false;
            }
        }

        int held = (int)Math.Min(size, _chunkAt + _chunkLength - at);
        uint crc = Crc32C.Compute(_chunk.AsSpan((int)(at - _chunkAt), held)[AttributesAt..]);
        if (held == size)
        {
            return crc == stored;
        }

        // The batch is larger than the chunk. Read the rest through another buffer to preserve the header.
        if (size <= MaxCheckedWholeBytes)
        {
            return Read(at, size) is var whole && whole.Length == size && Crc32C.Append(crc, whole[held..]) == stored;
        }

        _batchAt = -1;
        _batch ??= ArrayPool<byte>.Shared.Rent(ChunkBytes);
        for (int done = held; done < size;)
        {
            int count = _file.Read(_batch.AsSpan(0, Math.Min(_batch.Length, size - done)), at + done);
            if (count == 0)
            {
                return false;
            }

            crc = Crc32C.Append(crc, _batch.AsSpan(0, count));
            done += count;
        }

        return crc == stored;
    }
}
