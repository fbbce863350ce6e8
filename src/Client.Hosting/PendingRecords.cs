using KRaftSharp.Client.Consumer;

namespace KRaftSharp.Client.Hosting;

/// <summary>The unfinished records of one assigned partition. Each starts after the previous one with its key, and
/// each batch after the previous batch.</summary>
/// <remarks>Only the poll loop calls the public members. Records finish on any thread.</remarks>
internal sealed class PendingRecords(RecordRunner runner, RetryStage stage, ResilientConsumerOptions options)
    : IDisposable
{
    private readonly Lock _lock = new();
    private readonly LinkedList<Job> _jobs = new();
    private readonly Dictionary<int, (Job Job, Task<bool> Run)> _lastByKey = [];
    private readonly CancellationTokenSource _closed = CancellationTokenSource.CreateLinkedTokenSource(runner.Halted);
    private readonly CancellationTokenSource _aborted = new();

    // A retry has failed before and has a time of its own, so it comes alone.
    private readonly int _batchSize = stage.Delay is null ? runner.Batching?.MaxSize ?? 1 : 1;
    private Job? _open;
    private int _count;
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
                return _jobs.First?.Value is { } job ? job.Records[job.Finished].Offset : null;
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
        int key = options.MaxConcurrency == 1 || runner.Batching is not null ? 0 : HashOf(record);
        lock (_lock)
        {
            if (_open is null)
            {
                _open = new Job(key, _batchSize > 1 ? new(TaskCreationOptions.RunContinuationsAsynchronously) : null);
                Task<bool> previous = _lastByKey.GetValueOrDefault(key).Run ?? Task.FromResult(true);
                _lastByKey[key] = (_open, RunAsync(_jobs.AddLast(_open), previous, _closed.Token, _aborted.Token));
            }

            _open.Records.Add(record);
            _bytes += size;
            _count++;
            if (_open.Records.Count == _batchSize)
            {
                _open.Ready?.TrySetResult();
                _open = null;
            }
        }

        return size;
    }

    /// <summary>Lets a batch start before it is full, because no further record can arrive.</summary>
    public void EndBatchWait()
    {
        lock (_lock)
        {
            if (_jobs.Count == 1)
            {
                _open?.Ready?.TrySetResult();
            }
        }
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

    private bool Exceeds(long maxBytes) =>
        _count >= Math.Max(options.MaxPendingRecords, _batchSize) || _bytes >= maxBytes;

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
        LinkedListNode<Job> entry, Task<bool> previous, CancellationToken closed, CancellationToken aborted)
    {
        Job job = entry.Value;
        if (job.Ready is { } ready)
        {
            await ready.Task.WaitAsync(runner.Batching!.MaxWait, runner.Batching.Time, closed)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        // Yielding keeps a synchronous handler out of the lock and out of the poll loop.
        return await previous.ConfigureAwait(ConfigureAwaitOptions.ForceYielding)
            && await runner.RunAsync(Seal(job), stage, part => Release(entry, part), closed, aborted);
    }

    private ConsumerRecord[] Seal(Job job)
    {
        lock (_lock)
        {
            _open = _open == job ? null : _open;
            return [.. job.Records];
        }
    }

    private void Release(LinkedListNode<Job> entry, ArraySegment<ConsumerRecord> part)
    {
        Job job = entry.Value;
        lock (_lock)
        {
            foreach (ConsumerRecord record in part)
            {
                _bytes -= PendingLimit.SizeOf(record);
            }

            _count -= part.Count;
            job.Finished += part.Count;
            if (job.Finished == job.Records.Count)
            {
                _jobs.Remove(entry);
                if (_lastByKey[job.Key].Job == job)
                {
                    _lastByKey.Remove(job.Key);
                }
            }

            if (_room is not null && !Exceeds(_roomBytes))
            {
                _room.SetResult();
                _room = null;
            }
        }
    }

    /// <summary>One record, or a batch that takes more until it is full or starts.</summary>
    private sealed class Job(int key, TaskCompletionSource? ready)
    {
        public int Key => key;

        /// <summary>Ends the wait for more records. Null for a single record.</summary>
        public TaskCompletionSource? Ready => ready;

        public List<ConsumerRecord> Records { get; } = new(1);

        public int Finished { get; set; }
    }
}
