using Sylvan.Data.Csv;

namespace KRaftSharp.Cli.Input;

/// <summary>Reads rows of CSV (RFC 4180). As in spreadsheets, a quote has a meaning only at the start of a cell.
/// </summary>
internal static class CsvRow
{
    /// <summary>The longest row, in characters. It ends the search for a quote that is never closed.</summary>
    public const int MaxLength = 8_000_000;

    private const int MinBufferLength = 128;

    public static CsvDataReaderOptions OptionsOf(char delimiter) => new()
    {
        Delimiter = delimiter,
        HasHeaders = false,
        MaxBufferSize = MaxLength,
        OwnsReader = false,

        // By default the library skips a row that begins with #. No text contains this code point.
        Comment = '\uFFFE',
    };

    /// <summary>Returns the cells of one row; null if its quotes are malformed.</summary>
    public static string[]? Split(string row, char delimiter)
    {
        try
        {
            using StringReader text = new(row);
            using var csv = CsvDataReader.Create(text, new char[row.Length + MinBufferLength], OptionsOf(delimiter));
            return csv.Read() ? CellsOf(csv) : [];
        }
        catch (CsvFormatException)
        {
            return null;
        }
    }

    public static string[] CellsOf(CsvDataReader csv)
    {
        string[] cells = new string[csv.RowFieldCount];
        for (int i = 0; i < cells.Length; i++)
        {
            cells[i] = csv.GetFieldSpan(i).ToString();
        }

        return cells;
    }

    /// <summary>Removes the spaces around a cell, and the quotes that a leading space has hidden from the parser.
    /// </summary>
    public static string Unpad(string cell) =>
        cell.StartsWith(' ') && cell.Trim() is ['"', .. var inner, '"']
            ? inner.Replace("\"\"", "\"", StringComparison.Ordinal)
            : cell.Trim();
}
