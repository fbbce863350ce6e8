using KRaftSharp.Cli.Input;
using KRaftSharp.Cli.Records.Produce.Encoders;

namespace KRaftSharp.Cli.Records.Produce.Reading;

/// <summary>The columns of a CSV file. Each gets a name of its own, also where the header has none or repeats one.
/// </summary>
internal sealed class CsvColumns
{
    private const string TitleHint = "if the first row is a title, skip it with --skip-lines";

    private readonly string[] _given;
    private readonly bool _areChosen;
    private readonly List<int> _unannounced = [];
    private readonly Action<string> _warn;

    /// <param name="areChosen">True if the names are from the user, who leaves a column out with an empty one.</param>
    public CsvColumns(string[] given, bool areChosen, string? key, Action<string> warn)
    {
        // Spreadsheets pad a table with empty columns, and a title with empty cells.
        _given = areChosen ? given : given[..(Array.FindLastIndex(given, name => name.Length > 0) + 1)];
        _areChosen = areChosen;
        _warn = warn;
        Key = key is null ? -1 : CsvHeader.IndexOf(_given, key);
        if (key is not null && Key < 0)
        {
            throw new FormatException($"--columns lacks the key column '{key}'");
        }

        HashSet<string> taken = [.. _given];
        HashSet<string> seen = [""];
        Dictionary<string, int> numbers = [];
        foreach ((int index, string own) in _given.Index().Where(one => !areChosen || one.Item.Length > 0))
        {
            string stem = own.Length > 0 ? own : $"column{index + 1}";
            string name = stem;
            bool isOwn = seen.Add(own);
            while (!isOwn && !taken.Add(name))
            {
                numbers[stem] = numbers.GetValueOrDefault(stem, 1) + 1;
                name = $"{stem}_{numbers[stem]}";
            }

            All.Add(new(index, name) { IsUnnamed = own.Length == 0, IsKey = index == Key });
            _unannounced.AddRange(isOwn ? [] : [index]);
        }
    }

    public List<TableColumn> All { get; } = [];

    /// <summary>The index of the key's column, or -1.</summary>
    public int Key { get; }

    /// <summary>True for a row with the names, as in the middle of joined files.</summary>
    public bool IsHeader(string[] cells) => _given.Length > 1 && cells.Length >= _given.Length
        && cells[0].AsSpan().Trim("\uFEFF \"").SequenceEqual(_given[0])
        && cells.Zip(_given).Skip(1).All(pair => pair.First.Trim() == pair.Second);

    /// <exception cref="FormatException">The row has too few cells, or too many.</exception>
    public void Check(string[] cells)
    {
        string hint = _areChosen ? "correct --columns" : TitleHint;
        if (cells.Length < _given.Length)
        {
            throw new FormatException(
                $"the row ends before the column '{TextFile.Excerpt(_given[cells.Length])}'; {hint}");
        }

        for (int i = _given.Length; i < cells.Length; i++)
        {
            if (!string.IsNullOrWhiteSpace(cells[i]))
            {
                throw new FormatException($"'{TextFile.Excerpt(cells[i])}' is in column {i + 1}, which has no name; "
                    + $"a cell that contains the delimiter needs quotes; {hint}");
            }
        }

        if (_unannounced.Count > 0)
        {
            Announce(cells);
        }
    }

    private void Announce(string[] cells)
    {
        foreach (int index in _unannounced.FindAll(one => !string.IsNullOrWhiteSpace(cells[one])))
        {
            _unannounced.Remove(index);
            _warn($"column {index + 1} {(_given[index].Length == 0 ? "has no name" : "repeats a name")}, and is sent "
                + $"as '{TextFile.Excerpt(All.Find(column => column.Index == index)!.Name)}'");
        }
    }
}
