using System.CommandLine;
using System.IO.Compression;
using System.Text;
using KRaftSharp.Cli.Input;
using KRaftSharp.Cli.Output;
using KRaftSharp.Cli.Subjects;
using KRaftSharp.Client;
using KRaftSharp.Client.Producer;
using KRaftSharp.Client.SchemaRegistry;
using KRaftSharp.Operations;
using KRaftSharp.Protocol.Records;

namespace KRaftSharp.Cli.Records;

/// <summary><c>produce</c>: sends each input line as a record.</summary>
internal sealed class ProduceCommand
{
    private readonly Argument<string> _topic = new("topic") { Description = "Topic name" };

    private readonly Option<FileInfo?> _file = new("--file", "-F")
    {
        Description = "Read this file (.gz too) instead of the standard input",
    };

    private readonly Option<RecordEncoding> _format = new("--format", "-f")
    {
        Description = "Line format: string, json (as printed by consume --format json or kcat -J), hex, "
            + "csv (each row becomes a JSON object), or JSON that is sent as msgpack, avro, json-schema or protobuf",
        HelpName = "format",
        CustomParser = RecordEncodings.Parse,
    };

    private readonly Option<string?> _separator = new("--key-separator", "-k")
    {
        Description = "Separator between key and value, \\t for a tab (default: records have no key)",
        HelpName = "text",
    };

    private readonly Option<bool> _allowsMissingKey = new("--allow-missing-key")
    {
        Description = "Send a line without the key separator, or a row with an empty key (default: stop)",
    };

    private readonly Option<int?> _partition = new("--partition", "-p")
    {
        Description = "Send all records to this partition",
    };

    private readonly Option<string[]> _headers = new("--header", "-H")
    {
        Description = "Add a header to each record, key=value; repeatable",
    };

    private readonly Option<string?> _transaction = new("--transactional-id")
    {
        Description = "Send all records in one transaction with this transactional id",
        HelpName = "id",
    };

    private readonly ProducerCommandOptions _producerOptions = new();

    private readonly CsvOptions _csvOptions = new();
    private readonly ProduceSchemaOptions _schemaOptions = new();
    private readonly Option<bool> _quiet = new("--quiet", "-q") { Description = "Do not print the summary" };

    public static Command Create(ClusterOptions options)
    {
        ProduceCommand produce = new();
        Command command = new("produce", "Send the lines of the standard input, or of a file, as records")
        {
            produce._topic, produce._file, produce._format, produce._separator, produce._allowsMissingKey,
            produce._partition, produce._headers, produce._transaction, produce._quiet,
        };
        produce._csvOptions.AddTo(command);
        produce._producerOptions.AddTo(command);
        produce._schemaOptions.AddTo(command);
        produce._format.CompletionSources.Clear();
        produce._format.CompletionSources.Add(RecordEncodings.Names);
        produce._topic.CompleteWith(Completions.Topics(options));
        return options.AddTo(command).Run(options, produce.RunAsync);
    }

    private async Task<int> RunAsync(ToolContext context, CancellationToken cancellation)
    {
        ProducerOptions options = _producerOptions.Connect(context, _transaction);
        options = options with { Partitioner = options.Partitioner ?? new FirstRoundPartitioner(Random.Shared.Next()) };
        ProducedTopic topic = new(context, options, context.Required(_topic));
        try
        {
            return await ProduceAsync(context, options, topic, cancellation);
        }
        catch (KafkaException error) when (topic.Explain(error) is { } explained)
        {
            throw explained;
        }
        catch (SchemaRegistryException error) when (RegistryErrors.Explain(error) is { } explained)
        {
            throw explained;
        }
    }

    private async Task<int> ProduceAsync(
        ToolContext context, ProducerOptions options, ProducedTopic topic, CancellationToken cancellation)
    {
        DeliveryCounter delivery = new();
        await using Stream source = context.Value(_file) is { } file
            ? TextFile.Open(file.FullName)
            : context.Configuration.InputStream;
        await using Stream input = string.Equals(
            context.Value(_file)?.Extension, ".gz", StringComparison.OrdinalIgnoreCase)
            ? new GZipStream(source, CompressionMode.Decompress)
            : source;
        try
        {
            await using KafkaProducer producer = KafkaProducer.Create(options);
            Task Send() => SendAllAsync(
                context, producer, topic, Lines(context, input, options), source, delivery, cancellation);
            await (options.TransactionalId is null ? Send() : InTransactionAsync(producer, Send, cancellation));
        }
        catch (Exception) when (options.TransactionalId is null && !context.Screen.IsJson && !context.Value(_quiet))
        {
            if (delivery.Acknowledged > 0)
            {
                context.Warn($"sent {Amounts.Of(delivery.Acknowledged, "record")} before the command stopped");
            }

            throw;
        }

        if (context.Screen.IsJson)
        {
            context.Screen.Show(delivery.Summary(context.Required(_topic)));
        }
        else if (!context.Value(_quiet))
        {
            await context.Configuration.Error.WriteLineAsync(delivery.ToString());
        }

        return delivery.FirstError is null ? 0 : throw delivery.FirstError;
    }

