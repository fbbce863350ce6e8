namespace KRaftSharp.Cli.Input;

/// <summary>Splits one row of a CSV file (RFC 4180). As for spreadsheets, a quote has a meaning only at the start of a
/// cell.</summary>
internal static class CsvRow
{
    /// <summary>The longest row, in characters. It ends the search for a quote that is never closed.</summary>
    public const int MaxLength = 8_000_000;

    /// <summary>Returns the cells without their quotes; null if the text is not one well-formed row.</summary>
    public static List<string>? Split(string row, char delimiter)
    {
        List<string> cells = [];
        for (int start = 0; row.Length > 0 && start <= row.Length;)
        {
            if (ReadCell(row.AsSpan(start), delimiter, out int length) is not { } cell)
            {
                return null;
            }

            cells.Add(cell);
            start += length + 1;
        }

        return cells;
    }

    /// <summary>True if the row continues in the next line.</summary>
    /// <param name="delimiters">The characters that may separate the cells.</param>
    /// <param name="isInQuotes">The result for the previous line.</param>
    public static bool EndsInQuotes(string line, string delimiters, bool isInQuotes)
    {
        bool mayOpen = true;
        foreach (char letter in line)
        {
            if (isInQuotes)
            {
                isInQuotes = letter != '"'; // the second of two quotes opens again
            }
            else
            {
                isInQuotes = mayOpen && letter == '"';
                mayOpen = isInQuotes || delimiters.Contains(letter) || (mayOpen && letter == ' ');
            }
        }

        return isInQuotes;
    }

    private static string? ReadCell(ReadOnlySpan<char> rest, char delimiter, out int length)
    {
        int open = delimiter == ' ' ? 0 : rest.Length - rest.TrimStart(' ').Length;
        if (rest[open..] is not ['"', ..])
        {
            length = EndOf(rest, delimiter);
            return rest[..length].ContainsAny('\n', '\r') ? null : rest[..length].ToString();
        }

        int close = open + 1;
        while (close < rest.Length && (rest[close] != '"' || rest[close..] is ['"', '"', ..]))
        {
            close += rest[close] == '"' ? 2 : 1;
        }

        if (close == rest.Length)
        {
            length = close;
            return null;
        }

        length = close + 1 + EndOf(rest[(close + 1)..], delimiter);
        ReadOnlySpan<char> inner = rest[(open + 1)..close], tail = rest[(close + 1)..length].Trim(' ');
        if (tail.IsEmpty)
        {
            return inner.ToString().Replace("\"\"", "\"", StringComparison.Ordinal);
        }

        // Text follows the closing quote, as in: "Hello" she said. Such a cell is taken as it is, with its quotes. But
        // if the writer may have meant to quote the whole cell, its end would be a guess, so the row is malformed.
        return inner.ContainsAny(delimiter, '\n', '\r') || inner is [.., '\\'] || tail.ContainsAny('"', '\n', '\r')
            ? null
            : rest[..length].ToString();
    }

    private static int EndOf(ReadOnlySpan<char> rest, char delimiter) =>
        rest.IndexOf(delimiter) is >= 0 and int end ? end : rest.Length;
}
