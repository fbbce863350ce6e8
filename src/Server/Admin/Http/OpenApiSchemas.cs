using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Schema;
using System.Text.Json.Serialization.Metadata;
using KRaftSharp.Server.Admin.Json;

namespace KRaftSharp.Server.Admin.Http;

/// <summary>The schemas of an OpenAPI document. Each object and enum gets a name, which a generator uses for its
/// type.</summary>
/// <remarks>The exporter of .NET describes only the leaves: it inlines objects, and refers to its own root.</remarks>
internal sealed class OpenApiSchemas
{
    private static readonly JsonSchemaExporterOptions Leaves = new() { TreatNullObliviousAsNonNullable = true };

    // Without a format, code generators choose 32-bit types, which are too small for an offset or a timestamp.
    private static readonly Dictionary<Type, string> Formats = new()
    {
        [typeof(int)] = "int32",
        [typeof(long)] = "int64",
        [typeof(float)] = "float",
        [typeof(double)] = "double",
    };

    private readonly Dictionary<string, Type> _types = [];

    /// <summary>The value of <c>components.schemas</c>.</summary>
    public JsonObject Named { get; } = [];

    public JsonObject Of(JsonTypeInfo type) => Of(type.Type, type.Options);

    private static string NameOf(Type type) => type == typeof(ErrorBody)
        ? "Error"
        : type.Name.Split('`')[0] + string.Concat(type.GenericTypeArguments.Select(item => "Of" + NameOf(item)));

    private static JsonObject Leaf(JsonTypeInfo info)
    {
        JsonObject schema = info.GetJsonSchemaAsNode(Leaves) as JsonObject ?? [];
        if (schema.ContainsKey("enum"))
        {
            schema["type"] = "string";
        }
        else if (Formats.TryGetValue(info.Type, out string? format))
        {
            schema["format"] = format;
        }

        return schema;
    }

    private static JsonObject OrNull(JsonObject schema)
    {
        if (schema["type"] is JsonValue type)
        {
            schema["type"] = new JsonArray(type.DeepClone(), "null");
        }

        return schema.ContainsKey("$ref")
            ? new JsonObject { ["oneOf"] = new JsonArray(new JsonObject { ["type"] = "null" }, schema) }
            : schema;
    }

    private JsonObject Of(Type type, JsonSerializerOptions options)
    {
        if (Nullable.GetUnderlyingType(type) is { } value)
        {
            return OrNull(Of(value, options));
        }

        JsonTypeInfo info = options.GetTypeInfo(type);
        return info.Kind switch
        {
            JsonTypeInfoKind.Enumerable => new() { ["type"] = "array", ["items"] = Of(info.ElementType!, options) },
            JsonTypeInfoKind.Dictionary => new() { ["type"] = "object", ["additionalProperties"] = ValuesOf(info) },
            JsonTypeInfoKind.Object => Refer(info, Members),
            _ => type.IsEnum ? Refer(info, Leaf) : Leaf(info),
        };
    }

    // The type of a dictionary does not tell whether its values can be null, so strings are declared nullable. For
    // example, a null name in a quota's entity stands for the default user.
    private JsonObject ValuesOf(JsonTypeInfo map)
    {
        JsonObject schema = Of(map.ElementType!, map.Options);
        return map.ElementType == typeof(string) ? OrNull(schema) : schema;
    }

    private JsonObject Refer(JsonTypeInfo info, Func<JsonTypeInfo, JsonObject> describe)
    {
        string name = NameOf(info.Type);
        if (_types.TryAdd(name, info.Type))
        {
            Named[name] = describe(info);
        }

        return _types[name] == info.Type
            ? new JsonObject { ["$ref"] = $"#/components/schemas/{name}" }
            : throw new InvalidOperationException($"{info.Type} and {_types[name]} need different names");
    }

    private JsonObject Members(JsonTypeInfo info)
    {
        (JsonObject properties, JsonArray required) = ([], []);
        foreach (JsonPropertyInfo property in info.Properties.Where(property => property.Get is not null))
        {
            JsonObject schema = Of(property.PropertyType, info.Options);
            properties[property.Name] = property.IsGetNullable ? OrNull(schema) : schema;
            if (property.ShouldSerialize is null && (property.IsRequired
                || property.AssociatedParameter is { HasDefaultValue: false, IsMemberInitializer: false }))
            {
                required.Add((JsonNode)property.Name);
            }
        }

        return new JsonObject { ["type"] = "object", ["properties"] = properties, ["required"] = required };
    }
}
