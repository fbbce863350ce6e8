using KRaftSharp.Schemas.Text;

namespace KRaftSharp.Cli.Subjects;

/// <summary>Tells a JSON Schema from other JSON. The standard ignores unknown members, so an example record is a valid
/// schema that accepts everything, and would turn a topic's validation off without a sign.</summary>
internal static class JsonSchemaSigns
{
    /// <summary>The keywords that data hardly has.</summary>
    private static readonly HashSet<string> Distinctive =
    [
        "$schema", "$id", "$ref", "$defs", "$dynamicRef", "$recursiveRef", "definitions", "patternProperties",
        "additionalProperties", "propertyNames", "dependentRequired", "dependentSchemas", "prefixItems", "enum",
        "const", "allOf", "anyOf", "oneOf", "not", "if",
    ];

    /// <summary>The other keywords. An order can have "items" and a "description" too.</summary>
    private static readonly HashSet<string> Others =
    [
        "$comment", "$anchor", "title", "description", "default", "examples", "deprecated", "readOnly", "writeOnly",
        "format", "pattern", "minimum", "maximum", "exclusiveMinimum", "exclusiveMaximum", "multipleOf", "minLength",
        "maxLength", "items", "additionalItems", "unevaluatedItems", "contains", "minContains", "maxContains",
        "minItems", "maxItems", "uniqueItems", "minProperties", "maxProperties", "unevaluatedProperties",
        "dependencies", "contentEncoding", "contentMediaType", "contentSchema",
    ];

    /// <summary>True if an object has a member that shows it to be a schema.</summary>
    public static bool HasKeyword(JsonMap json) => json.Any(member => (member.Key, member.Value) switch
    {
        ("type", "object" or "array" or "string" or "number" or "integer" or "boolean" or "null") => true,
        ("type" or "required", List<object?>) => true,
        ("properties", JsonMap properties) => properties.Values.All(one => one is JsonMap or bool),
        _ => Distinctive.Contains(member.Key),
    });

    /// <summary>Returns the name of a member that shows an object to be data, or null.</summary>
    public static string? FindDataMember(JsonMap json) =>
        HasKeyword(json) ? null : json.Keys.FirstOrDefault(key => !Others.Contains(key));
}
