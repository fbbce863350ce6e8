using System.Text;
using KRaftSharp.Cli.Input;
using KRaftSharp.Cli.Records.Produce.Encoders;
using KRaftSharp.Cli.Records.Produce.Options;
using KRaftSharp.Client.Producer;
using KRaftSharp.Protocol;
using KRaftSharp.Schemas.Core;
using KRaftSharp.Schemas.Tables;

namespace KRaftSharp.Cli.Records.Produce.Reading;

/// <summary>Reads each row of a CSV file as a record, whose value is a JSON object with the names of the columns.
/// </summary>
internal sealed class CsvRecords(CsvText text, ReadingPass pass) : IRecordReader
{
    private readonly CsvLayout _layout = pass.Request.Csv;

    // The rows that were read to judge the first one.
    private readonly Queue<(string[] Cells, long Line)> _ahead = new();
    private CsvHeader? _first;
    private CsvColumns? _columns;
    private RowWriter? _values;
    private long? _line;

    /// <summary>The type that the schema gives a row.</summary>
    public FieldType Fields { get; init; } = FieldType.AnyRecord;

    public long Line => _line ?? text.Line;

    public async ValueTask<ProducerRecord?> ReadAsync(CancellationToken cancellation)
    {
        if (_first is null && !await StartAsync(cancellation))
        {
            return null;
        }

        while (true)
        {
            string[]? cells = TakeAhead() ?? await ReadRowAsync(cancellation);
            if (cells is null)
            {
                return null;
            }

            if (!_columns!.IsHeader(cells))
            {
                return RecordOf(cells, _columns);
            }

            pass.Warn($"skipped line {Line}, which repeats the header");
        }
    }

    public string Describe(Exception error) =>
        ErrorJudge.CausesOf(error).OfType<MisfitException>().FirstOrDefault() is { } misfit
        && _values?.ColumnAt(misfit.Path) is { } column
            ? $"line {Line}: {column.Place}: {error.Message}"
            : $"line {Line}: {PlainErrors.Of(error)}";

    public void Dispose() => text.Dispose();

    private static bool IsEmpty(string[] cells) =>
        cells is ["\x1a"] || Array.TrueForAll(cells, string.IsNullOrWhiteSpace);

    private string[]? TakeAhead()
    {
        _line = _ahead.TryDequeue(out var row) ? row.Line : null;
        return row.Cells;
    }

    /// <summary>Finds the columns. Returns false for an empty table that needs no header.</summary>
    private async Task<bool> StartAsync(CancellationToken cancellation)
    {
        _first = await CsvHeader.ReadAsync(text, pass, cancellation);
        if (_first is null)
        {
            return _layout.Columns is null ? throw new FormatException("the input has no header row") : false;
        }

        string[]? second = await ReadRowAsync(cancellation);
        if (second is not null && _first.Rival is { } rival
            && CsvRow.Split(text.Row.ToString(), rival.Delimiter)?.Length == rival.Cells.Length)
        {
            throw CsvHeader.Ambiguous(_first.Delimiter, rival.Delimiter);
        }

        _line = _first.Line;
        _columns = new(_layout.Columns ?? _first.Names, _layout.Columns is not null, pass.Request.KeyField, pass.Warn);
        if (_layout.HasHeader is null)
        {
            DoubtFirstRow(_first, second ?? [], _columns);
        }

        if (!(_layout.HasHeader ?? _layout.Columns is null))
        {
            _ahead.Enqueue((_first.IsPadded ? _first.Names : _first.Cells, _first.Line));
        }

        if (second is not null)
        {
            // Too many cells are the better message for a title, whose words are no fields of the schema either.
            _line = text.Line;
            _columns.Check(second);
            _ahead.Enqueue((second, text.Line));
        }

        _line = _first.Line;
        _values = new(Fields, _columns.All, _layout);
        return true;
    }

    private void DoubtFirstRow(CsvHeader first, string[] second, CsvColumns columns)
    {
        if (_layout.Columns is null && first.Cells is [var name] && second is [var cell]
            && text.Row is not ['"', ..]
            && CsvHeader.Delimiters.Any(one => one != first.Delimiter && name.Contains(one) && cell.Contains(one)))
        {
            throw new FormatException($"the table would have the one column '{TextFile.Excerpt(name)}', so it seems to "
                + "have another delimiter; correct or leave out --delimiter, or confirm it with --first-row header");
        }

        if (_layout.Columns is null && columns.Key < 0 && !columns.IsHeader(second)
            && first.FindData(second) is { } data)
        {
            throw new FormatException($"the first row has '{TextFile.Excerpt(data)}', so it looks like data, not like "
                + "the names of the columns; give the names with --columns, confirm them with --first-row header, or "
                + "skip a title with --skip-lines");
        }

        if (_layout.Columns is not null && !columns.IsHeader(first.Names)
            && CsvHeader.IsAbove(first.Names, second, needsSameWidth: false))
        {
            throw new FormatException("the first row looks like a header; with --first-row header, --columns replaces "
                + "its names, and --first-row data sends it");
        }
    }

    /// <summary>Returns the next row that is not empty, or null.</summary>
    private async ValueTask<string[]?> ReadRowAsync(CancellationToken cancellation)
    {
        while (await text.ReadCellsAsync(_first!.Delimiter, cancellation) is { } cells)
        {
            if (IsEmpty(cells))
            {
                continue;
            }

            // A first row with one cell shows no delimiter, and may be a title. Any delimiter then ends a cell.
            if (_first.Cells.Length == 1 && _layout.Delimiter is null && text.Row is not ['"', ..])
            {
                return [.. cells.SelectMany(cell => cell.Split(CsvHeader.Delimiters.AsSpan()))];
            }

            return _first.IsPadded ? Array.ConvertAll(cells, CsvRow.Unpad) : cells;
        }

        return null;
    }

    private ProducerRecord RecordOf(string[] cells, CsvColumns columns)
    {
        columns.Check(cells);
        ProducerRecord record = pass.Template with { Value = _values!.Write(cells) };
        if (columns.Key >= 0 && cells[columns.Key].Length > 0)
        {
            return record with { Key = Encoding.UTF8.GetBytes(cells[columns.Key]) };
        }

        return columns.Key < 0 || pass.Request.AllowsMissingKey ? record : throw new FormatException(
            $"the key column '{pass.Request.KeyField}' is empty; --allow-missing-key sends such rows without a key");
    }
}
