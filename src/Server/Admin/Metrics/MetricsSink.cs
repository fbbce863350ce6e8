using KRaftSharp.Broker.Network.Requests;

namespace KRaftSharp.Server.Admin.Metrics;

/// <summary>Receives a node's metrics, each followed by all of its samples.</summary>
/// <remarks>Begin a metric also when it has no samples: docs/reference/metrics.md is generated from one idle node.
/// </remarks>
internal abstract class MetricsSink
{
    private static readonly (string Label, double Share)[] Quantiles =
        [("0.5", 0.5), ("0.75", 0.75), ("0.95", 0.95), ("0.99", 0.99), ("0.999", 0.999)];

    /// <summary>Begins a metric; its samples follow.</summary>
    /// <param name="type">counter, gauge, summary or untyped.</param>
    /// <param name="labels">The names of the labels that its samples have.</param>
    public abstract void Metric(string name, string type, string help, params string[] labels);

    /// <param name="labels">Alternating names and values.</param>
    public abstract void Sample(string name, double value, params ReadOnlySpan<string> labels);

    /// <inheritdoc cref="Metric"/>
    public MetricFamily Begin(string name, string type, string help, params string[] labels)
    {
        Metric(name, type, help, labels);
        return new MetricFamily(this, name, labels);
    }

    /// <summary>Writes the quantiles, sum and count of each histogram.</summary>
    /// <param name="histograms">The histograms, each with its values of the labels.</param>
    public void Summary(
        string name, string help, IReadOnlyList<(string[] Values, LatencyHistogram Histogram)> histograms,
        params string[] labels)
    {
        MetricFamily quantiles = Begin(name, "summary", help, [.. labels, "quantile"]);
        MetricFamily sum = new(this, name + "_sum", labels), count = new(this, name + "_count", labels);
        foreach ((string[] values, LatencyHistogram histogram) in histograms)
        {
            foreach ((string label, double share) in Quantiles)
            {
                quantiles.Add(histogram.QuantileMs(share), [.. values, label]);
            }

            sum.Add(histogram.SumMs, values);
            count.Add(histogram.Count, values);
        }
    }

    /// <summary>Writes a metric with a single sample, or with none if the value is null.</summary>
    public void Gauge(string name, string help, double? value) => Begin(name, "gauge", help).Add(value);

    /// <inheritdoc cref="Gauge"/>
    public void Counter(string name, string help, double? value) => Begin(name, "counter", help).Add(value);
}

/// <summary>A group of related node metrics.</summary>
internal interface IMetricsSource
{
    /// <summary>Fetches remote data before <see cref="Write"/>. Most sources need none.</summary>
    ValueTask RefreshAsync() => ValueTask.CompletedTask;

    void Write(MetricsSink sink);
}
