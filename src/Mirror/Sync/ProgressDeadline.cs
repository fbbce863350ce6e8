using KRaftSharp.Protocol.Scheduling;

namespace KRaftSharp.Mirror.Sync;

/// <summary>A deadline that waits for work that still makes progress, up to a limit.</summary>
internal sealed class ProgressDeadline : IDisposable
{
    // Between two reads, a busy broker can work this long on the groups of a large source.
    private const int StalledMs = 30_000;

    // Never disposed, because the timer can fire after its own disposal.
    private readonly CancellationTokenSource _passed = new();
    private readonly ITimer _timer;

    /// <param name="progressAtMs">Returns the monotonic time of the last progress.</param>
    public ProgressDeadline(TimeProvider time, long timeoutMs, long limitMs, Func<long> progressAtMs)
    {
        long lastMs = time.MonotonicMs() + limitMs;
        _timer = time.CreateTimer(
            _ =>
            {
                if (time.MonotonicMs() >= Math.Min(lastMs, progressAtMs() + StalledMs))
                {
                    _passed.Cancel();
                }
            },
            null, TimeSpan.FromMilliseconds(timeoutMs), TimeSpan.FromSeconds(1));
    }

    public CancellationToken Token => _passed.Token;

    public void Dispose() => _timer.Dispose();
}
