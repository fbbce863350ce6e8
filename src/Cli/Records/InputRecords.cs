using KRaftSharp.Cli.Input;
using KRaftSharp.Client;
using KRaftSharp.Client.Producer;

namespace KRaftSharp.Cli.Records;

/// <summary>Reads the input of <c>produce</c> as records, and adds the line's number to each error.</summary>
/// <param name="template">The fields that all records share.</param>
/// <param name="layout">Null unless the input is CSV.</param>
internal sealed class InputRecords(
    ProducerOptions options, RecordEncoding format, RecordParser parser, CsvLayout? layout, ProducerRecord template)
{
    private (string Key, long Bytes) Limit => options.BufferMemory < options.MaxRequestSize
        ? ("buffer.memory", options.BufferMemory)
        : ("max.request.size", options.MaxRequestSize);

    private string LimitReason => $"{Limit.Key} is {Limit.Bytes}; --command-config can raise it";

    /// <summary>Reads the input to its end without sending it, so that a corrected file repeats no records.</summary>
    public Task CheckAsync(Stream input, Action<string> warn, CancellationToken cancellation) => ReadAsync(
        input, warn,
        record => SizeOf(record) <= Limit.Bytes
            ? ValueTask.CompletedTask
            : throw new KafkaException(
                Protocol.ErrorCode.MessageTooLarge, $"the record has {SizeOf(record)} bytes: {LimitReason}"),
        cancellation);

    /// <param name="take">Receives each record, whose memory is valid until the task completes.</param>
    public async Task ReadAsync(
        Stream input, Action<string> warn, Func<ProducerRecord, ValueTask> take, CancellationToken cancellation)
    {
        LineReader lines = Lines(input);
        CsvRecords? csv = layout is null ? null : new(layout, warn);
        bool isJson = format is not (RecordEncoding.String or RecordEncoding.Hex or RecordEncoding.Csv);
        while (await lines.ReadAsync(cancellation) is { } line)
        {
            if (line.Span.Trim(" \t"u8).IsEmpty && (isJson || parser.Skips(line.Span)))
            {
                continue;
            }

            try
            {
                if ((csv is null ? parser.Parse(line, template) : csv.Add(line.Span, template)) is { } record)
                {
                    await take(record);
                }
            }
            catch (Exception error) when (error is FormatException or ArgumentException)
            {
                throw new FormatException(
                    LineErrors.Describe(csv?.Line ?? lines.Number, line.Span, PlainErrors.Of(error), isJson), error);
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

    /// <summary>Limits a line to the text of the largest record that the producer accepts.</summary>
    private LineReader Lines(Stream input)
    {
        int textPerByte = format switch
        {
            RecordEncoding.String or RecordEncoding.Csv => 1,
            RecordEncoding.Hex => 2,
            _ => @"\u0000".Length,
        };
        return new(input, (int)Math.Min(Limit.Bytes * textPerByte, 1 << 30), LimitReason)
        {
            EndsAtEveryCr = layout is not null,
        };
    }
}
