namespace KRaftSharp.Client.Producer;

/// <summary>Limits the bytes of pending batches (<c>buffer.memory</c>). Callers wait asynchronously, in
/// order.</summary>
/// <remarks>
/// Thread-safe. The caller rejects requests that exceed the whole budget. <para>A wait shows that the brokers are the
/// bottleneck. Waiters then resume together at a low-water mark and may fill only half of the budget. This avoids a
/// wake-up per batch, shortens queue time and keeps buffers in the CPU cache. The full budget returns when it is nearly
/// empty.</para>
/// </remarks>
internal sealed class MemoryBudget : IDisposable
{
    // Fractions of the limit. After a wait, sends may reserve half of the limit on top of what is in use; that sum is
    // the ceiling. The ceiling returns to the full limit when at most a sixteenth is in use.
    private const int RefillDivisor = 2;
    private const int NearlyEmptyDivisor = 16;

    // Waiters resume when the usage has fallen to a quarter of the ceiling. This low-water mark leaves the sender
    // enough work while they resume.
    private const int ResumeBelowDivisor = 4;

    // The longest wait for the low-water mark, because a partition without a leader can hold memory for a long time.
    // Each release checks this limit. The timer is only a fallback, because it wakes two threads.
    private const long MaxWaitMs = 50;
    private static readonly TimeSpan FallbackDelay = TimeSpan.FromMilliseconds(5 * MaxWaitMs);

    private readonly long _limit;
    private readonly ClientRuntime _runtime;
    private readonly ITimer _timer;
    private readonly Lock _gate = new();
    private readonly LinkedList<Waiter> _waiters = [];
    private long _ceiling;
    private long _used;
    private bool _isArmed;

    public MemoryBudget(long limit, ClientRuntime runtime)
    {
        _limit = _ceiling = limit;
        _runtime = runtime;
        _timer = runtime.Time.CreateTimer(
            static budget =>
                ((MemoryBudget)budget!).ReleaseWaiters(), this, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
    }

    /// <summary>The reserved bytes.</summary>
    public long Used => Volatile.Read(ref _used);

    /// <summary>True while a caller waits for memory. Partial batches are then sent without lingering.</summary>
    /// <remarks>Read without the lock: a caller wakes the sender after it starts to wait.</remarks>
    public bool IsExhausted => _waiters.Count > 0;

    public bool TryTake(int bytes)
    {
        lock (_gate)
        {
            return TryTakeNow(bytes);
        }
    }

    /// <summary>Reserves bytes, after all earlier waiters.</summary>
    /// <exception cref="TimeoutException">The memory was not available in time.</exception>
    public async ValueTask TakeAsync(int bytes, TimeSpan timeout, CancellationToken cancellation)
    {
        Waiter waiter;
        lock (_gate)
        {
            if (TryTakeNow(bytes))
            {
                return;
            }

            waiter = new Waiter(bytes, _runtime.NowMs, new TaskCompletionSource());
            _waiters.AddLast(waiter);
        }

        try
        {
            await waiter.Turn.Task.WaitAsync(timeout, _runtime.Time, cancellation).NoContext();
        }
        catch (Exception error) when (error is TimeoutException or OperationCanceledException)
        {
            Withdraw(waiter);
            throw;
        }
    }

    public void Release(int bytes)
    {
        List<Waiter>? ready;
        lock (_gate)
        {
            _used -= bytes;
            ready = TakeReady(waitsForLowWater: true);
        }

        Wake(ready);
    }

    /// <summary>Grants memory to waiting sends now instead of at the low-water mark.</summary>
    public void ReleaseWaiters()
    {
        List<Waiter>? ready;
        lock (_gate)
        {
            Arm(false);
            ready = TakeReady(waitsForLowWater: false);
        }

        Wake(ready);
    }

    public void Dispose() => _timer.Dispose();

    private bool TryTakeNow(int bytes)
    {
        if (_waiters.Count > 0 || _used + bytes > _ceiling)
        {
            return false;
        }

        _used += bytes;
        return true;
    }

    private void Withdraw(Waiter waiter)
    {
        List<Waiter>? ready;
        lock (_gate)
        {
            if (!_waiters.Remove(waiter))
            {
                _used -= waiter.Bytes; // granted just as the wait was cancelled
            }

            ready = TakeReady(waitsForLowWater: true);
        }

        Wake(ready);
    }

    private List<Waiter>? TakeReady(bool waitsForLowWater)
    {
        if (_used <= _limit / NearlyEmptyDivisor)
        {
            _ceiling = _limit;
        }

        if (waitsForLowWater && _used > _ceiling / ResumeBelowDivisor
            && !(_waiters.First is { } oldest && _runtime.NowMs - oldest.Value.SinceMs >= MaxWaitMs))
        {
            Arm(_waiters.Count > 0);
            return null;
        }

        List<Waiter>? ready = null;
        while (_waiters.First is { } first && _used + first.Value.Bytes <= _limit)
        {
            _used += first.Value.Bytes;
            _waiters.RemoveFirst();
            (ready ??= []).Add(first.Value);
        }

        if (ready is not null)
        {
            _ceiling = Math.Min(_limit, _used + (_limit / RefillDivisor));
            Arm(false);
        }

        return ready;
    }

    private void Arm(bool isNeeded)
    {
        if (_isArmed != isNeeded)
        {
            _isArmed = isNeeded;
            _timer.Change(isNeeded ? FallbackDelay : Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        }
    }

    private void Wake(List<Waiter>? ready)
    {
        foreach (Waiter waiter in ready ?? [])
        {
            _runtime.RunContinuation(
                static turn => ((TaskCompletionSource)turn!).SetResult(), waiter.Turn, ready!.Count > 1);
        }
    }

    private sealed record Waiter(int Bytes, long SinceMs, TaskCompletionSource Turn);
}
