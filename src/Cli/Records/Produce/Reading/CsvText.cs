using System.Text;
using KRaftSharp.Cli.Input;
using Sylvan.Data.Csv;

namespace KRaftSharp.Cli.Records.Produce.Reading;

/// <summary>Decodes a CSV file, and counts its lines. The rows at its start are read as text, because they show the
/// delimiter. All later rows are read as cells.</summary>
internal sealed class CsvText : IDisposable
{
    public const string QuoteRule = "put the whole cell in quotes, and write each quote in it twice";

    // The decoder writes this code point, which no text contains, for bytes that are invalid in the encoding. An
    // exception could not say in which line they are, because the reader decodes ahead.
    private const string Invalid = "\uFFFF";
    private const int BufferBytes = 64 * 1024;
    private const int MaxLinesOfFirstRow = 100;

    private readonly StreamReader _text;
    private CsvDataReader? _csv;
    private long _linesRead;

    /// <param name="encoding">Null for UTF-8. A byte order mark overrides it.</param>
    public CsvText(Stream bytes, Encoding? encoding)
    {
        var strict = (Encoding)(encoding ?? Encoding.UTF8).Clone();
        strict.DecoderFallback = new DecoderReplacementFallback(Invalid);
        _text = new(bytes, strict, detectEncodingFromByteOrderMarks: true, BufferBytes, leaveOpen: true);
    }

    /// <summary>The line on which the last row begins.</summary>
    public long Line { get; private set; }

    /// <summary>The text of the last row of cells, with its quotes.</summary>
    public ReadOnlySpan<char> Row => _csv!.GetRawRecordSpan();

    public async Task SkipLinesAsync(int count, CancellationToken cancellation)
    {
        while (_linesRead < count && await _text.ReadLineAsync(cancellation) is not null)
        {
            _linesRead++;
        }
    }

    /// <summary>Returns the text of the next row, or null. Call it only before <see cref="ReadCellsAsync"/>.</summary>
    /// <param name="delimiters">The characters that may separate the cells.</param>
    public async Task<string?> ReadTextAsync(string delimiters, CancellationToken cancellation)
    {
        Line = _linesRead + 1;
        string? row = null;
        while (_linesRead < Line + MaxLinesOfFirstRow && await _text.ReadLineAsync(cancellation) is { } line)
        {
            _linesRead++;
            row = row is null ? line : $"{row}\n{line}";
            if (row.StartsWith("\x1F" + Invalid, StringComparison.Ordinal))
            {
                throw LineDoubts.Gzip();
            }

            if (row.Contains('\0') || row.StartsWith("PK\x03\x04", StringComparison.Ordinal)
                || row.StartsWith(Invalid + Invalid + "\x11", StringComparison.Ordinal))
            {
                throw new FormatException("the input is a spreadsheet, other binary data, or UTF-16 without a byte "
                    + "order mark; save it as CSV in UTF-8");
            }

            RequireValid(row);
            if (row.Count('"') % 2 == 0 || delimiters.All(one => CsvRow.Split(row, one) is not null))
            {
                break;
            }
        }

        return row;
    }

    /// <summary>Returns the cells of the next row, or null.</summary>
    public async ValueTask<string[]?> ReadCellsAsync(char delimiter, CancellationToken cancellation)
    {
        Line = _linesRead + 1;
        try
        {
            _csv ??= await CsvDataReader.CreateAsync(_text, CsvRow.OptionsOf(delimiter), cancellation);
            if (!await _csv.ReadAsync(cancellation))
            {
                return null;
            }
        }
        catch (CsvRecordTooLargeException)
        {
            throw new FormatException($"the row has more than {CsvRow.MaxLength} characters, or a quote is not closed");
        }
        catch (CsvFormatException error)
        {
            throw new FormatException(
                $"in column {error.FieldOrdinal + 1}, a quote is not closed, or text follows it; {QuoteRule}");
        }

        RequireValid(Row);
        string[] cells = CsvRow.CellsOf(_csv);
        _linesRead++;
        if (Row.TrimEnd("\r\n").ContainsAny('\r', '\n'))
        {
            cells = Array.ConvertAll(cells, cell => cell.Replace("\r\n", "\n").Replace('\r', '\n'));
            _linesRead += cells.Sum(cell => cell.Count('\n'));
        }

        return cells;
    }

    public void Dispose()
    {
        _csv?.Dispose();
        _text.Dispose();
    }

    private void RequireValid(ReadOnlySpan<char> row)
    {
        if (row.Contains(Invalid[0]))
        {
            string shown = TextFile.Excerpt(row.TrimEnd("\r\n").ToString().Replace(Invalid[0], '?'));
            throw new FormatException(
                $"'{shown}' is not {_text.CurrentEncoding.WebName.ToUpperInvariant()}; {TextFile.EncodingHint}");
        }
    }
}
