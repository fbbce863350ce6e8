using System.Text;
using KRaftSharp.Cli.Input;
using KRaftSharp.Cli.Records.Produce.Options;
using KRaftSharp.Cli.Records.Produce.Target;
using KRaftSharp.Cli.Records.Schemas;
using KRaftSharp.Cli.Subjects;
using KRaftSharp.Client.SchemaRegistry;
using KRaftSharp.Operations;
using KRaftSharp.Operations.Search.Decoding;
using KRaftSharp.Registry.State;
using KRaftSharp.Schemas;
using KRaftSharp.Schemas.Core;

namespace KRaftSharp.Cli.Records.Produce.Encoders;

/// <summary>Chooses the encoders of keys and values: by the user's options, and without those by the topic.</summary>
internal sealed class EncoderChoice(
    ToolContext context, ProduceRequest request, ProducedForms forms, RemoteSchemas schemas,
    CancellationToken cancellation)
{
    private readonly SchemaRequest _chosen = request.Schema;

    public async Task<RecordEncoder> MakeAsync()
    {
        ValueSchema? schema = await SchemaAsync();
        PartEncoder value = request.Format switch
        {
            _ when schema is not null => schema.Encode,
            RecordEncoding.Msgpack => MessagePackJson.FromJson,
            RecordEncoding.Hex => FromHex,
            null => await DemandedAsync(isKey: false) ?? Unchanged,
            _ => Unchanged,
        };
        PartEncoder key = _chosen.KeyFormat switch
        {
            var name when PlainFormat.Find(name) is { } plain =>
                text => RecordInput.ToBytes(plain, Encoding.UTF8.GetString(text.Span).Trim(' ', '\t')),
            SchemaRequest.BySchema =>
                SchemaEncoders.OfKeys(await SchemaEncoders.RequireKeySchemaAsync(schemas, request.Topic)),
            null when request.Format == RecordEncoding.Hex => FromHex,
            null when request.HasKeys && schema is { HasId: true } => await DefaultKeyEncoderAsync(),
            null when request.HasKeys => await DemandedAsync(isKey: true) ?? Unchanged,
            _ => Unchanged,
        };
        return new(request)
        {
            Key = key,
            Value = value,
            Schema = schema,
            Shown = _chosen.IsAsShown ? null : new(schemas, context.Warn),
        };
    }

    private static ReadOnlyMemory<byte> Unchanged(ReadOnlyMemory<byte> bytes) => bytes;

    private static ReadOnlyMemory<byte> FromHex(ReadOnlyMemory<byte> text)
    {
        try
        {
            return Convert.FromHexString(text.Span.Trim(" \t"u8));
        }
        catch (FormatException)
        {
            throw new FormatException($"'{TextFile.Excerpt(Encoding.UTF8.GetString(text.Span))}' is not hexadecimal");
        }
    }

    private async Task<ValueSchema?> SchemaAsync()
    {
        if (_chosen.File is { } path)
        {
            return await FromFileAsync(path);
        }

        if (request.Format.Language() is not null || _chosen.ValueFormat == SchemaRequest.BySchema
            || (_chosen.Subject ?? _chosen.Message) is not null)
        {
            return await LoadAsync(await LatestAsync(), hasId: _chosen.ValueFormat != SchemaRequest.AsText);
        }

        return request.Format == RecordEncoding.Csv ? await OfTableAsync() : null;
    }

    /// <summary>Returns the schema for a table, whose rows get the form that the topic's values have.</summary>
    private async Task<ValueSchema?> OfTableAsync()
    {
        if (_chosen.ValueFormat is null)
        {
            await forms.RequireNewestAsync(isKey: false, "add --value-format schema or --value-format string");
            await forms.RequireSubjectAsync(isKey: false, "send the rows as plain JSON with --value-format string");
        }

        TopicForm form = await forms.FindAsync(isKey: false);
        TopicSubject subject = await forms.SubjectAsync(isKey: false);
        if (!subject.IsKnown && form.Form is null && _chosen.ValueFormat is null)
        {
            throw new ToolException(
                $"the schema registry gave no answer, so it is unknown whether topic '{request.Topic}' has a schema",
                "--registry gives its address, and --value-format string sends the rows as JSON without a schema");
        }

        bool hasId = form.HasId && _chosen.ValueFormat is null;
        if (!subject.Exists || !(hasId || subject.Type == SchemaType.Json))
        {
            return null;
        }

        ValueSchema schema = await LoadAsync(await LatestAsync(), hasId);
        if (hasId && !request.IsQuiet)
        {
            context.Warn($"the rows are encoded by subject '{subject.Name}', because {form.Reason}; "
                + "--value-format string sends plain JSON");
        }

        return schema;
    }

    private async Task<ValueSchema> LoadAsync(RegisteredSchema version, bool hasId)
    {
        SchemaType type = version.Schema.Type;
        if (type != (request.Format.Language() ?? type))
        {
            throw new ArgumentException($"{version.Subject} needs --format {SchemaFiles.Formats[(int)type]}");
        }

        ParsedSchema parsed = (await schemas.ParseAsync(version)).Parsed;
        RequireChoices(parsed, version.Subject, type);
        return new(parsed, version.Id, _chosen.Message) { HasId = hasId };
    }

    private void RequireChoices(ParsedSchema parsed, string subject, SchemaType type)
    {
        Usage.RejectIf(
            _chosen.ValueFormat == SchemaRequest.AsText && type != SchemaType.Json,
            "--value-format string can use only a JSON Schema");
        if (request.Format.Language() is null && _chosen.Message is null
            && SchemaCodec.DoubtOfMessage(parsed, subject) is { } doubt)
        {
            throw new ToolException(doubt, "choose one with --message NAME");
        }
    }

    private async Task<RegisteredSchema> LatestAsync()
    {
        string subject = _chosen.Subject ?? await schemas.SubjectNameAsync(request.Topic, isKey: false)
            ?? throw new ToolException(
                $"topic '{request.Topic}' has a subject for each type of record",
                "name the one that you mean with --subject");
        return await schemas.RequireLatestAsync(subject);
    }

    private async Task<ValueSchema> FromFileAsync(string path)
    {
        SchemaRegistryClient registry = await schemas.ConnectAsync();
        SchemaDefinition schema = SchemaFiles.Read(path, request.Format.Language(), _chosen.References);

        // The references are in the topic's context, which is the same for each name of a type.
        string topic = request.Topic;
        string scope = _chosen.Subject ?? (await schemas.SubjectNameAsync(topic, isKey: false, typeName: topic))!;
        ParsedSchema parsed = await registry.ParseAsync(schema, scope, cancellation);
        string? name = SchemaCodec.TypeNameOf(parsed, SchemaCodec.PrefixOf(parsed, 0, _chosen.Message), []);
        string subject = _chosen.Subject ?? await schemas.SubjectNameAsync(topic, isKey: false, name)
            ?? SubjectNames.OfTopic(topic, isKey: false);
        RequireChoices(parsed, subject, schema.Type);
        return new(parsed, id: 1, _chosen.Message)
        {
            HasId = _chosen.ValueFormat != SchemaRequest.AsText,
            Registration = RegisterAsync,
        };

        // The file can lack rules that the registry has for its subject.
        async Task<int> RegisterAsync()
        {
            RegisteredSchema used = await registry.ResolveAsync(subject, schema, new(topic), cancellation);
            return RuleSets.RefusalToWrite(used.Schema.RuleSet) is { } refusal
                ? throw new InvalidDataException(refusal)
                : used.Id;
        }
    }

    /// <summary>Returns the encoder of the topic's subject for keys. The user has not asked for it, so keys stay text
    /// if it cannot be read.</summary>
    private async Task<PartEncoder> DefaultKeyEncoderAsync()
    {
        string? subject = SubjectNames.OfTopic(request.Topic, isKey: true);
        try
        {
            subject = await schemas.SubjectNameAsync(request.Topic, isKey: true);
            if (await SchemaEncoders.KeySchemaAsync(schemas, request.Topic) is { } schema)
            {
                context.Warn($"the keys are encoded by subject '{subject}'; --key-format string sends them as text");
                return SchemaEncoders.OfKeys(schema);
            }
        }
        catch (Exception error) when (error is FormatException or SchemaRegistryException)
        {
            context.Warn($"warning: the keys are sent as text, because '{subject}' cannot be read: {error.Message}");
        }

        return Unchanged;
    }

    /// <summary>Returns the encoder of the topic's subject, if the topic refuses a part without a schema id.</summary>
    private async Task<PartEncoder?> DemandedAsync(bool isKey)
    {
        if (request.IsTombstone || await forms.DemandedAsync(isKey) is not { Subject: { } subject } form
            || await schemas.LatestAsync(subject) is not { } latest)
        {
            return null;
        }

        LoadedSchema schema = await schemas.ParseAsync(latest);
        ToolException? refusal = SchemaEncoders.RefusalToGuess(schema, isKey);
        PartEncoder encode = isKey
            ? SchemaEncoders.OfKeys(schema)
            : new ValueSchema(schema.Parsed, latest.Id, message: null).Encode;
        if (refusal is null)
        {
            context.Warn(
                $"text {(isKey ? "keys" : "values")} are encoded by subject '{subject}', because {form.Reason}");
        }

        return text =>
        {
            // A part that has its schema id already needs no encoder, and must pass.
            if (RecordInput.FormOf(text, request.Headers, isKey) != PartForm.Text)
            {
                return text;
            }

            try
            {
                return refusal is null ? encode(text) : throw refusal;
            }
            catch (FormatException error)
            {
                throw new UnfitRecordException(error);
            }
        };
    }
}
