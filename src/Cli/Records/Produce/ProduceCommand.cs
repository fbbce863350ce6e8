using System.CommandLine;
using System.IO.Compression;
using System.Text;
using KRaftSharp.Cli.Input;
using KRaftSharp.Cli.Output;
using KRaftSharp.Cli.Records.Schemas;
using KRaftSharp.Cli.Subjects;
using KRaftSharp.Client;
using KRaftSharp.Client.Admin;
using KRaftSharp.Client.Producer;
using KRaftSharp.Client.SchemaRegistry;
using KRaftSharp.Operations;
using KRaftSharp.Operations.Search.Matching;
using KRaftSharp.Protocol.Records;

namespace KRaftSharp.Cli.Records.Produce;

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
        Description = "Line format: string, json (as printed by consume, search or kcat -J), hex, "
            + "csv (each row becomes a JSON object), or JSON that is sent as msgpack, avro, json-schema or protobuf "
            + "(default: string, or the topic's schema if the topic demands it)",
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
        Description = "Send a line without the key separator or field, or a row with an empty key (default: stop)",
    };

    private readonly Option<int?> _partition = new("--partition", "-p")
    {
        Description = "Send all records to this partition",
    };

    private readonly PartitionerOption _partitioner = new();

    private readonly Option<string?> _key = new("--key")
    {
        Description = "The key of all records, in the --key-format",
    };

    private readonly Option<bool> _tombstone = new("--tombstone")
    {
        Description = "Delete --key, as a search shows it: read the topic, and send a null value to each partition "
            + "that has the key",
    };

    private readonly Option<bool> _whole = new("--whole")
    {
        Description = "Send the whole input as one record, such as an indented JSON file or an image",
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
            produce._key, produce._tombstone, produce._whole, produce._partition, produce._partitioner,
            produce._headers, produce._transaction, produce._quiet,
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
        Check(context);
        ProducerOptions options = PartitionerOption.Apply(
            context.Value(_partitioner), _producerOptions.Connect(context, _transaction));
        options = options with
        {
            Partitioner = options.Partitioner ?? new FirstRoundPartitioner(Random.Shared.Next()),

            // Unless the user sets a limit, that of the topic decides.
            MaxRecordSize = context.Properties.ContainsKey("max.request.size") ? null : int.MaxValue,
        };
        using RemoteSchemas schemas = new(context, _schemaOptions.Registry, cancellation);
        await using KafkaAdmin admin = context.SideAdmin(options.MaxBlock);
        ProducedTopic topic = new(context, admin, options, context.Required(_topic), schemas);
        try
        {
            return await ProduceAsync(context, options, topic, schemas, cancellation);
        }
        catch (KafkaException error)
        {
            topic.NoteDenial(error);
            throw;
        }
        catch (SchemaRegistryException error) when (RegistryErrors.Explain(error) is { } explained)
        {
            throw explained;
        }
    }

    /// <exception cref="ArgumentException">The options conflict.</exception>
    private void Check(ToolContext context)
    {
        (Option, Option)[] conflicts =
        [
            (_partition, _partitioner), (_key, _separator), (_whole, _separator), (_tombstone, _file),
            (_tombstone, _whole), (_key, _csvOptions.Key), (_separator, _csvOptions.Key),
        ];
        foreach ((Option one, Option other) in conflicts)
        {
            Usage.RejectIf(
                context.IsGiven(one) && context.IsGiven(other), $"{one.Name} and {other.Name} cannot be combined");
        }

        RecordEncoding format = context.Value(_format);
        Usage.RejectIf(context.Value(_tombstone) && !context.IsGiven(_key), "--tombstone requires --key");
        Usage.RejectIf(
            context.Value(_tombstone) && format is not (RecordEncoding.String or RecordEncoding.Hex),
            "--tombstone takes its --key as text, or in the --key-format");
        Usage.RejectIf(
            context.IsGiven(_key) && format is RecordEncoding.Json or RecordEncoding.Csv,
            "--key cannot be used with --format json or csv, which take the keys from the input");
        Usage.RejectIf(
            context.IsGiven(_csvOptions.Key) && format is RecordEncoding.Json or RecordEncoding.Hex,
            "--key-field cannot be used with --format json or hex; to send each line as a value, leave out --format");
        Usage.RejectIf(
            context.Value(_whole) && format == RecordEncoding.Csv, "--whole cannot be used with --format csv");
    }

    private async Task<int> ProduceAsync(
        ToolContext context, ProducerOptions options, ProducedTopic topic, RemoteSchemas schemas,
        CancellationToken cancellation)
    {
        DeliveryCounter delivery = new();
        await using Stream source = context.Value(_file) is { } file
            ? TextFile.Open(file.FullName)
            : context.Configuration.InputStream;
        PartEncoders encoders = await _schemaOptions.EncodersAsync(
            context, schemas, context.Required(_topic), context.Value(_format),
            hasKeys: Array.Exists([_key, _separator, _csvOptions.Key], context.IsGiven), cancellation);
        ProducerRecord template = TemplateOf(context, encoders.Key);
        ProducedForms forms = FormsOf(context, topic, schemas, cancellation);
        InputRecords records = RecordsOf(context, options, encoders, template, forms);
        FailedLines failed = new(context, delivery, records, options, cancellation);
        try
        {
            await using KafkaProducer producer = KafkaProducer.Create(options);
            bool isTombstone = context.Value(_tombstone);
            bool isChecked = !isTombstone
                && await CheckFileAsync(context, records, topic, producer, source, cancellation);
            RecordSource read = isTombstone
                ? await TombstonesAsync(context, topic, forms, schemas, template, cancellation)
                : SourceOf(context, records, source, cancellation);
            await (isTombstone ? Task.CompletedTask : ReviewInputAsync(context, records, cancellation));
            Action<string> warn = !isChecked ? context.Warn : static _ => { };
            Task Send() => SendAllAsync(
                context, producer, topic, forms, source, delivery, failed, take => read(warn, take), cancellation);
            await failed.DuringAsync(() => new DeliveryWatch(context, producer, delivery).DuringAsync(
                options.TransactionalId is null ? Send : () => InTransactionAsync(producer, Send, cancellation),
                cancellation));
        }
        catch (KafkaException error) when (options.TransactionalId is not null && failed.HasRefusal)
        {
            throw new ToolException(
                "the transaction was not committed", "remove the cause, and send all lines again", error.Code);
        }
        catch (Exception) when (options.TransactionalId is null && !context.Screen.IsJson)
        {
            failed.List();
            if (delivery.Acknowledged > 0 && !context.Value(_quiet))
            {
                context.Warn($"sent {Amounts.Of(delivery.Acknowledged, "record")} before the command stopped");
            }

            throw;
        }

        await forms.EndChecksAsync();
        if (context.Screen.IsJson)
        {
            context.Screen.Show(delivery.Summary(context.Required(_topic)));
        }
        else if (!context.Value(_quiet))
        {
            await context.Configuration.Error.WriteLineAsync(delivery.ToString(), CancellationToken.None);
        }

        failed.List();
        int code = delivery.FirstError is null ? 0 : CommandErrors.Failed;
        return failed.OtherError is { } other ? throw other : code;
    }

    /// <summary>Says how the input is taken, where the user may expect something else. On a terminal, it asks before
    /// a checked file of indented JSON is sent line by line.</summary>
    private async Task ReviewInputAsync(ToolContext context, InputRecords records, CancellationToken cancellation)
    {
        (string? extension, bool isWhole) = (context.Value(_file)?.Extension.ToLowerInvariant(), context.Value(_whole));
        string? note = extension switch
        {
            null when context.Configuration.IsInputTerminal =>
                $"reading from the terminal: type {(isWhole ? "the record" : "a record in each line")}, and end with "
                + (OperatingSystem.IsWindows() ? "Ctrl+Z" : "Ctrl+D"),
            ".gz" when isWhole => "the file is unpacked; to send it as it is, give it as the standard input",
            ".csv" or ".tsv" when !isWhole && !context.IsGiven(_format) && !context.Value(_quiet) =>
                "each line is sent as it is, also quotes and a header row; --format csv reads a spreadsheet's table",
            _ => null,
        };
        if (note is not null)
        {
            context.Warn(note);
        }

        if (context.Value(_key) is ['$', '.', ..] key)
        {
            context.Warn($"all records get the key '{key}'; --key-field takes the key of each from its JSON");
        }

        if (records.IsIndentedJson && !context.IsGiven(_format) && context.Configuration.CanAsk
            && !await Confirmation.AskAsync(context, cancellation))
        {
            throw new ToolException("nothing was sent", "--format string sends the lines without a question");
        }
    }

    private async Task<RecordSource> TombstonesAsync(
        ToolContext context, ProducedTopic topic, ProducedForms forms, RemoteSchemas schemas, ProducerRecord template,
        CancellationToken cancellation)
    {
        ShownKey? shown =
            _schemaOptions.HasExactKeys(context, context.Value(_format)) ? null : new(context.Value(_key)!);
        Tombstones tombstones = new(context, schemas, template, shown)
        {
            IsVerbose = !context.Value(_quiet) && !context.Screen.IsJson,
        };
        ProducerRecord[] records = await (context.IsGiven(_partition) || context.IsGiven(_partitioner)
            ? tombstones.PlaceAsync(cancellation)
            : tombstones.FindAsync(cancellation));
        forms.NoteTombstones(records);
        if (await topic.LimitsAsync(cancellation) is { AreKnown: true, IsCompacted: false })
        {
            context.Warn($"warning: {RecordInput.IdleTombstoneWarning(template.Topic)}");
        }

        return async (_, take) =>
        {
            foreach (ProducerRecord record in records)
            {
                await take(record);
            }
        };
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
        catch (Exception error) when (error is FormatException or InvalidDataException or ToolException
            or SchemaRegistryException or KafkaException { IsAbortable: true })
        {
            await producer.AbortTransactionAsync(cancellation);
            throw;
        }
    }

    private async Task SendAllAsync(
        ToolContext context, KafkaProducer producer, ProducedTopic topic, ProducedForms forms, Stream source,
        DeliveryCounter delivery, FailedLines failed, Func<Func<ProducerRecord, ValueTask>, Task> read,
        CancellationToken cancellation)
    {
        bool isCopy = context.Value(_format) == RecordEncoding.Json && !context.IsGiven(_partition);
        using ProgressLine progress = new(context.Configuration);
        await read(async record =>
        {
            if (delivery.Posted == 0)
            {
                await topic.PrepareAsync(producer, cancellation);
            }

            await topic.RequirePartitionAsync(record.Partition, cancellation, hasSent: delivery.Posted > 0);
            await forms.CheckAsync(record);
            if (isCopy)
            {
                topic.CheckPlacement(record);
            }

            if (record.TimestampMs is { } timestamp)
            {
                await topic.CheckAgeAsync(timestamp, cancellation);
            }

            delivery.Posted++;
            delivery.Bytes += InputRecords.SizeOf(record);
            await producer.PostAsync(record, failed.NewCallback(record.Value is { IsEmpty: true }), cancellation);

            // The bar would overwrite what the user types.
            if (progress.IsDue && (source.CanSeek || !context.Configuration.IsInputTerminal))
            {
                progress.Update(
                    source.CanSeek ? source.Position : 0, source.CanSeek ? source.Length : 0,
                    $"{Quantities.Count(delivery.Acknowledged)} records, "
                    + $"{Amounts.Bytes(delivery.BytesPerSecond)}/s");
            }
        });
        await producer.FlushAsync(cancellation);
    }

    private ProducedForms FormsOf(
        ToolContext context, ProducedTopic topic, RemoteSchemas schemas, CancellationToken cancellation) =>
        new(context, topic, schemas, cancellation)
        {
            HasKeyFormat = _schemaOptions.HasKeyFormat(context, context.Value(_format)),
            HasValueFormat = context.IsGiven(_format),
        };

    private InputRecords RecordsOf(
        ToolContext context, ProducerOptions options, PartEncoders encoders, ProducerRecord template,
        ProducedForms forms)
    {
        RecordEncoding format = context.Value(_format);
        CsvLayout? layout = _csvOptions.Read(context, format, context.Value(_allowsMissingKey));
        bool needsKey = !context.Value(_allowsMissingKey);
        string? field = layout is null ? _csvOptions.KeyName(context) : null;
        RecordParser parser = RecordParser.For(format, context.Value(_separator), encoders, needsKey);
        parser = field is null ? parser : new KeyFieldParser(parser, field, encoders.Key, needsKey);
        bool isNamedJson = context.Value(_file)?.Name.ToLowerInvariant().Split('.')
            is [_, .., "jsonl" or "ndjson"] or [_, .., "jsonl" or "ndjson", "gz"];
        return new(options, format, parser, layout, template)
        {
            Forms = forms,
            IsJsonLines = field is not null || isNamedJson,
            IsTyped = context.Configuration.CanAsk && !context.IsGiven(_file),
            CsvKey = encoders.Key,
            IsWhole = context.Value(_whole),
            PlacesByKey = context.IsGiven(_partitioner),
        };
    }

    /// <summary>
    /// Checks all records before the first is sent, if the input is a file that can be read twice. Returns false
    /// without a check for other input, such as a pipe or a device.
    /// </summary>
    private async Task<bool> CheckFileAsync(
        ToolContext context, InputRecords records, ProducedTopic topic, KafkaProducer producer, Stream source,
        CancellationToken cancellation)
    {
        await using Stream? redirected = context.Value(_file) is null ? context.Configuration.PeekAtInput() : null;
        if ((context.Value(_file) is null ? redirected : source) is not { CanSeek: true, Length: > 0 } file)
        {
            return false;
        }

        long start = file.Position;
        try
        {
            await new FileCheck(context, records, topic, cancellation).RunAsync(ReadAndRewindAsync, producer);
        }
        catch (Exception error) when (error is not OperationCanceledException && !context.Screen.IsJson)
        {
            context.Warn("nothing was sent");
            throw;
        }

        return true;

        async Task ReadAndRewindAsync(Action<string> warn, Func<ProducerRecord, ValueTask> take)
        {
            await SourceOf(context, records, file, cancellation)(warn, take);
            file.Position = start;
        }
    }

    private RecordSource SourceOf(
        ToolContext context, InputRecords records, Stream source, CancellationToken cancellation) =>
        async (warn, take) =>
        {
            await using GZipStream? unpacked =
                string.Equals(context.Value(_file)?.Extension, ".gz", StringComparison.OrdinalIgnoreCase)
                    ? new(source, CompressionMode.Decompress, leaveOpen: true)
                    : null;
            await records.ReadAsync(unpacked ?? source, warn, take, cancellation);
        };

    private ProducerRecord TemplateOf(ToolContext context, PartEncoder key)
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
            Key = context.Value(_key) is { } text ? key(Encoding.UTF8.GetBytes(text)) : (ReadOnlyMemory<byte>?)null,
            Headers = headers.Length > 0 ? headers : null,
        };
    }
}
