using System.Buffers;
using System.Buffers.Binary;
using KRaftSharp.Log.Segments;
using KRaftSharp.Protocol.Records;
using static KRaftSharp.Protocol.Records.RecordBatchLayout;

namespace KRaftSharp.Log.Cleaning;

/// <summary>Reads whole batches of a segment one after the other, through one pooled buffer.</summary>
/// <remarks>The buffer grows to fit the largest batch.</remarks>
internal sealed class SegmentBatches : IDisposable
{
    private readonly LogSegment _segment;
    private readonly LogDamage _damage;
    private readonly int _version;
    private readonly long _end;
    private byte[] _buffer;
    private long _filePosition;
    private long _nextOffset;
    private long? _offsetSum;
    private int _at;
    private int _held;
    private int _size;

    public SegmentBatches(LogSegment segment, LogDamage damage, long fromOffset, int bufferBytes)
    {
        (_segment, _damage, _version) = (segment, damage, segment.Version);
        _end = segment.SizeBytes;
        BatchLocation start = fromOffset > segment.BaseOffset
            ? SegmentReader.Find(segment, fromOffset, (int)_end)
            : new BatchLocation(0, segment.BaseOffset);
        (_filePosition, _nextOffset) = (start.Position, start.Offset);
        _offsetSum = start.Position == 0 && segment.IsSealed ? 0 : null;
        _buffer = ArrayPool<byte>.Shared.Rent(Math.Max(bufferBytes, HeaderSize));
    }

    public long BytesRead { get; private set; }

    /// <summary>True if the next bytes are not an intact batch.</summary>
    public bool IsCorrupt { get; private set; }

    /// <summary>Valid until the next call.</summary>
    public RecordBatchView Current => RecordBatchView.TryParseStored(Stored, out RecordBatchView view) ? view : default;

    /// <summary>The current batch as the file has it.</summary>
    public ReadOnlySpan<byte> Stored => _buffer.AsSpan(_at, _size);

    private int Position => (int)(_filePosition - _held + _at);

    public bool MoveNext()
    {
        _at += _size;
        _size = 0;
        if (IsCorrupt || (_at == _held && _filePosition >= _end))
        {
            IsCorrupt = IsCorrupt || (_offsetSum is { } sum && _damage.NoteIfMoved(_segment, _version, sum));
            return false;
        }

        if (!EnsureBuffered(LogOverhead))
        {
            return Corrupt();
        }

        long size = LogOverhead + (long)BinaryPrimitives.ReadInt32BigEndian(_buffer.AsSpan(_at + LengthAt));
        if (size < LogOverhead || size > _held - _at + _end - _filePosition || !EnsureBuffered((int)size)
            || !RecordBatchView.TryParseStored(_buffer.AsSpan(_at, (int)size), out RecordBatchView batch)
            || !batch.IsCrcValid()
            || !SegmentCheck.IsInOrder(_segment, _buffer.AsSpan(_at, _held - _at), Position, _nextOffset))
        {
            return Corrupt();
        }

        (_size, _nextOffset) = ((int)size, batch.NextOffset);
        _offsetSum += batch.LastOffset;
        return true;
    }

    public void Dispose()
    {
        byte[] buffer = _buffer;
        _buffer = [];
        if (buffer.Length > 0)
        {
            ArrayPool<byte>.Shared.Return(buffer);
        }
    }

    private bool Corrupt()
    {
        IsCorrupt = true;
        _damage.NoteUnreadable(_segment, _version, new BatchLocation(Position, _nextOffset));
        return false;
    }

    private bool EnsureBuffered(int bytes)
    {
        if (_held - _at >= bytes)
        {
            return true;
        }

        Span<byte> left = _buffer.AsSpan(_at, _held - _at);
        if (bytes > _buffer.Length)
        {
            byte[] larger = ArrayPool<byte>.Shared.Rent(bytes);
            left.CopyTo(larger);
            ArrayPool<byte>.Shared.Return(_buffer);
            _buffer = larger;
        }
        else
        {
            left.CopyTo(_buffer);
        }

        _held = left.Length;
        _at = 0;
        int wanted = (int)Math.Min(_buffer.Length - _held, _end - _filePosition);
        int read = _segment.File.Read(_buffer.AsSpan(_held, wanted), _filePosition);
        BytesRead += read;
        _filePosition += read;
        _held += read;
        return _held >= bytes;
    }
}
