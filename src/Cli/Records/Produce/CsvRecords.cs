using System.Text;
using System.Text.Unicode;
using KRaftSharp.Cli.Input;
using KRaftSharp.Cli.Output;
using KRaftSharp.Client.Producer;
using KRaftSharp.Operations;

namespace KRaftSharp.Cli.Records.Produce;

/// <summary>Turns the lines of a CSV file into records, whose values are JSON objects with the header's names.
/// </summary>
/// <remarks>Every cell stays a string, because the file does not say whether 007 or 1.200 is a number.</remarks>
internal sealed class CsvRecords(CsvLayout layout, Action<string> warn)
{
    private const string Delimiters = ",;\t|";
    private const int MaxTitleRows = 20;
    private const string QuoteRule = "put the whole cell in quotes, and write each quote in it twice";

    private readonly StringBuilder _row = new();
    private readonly List<string> _titles = [];
    private char? _delimiter = layout.Delimiter;
    private CsvColumns? _columns;
    private (char Delimiter, List<string> Names)[] _rivals = [];
    private int _key;
    private long _lines;
    private bool _isInQuotes;
    private bool _isPadded;
    private Encoding? _fallback;

    /// <summary>The line on which the current row begins.</summary>
    public long Line { get; private set; }

    /// <summary>Takes the next line. Returns a record if the line completes a row of data.</summary>
    /// <exception cref="FormatException">The row is malformed.</exception>
    public ProducerRecord? Add(ReadOnlySpan<byte> line, ProducerRecord template)
    {
        _lines++;
        Line = _isInQuotes ? Line : _lines;
        string text = Decode(line);
        if (_row.Append(text).Length > CsvRow.MaxLength)
        {
            throw new FormatException($"the row has more than {CsvRow.MaxLength} characters, or a quote is not closed");
        }

        _isInQuotes = CsvRow.EndsInQuotes(text, _delimiter?.ToString() ?? Delimiters, _isInQuotes);
        if (_isInQuotes)
        {
            _row.Append('\n');
            return null;
        }

        string row = _row.ToString();
        _row.Clear();
        if (_columns is not null)
        {
            return ReadData(row, _columns, template);
        }

        if (row.Trim('"').ToLowerInvariant() is ['s', 'e', 'p', '=', var named, ..] && Delimiters.Contains(named))
        {
            _delimiter ??= named;
        }
        else if (!row.AsSpan().Trim(Delimiters + "\" ").IsEmpty && !IsPowerShellType(row))
        {
            ReadHeader(row);
        }

        return null;
    }

    /// <exception cref="FormatException">The input ends inside a cell, or before the header.</exception>
    public void End()
    {
        if (_isInQuotes)
        {
            throw new FormatException($"line {Line}: a quote is not closed; {QuoteRule}");
        }

        if (_columns is null)
        {
            throw _titles.Count > 0 ? NoKeyColumn() : new FormatException("the input has no header row");
        }
    }

    private static FormatException Malformed() => new($"a cell in quotes has a stray quote; {QuoteRule}");

    private static FormatException Ambiguous(char one, char other) =>
        new($"both '{one}' and '{other}' can separate the columns; choose with --delimiter");

    private static int Filled(List<string>? cells) => cells?.Count(cell => !string.IsNullOrWhiteSpace(cell)) ?? 0;

    private bool IsPowerShellType(string row) =>
        Line == 1 && row.Split(' ') is ["#TYPE", var name] && !name.AsSpan().ContainsAny(Delimiters);

    private FormatException NoKeyColumn(string more = "") => new(
        $"no header row has the column '{layout.KeyColumn}'; the input begins with '{TextFile.Excerpt(_titles[0])}'"
        + more);

    private string Decode(ReadOnlySpan<byte> line)
    {
        if (_columns is null && line.Contains((byte)0))
        {
            throw new FormatException(
                "the input is a workbook, other binary data, or UTF-16 without a byte order mark; "
                + "save it as CSV in UTF-8");
        }

        if (layout.Encoding is not null || Utf8.IsValid(line))
        {
            return (layout.Encoding ?? Encoding.UTF8).GetString(line);
        }

        if (_fallback is null)
        {
            _fallback = CodePagesEncodingProvider.Instance.GetEncoding(1252)!;
            warn($"warning: line {_lines} is not UTF-8. Such lines are read as windows-1252, this one as "
                + $"'{TextFile.Excerpt(_fallback.GetString(line))}'; --encoding names another code page");
        }

        return _fallback.GetString(line);
    }

