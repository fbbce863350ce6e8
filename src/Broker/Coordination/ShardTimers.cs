using KRaftSharp.Protocol.Scheduling;

namespace KRaftSharp.Broker.Coordination;

/// <summary>The timers of one shard, each under a key such as a member's session. Owned by the shard's strand, and
/// disposed with the shard.</summary>
/// <remarks>A timer that fires only queues an operation, like a request. That operation does nothing if the timer was
/// cancelled or replaced while it waited in the queue.</remarks>
internal sealed class ShardTimers(TimeProvider time, Action<Func<CoordinatorDecision>> run) : IDisposable
{
    private const int RetryBackoffMs = 500;

    private readonly Dictionary<string, Entry> _timers = new(StringComparer.Ordinal);

    /// <summary>Schedules <paramref name="operation"/>, replacing any timer with the same key.</summary>
    /// <param name="retryOnFailure">True to retry the operation if its write fails, unless the key has a new timer by
    /// then.</param>
    public void Set(string key, long delayMs, Func<CoordinatorDecision> operation, bool retryOnFailure = false)
    {
        Cancel(key);
        Entry entry = new(retryOnFailure ? () => operation() with { Failed = _ => Retry(key, operation) } : operation);
        entry.DueMs = TimeExtensions.After(time.MonotonicMs(), delayMs);
        _timers[key] = entry;
        entry.Timer = time.CreateTimer(
            _ => run(() => Due(key, entry)), null, TimeExtensions.TimerDelay(Math.Max(0, delayMs)),
            Timeout.InfiniteTimeSpan);
    }

    /// <summary>Moves a timer to a later time and keeps its operation. This is cheap enough for each request of a
    /// member, because the timer is set again only when it fires.</summary>
    /// <returns>False if there is no such timer, or if it fires after that time.</returns>
    public bool TryPostpone(string key, long delayMs)
    {
        long dueMs = TimeExtensions.After(time.MonotonicMs(), delayMs);
        if (!_timers.TryGetValue(key, out Entry? entry) || dueMs < entry.DueMs)
        {
            return false;
        }

        entry.PostponedToMs = dueMs;
        return true;
    }

    public bool IsSet(string key) => _timers.ContainsKey(key);

    public void Cancel(string key)
    {
        if (_timers.Remove(key, out Entry? entry))
        {
            entry.Timer?.Dispose();
        }
    }

    public void Dispose()
    {
        foreach (Entry entry in _timers.Values)
        {
            entry.Timer?.Dispose();
        }

        _timers.Clear();
    }

    private void Retry(string key, Func<CoordinatorDecision> operation)
    {
        if (!IsSet(key))
        {
            Set(key, RetryBackoffMs, operation, retryOnFailure: true);
        }
    }

    private CoordinatorDecision Due(string key, Entry entry)
    {
        if (_timers.GetValueOrDefault(key) != entry)
        {
            return CoordinatorDecision.Nothing;
        }

        if (entry.PostponedToMs - time.MonotonicMs() is > 0 and long leftMs)
        {
            Set(key, leftMs, entry.Operation);
            return CoordinatorDecision.Nothing;
        }

        Cancel(key);
        return entry.Operation();
    }

    private sealed class Entry(Func<CoordinatorDecision> operation)
    {
        public Func<CoordinatorDecision> Operation => operation;

        public ITimer? Timer { get; set; }

        public long DueMs { get; set; }

        public long? PostponedToMs { get; set; }
    }
}
