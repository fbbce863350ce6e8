using System.CommandLine;
using KRaftSharp.Cli.Subjects;
using KRaftSharp.Operations;

namespace KRaftSharp.Cli.Records.Produce.Options;

/// <summary>The options with which <c>produce</c> encodes keys and values by their schemas.</summary>
internal sealed class ProduceSchemaOptions
{
    private readonly Option<string[]> _references = SchemaFiles.ReferenceOption();
    private readonly Option<string?> _subject = new("--subject") { Description = "Subject (default: TOPIC-value)" };
    private readonly Option<string?> _message =
        new("--message") { Description = "Protobuf message (default: the first)" };

    private readonly Option<string?> _file = new("--schema")
    {
        Description = "Register and use this schema (default: the latest version of the subject)",
        HelpName = "file",
    };

    private readonly Option<string?> _keyFormat = new("--key-format")
    {
        Description = $"string, schema (by the topic's subject for keys), {string.Join(", ", PlainFormat.Names)} "
            + "(default: schema if the topic demands it, or if the keys and the values have one; hex with "
            + "--format hex; else string)",
        HelpName = "format",
    };

    private readonly Option<string?> _valueFormat = new("--value-format")
    {
        Description = "With --format csv or json: string sends the values as text, and schema encodes them by the "
            + "subject (default for csv: as the topic has them)",
        HelpName = "format",
    };

    private readonly Option<bool> _plain = new("--as-shown")
    {
        Description = "With --format json, send decoded keys and values as JSON instead of in their stored format",
    };

    public ProduceSchemaOptions()
    {
        _keyFormat.AcceptOnlyFromAmong([SchemaRequest.AsText, SchemaRequest.BySchema, .. PlainFormat.Names]);
        _valueFormat.AcceptOnlyFromAmong(SchemaRequest.AsText, SchemaRequest.BySchema);
    }

    public RegistryOption Registry { get; } = new();

    private Option[] OfValues => [_file, _references, _subject, _message];

    public void AddTo(Command command) =>
        Array.ForEach([.. OfValues, _keyFormat, _valueFormat, _plain, Registry.Url], command.Add);

    /// <exception cref="ArgumentException">An option does not fit the others.</exception>
    public SchemaRequest Read(ToolContext context, ProduceRequest request)
    {
        RecordEncoding? format = request.Format;
        bool usesSchema = format.Language() is not null || format == RecordEncoding.Csv
            || context.Value(_valueFormat) == SchemaRequest.BySchema;
        if (!usesSchema && Array.Find(OfValues, context.IsGiven) is { } given)
        {
            throw new ArgumentException($"{given.Name} requires --format avro, json-schema, protobuf or csv");
        }

        Usage.RejectIf(
            context.IsGiven(_keyFormat) && !request.HasKeys && format != RecordEncoding.Json,
            "--key-format requires --key, --key-separator, --key-column or --format json");
        Usage.RejectIf(
            context.IsGiven(_valueFormat) && format is not (RecordEncoding.Json or RecordEncoding.Csv),
            "--value-format requires --format csv or json; otherwise --format is the format of the values");
        Usage.RejectIf(context.Value(_plain) && format != RecordEncoding.Json, "--as-shown requires --format json");
        Usage.RejectIf(
            request.Key is ['$', '.', ..] && !context.IsGiven(_keyFormat),
            $"all records would get the key '{request.Key}'; --key-field takes the key of each from its JSON, and "
            + "--key-format string sends this very key");
        return new()
        {
            File = context.Value(_file),
            References = context.Value(_references),
            Subject = context.Value(_subject),
            Message = context.Value(_message),
            KeyFormat = context.Value(_keyFormat),
            ValueFormat = context.Value(_valueFormat),
            IsAsShown = context.Value(_plain),
        };
    }
}
