using System.Text.Unicode;
using KRaftSharp.Schemas;
using KRaftSharp.Schemas.Text;

namespace KRaftSharp.Cli.Records.Schemas;

/// <summary>Makes the encoders that turn JSON into a key or value with a schema id.</summary>
internal static class SchemaEncoders
{
    public static PartEncoder Of(LoadedSchema schema, string? message, bool isKey)
    {
        byte[] prefix = SchemaCodec.PrefixOf(schema.Parsed, schema.Registered.Id, message);
        return json => SchemaCodec.Encode(
            schema.Parsed,
            Utf8.IsValid(json.Span)
                ? json
                : throw new FormatException("the text is not valid UTF-8; save the input as UTF-8"),
            prefix, [], isKey);
    }

    /// <summary>Like <see cref="Of"/>, and takes a string without its quotes too.</summary>
    public static PartEncoder OfKeys(LoadedSchema schema)
    {
        PartEncoder encode = Of(schema, message: null, isKey: true);
        return text => EncodeKey(encode, text);
    }

    /// <summary>Returns the error for a schema that the user has not chosen, if it leaves the message open.</summary>
    public static ToolException? RefusalToGuess(LoadedSchema schema, bool isKey) =>
        SchemaCodec.DoubtOfMessage(schema.Parsed, schema.Registered.Subject) is { } doubt
            ? new(doubt, isKey
                ? "--key-format schema encodes the key as the first one"
                : "choose one with --format protobuf --message NAME")
            : null;

    /// <summary>Returns the latest schema of the keys, for a user who has asked for it.</summary>
    /// <exception cref="ToolException">The topic has no subject for its keys.</exception>
    public static async Task<LoadedSchema> RequireKeySchemaAsync(RemoteSchemas schemas, string topic) =>
        await KeySchemaAsync(schemas, topic) ?? throw new ToolException(
            $"there is no subject '{(await schemas.SubjectAsync(topic, isKey: true)).Name}'",
            "register the schema of the keys with 'kraftsharp schemas register'");

    /// <summary>Returns the encoder for a user who has not asked for the schema, so that a key that does not fit is
    /// sent as text. Returns null if the topic has no subject for its keys.</summary>
    public static async Task<PartEncoder?> OfKeysAsync(RemoteSchemas schemas, string topic, Action<string> warn)
    {
        if (await KeySchemaAsync(schemas, topic) is not { } schema)
        {
            return null;
        }

        PartEncoder encode = OfKeys(schema);
        string subject = schema.Registered.Subject;
        bool hasWarned = false;
        return text =>
        {
            try
            {
                return encode(text);
            }
            catch (FormatException error)
            {
                if (!hasWarned)
                {
                    hasWarned = true;
                    warn($"warning: keys that do not fit '{subject}' are sent as text; {error.Message}");
                }

                return text;
            }
        };
    }

    private static async Task<LoadedSchema?> KeySchemaAsync(RemoteSchemas schemas, string topic) =>
        await schemas.SubjectNameAsync(topic, isKey: true) is { } subject
            && await schemas.LatestAsync(subject) is { } latest
                ? await schemas.ParseAsync(latest)
                : null;

    // If the key's schema is of the type string, the user may leave out the JSON quotes, as in a search. So a key that
    // does not fit is tried again in quotes.
    private static ReadOnlyMemory<byte> EncodeKey(PartEncoder encode, ReadOnlyMemory<byte> text)
    {
        try
        {
            return encode(text);
        }
        catch (FormatException error)
        {
            try
            {
                JsonOutput quoted = new();
                quoted.String(text.Span);
                return encode(quoted.Written);
            }
            catch (FormatException)
            {
                throw new FormatException($"the key: {error.Message}", error);
            }
        }
    }
}
