using KRaftSharp.Protocol.Primitives;

namespace KRaftSharp.Broker.Network;

/// <summary>Limits the memory of all requests and responses in flight on one kind of listener. Thread-safe.</summary>
/// <remarks>
/// <para>A hundred clients that each send 100 MB, or never read their responses, must not end the node for lack of
/// memory. So each connection counts its bytes here (<see cref="ConnectionMemory"/>). With a heap of 1 GiB, the broker
/// listeners have a hard limit of 384 MiB, and a soft limit of half of that.</para>
/// <para>At the soft limit, connections stop reading ahead, and large frames wait for a reservation, the smallest
/// first. While a frame waits, a connection that has a reservation but hardly sends is closed. Above the hard limit,
/// the connection that holds the most is closed. Small requests never wait for memory, so no client can shut out the
/// others by holding it. See "Memory" in docs/reference/limits.md.</para>
/// </remarks>
internal sealed class RequestMemory
{
    public const int StallCheckMs = 2000;

    /// <summary>The size up to which a frame is read without a reservation.</summary>
    public const int SmallFrameBytes = 64 * 1024;

    // Up to this size a frame needs no reservation below the soft limit, which keeps the lock off the produce path.
    private const int OrdinaryFrameBytes = 2 * 1024 * 1024;

    private readonly Lock _lock = new();
    private readonly TimeProvider _time;
    private readonly HashSet<ConnectionMemory> _connections = [];
    private readonly List<Reservation> _waiting = [];
    private readonly List<Reservation> _admitted = [];
    private ITimer? _stallCheck;
    private long _usedBytes;
    private long _readerBytes;

    /// <param name="queuedMaxBytes">queued.max.request.bytes; lowers the soft limit when positive.</param>
    /// <param name="heapBytes">Null for the heap limit of this process.</param>
    public RequestMemory(ListenerKind kind, TimeProvider time, long queuedMaxBytes = -1, long? heapBytes = null)
    {
        _time = time;
        long heap = heapBytes ?? BytePool.HeapLimitBytes;
        HardLimitBytes = heap / 8 * (kind == ListenerKind.Broker ? 3 : 1);
        SoftLimitBytes = Math.Min(HardLimitBytes / 2, queuedMaxBytes > 0 ? queuedMaxBytes : long.MaxValue);
        MaxRequestBytes = Math.Min(heap / 12, 512 * 1024 * 1024);
    }

    public long HardLimitBytes { get; }

    public long SoftLimitBytes { get; }

    /// <summary>The limit for the objects that are made for one request.</summary>
    public long MaxRequestBytes { get; }

    public int MaxFrameBytes => (int)Math.Min(HardLimitBytes / 2, Array.MaxLength - sizeof(int));

    /// <summary>The limit for the records of a fetch that starts now.</summary>
    public int MaxFetchBytes => (int)Math.Clamp(((HardLimitBytes / 2) - UsedBytes) / 8, SmallFrameBytes, int.MaxValue);

    public long UsedBytes => Volatile.Read(ref _usedBytes);

    public bool IsExhausted => UsedBytes >= SoftLimitBytes;

    /// <summary>True while connections may keep a large receive buffer between requests.</summary>
    public bool MayKeepBuffers => Volatile.Read(ref _readerBytes) < HardLimitBytes / 4;

    /// <param name="evict">Closes the connection; receives the reason. Called on any thread.</param>
    public ConnectionMemory Open(Action<string> evict)
    {
        ConnectionMemory connection = new(this, evict);
        lock (_lock)
        {
            _connections.Add(connection);
        }

        return connection;
    }

    public void AddReaderBytes(long bytes) => Interlocked.Add(ref _readerBytes, bytes);

    public bool NeedsReservation(int frameBytes) =>
        frameBytes > SmallFrameBytes && (frameBytes > OrdinaryFrameBytes || IsExhausted);

    /// <summary>Completes when the connection may read the rest of a frame, or is closed.</summary>
    public Task ReserveAsync(ConnectionMemory connection, int frameBytes)
    {
        lock (_lock)
        {
            if (connection.IsClosed)
            {
                return Task.CompletedTask;
            }

            Reservation reservation = new(connection, frameBytes);
            _waiting.Insert(_waiting.FindLastIndex(other => other.Bytes <= frameBytes) + 1, reservation);
            Admit();
            return reservation.Task;
        }
    }

    /// <summary>Ends the connection's reservation, if it has one.</summary>
    public void Release(ConnectionMemory connection)
    {
        lock (_lock)
        {
            _admitted.RemoveAll(reservation => reservation.Connection == connection);
            if (_waiting.Find(reservation => reservation.Connection == connection) is { } waiting)
            {
                _waiting.Remove(waiting);
                waiting.SetResult();
            }

            Admit();
        }
    }

    internal void Add(long bytes)
    {
        if (Interlocked.Add(ref _usedBytes, bytes) > HardLimitBytes && bytes > 0)
        {
            while (RemoveLargest(out long held) is { } largest)
            {
                largest.Evict($"requests and responses exceed their limit of {HardLimitBytes} bytes, and this "
                    + $"connection holds the most ({held} bytes)");
            }
        }
    }

    internal void Remove(ConnectionMemory connection)
    {
        lock (_lock)
        {
            if (_connections.Remove(connection))
            {
                Interlocked.Add(ref _usedBytes, -connection.Detach());
                Release(connection);
            }
        }
    }

    private ConnectionMemory? RemoveLargest(out long held)
    {
        lock (_lock)
        {
            ConnectionMemory? largest = _connections.MaxBy(static connection => connection.HeldBytes);
            held = largest?.HeldBytes ?? 0;
            if (largest is null || UsedBytes <= HardLimitBytes)
            {
                return null;
            }

            Remove(largest);
            return largest;
        }
    }

    private void Admit()
    {
        // Beyond the soft limit, a frame is still admitted if it is at most half as large as every admitted one. So one
        // frame is always being read, and an ordinary frame never waits for a huge one. The sizes halve each time, so
        // the excess stays below twice the largest frame.
        while (_waiting is [var next, ..]
            && (UsedBytes + _admitted.Sum(static other => other.Bytes) + next.Bytes <= SoftLimitBytes
                || _admitted.TrueForAll(other => next.Bytes <= other.Bytes / 2)))
        {
            _waiting.RemoveAt(0);
            _admitted.Add(next);
            next.SetResult();
        }

        if (_waiting.Count > 0)
        {
            _stallCheck ??= _time.CreateTimer(
                _ => EvictStalled(), null, TimeSpan.FromMilliseconds(StallCheckMs), Timeout.InfiniteTimeSpan);
        }
    }

    private void EvictStalled()
    {
        List<Reservation> stalled;
        lock (_lock)
        {
            _stallCheck?.Dispose();
            _stallCheck = null;
            Admit();
            stalled = _waiting.Count > 0 ? _admitted.FindAll(static reservation => reservation.CheckStalled()) : [];
        }

        foreach (Reservation reservation in stalled)
        {
            Remove(reservation.Connection);
            reservation.Connection.Evict(
                $"it stalled inside a request of {reservation.Bytes} bytes while other requests wait for memory");
        }
    }

    private sealed class Reservation(ConnectionMemory connection, long bytes)
        : TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously)
    {
        private long? _receivedAtLastCheck;

        public ConnectionMemory Connection => connection;

        public long Bytes => bytes;

        public bool CheckStalled()
        {
            bool isStalled = connection.ReceivedBytes - _receivedAtLastCheck < SmallFrameBytes;
            _receivedAtLastCheck = connection.ReceivedBytes;
            return isStalled;
        }
    }
}
