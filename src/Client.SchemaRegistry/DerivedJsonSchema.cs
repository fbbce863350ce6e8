using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Schema;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace KRaftSharp.Client.SchemaRegistry;

/// <summary>Derives a JSON Schema from a type. .NET's exporter describes what a type declares, which is less than
/// what its serializer can write.</summary>
internal static class DerivedJsonSchema
{
    private const string SelfReference = "\"$ref\":\"#\"";

    private const JsonNumberHandling WritesStrings =
        JsonNumberHandling.WriteAsString | JsonNumberHandling.AllowNamedFloatingPointLiterals;

    /// <summary>Returns a wider form of the declared schema that accepts all that the type writes.</summary>
    public static SchemaDefinition OfWritten(JsonTypeInfo type) =>
        Export(type, (context, node) => Widen(context, Close(context, node)));

    /// <summary>Returns the schema that earlier versions of this package registered.</summary>
    public static SchemaDefinition OfDeclared(JsonTypeInfo type) => Export(type, Close);

    private static SchemaDefinition Export(
        JsonTypeInfo type, Func<JsonSchemaExporterContext, JsonNode, JsonNode> change)
    {
        JsonSchemaExporterOptions exporter =
            new() { TreatNullObliviousAsNonNullable = true, TransformSchemaNode = change };
        return new SchemaDefinition(SchemaType.Json, type.GetJsonSchemaAsNode(exporter).ToJsonString());
    }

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

    // Changes one node so that it accepts all that the serializer can write. A $ref names its target by a path, so no
    // change here may move a node that has other schemas inside it.
    private static JsonNode Widen(JsonSchemaExporterContext context, JsonNode node)
    {
        if (node is not JsonObject json)
        {
            return node;
        }

        JsonTypeInfo type = Nullable.GetUnderlyingType(context.TypeInfo.Type) is { } inner
            && context.TypeInfo.Options.TryGetTypeInfo(inner, out JsonTypeInfo? known) ? known : context.TypeInfo;
        if (type.Kind == JsonTypeInfoKind.Object && json["properties"] is JsonObject properties)
        {
            WidenProperties(type, json, properties);
        }

        // An enum's value that has no name is written as its number, even if the others are written as strings.
        if (type.Type.IsEnum)
        {
            Allow(json, "integer");
        }

        // The exporter's pattern for a number in a string does not match NaN and the infinities, so it is removed.
        if (type.Type == typeof(double) || type.Type == typeof(float) || type.Type == typeof(Half))
        {
            json.Remove("pattern");
        }

        // An unknown derived type is written as the base type, without a discriminator.
        if (type.PolymorphismOptions?.UnknownDerivedTypeHandling > JsonUnknownDerivedTypeHandling.FailSerialization
            && type.Type.IsAbstract && json["anyOf"] is JsonArray derived)
        {
            json.Remove("required");
            derived.Add((JsonNode)new JsonObject { ["type"] = "object" });
        }

        // Null is allowed wherever the serializer can write it, except at the top: a null value becomes a tombstone,
        // and is not written as JSON. If the schema refers to its own top, a nested value can be null, so the top
        // allows it too. A derived type gets its null from the schema of its base type, and a $ref from its target.
        bool isOnlyTop = context.Path.IsEmpty && !json.ToJsonString().Contains(SelfReference, StringComparison.Ordinal);
        if (!isOnlyTop && context.BaseTypeInfo is null && CanBeNull(context.TypeInfo.Type, context.PropertyInfo))
        {
            Allow(json, "null");
        }

        return json;
    }

    private static void WidenProperties(JsonTypeInfo type, JsonObject json, JsonObject schemas)
    {
        var required = json["required"] as JsonArray;
        foreach (JsonPropertyInfo property in type.Properties)
        {
            if (property.IsExtensionData)
            {
                json.Remove("additionalProperties");
            }

            // A property is not required if the serializer can leave it out, or if it is a nullable parameter.
            // Data from before a nullable parameter was added is read well.
            if (CanBeLeftOut(property) || (!property.IsRequired && property.IsGetNullable))
            {
                required?.RemoveAll(name => (string?)name == property.Name);
            }

            if (((property.NumberHandling ?? type.NumberHandling) & WritesStrings) > 0)
            {
                AllowNumbersInStrings(schemas[property.Name]);
            }
        }

        if (required is { Count: 0 })
        {
            json.Remove("required");
        }
    }

    // Without RespectNullableAnnotations the serializer writes a null wherever it finds one. It never knows whether
    // the items of a collection are nullable. A cycle is cut with a null.
    private static bool CanBeNull(Type type, JsonPropertyInfo? property) => type.IsValueType
        ? Nullable.GetUnderlyingType(type) is not null
        : property is not { IsGetNullable: false, Options.RespectNullableAnnotations: true }
            || property.Options.ReferenceHandler is not null;

    private static bool CanBeLeftOut(JsonPropertyInfo property)
    {
        JsonSerializerOptions options = property.Options;
        bool omitsNull = options.DefaultIgnoreCondition == JsonIgnoreCondition.WhenWritingNull;
#pragma warning disable SYSLIB0020 // obsolete, but it still has its effect
        omitsNull |= options.IgnoreNullValues;
#pragma warning restore SYSLIB0020
        return property.Get is null || property.ShouldSerialize is not null
            || options.DefaultIgnoreCondition == JsonIgnoreCondition.WhenWritingDefault
            || (omitsNull && CanBeNull(property.PropertyType, null))
            || (property.Set is null && (options.IgnoreReadOnlyProperties || options.IgnoreReadOnlyFields));
    }

    // The exporter forgets the number handling of a property for a nullable number, also inside a collection.
    private static void AllowNumbersInStrings(JsonNode? node)
    {
        if (node is JsonObject json)
        {
            AllowNumbersInStrings(json["items"] ?? json["additionalProperties"]);
            if (TypesOf(json).Any(type => type is "integer" or "number"))
            {
                Allow(json, "string");
            }
        }
    }

    private static string[] TypesOf(JsonObject json) => json["type"] switch
    {
        JsonArray types => [.. types.Select(type => (string)type!)],
        { } type => [(string)type!],
        null => [],
    };

    private static void Allow(JsonObject json, string type)
    {
        if (json.ContainsKey("enum"))
        {
            JsonObject branch = [];
            foreach (var (keyword, rule) in json.Where(one => one.Key is "enum" or "type").ToList())
            {
                json.Remove(keyword);
                branch[keyword] = rule;
            }

            json["anyOf"] = new JsonArray(branch);
        }

        string[] types = TypesOf(json);
        if (types.Length == 0)
        {
            (json["anyOf"] as JsonArray)?.Add((JsonNode)new JsonObject { ["type"] = type });
        }
        else if (!types.Contains(type))
        {
            json["type"] = new JsonArray([.. types.Append(type).Select(name => (JsonNode)name)]);
        }
    }
}
