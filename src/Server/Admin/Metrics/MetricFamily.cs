namespace KRaftSharp.Server.Admin.Metrics;

/// <summary>Writes the samples of the metric that a sink has begun last.</summary>
internal sealed class MetricFamily(MetricsSink sink, string name, string[] labels)
{
    private readonly string[] _pairs = new string[2 * labels.Length];

    /// <param name="value">Null if it is unknown. There is no sample then.</param>
    /// <param name="values">The values of the labels, in their order. A total has none.</param>
    public void Add(double? value, params ReadOnlySpan<string> values)
    {
        if (value is not { } known)
        {
            return;
        }

        for (int i = 0; i < values.Length; i++)
        {
            (_pairs[2 * i], _pairs[(2 * i) + 1]) = (labels[i], values[i]);
        }

        sink.Sample(name, known, _pairs.AsSpan(0, 2 * values.Length));
    }
}
