namespace KRaftSharp.Server.Admin.Budget;

/// <summary>The rest that each caller owes for garbage collections, which pause all clients. Thread-safe.</summary>
/// <remarks>It follows the measured pauses, because a byte that survives a collection costs far more than one that
/// does not. Pauses for the garbage of Kafka clients are not charged.</remarks>
/// <param name="totals">Returns the pauses and the allocated bytes of the process so far.</param>
internal sealed class GarbageDebts(TimeProvider time, Func<(TimeSpan Paused, long Allocated)> totals)
{
    // Only a part of a request's garbage is counted, and it lives longer than that of a Kafka request.
    private const int Weight = 4;

    // Well below 1 % of the time, where pauses reach a client's p99. A caller that also rests saves up for bursts.
    private const int TimePerPause = 700;

    private static readonly TimeSpan Period = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan MaxDebt = TimeSpan.FromMinutes(3);

    private readonly Dictionary<object, Account> _accounts = [];
    private readonly long _createdAt = time.GetTimestamp();

    private TimeSpan Now => time.GetElapsedTime(_createdAt);

    /// <summary>Counts a caller's garbage. Call it with 0 before the work too, so that its pauses are seen.</summary>
    /// <param name="hasTraffic">False if no client waits, so that the garbage is free.</param>
    public void Add(object owner, long bytes, bool hasTraffic)
    {
        lock (_accounts)
        {
            TimeSpan now = Now;
            if (!_accounts.TryGetValue(owner, out Account? account))
            {
                _accounts.Where(one => one.Value.Since + MaxDebt < now).ToList()
                    .ForEach(one => _accounts.Remove(one.Key));
                _accounts[owner] = account = new Account(now, now, totals());
            }

            account.Bytes += hasTraffic ? bytes : 0;
            if (!hasTraffic || now - account.Since > Period)
            {
                _accounts[owner] = new Account(now, now + DebtOf(account, now), totals());
            }
        }
    }

    public TimeSpan OwedBy(object owner)
    {
        lock (_accounts)
        {
            return _accounts.TryGetValue(owner, out Account? account) ? DebtOf(account, Now) : TimeSpan.Zero;
        }
    }

    private TimeSpan DebtOf(Account account, TimeSpan now)
    {
        (TimeSpan paused, long allocated) = totals();
        double part = Math.Min(1, Weight * account.Bytes / (allocated - account.Before.Allocated + 1.0));
        TimeSpan paidAt = account.PaidAt + ((paused - account.Before.Paused) * part * TimePerPause);
        return new TimeSpan(Math.Max(0, Math.Min(paidAt.Ticks, (account.Since + MaxDebt).Ticks) - now.Ticks));
    }

    /// <summary>A caller's garbage in one period.</summary>
    /// <param name="PaidAt">The time at which the earlier periods are paid.</param>
    private sealed record Account(TimeSpan Since, TimeSpan PaidAt, (TimeSpan Paused, long Allocated) Before)
    {
        public long Bytes { get; set; }
    }
}
