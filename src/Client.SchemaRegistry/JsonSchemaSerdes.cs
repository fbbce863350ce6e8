using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using KRaftSharp.Schemas.Core;
using KRaftSharp.Schemas.Protobuf;

namespace KRaftSharp.Client.SchemaRegistry;

/// <summary>JSON Schema serializers for System.Text.Json. AOT-compatible.</summary>
public static partial class JsonSchemaSerdes
{
    /// <summary>Creates a serializer that throws <see cref="FormatException"/> for an invalid value.</summary>
    /// <param name="schema">Default: derived from the type, so that it accepts all that the type writes. Its objects
    /// are closed, so that a later version can add optional properties.</param>
    public static async Task<SchemaSerializer<T?>> SerializerAsync<T>(
        SchemaRegistryClient registry, SchemaSerializerOptions options, JsonTypeInfo<T> type,
        SchemaDefinition? schema = null, CancellationToken cancellation = default)
    {
        try
        {
            return await CreateAsync(registry, options, type, schema ?? DerivedJsonSchema.OfWritten(type), cancellation)
                .ConfigureAwait(false);
        }
        catch (SchemaRegistryException error) when (schema is null && IsRejection(error))
        {
            // An earlier version of this package may have registered a narrower schema for this type, and the subject
            // may reject the wider one. The serializer then uses the schema that is already registered.
            if (await FindDeclaredAsync(registry, options, type, cancellation).ConfigureAwait(false) is { } declared)
            {
                return declared;
            }

            throw;
        }
    }

    public static SchemaDeserializer<T> Deserializer<T>(SchemaRegistryClient registry, JsonTypeInfo<T> type) =>
        new(registry, SchemaType.Json, _ => (payload, _) => JsonSerializer.Deserialize(payload.Span, type));

    // True for a client error (4xx). The registry's error codes are an HTTP status, alone or with two more digits.
    private static bool IsRejection(SchemaRegistryException error) =>
        error.ErrorCode is (>= 400 and < 500) or (>= 40_000 and < 50_000);

    private static async Task<SchemaSerializer<T?>?> FindDeclaredAsync<T>(
        SchemaRegistryClient registry, SchemaSerializerOptions options, JsonTypeInfo<T> type,
        CancellationToken cancellation)
    {
        try
        {
            return await CreateAsync(
                registry, options with { AutoRegister = false }, type, DerivedJsonSchema.OfDeclared(type), cancellation)
                .ConfigureAwait(false);
        }
        catch (SchemaRegistryException error) when (IsRejection(error))
        {
            return null;
        }
    }

    private static async Task<SchemaSerializer<T?>> CreateAsync<T>(
        SchemaRegistryClient registry, SchemaSerializerOptions options, JsonTypeInfo<T> type, SchemaDefinition schema,
        CancellationToken cancellation)
    {
        ParsedSchema parsed = await registry.ParseAsync(schema, options.Subject ?? "", cancellation)
            .ConfigureAwait(false);
        RegisteredSchema registered = await registry
            .ResolveAsync(options.SubjectOf(parsed.Name), schema, options, cancellation).ConfigureAwait(false);
        int[] path = (parsed as ParsedProtobuf)?.PathOf(null) ?? [];
        return new(registered, options, path, (value, output) =>
            parsed.Encode(JsonSerializer.SerializeToUtf8Bytes(value!, type), path, output));
    }
}