    private void ReadHeader(string row)
    {
        (char Delimiter, List<string> Names)[] readings =
        [
            .. from delimiter in _delimiter?.ToString() ?? Delimiters
               let cells = CsvRow.Split(row, delimiter)?.ConvertAll(name => name.Trim())
               where cells is not null && (layout.KeyColumn is null || KeyOf(cells) >= 0)
               orderby cells.Count descending
               select (delimiter, cells),
        ];
        if (readings.Length == 0)
        {
            _titles.Add(layout.KeyColumn is null ? throw Malformed() : row);
            if (_titles.Count > MaxTitleRows)
            {
                throw NoKeyColumn();
            }

            return;
        }

        List<string> names = readings[0].Names;
        if (names.Count > 1 && readings is [var first, var second, ..] && second.Names.Count == names.Count)
        {
            throw Ambiguous(first.Delimiter, second.Delimiter);
        }

        // Rows above the header are skipped as titles, and a title has fewer filled cells than its table. If an earlier
        // row is as wide as this one, that row may be the real header, so fail. In a table with one column the widths
        // are always equal, so there one row above the header is accepted.
        if ((Filled(names) > 1 || _titles.Count > 1)
            && _titles.Exists(title => Filled(CsvRow.Split(title, readings[0].Delimiter)) >= Filled(names)))
        {
            throw NoKeyColumn(". This line has the name, but is no wider than a row above it; if that is a title, "
                + "remove it");
        }

        if (_titles.Count > 0)
        {
            warn($"skipped {Amounts.Of(_titles.Count, "row")} above the header in line {Line}");
        }

        // Names and numbers often contain commas, so the comma may be the wrong delimiter even if it splits the header
        // into the most cells. Keep the other candidates (rivals), and test them against the first row of data.
        _rivals = readings[0].Delimiter == ',' ? [.. readings.Skip(1).Where(one => one.Names.Count > 1)] : [];
        (_columns, _key) = (new(names, warn), KeyOf(names));
        _isPadded = CsvRow.Split(row, readings[0].Delimiter) is [_, _, ..] raw
            && raw.Skip(1).All(name => name.StartsWith(' '));
        _delimiter = names.Count > 1 ? readings[0].Delimiter : _delimiter;
    }

    private int KeyOf(List<string> names) => names.FindIndex(name => name == layout.KeyColumn) is >= 0 and int exact
        ? exact
        : names.FindIndex(name => name.Equals(layout.KeyColumn, StringComparison.OrdinalIgnoreCase));

    private ProducerRecord? ReadData(string row, CsvColumns columns, ProducerRecord template)
    {
        List<string> names = columns.Header;

        // A header with one cell shows no delimiter, and may really be a title. So split the row at whichever delimiter
        // it contains, and let Check reject the cells that have no column.
        char delimiter = _delimiter ?? Delimiters.MaxBy(one => CsvRow.Split(row, one)?.Count);
        List<string> cells = CsvRow.Split(row, delimiter) ?? throw Malformed();
        cells = _isPadded ? cells.ConvertAll(cell => cell.Trim(' ')) : cells;
        if (cells.TrueForAll(string.IsNullOrWhiteSpace) || row == "\x1a")
        {
            return null;
        }

        if (names.Count > 1 && cells.Select(cell => cell.TrimStart('\uFEFF').Trim()).SequenceEqual(names))
        {
            warn($"skipped line {Line}, which repeats the header");
            return null;
        }

        if (Array.Find(_rivals, one => CsvRow.Split(row, one.Delimiter)?.Count == one.Names.Count)
            is { Names: not null } rival)
        {
            throw Ambiguous(delimiter, rival.Delimiter);
        }

        _rivals = [];
        Check(cells, names);
        ProducerRecord record = template with
        {
            Value = Encoding.UTF8.GetBytes(JsonText.Of(json =>
            {
                json.WriteStartObject();
                foreach ((string name, string cell) in columns.Label(cells))
                {
                    json.WriteString(name, cell);
                }

                json.WriteEndObject();
            })),
        };
        return _key < 0 || cells[_key].Length == 0 ? record : record with { Key = Encoding.UTF8.GetBytes(cells[_key]) };
    }

    private void Check(List<string> cells, List<string> names)
    {
        // A spreadsheet pads a title with empty cells, which must not become the names of the table below it.
        bool mayBeTitle = _key < 0 && names is [[_, ..], ..] && names.Skip(1).All(name => name.Length == 0);
        for (int i = 0; i < Math.Max(cells.Count, names.Count); i++)
        {
            if (i >= cells.Count && names[i].Length > 0)
            {
                throw new FormatException($"the row ends before the column '{TextFile.Excerpt(names[i])}'");
            }

            if (i >= (mayBeTitle ? 1 : names.Count) && i < cells.Count && !string.IsNullOrWhiteSpace(cells[i]))
            {
                throw new FormatException(
                    $"'{TextFile.Excerpt(cells[i])}' is in column {i + 1}, which has no name in the header row; name "
                    + "the column, or put a cell that contains the delimiter in quotes"
                    + (_key < 0 ? ". --key-column finds a header below a title" : ""));
            }
        }

        if (_key >= 0 && cells[_key].Length == 0 && !layout.AllowsMissingKey)
        {
            throw new FormatException(
                $"the key column '{names[_key]}' is empty; --allow-missing-key sends such rows without a key");
        }
    }
}
