namespace KRaftSharp.Server.Admin.Usage;

/// <summary>Keeps a few earlier readings of a set of counters, so that a rate can be computed over a whole period, and
/// not only since the last reading. Not thread-safe.</summary>
internal sealed class RateWindow<TKey, TCounters>(TimeSpan period, TimeProvider time)
    where TKey : notnull
    where TCounters : struct
{
    private readonly List<(long At, Dictionary<TKey, TCounters> Counters)> _readings = [];

    public void Add(Dictionary<TKey, TCounters> counters)
    {
        if (_readings.Count == 0 || time.GetElapsedTime(_readings[^1].At) >= period / 3)
        {
            _readings.Add((time.GetTimestamp(), counters));
        }

        while (_readings.Count > 1 && time.GetElapsedTime(_readings[1].At) >= period)
        {
            _readings.RemoveAt(0);
        }
    }

    /// <summary>Returns the oldest reading of a key with its age, or null if there is no earlier one.</summary>
    /// <param name="initial">The value of the counters before the key existed, if known.</param>
    public (TCounters Counters, double Seconds)? Baseline(TKey key, TCounters? initial = null)
    {
        foreach ((long at, Dictionary<TKey, TCounters> counters) in _readings)
        {
            if ((counters.TryGetValue(key, out TCounters found) ? found : initial) is { } before)
            {
                return time.GetElapsedTime(at).TotalSeconds is >= 0.5 and var seconds ? (before, seconds) : null;
            }
        }

        return null;
    }
}
