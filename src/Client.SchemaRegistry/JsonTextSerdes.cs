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
        var protobuf = parsed as ParsedProtobuf;
        int[] path = protobuf?.PathOf(message) ?? [];
        string subject = options.SubjectOf(protobuf?.MessageAt(path).FullName[1..] ?? parsed.Name);
        registered ??= await registry.ResolveAsync(subject, schema, options, cancellation).ConfigureAwait(false);
        return new(registered, options, path, (json, output) =>
            parsed.Encode(JsonInput.ToUtf8(json!), path, output));
    }

    /// <summary>Creates a deserializer for all three languages.</summary>
    public static SchemaDeserializer<string> Deserializer(SchemaRegistryClient registry) =>
        new(registry, null, schema => (payload, path) => schema.Decode(payload.Span, path));
}
