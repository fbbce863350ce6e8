namespace KRaftSharp.Chaos.Endurance.Judging;

/// <summary>Tells a leak from the normal movements of a measure. Garbage collections and retention make a sawtooth, a
/// fault makes a spike, and a cache that fills makes one step. Only a leak keeps raising the low values.</summary>
/// <param name="Levels">The lower quartile of each quarter of the samples.</param>
/// <param name="Allowance">The largest rise from the first level to the last that never counts as drift.</param>
internal sealed record Drift(IReadOnlyList<double> Levels, double Allowance)
{
    /// <summary>The number of samples that give each quarter one calm period between two faults.</summary>
    public const int MinSamples = 20;

    private const int Quarters = 4;

    /// <summary>The rise of a single step that is too large for a cache, in allowances.</summary>
    private const double LargestStep = 3;

    /// <summary>True if the level has exceeded its allowance and is still rising, or has exceeded it by far.</summary>
    public bool IsUpward
    {
        get
        {
            double rise = Levels[^1] - Levels[0];
            bool isSteady = RisesInto(3) && (RisesInto(1) || RisesInto(2));
            return rise > Allowance * (isSteady ? 1 : LargestStep);
        }
    }

    /// <summary>Returns null if there are too few samples to judge.</summary>
    public static Drift? Of(Measure measure, IReadOnlyList<double> samples)
    {
        if (samples.Count < MinSamples)
        {
            return null;
        }

        double[] levels = [.. Enumerable.Range(0, Quarters).Select(quarter => LevelOf(samples, quarter))];
        return new Drift(levels, measure.Slack + (measure.Share * levels[0]));
    }

    private static double LevelOf(IReadOnlyList<double> samples, int quarter)
    {
        int from = samples.Count * quarter / Quarters;
        int to = samples.Count * (quarter + 1) / Quarters;
        return samples.Take(from..to).Order().ElementAt((to - from) / 4);
    }

    /// <summary>A steady leak that just reaches the allowance rises by a third of it in each step. Half of that counts.
    /// </summary>
    private bool RisesInto(int quarter) => Levels[quarter] - Levels[quarter - 1] > Allowance / 6;
}
