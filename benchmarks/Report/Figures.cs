using System.Globalization;
using System.Text;

namespace KRaftSharp.Benchmarks.Report;

/// <summary>One table of the report. Each column has one unit, which its heading names.</summary>
/// <param name="name">The name of the table's place in the manual.</param>
internal sealed class Figures(string name, params string[] headings)
{
    private readonly OrderedDictionary<string, double[]> _rows = [];

    public string Name => name;

    public double[] this[string row] => _rows[row];

    /// <summary>Rounds to two significant digits, three from 100 on: runs differ by more than that.</summary>
    public static string Format(double value)
    {
        double step = Math.Pow(10, Math.Max(0, Math.Floor(Math.Log10(value)) - 2));
        return value switch
        {
            double.NaN => "",
            < 1 => value.ToString("F2", CultureInfo.InvariantCulture),
            < 10 => value.ToString("F1", CultureInfo.InvariantCulture),
            _ => (Math.Round(value / step) * step).ToString("N0", CultureInfo.InvariantCulture),
        };
    }

    public static string Line(IEnumerable<string> cells) => $"| {string.Join(" | ", cells)} |\n";

    public void Add(string row, IEnumerable<double> values) => _rows.Add(row, [.. values]);

    public override string ToString()
    {
        StringBuilder text = new(Line(headings));
        text.Append("|---|").AppendJoin("", headings.Skip(1).Select(_ => "--:|")).Append('\n');
        foreach ((string row, double[] values) in _rows)
        {
            text.Append(Line([row, .. values.Select(Format)]));
        }

        return text.ToString();
    }
}
