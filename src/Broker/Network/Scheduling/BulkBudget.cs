namespace KRaftSharp.Broker.Network.Scheduling;

/// <summary>Decides if one socket thread may handle large Produce frames itself, or must leave them to the pool. Not
/// thread-safe.</summary>
/// <remarks>Handling them in place saves a fifth of the CPU time for replicated 64 KB batches. But the thread's other
/// connections wait meanwhile, and such a turn is slow if the disk stalls or batches are compressed again. So each turn
/// may take 1 ms, and any more is a debt. Above 20 ms of debt, the thread rests from large frames for 50 times as long:
/// for 1.5 s after a debt of 30 ms. See rule 3 in docs/internals/threads.md.</remarks>
internal sealed class BulkBudget
{
    private const long RestPerDebt = 50;
    private const long MaxRestMs = 64_000;

    private static readonly TimeSpan TimePerTurn = TimeSpan.FromMilliseconds(1);

    // The debt above which the thread rests. A single garbage collection or preemption costs less, and so causes no
    // rest.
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
            // If the thread is in debt again soon after a rest, the cause is a lasting one. Each new attempt delays the
            // other connections again, so the rest doubles.
            bool isLasting = nowMs < _restsUntilMs + _restMs;
            long restMs = Math.Max(RestPerDebt * (long)_debt.TotalMilliseconds, isLasting ? 2 * _restMs : 0);
            _restMs = Math.Min(restMs, MaxRestMs);
            (_debt, _restsUntilMs) = (TimeSpan.Zero, nowMs + _restMs);
        }
    }
}
