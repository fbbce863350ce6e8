using KRaftSharp.Registry.State;

namespace KRaftSharp.Registry.Storage;

/// <summary>Keeps a node's copy of the state. Reads the log only on demand, so idling costs nothing.</summary>
/// <param name="onSkipped">Receives the offset of each unreadable record, and the reason.</param>
internal sealed class StateLoader(ISchemaLog log, TimeProvider time, Action<long, string> onSkipped)
{
    // After this time without a read, load the topic again from its start. Compaction may have removed tombstones that
    // this node has not seen, and it would otherwise keep deleted entries.
    private static readonly TimeSpan MaxPause = TimeSpan.FromHours(1);

    private readonly Lock _lock = new();
    private volatile Loaded? _loaded;
    private TaskCompletionSource<Exception?>? _next;
    private bool _isReading;

    /// <summary>The newest state. Null until the log has been read to its end once.</summary>
    public RegistryState? Current => _loaded?.State;

    private TimeSpan Age => _loaded is { } loaded ? time.GetElapsedTime(loaded.Timestamp) : TimeSpan.MaxValue;

    /// <summary>Returns the state if it was confirmed as current less than <c>lease</c> ago, otherwise null. After half
    /// of that time it starts a read in the background, so that frequent callers need not wait.</summary>
    public RegistryState? Recent(TimeSpan lease)
    {
        TimeSpan age = Age;
        if (age > lease / 2 && age < lease && !Volatile.Read(ref _isReading))
        {
            _ = RefreshAsync();
        }

        return age < lease ? Current : null;
    }

    /// <summary>Reads all that was committed before this call. Concurrent callers share one read.</summary>
    /// <returns>The error, or null on success. The task completes on the reading thread.</returns>
    public Task<Exception?> RefreshAsync()
    {
        Task<Exception?> done;
        bool wasReading;
        lock (_lock)
        {
            done = (_next ??= new()).Task;
            (wasReading, _isReading) = (_isReading, true);
        }

        _ = wasReading ? Task.CompletedTask : RunAsync();
        return done;
    }

    /// <summary>Adopts the state after a committed write, unless a read has already passed it.</summary>
    public void Advance(RegistryState state)
    {
        lock (_lock)
        {
            if (_loaded!.State.TopicId == state.TopicId && _loaded.State.NextOffset < state.NextOffset)
            {
                _loaded = _loaded with { State = state };
            }
        }
    }

    private TaskCompletionSource<Exception?>? TakeWaiters()
    {
        lock (_lock)
        {
            _isReading = _next is not null;
            return Interlocked.Exchange(ref _next, null);
        }
    }

    private async Task RunAsync()
    {
        while (TakeWaiters() is { } waiters)
        {
            try
            {
                await ReadToEndAsync();
                waiters.SetResult(null);
            }
            catch (Exception error)
            {
                waiters.SetResult(error);
            }
        }
    }

    private async Task ReadToEndAsync()
    {
        long start = time.GetTimestamp();
        RegistryState state = Age < MaxPause ? Current! : new RegistryState();
        bool isRestart = false;
        SchemaPage page;
        do
        {
            page = await log.ReadAsync(state.TopicId, state.NextOffset);
            isRestart |= page.IsRestart;
            state = page.Records.Aggregate(page.IsRestart ? new RegistryState() : state, Apply);
            state = state with { TopicId = page.TopicId, NextOffset = page.NextOffset };
        }
        while (page.NextOffset < page.HighWatermark);
        lock (_lock)
        {
            _loaded = new Loaded(!isRestart && Current?.NextOffset > state.NextOffset ? Current : state, start);
        }
    }

    private RegistryState Apply(RegistryState state, SchemaRecord record)
    {
        try
        {
            return state.Apply(record, Current); // a reload must not need the memory twice
        }
        catch (FormatException error)
        {
            onSkipped(record.Offset, error.Message);
            return state;
        }
    }

    private sealed record Loaded(RegistryState State, long Timestamp);
}
