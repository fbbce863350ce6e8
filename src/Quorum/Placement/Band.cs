namespace KRaftSharp.Quorum.Placement;

/// <summary>The range around the brokers' mean in which a load counts as even.</summary>
/// <remarks>With a mean of 100 GB, a broker is even from 90 to 110 GB. A small count cannot come that near: with a mean
/// of 4.5 replicas, 4 and 5 are even too.</remarks>
/// <param name="MinGap">Two brokers must differ by more than this before one gives load to the other.</param>
public readonly record struct Band(double Mean, double Low, double High, double MinGap)
{
    /// <summary>The share of the mean by which an even broker may differ.</summary>
    public const double Tolerance = 0.1;

    public static Band OfBytes(double mean, double share = Tolerance) =>
        new(mean, mean - (mean * share), mean + (mean * share), mean * share / 2);

    /// <summary>Returns a band that includes the two whole numbers next to the mean.</summary>
    public static Band OfCounts(double mean, double share = Tolerance) => new(
        mean, Math.Min(Math.Floor(mean), Math.Ceiling(mean - (mean * share))),
        Math.Max(Math.Ceiling(mean), Math.Floor(mean + (mean * share))), MinGap: 1);

    /// <summary>Returns the distance of a load from the band; 0 inside it.</summary>
    public double Excess(double load) => Math.Max(0, Math.Max(Low - load, load - High));
}
