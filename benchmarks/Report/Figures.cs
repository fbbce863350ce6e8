using System.Text;

namespace KRaftSharp.Benchmarks.Report;

/// <summary>One table of the report. Each column has one unit, which its heading names.</summary>
/// <param name="name">The name of the table's place in the manual.</param>
internal sealed class Figures(string name, params string[] headings)
{
    private readonly OrderedDictionary<string, Figure[]> _rows = [];
    private readonly List<string> _notes = [];

    public string Name => name;

    public Figure[] this[string row] => _rows[row];

    public static string Line(IEnumerable<string> cells) => $"| {string.Join(" | ", cells)} |\n";

    public void Add(string row, IEnumerable<Figure> values) => _rows.Add(row, [.. values]);

    /// <summary>Says below the table what it lacks, and why.</summary>
    public void LeaveOut(string row, string reason) => _notes.Add($"\nLeft out: {row}. {reason}.\n");

    /// <summary>Names the rows whose cost was still falling at the end of their warm-up.</summary>
    /// <remarks>The loads can include those of other tables, which this table ignores.</remarks>
    public void NoteCold(IEnumerable<(string Side, string Load)> loads)
    {
        string[] sides =
        [
            .. loads.Where(cold => _rows.ContainsKey(cold.Load))
                .GroupBy(cold => cold.Side, cold => $"row {_rows.IndexOf(cold.Load) + 1}")
                .Select(rows => $"{rows.Key} ({string.Join(", ", rows)})"),
        ];
        if (sides.Length > 0)
        {
            _notes.Add($"\nNot fully warm: {string.Join("; ", sides)}.\n");
        }
    }

    public override string ToString()
    {
        StringBuilder text = new(Line(headings));
        text.Append("|---|").AppendJoin("", headings.Skip(1).Select(_ => "--:|")).Append('\n');
        foreach ((string row, Figure[] values) in _rows)
        {
            text.Append(Line([row, .. values.Select(value => value.ToString())]));
        }

        return text.AppendJoin("", _notes).ToString();
    }
}
