using KRaftSharp.Cli.Input;

namespace KRaftSharp.Cli.Records.Produce;

/// <summary>Gives each column of a CSV file a name of its own, also where the header has none or repeats one.</summary>
internal sealed class CsvColumns
{
    private readonly List<string> _names = [];
    private readonly HashSet<int> _announced = [];
    private readonly Action<string> _warn;

    public CsvColumns(List<string> header, Action<string> warn)
    {
        (Header, _warn) = (header, warn);
        HashSet<string> taken = [.. header];
        HashSet<string> seen = [""];
        Dictionary<string, int> numbers = [];
        foreach (string given in header)
        {
            string stem = given.Length > 0 ? given : $"column{_names.Count + 1}", name = stem;
            bool isOwn = seen.Add(given);
            while (!isOwn && !taken.Add(name))
            {
                name = $"{stem}_{numbers[stem] = numbers.GetValueOrDefault(stem, 1) + 1}";
            }

            _names.Add(name);
        }
    }

    /// <summary>The cells of the header row.</summary>
    public List<string> Header { get; }

    /// <summary>
    /// Returns the cells of a row with the names of their columns. An empty cell is left out if its column has no name
    /// in the header, because spreadsheets pad a table with empty columns.
    /// </summary>
    public IEnumerable<(string Name, string Cell)> Label(List<string> cells)
    {
        for (int i = 0; i < Math.Min(cells.Count, Header.Count); i++)
        {
            if (Header[i].Length == 0 && string.IsNullOrWhiteSpace(cells[i]))
            {
                continue;
            }

            if (_names[i] != Header[i] && _announced.Add(i))
            {
                _warn($"column {i + 1} {(Header[i].Length == 0 ? "has no name" : "repeats a name")}, and is sent as "
                    + $"'{TextFile.Excerpt(_names[i])}'");
            }

            yield return (_names[i], cells[i]);
        }
    }
}
