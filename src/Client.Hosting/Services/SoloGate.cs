using System.Diagnostics.CodeAnalysis;

namespace KRaftSharp.Client.Hosting;

/// <summary>Lets the call for a suspect (see <see cref="CrashRule"/>) run while no other call of its host does. All
/// workers of a host share it, because a crash ends them all. Thread-safe.</summary>
/// <remarks>Two kills can make many good records suspects. So after each of their calls, the other records get as much
/// time as that call has taken.</remarks>
[SuppressMessage("Design", "CA1001", Justification = "The semaphore has no handle, and abandoned calls still use it.")]
internal sealed class SoloGate(TimeProvider time)
{
    private readonly SemaphoreSlim _turn = new(1);
    private Closure? _closure;
    private int _running;
    private (long Since, TimeSpan Length) _rest;

    /// <summary>True while a suspect waits for the running calls, or runs.</summary>
    public bool IsClosed => Volatile.Read(ref _closure) is not null;

    /// <summary>True while no call runs, and no suspect waits.</summary>
    public bool IsIdle => Volatile.Read(ref _running) == 0 && _turn.CurrentCount > 0;

    /// <summary>Returns true if an ordinary call may start now. It must then be followed by <see cref="Leave"/>.
    /// </summary>
    public bool TryEnter()
    {
        Interlocked.Increment(ref _running);
        if (!IsClosed)
        {
            return true;
        }

        Leave();
        return false;
    }

    /// <summary>Waits until <see cref="TryEnter"/> succeeds.</summary>
    public async Task EnterAsync(CancellationToken cancellation)
    {
        while (!TryEnter())
        {
            await (Volatile.Read(ref _closure)?.Opened.Task.WaitAsync(cancellation) ?? Task.CompletedTask);
        }
    }

    public void Leave()
    {
        // The count is read again, because another call can have entered just before the gate was closed.
        if (Interlocked.Decrement(ref _running) == 0 && Volatile.Read(ref _closure) is { } closure
            && Volatile.Read(ref _running) == 0)
        {
            closure.Emptied.TrySetResult();
        }
    }

    /// <summary>Waits until no other call runs, and keeps the others out until the result is disposed.</summary>
    /// <param name="hangTime">The time after which a call counts as hanging. The suspect waits no longer for the
    /// others, and they wait no longer for it.</param>
    public async Task<IDisposable> EnterAloneAsync(TimeSpan hangTime, CancellationToken cancellation)
    {
        await _turn.WaitAsync(cancellation);
        Closure closure = new(this, time);
        try
        {
            if (_rest.Length - time.GetElapsedTime(_rest.Since) is { Ticks: > 0 } rest)
            {
                await Task.Delay(rest, time, cancellation);
            }

            Interlocked.Exchange(ref _closure, closure);
            Task emptied = Volatile.Read(ref _running) == 0 ? Task.CompletedTask : closure.Emptied.Task;
            await emptied.WaitAsync(hangTime, time, cancellation)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            cancellation.ThrowIfCancellationRequested();
            closure.BeginCall(hangTime);
            return closure;
        }
        catch
        {
            closure.Dispose();
            throw;
        }
    }

    private sealed class Closure(SoloGate gate, TimeProvider time) : IDisposable
    {
        private long? _began;
        private ITimer? _hang;
        private bool _isOpen;

        public TaskCompletionSource Emptied { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public TaskCompletionSource Opened { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public void BeginCall(TimeSpan hangTime)
        {
            _began = time.GetTimestamp();
            _hang = time.CreateTimer(_ => Dispose(), null, hangTime, Timeout.InfiniteTimeSpan);
        }

        public void Dispose()
        {
            if (Interlocked.Exchange(ref _isOpen, true))
            {
                return;
            }

            _hang?.Dispose();
            if (_began is { } began)
            {
                gate._rest = (time.GetTimestamp(), time.GetElapsedTime(began));
            }

            Volatile.Write(ref gate._closure, null);
            Opened.SetResult();
            gate._turn.Release();
        }
    }
}
