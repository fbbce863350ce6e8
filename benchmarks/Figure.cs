using System.Globalization;

namespace KRaftSharp.Benchmarks;

/// <summary>The median and the range of the runs of one measurement.</summary>
internal readonly record struct Figure(double Median, double Least, double Most)
{
    public static Figure Of(params IEnumerable<double> runs)
    {
        double[] values = [.. runs];
        return new Figure(values.Median(), values.Min(), values.Max());
    }

    /// <summary>Rounds to two significant digits, because runs differ by more than that. NaN gives no text.</summary>
    public static string Format(double value) => double.IsNaN(value)
        ? ""
        : double.Parse(value.ToString("G2", CultureInfo.InvariantCulture), CultureInfo.InvariantCulture) switch
        {
            < 1 and var rounded => rounded.ToString("0.00#", CultureInfo.InvariantCulture),
            < 10 and var rounded => rounded.ToString("F1", CultureInfo.InvariantCulture),
            var rounded => rounded.ToString("N0", CultureInfo.InvariantCulture),
        };

    public override string ToString() =>
        Format(Least) == Format(Most) ? Format(Median) : $"{Format(Median)} ({Format(Least)} to {Format(Most)})";
}
