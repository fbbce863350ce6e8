namespace KRaftSharp.Broker.Network;

/// <summary>One connection's share of the <see cref="RequestMemory"/>. Thread-safe.</summary>
internal sealed class ConnectionMemory(RequestMemory total, Action<string> evict)
{
    // The count of a closed connection. It is so far below any real count that later additions leave it negative. So
    // one atomic addition both counts bytes and shows whether the connection is closed.
    private const long Closed = long.MinValue / 2;

    private long _heldBytes;

    public RequestMemory Total => total;

    public long HeldBytes => Math.Max(0, Volatile.Read(ref _heldBytes));

    public bool IsClosed => Volatile.Read(ref _heldBytes) < Closed / 2;

    /// <summary>All bytes read from the connection. Written by its receive loop only.</summary>
    public long ReceivedBytes { get; set; }

    /// <summary>Counts bytes, or returns them when negative. Can close this connection or another one.</summary>
    public void Add(long bytes)
    {
        if (Interlocked.Add(ref _heldBytes, bytes) > Closed / 2)
        {
            total.Add(bytes);
        }
    }

    /// <summary>Returns all bytes of a closed connection at once. Its buffers are freed only later, and if they still
    /// counted, another connection could be evicted for them.</summary>
    public void Close() => total.Remove(this);

    internal long Detach() => Interlocked.Exchange(ref _heldBytes, Closed);

    internal void Evict(string reason) => evict(reason);
}
