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
                _open = new Job(this, key);
                _jobs.AddLast(_open.Entry);
                Task<bool> previous = _lastByKey.GetValueOrDefault(key).Run ?? Task.FromResult(true);
                _lastByKey[key] = (_open, RunAsync(_open, previous));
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

    /// <summary>Starts no further record, and cancels the handlers that still run after the drain timeout.</summary>
    /// <param name="isLost">True if the partition may have another owner already, which leaves no time.</param>
    public async Task DrainAsync(bool isLost)
    {
        await _closed.CancelAsync();
        Task running;
        lock (_lock)
        {
            running = Task.WhenAll(_lastByKey.Values.Select(last => last.Run));
        }

        await running.WaitAsync(isLost ? TimeSpan.Zero : options.DrainTimeout)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        LogAbandoned(isLost);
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

    private void LogAbandoned(bool isLost)
    {
        ConsumerRecord[] records;
        ConsumerRecord? stuck;
        lock (_lock)
        {
            records = [.. _jobs.SelectMany(job => job.Running ?? []).OrderBy(record => record.Offset)];
            stuck = _jobs.Where(job => job.IsStuck).Select(job => job.Records[job.Finished]).FirstOrDefault();
        }

        if (stuck is not null)
        {
            ServiceLogMessages.WaitAbandoned(runner.Logger, stuck.TopicPartition, stuck.Offset);
        }

        if (records is not [{ TopicPartition: var partition, Offset: long first }, ..])
        {
            return;
        }

        if (isLost)
        {
            ServiceLogMessages.WorkLost(runner.Logger, partition, first, records[^1].Offset);
        }
        else
        {
            ServiceLogMessages.WorkAbandoned(runner.Logger, partition, first, records[^1].Offset, options.DrainTimeout);
        }
    }

    private async Task<bool> RunAsync(Job job, Task<bool> previous)
    {
        if (job.Ready is { } ready)
        {
            await ready.Task.WaitAsync(runner.Batching!.MaxWait, runner.Batching.Time, job.Closed)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        // Yielding keeps a synchronous handler out of the lock and out of the poll loop.
        return await previous.ConfigureAwait(ConfigureAwaitOptions.ForceYielding)
            && await runner.RunAsync(Seal(job), job);
    }

    private ConsumerRecord[] Seal(Job job)
    {
        lock (_lock)
        {
            _open = _open == job ? null : _open;
            return [.. job.Records];
        }
    }

    private ConsumerRecord[] Following(Job job, int count, Func<ConsumerRecord, bool> isWanted)
    {
        lock (_lock)
        {
            // The job is the oldest of its key.
            IEnumerable<ConsumerRecord> unfinished =
                _jobs.Where(it => it.Key == job.Key).SelectMany(it => it.Records.Skip(it.Finished));
            return [.. unfinished.Skip(1).Where(isWanted).Take(count)];
        }
    }

    private void Release(Job job, ArraySegment<ConsumerRecord> part)
    {
        lock (_lock)
        {
            foreach (ConsumerRecord record in part)
            {
                _bytes -= PendingLimit.SizeOf(record);
            }

            _count -= part.Count;
            job.Finished += part.Count;
            job.IsStuck = false;
            if (job.Finished == job.Records.Count)
            {
                _jobs.Remove(job.Entry);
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
    private sealed class Job(PendingRecords owner, int key) : IRecordJob
    {
        public int Key => key;

        public LinkedListNode<Job> Entry => field ??= new(this);

        /// <summary>Ends the wait for more records. Null for a single record.</summary>
        public TaskCompletionSource? Ready { get; } =
            owner._batchSize > 1 ? new(TaskCreationOptions.RunContinuationsAsynchronously) : null;

        public List<ConsumerRecord> Records { get; } = new(1);

        public int Finished { get; set; }

        public RetryStage Stage => owner.Stage;

        // An abandoned job outlives the sources of its tokens.
        public CancellationToken Closed { get; } = owner._closed.Token;

        public CancellationToken Aborted { get; } = owner._aborted.Token;

        public IReadOnlyList<ConsumerRecord>? Running { get; set; }

        public bool IsStuck { get; set; }

        public void Release(ArraySegment<ConsumerRecord> part) => owner.Release(this, part);

        public ConsumerRecord[] Following(int count, Func<ConsumerRecord, bool> isWanted) =>
            owner.Following(this, count, isWanted);
    }
}
