using KRaftSharp.Broker.Network.Requests;

namespace KRaftSharp.Server.Admin.Metrics;

/// <summary>Receives a node's metrics, each followed by all of its samples.</summary>
internal abstract class MetricsSink
{
    private static readonly (string Label, double Share)[] Quantiles =
        [("0.5", 0.5), ("0.75", 0.75), ("0.95", 0.95), ("0.99", 0.99), ("0.999", 0.999)];

    /// <summary>Begins a metric; its samples follow.</summary>
    /// <param name="type">counter, gauge, summary or untyped.</param>
    public abstract void Metric(string name, string type, string help);

    /// <param name="labels">Alternating names and values.</param>
    public abstract void Sample(string name, double value, params ReadOnlySpan<string> labels);

    /// <summary>Writes the quantiles, sum and count of each histogram.</summary>
    /// <param name="histograms">The histograms with their labels (alternating names and values).</param>
    public void Summary(
        string name, string help, IReadOnlyList<(string[] Labels, LatencyHistogram Histogram)> histograms)
    {
        Metric(name, "summary", help);
        foreach ((string[] labels, LatencyHistogram histogram) in histograms)
        {
            foreach ((string label, double share) in Quantiles)
            {
                Sample(name, histogram.QuantileMs(share), [.. labels, "quantile", label]);
            }

            Sample(name + "_sum", histogram.SumMs, labels);
            Sample(name + "_count", histogram.Count, labels);
        }
    }

    /// <summary>Writes a metric with a single sample.</summary>
    public void Gauge(string name, string help, double value)
    {
        Metric(name, "gauge", help);
        Sample(name, value);
    }

    /// <inheritdoc cref="Gauge"/>
    public void Counter(string name, string help, double value)
    {
        Metric(name, "counter", help);
        Sample(name, value);
    }
}

/// <summary>A group of related node metrics.</summary>
internal interface IMetricsSource
{
    /// <summary>Fetches remote data before <see cref="Write"/>. Most sources need none.</summary>
    ValueTask RefreshAsync() => ValueTask.CompletedTask;

    void Write(MetricsSink sink);
}
