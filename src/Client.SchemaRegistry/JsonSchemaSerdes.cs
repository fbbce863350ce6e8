using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Schema;
using System.Text.Json.Serialization.Metadata;
using KRaftSharp.Schemas.Core;
using KRaftSharp.Schemas.Protobuf;

namespace KRaftSharp.Client.SchemaRegistry;

/// <summary>JSON Schema serializers for System.Text.Json. AOT-compatible.</summary>
public static class JsonSchemaSerdes
{
    /// <summary>Creates a serializer that throws <see cref="FormatException"/> for an invalid value.</summary>
    /// <param name="schema">Default: derived from the type. Its objects are closed, so that a later version can add
    /// optional properties.</param>
    public static async Task<SchemaSerializer<T?>> SerializerAsync<T>(
        SchemaRegistryClient registry, SchemaSerializerOptions options, JsonTypeInfo<T> type,
        SchemaDefinition? schema = null, CancellationToken cancellation = default)
    {
        JsonSchemaExporterOptions exporter =
            new() { TreatNullObliviousAsNonNullable = true, TransformSchemaNode = Close };
        schema ??= new SchemaDefinition(SchemaType.Json, type.GetJsonSchemaAsNode(exporter).ToJsonString());
        ParsedSchema parsed = await registry.ParseAsync(schema, options.Subject ?? "", cancellation)
            .ConfigureAwait(false);
        RegisteredSchema registered = await registry
            .ResolveAsync(options.SubjectOf(parsed.Name), schema, options, cancellation).ConfigureAwait(false);
        int[] path = (parsed as ParsedProtobuf)?.PathOf(null) ?? [];
        return new(registered, options, path, (value, output) =>
            parsed.Encode(JsonSerializer.SerializeToUtf8Bytes(value!, type), path, output));
    }

    public static SchemaDeserializer<T> Deserializer<T>(SchemaRegistryClient registry, JsonTypeInfo<T> type) =>
        new(registry, SchemaType.Json, _ => (payload, _) => JsonSerializer.Deserialize(payload.Span, type));

    private static JsonNode Close(JsonSchemaExporterContext context, JsonNode node)
    {
        if (node is JsonObject root && context.Path.IsEmpty)
        {
            root["title"] ??= context.TypeInfo.Type.Name;
        }

        if (node is JsonObject json && json.ContainsKey("properties")
            && context.TypeInfo.Kind == JsonTypeInfoKind.Object
            && !context.TypeInfo.Properties.Any(property => property.IsExtensionData))
        {
            json["additionalProperties"] ??= false;
        }

        return node;
    }
}
