using System.CommandLine;
using System.Text;
using KRaftSharp.Cli.Subjects;
using KRaftSharp.Client.Producer;
using KRaftSharp.Protocol.Records;

namespace KRaftSharp.Cli.Records.Produce.Options;

/// <summary>The options of <c>produce</c>, and the rules for combining them.</summary>
internal sealed class ProduceOptions
{
    private readonly Argument<string> _topic = new("topic") { Description = "Topic name" };

    private readonly Option<FileInfo?> _file = new("--file", "-F")
    {
        Description = "Read this file (.gz too) instead of the standard input",
    };

    private readonly Option<RecordEncoding?> _format = new("--format", "-f")
    {
        Description = "Line format: string, json (as printed by consume, search or kcat -J), hex, "
            + "csv (a table, typed by the topic's schema), or JSON that is sent as msgpack, avro, json-schema or "
            + "protobuf (default: the topic's schema if the topic demands it; else string, unless the input or the "
            + "topic suggests another format)",
        HelpName = "format",
        CustomParser = argument => RecordEncodings.Parse(argument),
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

    private readonly Option<string?> _keyField = new("--key-column", "--key-field")
    {
        Description = "The CSV column or JSON field that is also the key, such as id or customer.id (default: records "
            + "have no key)",
        HelpName = "name",
    };

    private readonly Option<string?> _encoding = new("--encoding")
    {
        Description = "The encoding of text that is not UTF-8, such as windows-1250",
        HelpName = "name",
    };

    private readonly Option<string?> _timestamps = new("--timestamps")
    {
        Description = "With --format json: keep the timestamps of the lines, or replace them with now (default: keep, "
            + "but stop at one that is older than the topic's retention)",
        HelpName = "keep|now",
    };

    private readonly Option<bool> _createsTopic = new("--create-topic")
    {
        Description = "Let the broker create a missing topic even if its name looks like a typo",
    };

    private readonly ProducerCommandOptions _producer = new();
    private readonly CsvOptions _csv = new();
    private readonly ProduceSchemaOptions _schema = new();
    private readonly Option<bool> _quiet = new("--quiet", "-q") { Description = "Do not print the summary" };

    public RegistryOption Registry => _schema.Registry;

    public void AddTo(Command command, ClusterOptions cluster)
    {
        command.Add(_topic);
        Option[] options =
        [
            _file, _format, _encoding, _separator, _allowsMissingKey, _key, _tombstone, _whole, _partition,
            _partitioner, _headers, _timestamps, _transaction, _createsTopic, _quiet, _keyField,
        ];
        Array.ForEach(options, command.Add);
        _csv.AddTo(command);
        _producer.AddTo(command);
        _schema.AddTo(command);
        _timestamps.AcceptOnlyFromAmong("keep", "now");
        _format.CompletionSources.Clear();
        _format.CompletionSources.Add(RecordEncodings.Names);
        _topic.CompleteWith(Completions.Topics(cluster));
    }

    /// <exception cref="ArgumentException">The options conflict.</exception>
    public ProduceRequest Read(ToolContext context)
    {
        Check(context);
        RecordHeader[] headers =
        [
            .. KeyValueOption.Parse(context.Value(_headers)).Select(
                pair => new RecordHeader(pair.Key, Encoding.UTF8.GetBytes(pair.Value))),
        ];
        ProduceRequest request = new()
        {
            Topic = context.Required(_topic),
            File = context.Value(_file),
            Format = context.Value(_format),
            Encoding = context.Value(_encoding) is { } name ? EncodingOf(name) : null,
            Separator = context.Value(_separator)?.Replace("\\t", "\t", StringComparison.Ordinal),
            KeyField = context.Value(_keyField)?.Trim(),
            Key = context.Value(_key),
            Headers = headers.Length > 0 ? headers : null,
            Partition = context.Value(_partition),
            Partitioner = context.Value(_partitioner),
            KeepsTimestamps = context.Value(_timestamps) is { } choice ? choice == "keep" : null,
            AllowsMissingKey = context.Value(_allowsMissingKey),
            IsTombstone = context.Value(_tombstone),
            IsWhole = context.Value(_whole),
            CreatesTopic = context.Value(_createsTopic),
            IsQuiet = context.Value(_quiet),
            Csv = _csv.Read(context, context.Value(_format)),
        };
        return request with { Schema = _schema.Read(context, request) };
    }

    public ProducerOptions Connect(ToolContext context) =>
        PartitionerOption.Apply(context.Value(_partitioner), _producer.Connect(context, _transaction)) with
        {
            // Unless the user sets a limit, that of the topic decides.
            MaxRecordSize = context.Properties.ContainsKey("max.request.size") ? null : int.MaxValue,
        };

    public bool HasBatchSize(ToolContext context) => _producer.HasBatchSize(context);

    private static Encoding EncodingOf(string name)
    {
        try
        {
            return CodePagesEncodingProvider.Instance.GetEncoding(
                name, EncoderFallback.ExceptionFallback, DecoderFallback.ExceptionFallback)
                ?? Encoding.GetEncoding(
                    name is "utf8" or "UTF8" ? "utf-8" : name, EncoderFallback.ExceptionFallback,
                    DecoderFallback.ExceptionFallback);
        }
        catch (Exception error) when (error is ArgumentException or NotSupportedException)
        {
            throw new ArgumentException($"--encoding must be a name such as windows-1250 or utf-16, not '{name}'");
        }
    }

    private void Check(ToolContext context)
    {
        (Option, Option)[] conflicts =
        [
            (_partition, _partitioner), (_key, _separator), (_whole, _separator), (_tombstone, _file),
            (_tombstone, _whole), (_key, _keyField), (_separator, _keyField),
        ];
        foreach ((Option one, Option other) in conflicts)
        {
            Usage.RejectIf(
                context.IsGiven(one) && context.IsGiven(other), $"{one.Name} and {other.Name} cannot be combined");
        }

        RecordEncoding? format = context.Value(_format);
        bool hasSeparator = context.Value(_separator) is { Length: > 0 };
        Usage.RejectIf(context.Value(_tombstone) && !context.IsGiven(_key), "--tombstone requires --key");
        Usage.RejectIf(
            context.Value(_tombstone) && format is not (null or RecordEncoding.String or RecordEncoding.Hex),
            "--tombstone takes its --key as text, or in the --key-format");
        Usage.RejectIf(
            context.IsGiven(_key) && format is RecordEncoding.Json or RecordEncoding.Csv,
            "--key cannot be used with --format json or csv, which take the keys from the input");
        Usage.RejectIf(
            context.IsGiven(_keyField) && format is RecordEncoding.Json or RecordEncoding.Hex,
            "--key-field cannot be used with --format json or hex; to send each line as a value, leave out --format");
        Usage.RejectIf(context.Value(_keyField)?.Trim() is "", "--key-column must not be empty");
        Usage.RejectIf(
            hasSeparator && format == RecordEncoding.Json, "--key-separator cannot be used with --format json");
        Usage.RejectIf(
            hasSeparator && format == RecordEncoding.Csv,
            "--format csv takes its key from --key-column, not --key-separator");
        Usage.RejectIf(
            context.Value(_whole) && format == RecordEncoding.Csv, "--whole cannot be used with --format csv");
        Usage.RejectIf(
            context.IsGiven(_timestamps) && format != RecordEncoding.Json, "--timestamps requires --format json");
    }
}
