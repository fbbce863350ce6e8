using nietras.SeparatedValues;

namespace KRaftSharp.Cli.Input;

/// <summary>Splits one row of a CSV file (RFC 4180).</summary>
internal static class CsvRow
{
    /// <summary>The longest row, in characters. Sep's buffer ends at twice this length.</summary>
    public const int MaxLength = 8_000_000;

    /// <summary>Returns the cells without their quotes; null if the text is not one well-formed row.</summary>
    public static List<string>? Split(string row, char delimiter)
    {
        if (row.Length > MaxLength)
        {
            return null;
        }

        using SepReader reader = new SepReaderOptions(new Sep(delimiter)) { HasHeader = false }.FromText(row);
        List<string> cells = [];
        for (int i = 0, count = reader.MoveNext() ? reader.Current.ColCount : 0; i < count; i++)
        {
            if (Unquote(reader.Current[i].Span, delimiter) is not { } cell)
            {
                return null;
            }

            cells.Add(cell);
        }

        return cells.Count == 0 || reader.Current.Span.Length == row.Length ? cells : null;
    }

    // Sep's own unescaping accepts a stray quote, which joins cells or rows.
    private static string? Unquote(ReadOnlySpan<char> cell, char delimiter) => cell.Trim(' ') switch
    {
        ['"', .. var inner, '"'] when inner.Count('"') == 2 * inner.Count("\"\"") =>
            inner.ToString().Replace("\"\"", "\"", StringComparison.Ordinal),
        ['"', ..] => null,
        _ => cell.ContainsAny(delimiter, '\n', '\r') ? null : cell.ToString(),
    };
}
