using System.Text;
using System.Text.RegularExpressions;
using KRaftSharp.Cli.Input;
using KRaftSharp.Cli.Records.Produce.Options;
using KRaftSharp.Operations;

namespace KRaftSharp.Cli.Records.Produce.Reading;

/// <summary>The first row of a table, which shows the delimiter, and usually has the names of the columns.</summary>
/// <param name="Cells">The cells as they are written.</param>
internal sealed partial record CsvHeader(char Delimiter, string[] Cells, long Line)
{
    public const string Delimiters = ",;\t|";

    private const int MaxTitleRows = 20;

    public string[] Names { get; } = Array.ConvertAll(Cells, CsvRow.Unpad);

    /// <summary>True if a space follows each delimiter.</summary>
    public bool IsPadded { get; } = Cells.Length > 1 && Cells.Skip(1).All(cell => cell.StartsWith(' '));

    /// <summary>Another delimiter that splits this row too. Names and numbers often contain commas, so the comma may be
    /// the wrong one even if it gives the most cells.</summary>
    public CsvHeader? Rival { get; private init; }

    /// <summary>Finds the first row. If the user specifies a key column, the narrower rows above it are titles.
    /// </summary>
    public static async Task<CsvHeader?> ReadAsync(CsvText text, ReadingPass pass, CancellationToken cancellation)
    {
        CsvLayout layout = pass.Request.Csv;
        string? key = layout.Columns is null ? pass.Request.KeyField : null;
        string delimiters = layout.Delimiter?.ToString() ?? Delimiters;
        List<string> titles = [];
        await text.SkipLinesAsync(layout.SkippedLines, cancellation);
        while (titles.Count <= MaxTitleRows && await text.ReadTextAsync(delimiters, cancellation) is { } row)
        {
            if (ExcelDelimiter().Match(row) is { Success: true } named)
            {
                delimiters = layout.Delimiter?.ToString() ?? named.Groups[1].Value;
                continue;
            }

            if (row.AsSpan().Trim(Delimiters + "\" ").IsEmpty || PowerShellType().IsMatch(row))
            {
                continue;
            }

            if (layout.Columns is null && RecordInput.BeginsObject(Encoding.UTF8.GetBytes(row)))
            {
                throw new FormatException("the input begins with a JSON object, not with the names of columns; leave "
                    + "out --format csv to send JSON lines, or give the names with --columns");
            }

            CsvHeader header = Split(row, delimiters, text.Line, key);
            if (key is not null && IndexOf(header.Names, key) < 0)
            {
                titles.Add(row);
            }
            else if (titles.Count == 0 || header.IsBelow(titles, pass.Warn))
            {
                return header;
            }
            else
            {
                break;
            }
        }

        return titles.Count == 0 ? null : throw new FormatException(
            $"no header row has the column '{key}'; the input begins with '{TextFile.Excerpt(titles[0])}'; "
            + "--columns gives the names of a table without a header, and --skip-lines skips a title");
    }

    public static int IndexOf(string[] names, string name) => Array.IndexOf(names, name) is >= 0 and int exact
        ? exact
        : Array.FindIndex(names, one => one.Equals(name, StringComparison.OrdinalIgnoreCase));

    /// <summary>True for a number, a date, a time, a truth value, a mail address or a UUID.</summary>
    public static bool IsValue(string cell) => Value().IsMatch(cell.AsSpan().Trim());

    /// <summary>True if one row has only names, and the next has a value.</summary>
    public static bool IsAbove(string[] first, string[] second, bool needsSameWidth) =>
        (!needsSameWidth || first.Length == second.Length) && !first.Any(IsValue)
        && first.Zip(second).Any(pair => pair.First.Length > 0 && IsValue(pair.Second));

    public static FormatException Ambiguous(char one, char other) =>
        new($"both '{one}' and '{other}' can separate the columns; choose with --delimiter");

    /// <summary>Returns a cell that shows this row to be data: a value, or a text that differs from the one below it
    /// at most in its digits, as <c>A-17</c> above <c>A-18</c>.</summary>
    public string? FindData(string[] below) => Array.Find(Names, IsValue) ?? Names.Zip(below)
        .Where(pair => pair.First.Length > 0 && Digits().Replace(pair.First, "0") == Digits().Replace(pair.Second, "0"))
        .Select(pair => pair.First).FirstOrDefault();

    private static CsvHeader Split(string row, string delimiters, long line, string? key)
    {
        CsvHeader[] readings =
        [
            .. from delimiter in delimiters
               let cells = CsvRow.Split(row, delimiter)
               where cells is not null
               select new CsvHeader(delimiter, cells, line) into reading
               orderby key is not null && IndexOf(reading.Names, key) >= 0 descending, reading.Cells.Length descending
               select reading,
        ];
        return readings switch
        {
            [] => throw new FormatException($"a quote is not closed, or text follows it; {CsvText.QuoteRule}"),
            [var best, { Cells.Length: > 1 } next, ..] when key is null || IndexOf(next.Names, key) >= 0 =>
                best.Cells.Length == next.Cells.Length
                    ? throw Ambiguous(best.Delimiter, next.Delimiter)
                    : best with { Rival = best.Delimiter == ',' ? next : null },
            _ => readings[0],
        };
    }

    private static int Filled(string[]? cells) => cells?.Count(cell => !string.IsNullOrWhiteSpace(cell)) ?? 0;

    // A title has fewer filled cells than its table. An earlier row that is as wide as this one may be the real header.
    // In a table with one column the widths are always equal, so there one title is accepted.
    private bool IsBelow(List<string> titles, Action<string> warn)
    {
        if ((Filled(Names) > 1 || titles.Count > 1)
            && titles.Exists(title => Filled(CsvRow.Split(title, Delimiter)) >= Filled(Names)))
        {
            return false;
        }

        warn($"skipped {Amounts.Of(titles.Count, "row")} above the header in line {Line}");
        return true;
    }

    [GeneratedRegex("^\"?sep=([,;\t|])", RegexOptions.IgnoreCase)]
    private static partial Regex ExcelDelimiter();

    [GeneratedRegex("^#TYPE [^ ,;\t|]+$")]
    private static partial Regex PowerShellType();

    [GeneratedRegex("[0-9]+")]
    private static partial Regex Digits();

    [GeneratedRegex(@"^(?:[-+$€£]?[0-9][-+0-9.,:/ TZ]*[%€]?|true|false|[^@ ]+@[^@ .]+\.[^@ ]+"
        + "|[0-9a-f]{8}-[-0-9a-f]{27})$", RegexOptions.IgnoreCase)]
    private static partial Regex Value();
}
