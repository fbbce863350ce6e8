namespace KRaftSharp.Server.Admin.Usage;

/// <summary>Keeps the history of only the busiest topics or groups, so that its memory does not grow with the cluster.
/// Each sample ranks all names by their load, and the top <c>capacity</c> keep or get a <see cref="TimeSeries"/>. Not
/// thread-safe.</summary>
internal sealed class BusiestSeries(int capacity, params string[] metrics)
{
    // An entry's score is its peak load, halved about every two hours, so that a pause does not cost its history.
    private const double Decay = 0.999;

    // A newcomer must be clearly busier, or entries of similar load would keep replacing each other.
    private const double NewcomerFactor = 0.5;

    private Dictionary<string, (TimeSeries Series, double Score)> _entries = [];

    public void Add<T>(long timeMs, T[] items, Func<T, string> name, Func<T, double> load, Func<T, double?[]> values)
    {
        Dictionary<string, double> scores = _entries.ToDictionary(one => one.Key, one => one.Value.Score * Decay);
        foreach (T item in items)
        {
            scores[name(item)] = scores.TryGetValue(name(item), out double score)
                ? Math.Max(score, load(item))
                : load(item) * NewcomerFactor;
        }

        _entries = scores.OrderByDescending(one => one.Value).Take(capacity).ToDictionary(
            one => one.Key, one => (_entries.GetValueOrDefault(one.Key).Series ?? new TimeSeries(metrics), one.Value));
        foreach (T item in items)
        {
            _entries.GetValueOrDefault(name(item)).Series?.Add(timeMs, values(item));
        }
    }

    /// <summary>Reads the history of a name. It has no series if the name is not tracked.</summary>
    public HistoryData Read(string name, long endMs, int minutes) =>
        (_entries.GetValueOrDefault(name).Series ?? new TimeSeries()).Read(endMs, minutes);
}
