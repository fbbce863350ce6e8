using KRaftSharp.Schemas.Core;
using KRaftSharp.Schemas.Protobuf;
using KRaftSharp.Schemas.Text;

namespace KRaftSharp.Client.SchemaRegistry;

/// <summary>Converts between JSON text and data of any schema, without generated classes. AOT-compatible.</summary>
public static class JsonTextSerdes
{
    /// <summary>Creates a serializer that throws <see cref="FormatException"/> for JSON that does not match.</summary>
    /// <param name="schema">Null uses the latest version of the subject.</param>
    /// <param name="message">The name of a Protobuf message. Default: the first one.</param>
    public static async Task<SchemaSerializer<string?>> SerializerAsync(
        SchemaRegistryClient registry, SchemaSerializerOptions options, SchemaDefinition? schema = null,
        string? message = null, CancellationToken cancellation = default)
    {
        RegisteredSchema? registered = schema is null
            ? await registry.GetVersionAsync(options.SubjectOf(message), null, cancellation).ConfigureAwait(false)
            : null;
        schema ??= registered!.Schema;
        ParsedSchema parsed =
            await registry.ParseAsync(schema, registered?.Subject ?? options.Subject ?? "", cancellation)
            .ConfigureAwait(false);
        string? name = parsed is ParsedProtobuf file ? file.MessageAt(file.PathOf(message)).FullName[1..] : parsed.Name;
        registered ??=
            await registry.ResolveAsync(options.SubjectOf(name), schema, options, cancellation).ConfigureAwait(false);

        // A record names its Protobuf message by indexes into the schema that the registry stores. They can differ from
        // those in the caller's text, because the stored text has groups before the other nested messages.
        if (parsed is ParsedProtobuf)
        {
            parsed = await registry.ParseAsync(registered.Schema, registered.Subject, cancellation)
                .ConfigureAwait(false);
        }

        int[] path = (parsed as ParsedProtobuf)?.PathOf(name) ?? [];
        return new(registered, options, path, (json, output) =>
            parsed.Encode(JsonInput.ToUtf8(json!), path, output));
    }

    /// <summary>Creates a deserializer for all three languages.</summary>
    public static SchemaDeserializer<string> Deserializer(SchemaRegistryClient registry) =>
        new(registry, null, schema => (payload, path) => schema.Decode(payload.Span, path));
}
