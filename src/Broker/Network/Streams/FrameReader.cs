using System.Buffers.Binary;
using KRaftSharp.Protocol.Primitives;

namespace KRaftSharp.Broker.Network.Streams;

/// <summary>Receives into one pooled buffer and splits it into frames. A frame is a length of four bytes, followed by
/// one request or response.</summary>
/// <remarks>The declared length is not trusted, or a client could make the node allocate 100 MB by sending four bytes.
/// The buffer starts at 2 KiB, and grows only to four times the bytes that have arrived, or eight times in the last
/// step of a huge frame. It may grow at once to a size that this connection has filled before. Frames are not copied:
/// each holds a reference to its <see cref="FrameBuffer"/>.</remarks>
internal sealed class FrameReader(int maxFrameBytes, ConnectionMemory? budget) : IDisposable
{
    private const int PrefixBytes = 4;
    private const int FirstBytes = 2 * 1024; // enough for most consumers and group members, which can be thousands
    private const int SmallBytes = 16 * 1024;
    private const int AheadBytes = 256 * 1024; // 512 KiB saves no CPU time
    private const int KeptBytes = 1024 * 1024;
    private const int MinFreeBytes = 1024;
    private const int Growth = 4;

    // Above this size, the buffer grows to the whole frame in one step as soon as an eighth of the frame has arrived.
    // Such large arrays are seldom reused, so another array in between would only become garbage.
    private const int MaxStepBytes = BytePool.MaxRoundedBytes;

    private FrameBuffer? _buffer;
    private int _start;
    private int _end;
    private int _trustedBytes = FirstBytes;
    private int _leastBytes = FirstBytes;

    /// <summary>A frame length that is negative or too large, after which nothing can be taken.</summary>
    public int? InvalidLength { get; private set; }

    /// <summary>Bytes received and not yet taken.</summary>
    public int PendingBytes => _end - _start;

    /// <summary>The declared length of the frame that is being received; 0 while it is unknown.</summary>
    public int PendingFrameBytes => PendingBytes < PrefixBytes ? 0 : DeclaredLength();

    /// <summary>The API key of the request that is being received; -1 while it is unknown.</summary>
    public short PendingApiKey => PendingBytes < PrefixBytes + sizeof(short)
        ? (short)-1
        : BinaryPrimitives.ReadInt16BigEndian(_buffer!.Array.AsSpan(_start + PrefixBytes));

    /// <summary>Returns the memory for the next receive. Never empty.</summary>
    public Memory<byte> GetReceiveBuffer()
    {
        EnsureCapacity();
        return _buffer!.Array.AsMemory(_end);
    }

    /// <summary>Commits <paramref name="count"/> bytes received into <see cref="GetReceiveBuffer"/>.</summary>
    public void Advance(int count)
    {
        _end += count;
        _buffer!.HasPending = true;
        if (_end == _buffer.Capacity)
        {
            // More data is probably waiting. With a larger buffer, more responses share one send.
            _leastBytes = SmallBytes;
            _trustedBytes = Math.Max(_trustedBytes, Math.Clamp(2 * _buffer.Capacity, SmallBytes, AheadBytes));
        }
    }

    /// <summary>Takes the next complete frame, without its length prefix. The caller disposes the owner once.</summary>
    public bool TryTake(out ReadOnlyMemory<byte> frame, out IDisposable? owner)
    {
        frame = default;
        owner = null;
        if (!HasCompleteFrame(out int length))
        {
            return false;
        }

        frame = _buffer!.Array.AsMemory(_start + PrefixBytes, length);
        owner = _buffer.AddReference();
        _start += PrefixBytes + length;
        _buffer.HasPending = PendingBytes > 0;
        _trustedBytes = Math.Max(length + PrefixBytes, Math.Max(_leastBytes, _trustedBytes - (_trustedBytes / 8)));
        return true;
    }

    public bool HasCompleteFrame() => HasCompleteFrame(out _);

    public void Dispose()
    {
        budget?.Total.AddReaderBytes(-ExtraBytes(_buffer));
        _buffer?.ReleaseReader();
        _buffer = null;
    }

    private static int ExtraBytes(FrameBuffer? buffer) => Math.Max(0, (buffer?.Capacity ?? 0) - SmallBytes);

    private bool HasCompleteFrame(out int length)
    {
        length = 0;
        if (InvalidLength is not null || PendingBytes < PrefixBytes)
        {
            return false;
        }

        length = DeclaredLength();
        if (length < 0 || length > maxFrameBytes)
        {
            InvalidLength = length;
            return false;
        }

        return PendingBytes - PrefixBytes >= length;
    }

    private int DeclaredLength() => BinaryPrimitives.ReadInt32BigEndian(_buffer!.Array.AsSpan(_start));

    private void EnsureCapacity()
    {
        if (_buffer is null)
        {
            Replace(FirstBytes);
            return;
        }

        if (PendingBytes == 0)
        {
            Rewind();
            return;
        }

        int wanted = PendingBytes < PrefixBytes
            ? _leastBytes
            : PrefixBytes + DeclaredLength();
        if (_start + wanted <= _buffer.Capacity && _end < _buffer.Capacity)
        {
            return;
        }

        if (wanted <= _buffer.Capacity && _buffer.IsUnshared)
        {
            _buffer.Array.AsSpan(_start, PendingBytes).CopyTo(_buffer.Array);
            (_start, _end) = (0, PendingBytes);
            return;
        }

        int trustedSize = Math.Max(_trustedBytes, (int)Math.Min(int.MaxValue, (long)PendingBytes * Growth));
        if (trustedSize > MaxStepBytes && wanted / (2 * Growth) <= PendingBytes)
        {
            trustedSize = Math.Max(trustedSize, wanted);
        }

        // The pool rounds other sizes up, but not huge ones. If a huge buffer grew before it is full, each receive
        // would ask for a slightly larger one, and copy everything again.
        int size = Math.Min(wanted, trustedSize);
        bool isHugeStep = size > MaxStepBytes && size < wanted;
        if (_end == _buffer.Capacity || (_start + size > _buffer.Capacity && !isHugeStep))
        {
            Replace(Math.Max(_leastBytes, size));
        }
    }

    /// <summary>Resets the empty buffer. Reuses the array if no frame refers to it.</summary>
    private void Rewind()
    {
        // An empty buffer does not count against the memory for requests. So the large buffers that idle connections
        // keep have a limit of their own, above which a connection keeps only a small one.
        int kept = budget is { Total.MayKeepBuffers: false } ? SmallBytes : KeptBytes;
        int wanted = Math.Min(_trustedBytes, kept);
        if (_buffer!.IsUnshared && _buffer.Capacity <= kept && _buffer.Capacity >= wanted)
        {
            (_start, _end) = (0, 0);
        }
        else if (_buffer.IsUnshared || _buffer.Capacity - _end < MinFreeBytes
            || (kept == SmallBytes && _buffer.Capacity > kept))
        {
            Replace(wanted);
        }
    }

    private void Replace(int minBytes)
    {
        FrameBuffer larger = FrameBuffer.Rent(minBytes, budget);
        budget?.Total.AddReaderBytes(ExtraBytes(larger) - ExtraBytes(_buffer));
        int pending = PendingBytes;
        if (_buffer is not null)
        {
            _buffer.Array.AsSpan(_start, pending).CopyTo(larger.Array);
            _buffer.ReleaseReader();
        }

        _buffer = larger;
        _buffer.HasPending = pending > 0;
        (_start, _end) = (0, pending);
    }
}
