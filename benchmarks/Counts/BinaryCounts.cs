using System.Globalization;
using KRaftSharp.Benchmarks.Report;

namespace KRaftSharp.Benchmarks.Counts;

/// <summary>The counts of one binary in all rounds.</summary>
internal sealed class BinaryCounts(string binary)
{
    private const int AllowedSpreads = 2;
    private const int CausesOfRise = 8;

    /// <summary>A few rounds can agree by chance, so the spread is taken as at least this share of the count.</summary>
    private const double LeastSpread = 0.01;

    /// <summary>A smaller part is what remains of the idle timers, and is not listed.</summary>
    private const double LeastPart = 0.05;

    private readonly List<(int Round, string Row, Count Count)> _counts = [];

    public string Binary => binary;

    private IEnumerable<string> Rows => _counts.Select(one => one.Row).Distinct();

    public void Add(int round, IEnumerable<(string Row, Count Count)> counts) =>
        _counts.AddRange(counts.Select(one => (round, one.Row, one.Count)));

    /// <summary>Returns the medians and their spreads in Markdown.</summary>
    public string Table()
    {
        return Figures.Line(["for each operation", .. Count.Measures]) + "|---|--:|--:|--:|--:|\n"
            + string.Concat(Rows.Select(row => Figures.Line([row, .. Count.Measures.Select(one => Cell(row, one))])));

        string Cell(string row, string measure) => $"{Format(Median(row, measure))} ({Format(Spread(row, measure))})";
    }

    /// <summary>Lists the largest functions, system calls and woken threads of each row.</summary>
    public IEnumerable<string> LargestParts(int top) =>
        from row in Rows
        from measure in Count.WithParts
        select List($"{row}: {measure}", Parts(row, measure), top);

    /// <summary>Describes each count that is above the other binary's by more than twice the other's spread.</summary>
    public IEnumerable<string> RisesOver(BinaryCounts other) =>
        from row in Rows
        from measure in Count.Measures
        let before = other.Median(row, measure)
        let allowed = before + (AllowedSpreads * other.Spread(row, measure))
        where Median(row, measure) > allowed
        let old = other.Parts(row, measure)
        select List(
            $"RISEN: {row}: {Format(Median(row, measure))} {measure}, after {Format(before)}. "
            + $"At most {Format(allowed)} would pass. The largest rises:",
            Parts(row, measure).ToDictionary(part => part.Key, part => part.Value - old.GetValueOrDefault(part.Key)),
            CausesOfRise);

    private static string Format(double value) =>
        value.ToString(Math.Abs(value) < 100 ? "F2" : "N0", CultureInfo.InvariantCulture);

    private static string List(string title, Dictionary<string, double> parts, int top) => string.Join(
        '\n', parts.Where(part => part.Value >= LeastPart).OrderByDescending(part => part.Value).Take(top)
            .Select(part => $"{Format(part.Value),10}  {part.Key}".TrimEnd()).Prepend(title));

    private double Median(string row, string measure) => Rounds(row, measure).Median();

    /// <summary>Returns the distance between the lowest and the highest round.</summary>
    private double Spread(string row, string measure)
    {
        double[] rounds = Rounds(row, measure);
        return Math.Max(rounds.Max() - rounds.Min(), LeastSpread * rounds.Median());
    }

    /// <summary>Returns the mean of each function, system call or thread.</summary>
    private Dictionary<string, double> Parts(string row, string measure)
    {
        int rounds = Rounds(row, measure).Length;
        return Of(row, measure).GroupBy(one => one.Count.Part)
            .ToDictionary(part => part.Key, part => part.Sum(one => one.Count.Value) / rounds);
    }

    // If a new version of a tool changes its output, the parser finds nothing. That must not pass for a low count.
    private double[] Rounds(string row, string measure) =>
        Of(row, measure).GroupBy(one => one.Round).Select(round => round.Sum(one => one.Count.Value)).ToArray()
            is [_, ..] rounds ? rounds : throw new InvalidDataException($"{row}: no {measure} were counted");

    private IEnumerable<(int Round, string Row, Count Count)> Of(string row, string measure) =>
        _counts.Where(one => one.Row == row && one.Count.Measure == measure);
}
