using System.Threading.Tasks.Sources;

namespace KRaftSharp.Client;

/// <summary>An asynchronous auto-reset event. Signals that arrive without a waiter are merged into one.</summary>
/// <remarks>Any thread may <see cref="Set"/>; one loop at a time may wait. Nothing is allocated.</remarks>
internal sealed class AsyncSignal(ClientRuntime runtime) : IValueTaskSource
{
    private const int Idle = 0;
    private const int Signalled = 1;
    private const int Waiting = 2;

    private ManualResetValueTaskSourceCore<bool> _core;
    private int _state;

    /// <summary>True within <see cref="SetOnCallersThread"/>.</summary>
    [field: ThreadStatic]
    public static bool IsOnCallersThread { get; private set; }

    /// <summary>Sets the signal, and runs the waiter on the calling thread of the application. If that thread has a
    /// synchronization context or a task scheduler that the waiter's awaits would capture, the waiter is scheduled as
    /// usual.</summary>
    public void SetOnCallersThread()
    {
        IsOnCallersThread = !runtime.RunsContinuationsInline && SynchronizationContext.Current is null
            && TaskScheduler.Current == TaskScheduler.Default;
        Set(inline: IsOnCallersThread);
        IsOnCallersThread = false;
    }

    /// <param name="inline">True to run the waiter within this call. The caller must hold no lock and have no other
    /// work.</param>
    public void Set(bool inline = false)
    {
        // The caller has just stored what the waiter must see. Without a fence, the processor can read the state
        // before that store is visible. The waiter could then take an earlier signal, miss the store, and sleep.
        Interlocked.MemoryBarrier();
        while (true)
        {
            int state = Volatile.Read(ref _state);
            if (state == Signalled)
            {
                return;
            }

            int next = state == Waiting ? Idle : Signalled;
            if (Interlocked.CompareExchange(ref _state, next, state) == state)
            {
                if (state == Waiting && inline)
                {
                    _core.SetResult(true);
                }
                else if (state == Waiting)
                {
                    runtime.RunContinuation(static signal => ((AsyncSignal)signal!)._core.SetResult(true), this);
                }

                return;
            }
        }
    }

    /// <summary>Takes a signal without waiting. Returns false if there is none.</summary>
    public bool TryReset() =>
        Volatile.Read(ref _state) == Signalled && Interlocked.CompareExchange(ref _state, Idle, Signalled) == Signalled;

    public ValueTask WaitAsync()
    {
        if (TryReset())
        {
            return ValueTask.CompletedTask;
        }

        _core.Reset();
        short version = _core.Version;
        if (Interlocked.CompareExchange(ref _state, Waiting, Idle) != Idle)
        {
            // The exchange is a fence: the waiter must not look for work while a setter can still see the old signal.
            Interlocked.Exchange(ref _state, Idle);
            return ValueTask.CompletedTask;
        }

        return new ValueTask(this, version);
    }

    void IValueTaskSource.GetResult(short token) => _core.GetResult(token);

    ValueTaskSourceStatus IValueTaskSource.GetStatus(short token) => _core.GetStatus(token);

    void IValueTaskSource.OnCompleted(
        Action<object?> continuation, object? state, short token, ValueTaskSourceOnCompletedFlags flags) =>
        _core.OnCompleted(continuation, state, token, flags);
}
