using Microsoft.Extensions.Logging;

namespace KRaftSharp.Client.Hosting;

/// <summary>Decides when a call to a worker's handler may start. Thread-safe.</summary>
/// <remarks>Normally, up to <c>concurrency</c> calls run, each in a slot. During a pause
/// (<c>RecordErrorAction.Pause</c>), only the record that began the pause is tried. While <c>OutageJudge</c> sees an
/// outage, the waiting records take turns, and one of them is tried after each <c>retryPause</c>.</remarks>
internal sealed class CallGate(
    int concurrency, OutageJudge judge, TimeSpan retryPause, TimeProvider time, ILogger logger) : IDisposable
{
    private readonly SemaphoreSlim _slots = new(concurrency);
    private readonly SemaphoreSlim _turns = new(1);
    private TaskCompletionSource? _pause;
    private long? _lastTurn;

    /// <summary>Takes a slot, which <see cref="Leave"/> returns.</summary>
    /// <param name="hasTurn">True for a call that an outage does not delay.</param>
    public ValueTask EnterAsync(TaskCompletionSource? ownPause, bool hasTurn, CancellationToken closed)
    {
        Task slot = _slots.WaitAsync(closed);
        return slot.IsCompletedSuccessfully && Volatile.Read(ref _pause) is null && !judge.IsDown
            ? default
            : new(WaitAsync(slot, ownPause, hasTurn, closed));
    }

    public void Leave() => _slots.Release();

    /// <summary>Keeps out all calls but those with <paramref name="own"/>, unless another pause has begun.</summary>
    public void BeginPause(ref TaskCompletionSource? own)
    {
        own ??= new(TaskCreationOptions.RunContinuationsAsynchronously);
        Interlocked.CompareExchange(ref _pause, own, null);
    }

    public void EndPause(ref TaskCompletionSource? own)
    {
        if (own is not null && Interlocked.CompareExchange(ref _pause, null, own) == own)
        {
            ServiceLogMessages.PauseEnded(logger);
            own.SetResult();
        }

        own = null;
    }

    public void Dispose()
    {
        _slots.Dispose();
        _turns.Dispose();
    }

    private async Task WaitAsync(Task slot, TaskCompletionSource? ownPause, bool hasTurn, CancellationToken closed)
    {
        for (; ; slot = _slots.WaitAsync(closed))
        {
            await slot;
            if (Volatile.Read(ref _pause) is { } pause && pause != ownPause)
            {
                _slots.Release();
                await pause.Task.WaitAsync(closed);
            }
            else if (!hasTurn && judge.IsDown)
            {
                _slots.Release();
                hasTurn = await WaitForTurnAsync(closed);
            }
            else
            {
                return;
            }
        }
    }

    /// <summary>Waits for the caller's turn in an outage. If always the same record were tried, and that one were bad,
    /// the worker would never notice that the outage has ended.</summary>
    /// <returns>False if the outage has ended.</returns>
    private async Task<bool> WaitForTurnAsync(CancellationToken closed)
    {
        await _turns.WaitAsync(closed);
        try
        {
            if (!judge.IsDown)
            {
                return false;
            }

            if (_lastTurn is { } last && retryPause - time.GetElapsedTime(last) is { Ticks: > 0 } left)
            {
                await Task.Delay(left, time, closed);
            }

            _lastTurn = time.GetTimestamp();
            return true;
        }
        finally
        {
            _turns.Release();
        }
    }
}
