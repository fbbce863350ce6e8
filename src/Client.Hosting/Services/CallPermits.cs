using System.Threading.RateLimiting;

namespace KRaftSharp.Client.Hosting;

/// <summary>Makes a call of a worker wait for the application's rate limiter and for the host's
/// <see cref="SoloGate"/>. Thread-safe.</summary>
/// <param name="hangTime">See <see cref="SoloGate.EnterAloneAsync"/>.</param>
internal sealed class CallPermits(RateLimiter? limiter, SoloGate gate, TimeSpan hangTime, TimeProvider time)
{
    // A limiter without a queue refuses at once, and its estimate of the next free permit can be a whole window.
    private static readonly TimeSpan RefusalPause = TimeSpan.FromMilliseconds(50);

    /// <summary>Waits until a call may start. The caller disposes the result when the call has ended.</summary>
    public ValueTask<Permit> TakeAsync(bool isSuspect, CancellationToken cancellation) =>
        !isSuspect && TryTake(out Permit permit) ? new(permit) : new(WaitAsync(isSuspect, cancellation));

    /// <summary>Returns true if a call that is no suspect may start at once.</summary>
    public bool TryTake(out Permit permit)
    {
        bool isTaken = limiter is null && gate.TryEnter();
        permit = new(Lease: null, Alone: null, isTaken ? gate : null);
        return isTaken;
    }

    private async Task<Permit> WaitAsync(bool isSuspect, CancellationToken cancellation)
    {
        RateLimitLease? lease = limiter is null ? null : await LeaseAsync(limiter, cancellation);
        try
        {
            if (isSuspect)
            {
                return new(lease, await gate.EnterAloneAsync(hangTime, cancellation), Shared: null);
            }

            await gate.EnterAsync(cancellation);
            return new(lease, Alone: null, gate);
        }
        catch
        {
            lease?.Dispose();
            throw;
        }
    }

    private async Task<RateLimitLease> LeaseAsync(RateLimiter from, CancellationToken cancellation)
    {
        RateLimitLease lease;
        while (!(lease = await from.AcquireAsync(permitCount: 1, cancellation)).IsAcquired)
        {
            lease.Dispose();
            await Task.Delay(RefusalPause, time, cancellation);
        }

        return lease;
    }

    public readonly record struct Permit(RateLimitLease? Lease, IDisposable? Alone, SoloGate? Shared) : IDisposable
    {
        public void Dispose()
        {
            Shared?.Leave();
            Alone?.Dispose();
            Lease?.Dispose();
        }
    }
}
