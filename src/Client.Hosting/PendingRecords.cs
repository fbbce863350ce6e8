using KRaftSharp.Client.Consumer;

namespace KRaftSharp.Client.Hosting;

/// <summary>The unfinished records of one assigned partition. Each starts after the previous one with its key.
/// </summary>
/// <remarks>Only the poll loop calls the public members. Records finish on any thread.</remarks>
internal sealed class PendingRecords(RecordRunner runner, RetryStage stage, ResilientConsumerOptions options)
    : IDisposable
{
    private readonly Lock _lock = new();
    private readonly LinkedList<long> _offsets = new();
    private readonly Dictionary<int, (LinkedListNode<long> Entry, Task<bool> Run)> _lastByKey = [];
    private readonly CancellationTokenSource _closed = CancellationTokenSource.CreateLinkedTokenSource(runner.Halted);
    private readonly CancellationTokenSource _aborted = new();
    private TaskCompletionSource? _room;
    private long _roomBytes;
    private long _bytes;

    public RetryStage Stage => stage;

    public long Committed { get; set; } = -1;

    public bool IsPaused { get; set; }

    /// <summary>The timestamp and the length of the pause for a retry that is not due.</summary>
    public (long Since, TimeSpan Length)? Postponed { get; set; }

    public long Bytes => Volatile.Read(ref _bytes);

    /// <summary>The offset that commits must not pass; null if all records are finished.</summary>
    public long? FirstOffset
    {
        get
        {
            lock (_lock)
            {
                return _offsets.First?.Value;
            }
        }
    }

    public bool IsFull(long maxBytes)
    {
        lock (_lock)
        {
            return Exceeds(maxBytes);
        }
    }

    /// <summary>Completes when the partition is below its limits.</summary>
    public Task WhenNotFull(long maxBytes)
    {
        lock (_lock)
        {
            _roomBytes = maxBytes;
            return Exceeds(maxBytes)
                ? (_room ??= new(TaskCreationOptions.RunContinuationsAsynchronously)).Task
                : Task.CompletedTask;
        }
    }

    /// <summary>Starts a record, and returns the bytes that it holds.</summary>
    public long Add(ConsumerRecord record)
    {
        long size = PendingLimit.SizeOf(record);
        int key = options.MaxConcurrency == 1 ? 0 : HashOf(record);
        lock (_lock)
        {
            LinkedListNode<long> entry = _offsets.AddLast(record.Offset);
            _bytes += size;
            Task<bool> previous = _lastByKey.GetValueOrDefault(key).Run ?? Task.FromResult(true);
            _lastByKey[key] = (entry, RunAsync(record, size, key, entry, previous, _closed.Token, _aborted.Token));
        }

        return size;
    }

    /// <summary>Starts no further record, and cancels the handlers that still run after the timeout.</summary>
    public async Task DrainAsync(TimeSpan timeout)
    {
        await _closed.CancelAsync();
        Task running;
        lock (_lock)
        {
            running = Task.WhenAll(_lastByKey.Values.Select(last => last.Run));
        }

        await running.WaitAsync(timeout).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await _aborted.CancelAsync().ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    public void Dispose()
    {
        _closed.Dispose();
        _aborted.Dispose();
    }

    private bool Exceeds(long maxBytes) => _offsets.Count >= options.MaxPendingRecords || _bytes >= maxBytes;

    // A collision only makes two keys wait for each other.
    private static int HashOf(ConsumerRecord record)
    {
        if (record.Key is not { } key)
        {
            return record.Offset.GetHashCode();
        }

        HashCode hash = default;
        hash.AddBytes(key.Span);
        return hash.ToHashCode();
    }

    private async Task<bool> RunAsync(
        ConsumerRecord record, long size, int key, LinkedListNode<long> entry, Task<bool> previous,
        CancellationToken closed, CancellationToken aborted)
    {
        // Yielding keeps a synchronous handler out of the lock and out of the poll loop.
        if (!await previous.ConfigureAwait(ConfigureAwaitOptions.ForceYielding)
            || !await runner.RunAsync(record, stage, closed, aborted) || aborted.IsCancellationRequested)
        {
            return false;
        }

        lock (_lock)
        {
            _offsets.Remove(entry);
            _bytes -= size;
            if (_lastByKey[key].Entry == entry)
            {
                _lastByKey.Remove(key);
            }

            if (_room is not null && !Exceeds(_roomBytes))
            {
                _room.SetResult();
                _room = null;
            }
        }

        return true;
    }
}
