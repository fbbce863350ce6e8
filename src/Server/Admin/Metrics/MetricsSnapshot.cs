using System.Diagnostics.Metrics;

namespace KRaftSharp.Server.Admin.Metrics;

/// <summary>The samples of all metrics at one moment, by instrument name.</summary>
internal sealed class MetricsSnapshot : MetricsSink
{
    private (string Name, string Type, string Help) _current;

    public Dictionary<string, Family> Families { get; } = new(StringComparer.Ordinal);

    public override void Metric(string name, string type, string help) => _current = (name, type, help);

    public override void Sample(string name, double value, params ReadOnlySpan<string> labels)
    {
        if (!Families.TryGetValue(name, out Family? family))
        {
            // The _sum and _count of a summary are counters; its quantiles are gauges.
            bool isCounter = _current.Type == "counter" || (_current.Type == "summary" && name != _current.Name);
            Families[name] = family = new Family(isCounter, _current.Help, [], []);
        }

        HashCode series = default;
        var tags = new KeyValuePair<string, object?>[labels.Length / 2];
        for (int i = 0; i < tags.Length; i++)
        {
            tags[i] = new(labels[2 * i], labels[(2 * i) + 1]);
            series.Add(tags[i].Value);
        }

        family.Samples.Add(new Measurement<double>(value, tags));
        family.SeriesHashes.Add(series.ToHashCode());
    }

    internal sealed record Family(
        bool IsCounter, string Help, List<Measurement<double>> Samples, List<int> SeriesHashes);
}
