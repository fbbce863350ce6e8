using System.Text;
using KRaftSharp.Cli.Input;
using KRaftSharp.Cli.Records.Schemas;
using KRaftSharp.Client;
using KRaftSharp.Client.Producer;
using KRaftSharp.Protocol.Records;

namespace KRaftSharp.Cli.Records.Produce;

/// <summary>Reads the input of <c>produce</c> as records, and adds the line's number to each error.</summary>
/// <param name="template">The fields that all records share.</param>
/// <param name="layout">Null unless the input is CSV.</param>
internal sealed class InputRecords(
    ProducerOptions options, RecordEncoding format, RecordParser parser, CsvLayout? layout, ProducerRecord template)
{
    /// <summary>Converts the cell of the key column.</summary>
    public PartEncoder CsvKey { get; init; } = RecordParser.Unchanged;

    /// <summary>True if the whole input is one record.</summary>
    public bool IsWhole { get; init; }

    /// <summary>True to drop the partition that a line names, so that the producer places the record.</summary>
    public bool PlacesByKey { get; init; }

    public required ProducedForms Forms { get; init; }

    /// <summary>True if the file's name or an option says that each line is JSON.</summary>
    public bool IsJsonLines { get; init; }

    /// <summary>True if a person types the lines, and so can type a wrong one again.</summary>
    public bool IsTyped { get; init; }

    /// <summary>The number of the line on which the last record began. It is 0 if no lines were read.</summary>
    public long Line { get; private set; }

    /// <summary>True if lines were read as text, and the first one was only a bracket.</summary>
    public bool IsIndentedJson { get; private set; }

    private bool IsJson =>
        IsJsonLines || format is not (RecordEncoding.String or RecordEncoding.Hex or RecordEncoding.Csv);

    private int MaxRecordSize => options.MaxRecordSize ?? options.MaxRequestSize;

    private (string Key, long Bytes) Limit => options.BufferMemory < MaxRecordSize
        ? ("buffer.memory", options.BufferMemory)
        : ("max.request.size", MaxRecordSize);

    private string LimitReason => $"{Limit.Key} is {Limit.Bytes}; --command-config can raise it"
        + (options.MaxRecordSize is null ? "" : " (max.request.size applies only if it is set)");

    /// <exception cref="KafkaException">The producer would reject the record.</exception>
    public void CheckSize(in ProducerRecord record)
    {
        if (MaxSizeOf(record) > MaxRecordSize || SizeOf(record) > options.BufferMemory)
        {
            throw new KafkaException(
                Protocol.ErrorCode.MessageTooLarge, $"the record has {MaxSizeOf(record)} bytes: {LimitReason}");
        }
    }

    /// <param name="take">Receives each record, whose memory is valid until the task completes.</param>
    public async Task ReadAsync(
        Stream input, Action<string> warn, Func<ProducerRecord, ValueTask> take, CancellationToken cancellation)
    {
        if (IsWhole)
        {
            await take(await CompleteAsync(parser.Parse(await ReadWholeAsync(input, warn, cancellation), template)));
            return;
        }

        LineReader lines = new(input, MaxTextBytes(), LimitReason) { EndsAtEveryCr = layout is not null };
        CsvRecords? csv = layout is null ? null : new(layout, warn);
        bool hasToldOfEmpty = false;
        while (await lines.ReadAsync(cancellation) is { } line)
        {
            if (line.Span.Trim(" \t"u8).IsEmpty && await SkipsAsync(line))
            {
                continue;
            }

            if (lines.Number == 1)
            {
                ReviewFirstLine(line.Span, warn);
            }

            if (line.IsEmpty && csv is null && !hasToldOfEmpty)
            {
                hasToldOfEmpty = true;
                warn($"empty lines, such as line {lines.Number}, are sent as records with an empty value");
            }

            try
            {
                if ((csv is null ? parser.Parse(line, template) : csv.Add(line.Span, template)) is { } record)
                {
                    Line = csv?.Line ?? lines.Number;
                    record = csv is not null && record.Key is { } key ? record with { Key = CsvKey(key) } : record;
                    await take(await CompleteAsync(record));
                }
            }
            catch (Exception error) when (error is FormatException or ArgumentException)
            {
                string text = LineErrors.Describe(csv?.Line ?? lines.Number, line.Span, PlainErrors.Of(error), IsJson);
                if (!IsTyped || csv is not null)
                {
                    throw new FormatException(text, error);
                }

                warn($"{text.TrimEnd('.')}. This line was not sent; type it again");
            }
            catch (KafkaException error) when (!error.IsAbortable)
            {
                throw new KafkaException(error.Code, $"line {csv?.Line ?? lines.Number}: {error.Message}");
            }
        }

        csv?.End();
    }

    public static int SizeOf(ProducerRecord record) =>
        record.Key.GetValueOrDefault().Length + record.Value.GetValueOrDefault().Length;

    /// <summary>Returns the size with headers and framing, as the producer estimates it.</summary>
    public static int MaxSizeOf(in ProducerRecord record) =>
        RecordBatchBuilder.MaxSizeOf(record.Key?.Length ?? 0, record.Value?.Length ?? 0, record.HeaderSpan());

    private ValueTask<ProducerRecord> CompleteAsync(ProducerRecord record) =>
        Forms.CompleteAsync(PlacesByKey ? record with { Partition = null } : record);

    private async ValueTask<bool> SkipsAsync(ReadOnlyMemory<byte> blankLine) => IsJson || parser.Skips(blankLine.Span)
        || (format == RecordEncoding.String && await Forms.EnforcesValuesAsync());

    private void ReviewFirstLine(ReadOnlySpan<byte> line, Action<string> warn)
    {
        if (format == RecordEncoding.String && line is [(byte)'{' or (byte)'['])
        {
            IsIndentedJson = true;
            warn("warning: the input looks like indented JSON, but each line is a record"
                + LineErrors.AdviceOnJson(1, line));
        }

        if (parser.Doubt(line) is { } doubt)
        {
            warn($"warning: {doubt}");
        }
    }

    private async Task<ReadOnlyMemory<byte>> ReadWholeAsync(
        Stream input, Action<string> warn, CancellationToken cancellation)
    {
        using MemoryStream all = new();
        byte[] chunk = new byte[64 * 1024];

        // A read from a terminal or a pipe does not end when it is cancelled, so only the wait for it is cancelled.
        while (await Task.Run(() => input.Read(chunk), cancellation).WaitAsync(cancellation) is > 0 and var read)
        {
            await all.WriteAsync(chunk.AsMemory(0, read), cancellation);
            if (all.Length > MaxTextBytes())
            {
                throw new InvalidDataException($"the input is longer than {MaxTextBytes()} bytes: {LimitReason}");
            }
        }

        byte[] bytes = all.ToArray();
        string? marked = bytes is [0xEF, 0xBB, 0xBF, ..] or [0xFF, 0xFE, ..] or [0xFE, 0xFF, ..]
            && TextFile.Decode(bytes) is var text && !text.AsSpan().ContainsAny('\0', '\uFFFD') ? text : null;
        if (format != RecordEncoding.String)
        {
            // The other formats parse text, which PowerShell saves with a byte order mark, and often as UTF-16.
            return (marked is null ? bytes : Encoding.UTF8.GetBytes(marked)).AsMemory().TrimEnd("\r\n"u8);
        }

        if (marked is not null)
        {
            warn("the input begins with a byte order mark, and is sent unchanged; for readers that expect plain UTF-8, "
                + "save it without the mark");
        }

        return bytes;
    }

    /// <summary>Returns the length of the text of the largest record that the producer accepts.</summary>
    private int MaxTextBytes()
    {
        int textPerByte = format switch
        {
            RecordEncoding.String or RecordEncoding.Csv => 1,
            RecordEncoding.Hex => 2,
            _ => @"\u0000".Length,
        };
        return (int)Math.Min(Limit.Bytes * textPerByte, 1 << 30);
    }
}