    private static async Task InTransactionAsync(
        KafkaProducer producer, Func<Task> send, CancellationToken cancellation)
    {
        await producer.InitTransactionsAsync(cancellation);
        producer.BeginTransaction();
        try
        {
            await send();
            await producer.CommitTransactionAsync(cancellation);
        }
        catch (Exception error) when (error is FormatException or InvalidDataException
            or KafkaException { IsAbortable: true })
        {
            await producer.AbortTransactionAsync(cancellation);
            throw;
        }
    }

    private async Task SendAllAsync(
        ToolContext context, KafkaProducer producer, ProducedTopic topic, LineReader lines, Stream source,
        DeliveryCounter delivery, CancellationToken cancellation)
    {
        ProducerRecord template = TemplateOf(context);
        CsvLayout? layout = _csvOptions.Read(context, context.Value(_format), context.Value(_allowsMissingKey));
        CsvRecords? csv = layout is null ? null : new(layout, context.Warn);
        RecordParser parser = RecordParser.For(
            context.Value(_format), context.Value(_separator),
            await _schemaOptions.EncoderAsync(context, template.Topic, context.Value(_format), cancellation),
            needsKey: !context.Value(_allowsMissingKey));
        Action<RecordMetadata, KafkaException?> onDone = delivery.Count;
        bool isFirst = true;
        bool isJson = context.Value(_format) is not (RecordEncoding.String or RecordEncoding.Hex or RecordEncoding.Csv);
        using ProgressLine progress = new(context.Configuration);
        while (await lines.ReadAsync(cancellation) is { } line)
        {
            if (line.Span.Trim(" \t"u8).IsEmpty && (isJson || parser.Skips(line.Span)))
            {
                continue;
            }

            try
            {
                if ((csv is null ? parser.Parse(line, template) : csv.Add(line.Span, template)) is not { } record)
                {
                    continue;
                }

                if (isFirst)
                {
                    isFirst = false;
                    await topic.PrepareAsync(producer, cancellation);
                }

                delivery.Bytes += record.Key.GetValueOrDefault().Length + record.Value.GetValueOrDefault().Length;
                await producer.PostAsync(record, onDone, cancellation);
            }
            catch (Exception error) when (error is FormatException or ArgumentException)
            {
                throw new FormatException(
                    LineErrors.Describe(csv?.Line ?? lines.Number, line.Span, error.Message, isJson), error);
            }
            catch (KafkaException error) when (!error.IsAbortable)
            {
                throw new KafkaException(error.Code, $"line {csv?.Line ?? lines.Number}: {error.Message}");
            }

            if (progress.IsDue)
            {
                progress.Update(
                    source.CanSeek ? source.Position : 0, source.CanSeek ? source.Length : 0,
                    $"{Quantities.Count(delivery.Acknowledged)} records, "
                    + $"{Amounts.Bytes(delivery.BytesPerSecond)}/s");
            }
        }

        csv?.End();
        await producer.FlushAsync(cancellation);
    }

    private ProducerRecord TemplateOf(ToolContext context)
    {
        RecordHeader[] headers =
        [
            .. KeyValueOption.Parse(context.Value(_headers)).Select(
                pair => new RecordHeader(pair.Key, Encoding.UTF8.GetBytes(pair.Value))),
        ];
        return new()
        {
            Topic = context.Required(_topic),
            Partition = context.Value(_partition),
            Headers = headers.Length > 0 ? headers : null,
        };
    }

    /// <summary>Limits a line to the text of the largest record that the producer accepts.</summary>
    private LineReader Lines(ToolContext context, Stream input, ProducerOptions options)
    {
        (string key, long limit) = options.BufferMemory < options.MaxRequestSize
            ? ("buffer.memory", options.BufferMemory)
            : ("max.request.size", options.MaxRequestSize);
        int textPerByte = context.Value(_format) switch
        {
            RecordEncoding.String or RecordEncoding.Csv => 1,
            RecordEncoding.Hex => 2,
            _ => @"\u0000".Length,
        };
        return new LineReader(
            input, (int)Math.Min(limit * textPerByte, 1 << 30), $"{key} is {limit}; --command-config can raise it");
    }
}
