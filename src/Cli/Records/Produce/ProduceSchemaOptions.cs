using System.CommandLine;
using System.Text;
using KRaftSharp.Cli.Records.Schemas;
using KRaftSharp.Cli.Subjects;
using KRaftSharp.Client.SchemaRegistry;
using KRaftSharp.Operations;
using KRaftSharp.Registry.State;
using KRaftSharp.Schemas;
using KRaftSharp.Schemas.Core;

namespace KRaftSharp.Cli.Records.Produce;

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

    private readonly Option<bool> _plain = new("--as-shown")
    {
        Description = "With --format json, send decoded keys and values as JSON instead of in their stored format",
    };

    public ProduceSchemaOptions() => _keyFormat.AcceptOnlyFromAmong(["string", "schema", .. PlainFormat.Names]);

    public RegistryOption Registry { get; } = new();

    private Option[] OfValues => [_file, _references, _subject, _message];

    public void AddTo(Command command) => Array.ForEach([.. OfValues, _keyFormat, _plain, Registry.Url], command.Add);

    /// <summary>True if the user gives the very bytes of keys, as text or in a <see cref="PlainFormat"/>.</summary>
    public bool HasExactKeys(ToolContext context, RecordEncoding encoding) =>
        context.Value(_keyFormat) is { } given ? given != "schema" : encoding == RecordEncoding.Hex;

    /// <summary>True if the user has chosen the form of the keys. Lines of JSON or hex have their keys as stored.
    /// </summary>
    public bool HasKeyFormat(ToolContext context, RecordEncoding encoding) =>
        context.IsGiven(_keyFormat) || encoding is RecordEncoding.Json or RecordEncoding.Hex;

    /// <param name="hasKeys">True if the options give the records a key.</param>
    public async Task<PartEncoders> EncodersAsync(
        ToolContext context, RemoteSchemas schemas, string topic, RecordEncoding encoding, bool hasKeys,
        CancellationToken cancellation)
    {
        SchemaType? type = SchemaFiles.TypeOf(RecordEncodings.Names[(int)encoding]);
        if (type is null && Array.Find(OfValues, context.IsGiven) is { } given)
        {
            throw new ArgumentException($"{given.Name} requires --format avro, json-schema or protobuf");
        }

        Usage.RejectIf(
            context.IsGiven(_keyFormat) && !hasKeys && encoding != RecordEncoding.Json,
            "--key-format requires --key, --key-separator, --key-column or --format json");
        Usage.RejectIf(context.Value(_plain) && encoding != RecordEncoding.Json, "--as-shown requires --format json");
        PartEncoder value = type is null
            ? RecordParser.Unchanged
            : await ValueEncoderAsync(context, schemas, topic, type.Value, cancellation);
        PartEncoder key = context.Value(_keyFormat) switch
        {
            var name when PlainFormat.Find(name) is { } plain =>
                text => RecordInput.ToBytes(plain, Encoding.UTF8.GetString(text.Span).Trim(' ', '\t')),
            null when encoding == RecordEncoding.Hex => RecordParser.FromHex,
            "schema" => SchemaEncoders.OfKeys(await SchemaEncoders.RequireKeySchemaAsync(schemas, topic)),
            null when type is not null && hasKeys => await DefaultKeyEncoderAsync(context, schemas, topic),
            _ => RecordParser.Unchanged,
        };
        ShownRecords? shown = context.Value(_plain) ? null : new(schemas, context.Warn);
        return new(key, value, new JsonParser(shown, context.Warn) { Key = key });
    }

    /// <summary>Returns the encoder of the topic's subject for keys. The user has not asked for it, so keys stay text
    /// if it cannot be read.</summary>
    private static async Task<PartEncoder> DefaultKeyEncoderAsync(
        ToolContext context, RemoteSchemas schemas, string topic)
    {
        string? subject = SubjectNames.OfTopic(topic, isKey: true);
        try
        {
            subject = await schemas.SubjectNameAsync(topic, isKey: true);
            if (await SchemaEncoders.OfKeysAsync(schemas, topic, context.Warn) is { } encoder)
            {
                context.Warn($"the keys are encoded by subject '{subject}'; --key-format string sends them as text");
                return encoder;
            }
        }
        catch (Exception error) when (error is FormatException or SchemaRegistryException)
        {
            context.Warn($"warning: the keys are sent as text, because '{subject}' cannot be read: {error.Message}");
        }

        return RecordParser.Unchanged;
    }

    private async Task<PartEncoder> ValueEncoderAsync(
        ToolContext context, RemoteSchemas schemas, string topic, SchemaType type, CancellationToken cancellation)
    {
        SchemaRegistryClient registry = await schemas.ConnectAsync();
        string? subject = context.Value(_subject);
        RegisteredSchema used;
        if (context.Value(_file) is { } path)
        {
            // A mistake in the file or in the name of the message must show before the schema is registered.
            SchemaDefinition schema = SchemaFiles.Read(path, type, context.Value(_references));

            // The references are in the topic's context, which is the same for each name of a type.
            string scope = subject ?? (await schemas.SubjectNameAsync(topic, isKey: false, typeName: topic))!;
            ParsedSchema parsed = await registry.ParseAsync(schema, scope, cancellation);
            string? name = SchemaCodec.TypeNameOf(parsed, SchemaCodec.PrefixOf(parsed, 0, context.Value(_message)), []);
            subject ??= await schemas.SubjectNameAsync(topic, isKey: false, name) ?? SubjectNames.OfTopic(topic, false);
            used = await registry.RegisterAsync(subject, schema, normalize: false, cancellation);
        }
        else
        {
            subject ??= await schemas.SubjectNameAsync(topic, isKey: false);
            used = await schemas.RequireLatestAsync(Known(subject));
        }

        return used.Schema.Type == type
            ? SchemaEncoders.Of(await schemas.ParseAsync(used), context.Value(_message), isKey: false)
            : throw new ArgumentException(
                $"{used.Subject} needs --format {SchemaFiles.Formats[(int)used.Schema.Type]}");

        string Known(string? name) => name ?? throw new ToolException(
            $"topic '{topic}' has a subject for each type of record", "name the one that you mean with --subject");
    }
}
