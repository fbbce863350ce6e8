using System.Text;
using System.Text.Json;
using System.Text.Unicode;
using KRaftSharp.Cli.Input;
using KRaftSharp.Cli.Records.Produce.Options;
using KRaftSharp.Operations;

namespace KRaftSharp.Cli.Records.Produce.Reading;

/// <summary>Refuses input that is evidently not one record in each line, if the user has chosen no format.</summary>
internal sealed class LineDoubts(ReadingPass pass)
{
    private const string AsItIs = "--format string sends each line as it is";

    private readonly bool _isNamedJson = IsNamedJson(pass.Request);
    private readonly bool _isNamedTable = pass.Request is { Extension: ".csv" or ".tsv", Separator: null };

    /// <summary>True if the first value is a JSON object.</summary>
    public bool IsJsonLines { get; private set; }

    public static bool IsNamedJson(ProduceRequest request) => request.Extension is ".jsonl" or ".ndjson";

    public static ToolException Gzip() =>
        new("the input is packed with gzip", "pass it through gunzip, or give --file a name that ends in .gz");

    /// <summary>Refuses the first bytes of gzip, and of the formats of Excel and LibreOffice: a ZIP file or a compound
    /// file.</summary>
    public static void RefusePacked(ReadOnlySpan<byte> start)
    {
        if (start is [0x1F, 0x8B, ..])
        {
            throw Gzip();
        }

        if (start is [(byte)'P', (byte)'K', 3, 4, ..] or [0xD0, 0xCF, 0x11, 0xE0, ..])
        {
            throw new ToolException(
                "the input is a spreadsheet or a ZIP file, not lines of text",
                "save the table as CSV and add --format csv, or send the file as one record with --whole");
        }
    }

    /// <summary>True if the first line can be the header or the title of a table.</summary>
    public bool MayBeHeader(ReadOnlySpan<byte> first)
    {
        string[] cells = CellsOf(first);
        bool hasSeveralNames = cells.Length > 1 && !cells.Any(cell => cell.StartsWith(' '));
        return !pass.IsTyped && !first.ContainsAny("{["u8) && !cells.Any(CsvHeader.IsValue)
            && (_isNamedTable || (hasSeveralNames && pass.Request.Separator is null));
    }

    /// <summary>Refuses a first line for which <see cref="MayBeHeader"/> is true, if the file's name or the second line
    /// confirms that.</summary>
    public void RefuseTable(ReadOnlySpan<byte> first, ReadOnlySpan<byte> second)
    {
        if (_isNamedTable || CsvHeader.IsAbove(CellsOf(first), CellsOf(second), needsSameWidth: true))
        {
            throw new ToolException(
                $"the input looks like a table, and its first line '{Excerpt(first)}' would become a record",
                $"--format csv sends each row as a record with the names of the header; {AsItIs}");
        }
    }

    /// <summary>True for a binary value with a schema id, as <c>consume</c> prints it into a pipe. Any of its bytes can
    /// be a newline, which ends the line too early.</summary>
    public bool MayBeCut(ReadOnlySpan<byte> value) => !pass.IsChecked && value is [0, ..] && HasSchemaId(value);

    /// <summary>Refuses the line after one that <see cref="MayBeCut"/>, unless it begins a value of its own.</summary>
    public void RefuseRest(ReadOnlySpan<byte> nextValue)
    {
        if (!HasSchemaId(nextValue) && !RecordInput.BeginsObject(nextValue))
        {
            throw new FormatException("the value has a schema id but the next line has none, so a newline byte has cut "
                + $"it; to copy records, give --format json to both consume and produce; {AsItIs}");
        }
    }

    /// <exception cref="ToolException">The first line shows that the input has another format.</exception>
    /// <exception cref="FormatException">The line is damaged.</exception>
    public void Check(ReadOnlySpan<byte> line, ReadOnlySpan<byte> value, bool isFirst)
    {
        if (isFirst)
        {
            CheckFirst(line, value);
            IsJsonLines = RecordInput.BeginsObject(value);
        }

        // From a pipe, a validated topic refuses a bad line by itself, and accepts the following ones.
        if (pass.IsChecked || (pass.IsValidated && !pass.IsFile))
        {
            return;
        }

        bool isJson = _isNamedJson ? !value.IsEmpty : IsJsonLines && RecordInput.BeginsObject(value);
        if ((isJson || pass.IsFile) && !Utf8.IsValid(line) && !HasSchemaId(value))
        {
            throw new FormatException($"the text is not UTF-8; {TextFile.EncodingHint}; {AsItIs}");
        }

        if (isJson && ErrorIn(value, isWhole: true) is { } error)
        {
            throw new FormatException($"invalid JSON: {error}; correct the line; {AsItIs}");
        }

        if (_isNamedTable && line.Count((byte)'"') % 2 == 1 && Encoding.UTF8.GetString(line) is var row
            && CsvHeader.Delimiters.Any(one => CsvRow.Split(row, one) is null))
        {
            throw new FormatException($"a cell in quotes continues in the next line; add --format csv; {AsItIs}");
        }
    }

    private static string Excerpt(ReadOnlySpan<byte> line) => TextFile.Excerpt(Encoding.UTF8.GetString(line));

    private static string[] CellsOf(ReadOnlySpan<byte> line)
    {
        string text = Encoding.UTF8.GetString(line);
        return CsvHeader.Delimiters.Select(one => CsvRow.Split(text, one) ?? text.Split(one)).MaxBy(row => row.Length)!;
    }

    private static string? ErrorIn(ReadOnlySpan<byte> json, bool isWhole)
    {
        Utf8JsonReader reader = new(json, isWhole, new(new JsonReaderOptions { MaxDepth = int.MaxValue }));
        try
        {
            while (reader.Read())
            {
            }

            return null;
        }
        catch (JsonException error)
        {
            return error.Message;
        }
    }

    private bool HasSchemaId(ReadOnlySpan<byte> value) =>
        TopicForm.FormOf(value, RecordInput.IdHeaderOf(pass.Template.Headers, isKey: false))
            is PartForm.IdInFront or PartForm.IdInHeader;

    private void CheckFirst(ReadOnlySpan<byte> line, ReadOnlySpan<byte> value)
    {
        if ((line.Contains((byte)0) || !Utf8.IsValid(line)) && !HasSchemaId(value))
        {
            throw new ToolException(
                "the input is binary, or text that is not UTF-8",
                $"{TextFile.EncodingHint}; --whole sends the input as one record, and {AsItIs}");
        }

        if (pass.Request.KeyField is null && RecordInput.BeginsObject(line) && JsonParser.IsPrinted(line))
        {
            throw new ToolException(
                "the input is a dump of records, and each would become a value together with its topic and offset",
                $"--format json restores their keys, values and headers; {AsItIs}");
        }

        if (value.TrimStart(" \t"u8) is [(byte)'{' or (byte)'[', ..] && ErrorIn(value, isWhole: false) is null
            && ErrorIn(value, isWhole: true) is not null)
        {
            string tool = value.TrimStart(" \t"u8)[0] == '['
                ? "jq -c '.[]' turns a JSON array into one line for each item"
                : "jq -c . puts each object on one line";
            throw new ToolException(
                $"the JSON that begins with '{Excerpt(value)}' does not end in its line, but each line is a record",
                $"--whole sends the input as one record, {tool}, and {AsItIs}");
        }
    }
}
