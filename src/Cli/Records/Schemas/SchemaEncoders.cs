using KRaftSharp.Schemas;
using KRaftSharp.Schemas.Text;

namespace KRaftSharp.Cli.Records.Schemas;

/// <summary>Makes the encoders that turn JSON into a key with a schema id.</summary>
internal static class SchemaEncoders
{
    /// <summary>Returns the encoder of keys, which takes a string without its quotes too.</summary>
    public static PartEncoder OfKeys(LoadedSchema schema)
    {
        byte[] prefix = SchemaCodec.PrefixOf(schema.Parsed, schema.Registered.Id, message: null);
        return text => EncodeKey(json => SchemaCodec.Encode(schema.Parsed, json, prefix, [], isKey: true), text);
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

    /// <summary>Returns null if the topic has no subject for its keys.</summary>
    public static async Task<LoadedSchema?> KeySchemaAsync(RemoteSchemas schemas, string topic) =>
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
