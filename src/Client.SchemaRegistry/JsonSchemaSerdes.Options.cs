using System.Diagnostics.CodeAnalysis;
using System.Text.Json;
using KRaftSharp.Client.Serialization;

namespace KRaftSharp.Client.SchemaRegistry;

public static partial class JsonSchemaSerdes
{
    /// <summary>Creates a serializer that needs no source-generated context. To pass a schema or a cancellation, use
    /// <see cref="JsonTypes.Of{T}"/>.</summary>
    [RequiresUnreferencedCode(JsonTypes.UsesReflection)]
    [RequiresDynamicCode(JsonTypes.UsesReflection)]
    public static Task<SchemaSerializer<T?>> SerializerAsync<T>(
        SchemaRegistryClient registry, SchemaSerializerOptions options, JsonSerializerOptions json) =>
        SerializerAsync(registry, options, JsonTypes.Of<T>(json));

    /// <summary>Creates a deserializer that needs no source-generated context.</summary>
    [RequiresUnreferencedCode(JsonTypes.UsesReflection)]
    [RequiresDynamicCode(JsonTypes.UsesReflection)]
    public static SchemaDeserializer<T> Deserializer<T>(SchemaRegistryClient registry, JsonSerializerOptions json) =>
        Deserializer(registry, JsonTypes.Of<T>(json));
}
