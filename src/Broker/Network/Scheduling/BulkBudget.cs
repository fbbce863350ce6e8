namespace KRaftSharp.Broker.Network.Scheduling;

/// <summary>Decides if one socket thread may handle large frames itself. Not thread-safe.</summary>
/// <remarks>That saves a fifth of the CPU time for replicated 64 KB batches. But the thread's other connections wait
/// meanwhile, so it rests when such turns are slow: the disk stalls, or batches are compressed again.</remarks>
internal sealed class BulkBudget
{
    private const long RestPerDebt = 50;
    private const long MaxRestMs = 64_000;

    private static readonly TimeSpan TimePerTurn = TimeSpan.FromMilliseconds(1);

    // A single garbage collection or preemption stays below this.
    private static readonly TimeSpan MaxDebt = TimeSpan.FromMilliseconds(20);

    private TimeSpan _debt;
    private long _restMs;
    private long _restsUntilMs = long.MinValue;

    public bool Allows(long nowMs) => nowMs >= _restsUntilMs;

    /// <summary>Counts a turn that has just ended.</summary>
    public void Spend(TimeSpan turn, long nowMs)
    {
        _debt = new TimeSpan(Math.Max(0, (_debt + turn - TimePerTurn).Ticks));
        if (_debt > MaxDebt)
        {
            // Each new attempt delays other connections again, so a lasting cause lengthens the rest.
            bool isLasting = nowMs < _restsUntilMs + _restMs;
            long restMs = Math.Max(RestPerDebt * (long)_debt.TotalMilliseconds, isLasting ? 2 * _restMs : 0);
            _restMs = Math.Min(restMs, MaxRestMs);
            (_debt, _restsUntilMs) = (TimeSpan.Zero, nowMs + _restMs);
        }
    }
}
