using System.Text;
using KRaftSharp.Schemas.Core;
using KRaftSharp.Schemas.Text;

namespace KRaftSharp.Schemas.Json;

/// <summary>Stands in for the schemas on json-schema.org, which a schema may refer to without importing them.</summary>
/// <remarks>A stand-in accepts all that its original does. It has a "format", so that the validator takes a value that
/// passes it as possibly invalid.</remarks>
internal static class MetaSchemas
{
    private const string Anything = """{"format":"schema","additionalProperties":true,"items":true}""";

    // The rules on which drafts 4 to 2020-12 agree. Only the keyword for definitions has changed.
    private const string CommonRules = """
        {"format":"schema","type":["object","boolean"],"additionalProperties":true,
        "properties":{
          "type":{"anyOf":[{"$ref":"#/name"},{"type":"array","items":{"$ref":"#/name"}}]},
          "items":{"anyOf":[{"$ref":"#"},{"$ref":"#/list"}]},
          "required":{"type":"array","items":{"type":"string"}},
          "enum":{"type":"array"},
          "uniqueItems":{"type":"boolean"},
          "DEFINITIONS":{"$ref":"#/map"}},
        "patternProperties":{
          "^(min|max)(Length|Items|Properties)$":{"type":"integer","minimum":0},
          "^(minimum|maximum|multipleOf)$":{"type":"number"},
          "^(title|description|pattern)$":{"type":"string"},
          "^(not|additionalProperties)$":{"$ref":"#"},
          "^(all|any|one)Of$":{"$ref":"#/list"},
          "^(properties|patternProperties)$":{"$ref":"#/map"}},
        "name":{"enum":["null","boolean","integer","number","string","array","object"]},
        "list":{"type":"array","items":{"$ref":"#"}},
        "map":{"type":"object","additionalProperties":{"$ref":"#"}}}
        """;

    /// <param name="path">The path of the address, followed by its fragment.</param>
    public static JsonMap StandIn(string path, WorkLimit limit) => (JsonMap)limit.ParseJson(Encoding.UTF8.GetBytes(
        path switch
        {
            "/draft-04/schema" or "/draft-06/schema" or "/draft-07/schema" =>
                CommonRules.Replace("DEFINITIONS", "definitions"),
            "/draft/2019-09/schema" or "/draft/2020-12/schema" => CommonRules.Replace("DEFINITIONS", "$defs"),
            _ => Anything,
        }))!;
}
