namespace KRaftSharp.Server.Admin.Usage;

/// <summary>A few metrics over time in fixed memory: one hour at 10 seconds, and 24 hours at 2 minutes.</summary>
/// <remarks>A step has the mean of its samples, or the maximum for a 99th percentile. Not thread-safe.</remarks>
internal sealed class TimeSeries(params string[] names)
{
    public const int StepMs = 10_000;
    public const int MaxMinutes = 24 * 60;
    private const int FineMinutes = 60;
    private const int CoarseStepMs = 120_000;
    private const int MinTrendSteps = 6;

    private readonly Ring _fine = new(names, StepMs, FineMinutes * 60_000 / StepMs);
    private readonly Ring _coarse = new(names, CoarseStepMs, MaxMinutes * 60_000 / CoarseStepMs);

    /// <param name="values">One for each name; null if unknown.</param>
    public void Add(long timeMs, params ReadOnlySpan<double?> values)
    {
        _fine.Add(timeMs, values);
        _coarse.Add(timeMs, values);
    }

    public HistoryData Read(long endMs, int minutes) => (minutes <= FineMinutes ? _fine : _coarse).Read(endMs, minutes);

    /// <summary>Fits a line to the first metric. Returns its slope per day, or null with too few samples.</summary>
    public double? GrowthPerDay(long nowMs)
    {
        (double X, double Y)[] points =
        [
            .. Read(nowMs, MaxMinutes).Series[names[0]].Index().Where(point => point.Item is not null)
                .Select(point => ((double)point.Index, (double)point.Item!.Value)),
        ];
        if (points.Length < MinTrendSteps)
        {
            return null;
        }

        (double x, double y) = (points.Average(point => point.X), points.Average(point => point.Y));
        return points.Sum(point => (point.X - x) * (point.Y - y)) / points.Sum(point => (point.X - x) * (point.X - x))
            * TimeSpan.MillisecondsPerDay / CoarseStepMs;
    }

    private sealed class Ring(string[] names, int stepMs, int steps)
    {
        private readonly float[] _values = new float[steps * names.Length];
        private readonly int[] _samples = new int[names.Length];
        private long _newest = int.MinValue;

        public void Add(long timeMs, ReadOnlySpan<double?> values)
        {
            // Steps without a sample become gaps. So do steps that lie in the future after the clock was set back.
            long step = timeMs / stepMs;
            for (long i = 0; i < Math.Min(Math.Abs(step - _newest), steps); i++)
            {
                Row(Math.Max(step, _newest) - i).Fill(float.NaN);
                Array.Clear(_samples);
            }

            _newest = step;
            Span<float> row = Row(step);
            for (int i = 0; i < row.Length; i++)
            {
                if (values[i] is { } value)
                {
                    row[i] = (float)((++_samples[i]) switch
                    {
                        1 => value,
                        _ when names[i].EndsWith("p99_ms", StringComparison.Ordinal) => Math.Max(row[i], value),
                        var count => row[i] + ((value - row[i]) / count),
                    });
                }
            }
        }

        public HistoryData Read(long endMs, int minutes)
        {
            int count = minutes * 60_000 / stepMs;
            long first = (endMs / stepMs) - count + 1;
            return new HistoryData(first * stepMs, stepMs, names.Index().ToDictionary(
                name => name.Item, name =>
                    Enumerable.Range(0, count).Select(i => At(first + i, name.Index)).ToArray()));
        }

        private float? At(long step, int metric) =>
            step <= _newest && step > _newest - steps && float.IsFinite(Row(step)[metric]) ? Row(step)[metric] : null;

        private Span<float> Row(long step) =>
            _values.AsSpan((int)(((step % steps) + steps) % steps) * names.Length, names.Length);
    }
}
