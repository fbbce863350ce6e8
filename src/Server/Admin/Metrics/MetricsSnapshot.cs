using System.Diagnostics.Metrics;
using System.Text;

namespace KRaftSharp.Server.Admin.Metrics;

/// <summary>The samples of all metrics at one moment, by instrument name.</summary>
internal sealed class MetricsSnapshot : MetricsSink
{
    // Upper bounds for the bytes that OTLP adds to the texts: tags, lengths, times and the value.
    private const int FamilyBytes = 32;
    private const int SampleBytes = 40;
    private const int LabelBytes = 20;

    private (string Name, string Type, string Help) _current;

    public Dictionary<string, Family> Families { get; } = new(StringComparer.Ordinal);

    public override void Metric(string name, string type, string help, params string[] labels) =>
        _current = (name, type, help);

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

    /// <summary>Divides the samples into parts that take at most this size in OTLP. A large metric is divided too.
    /// </summary>
    /// <param name="repeatsCounters">True to put all counters into every part, in addition to that size.</param>
    public IEnumerable<MetricsSnapshot> Split(int maxBytes, bool repeatsCounters)
    {
        MetricsSnapshot part = NewPart();
        int bytes = 0;
        foreach ((string name, Family family) in Families.Where(one => !IsRepeated(one.Value)))
        {
            int header = FamilyBytes + Encoding.UTF8.GetByteCount(name + family.Help);
            bytes += header;
            foreach (Measurement<double> sample in family.Samples)
            {
                int size = SizeOf(sample);
                if (bytes + size > maxBytes)
                {
                    yield return part;
                    (part, bytes) = (NewPart(), header);
                }

                if (!part.Families.TryGetValue(name, out Family? own))
                {
                    part.Families[name] = own = family with { Samples = [] };
                }

                own.Samples.Add(sample);
                bytes += size;
            }
        }

        yield return part;

        bool IsRepeated(Family family) => repeatsCounters && family.IsCounter;

        MetricsSnapshot NewPart()
        {
            MetricsSnapshot next = new();
            foreach ((string name, Family family) in Families.Where(one => IsRepeated(one.Value)))
            {
                next.Families[name] = family;
            }

            return next;
        }
    }

    private static int SizeOf(Measurement<double> sample)
    {
        int size = SampleBytes;
        foreach ((string label, object? value) in sample.Tags)
        {
            size += LabelBytes + Encoding.UTF8.GetByteCount(label) + Encoding.UTF8.GetByteCount(value as string ?? "");
        }

        return size;
    }

    internal sealed record Family(
        bool IsCounter, string Help, List<Measurement<double>> Samples, List<int> SeriesHashes);
}
