using KRaftSharp.Protocol.Primitives;

namespace KRaftSharp.Broker.Network.Streams;

/// <summary>A reference-counted pooled array, shared by a reader and its frames. It counts against the memory budget
/// only while it holds data, so idle connections use none of the budget.</summary>
internal sealed class FrameBuffer : IDisposable
{
    private readonly ConnectionMemory? _budget;
    private byte[]? _array;
    private bool _hasPending;
    private int _references = 1;
    private int _occupants;

    private FrameBuffer(byte[] array, ConnectionMemory? budget) => (_array, _budget) = (array, budget);

    public byte[] Array => _array ?? throw new ObjectDisposedException(nameof(FrameBuffer));

    public int Capacity => Array.Length;

    /// <summary>True when no frame holds it, so that its bytes may be moved or overwritten.</summary>
    public bool IsUnshared => Volatile.Read(ref _references) == 1;

    /// <summary>True while the buffer has bytes that are not taken as a frame yet. Used by the reader only.</summary>
    public bool HasPending
    {
        get => _hasPending;
        set
        {
            if (_hasPending != value)
            {
                _hasPending = value;
                Occupy(value ? 1 : -1);
            }
        }
    }

    public static FrameBuffer Rent(int minBytes, ConnectionMemory? budget) =>
        new(BytePool.Rent(minBytes), budget);

    /// <summary>Adds a reference for a frame, which must call <see cref="Dispose"/> once.</summary>
    public FrameBuffer AddReference()
    {
        Interlocked.Increment(ref _references);
        Occupy(1);
        return this;
    }

    /// <summary>Releases the reference of a frame.</summary>
    public void Dispose()
    {
        Occupy(-1);
        ReleaseReference();
    }

    /// <summary>Releases the reference of the reader.</summary>
    public void ReleaseReader()
    {
        HasPending = false;
        ReleaseReference();
    }

    private void Occupy(int by)
    {
        int occupants = Interlocked.Add(ref _occupants, by);
        if (occupants == Math.Max(by, 0))
        {
            _budget?.Add(by * Array.Length);
        }
    }

    private void ReleaseReference()
    {
        if (Interlocked.Decrement(ref _references) == 0)
        {
            byte[] array = _array!;
            _array = null;
            BytePool.Return(array);
        }
    }
}
