using System.Buffers;
using KRaftSharp.Schemas;
using KRaftSharp.Schemas.Core;
using KRaftSharp.Schemas.Text;

namespace KRaftSharp.Tests.Unit.Schemas;

/// <summary>Schemas that use most features of their language, each with a valid value.</summary>
internal static class SampleSchemas
{
    public static Dictionary<string, (string Schema, string Value)> ByType { get; } = new()
    {
        ["AVRO"] = (
            """
            {"type":"record","name":"a.R","aliases":["Q"],"fields":[{"name":"n","type":"long","default":1},
            {"name":"e","type":{"type":"enum","name":"E","symbols":["A","B"],"default":"A"}},
            {"name":"d","type":{"type":"fixed","name":"F","size":4,"logicalType":"decimal","precision":9,"scale":2}},
            {"name":"m","type":{"type":"map","values":{"type":"array","items":["float","bytes","boolean","E"]}}},
            {"name":"r","type":["null","R"],"default":null,"order":"ignore"}]}
            """,
            """{"n":-9007199254740993,"e":"B","d":-12.50,"m":{"é":[0.1,{"bytes":"ÿ"},true]},"r":null}"""),
        ["JSON"] = (
            """
            {"$schema":"https://json-schema.org/draft/2020-12/schema","$id":"urn:a","type":"object","required":["n"],
            "properties":{"n":{"type":"number","multipleOf":0.1,"exclusiveMinimum":0},"s":{"$ref":"#/$defs/s"},
            "t":{"prefixItems":[{"const":1},{"not":{"enum":[2]}}],"items":false,"uniqueItems":true},"r":{"$ref":"#"}},
            "patternProperties":{"^x":{"oneOf":[{"type":["null","boolean"]},{"if":{},"then":false}]}},
            "additionalProperties":false,"dependentRequired":{"s":["t"]},"$defs":{"s":{"pattern":"^\\p{Alpha}+$"}}}
            """,
            """{"n":0.3,"s":"ab","t":[1,3],"r":{"n":1},"x1":null}"""),
        ["PROTOBUF"] = (
            """
            syntax = "proto2"; package a.b; import "google/protobuf/descriptor.proto"; option java_package = "x\n";
            message M { reserved 20 to 22, 30; reserved "z"; extensions 100 to max;
              required sint64 n = 1 [default = -1];
              repeated fixed32 p = 2 [packed = true, (o).n = 3]; map<int32, E> m = 3; /* note */
              oneof c { bytes b = 4; M r = 5; } optional group G = 6 { optional double d = 1; }
              enum E { A = 0; B = 1; } }
            extend google.protobuf.FieldOptions { optional M o = 5000; }
            service S { rpc Do (M) returns (stream M) { option deprecated = true; } }
            """,
            """{"n":"-5","p":[1,4000000000],"m":{"7":"B"},"r":{"n":"1","b":"AQI="},"g":{"d":1.5}}"""),
    };

    public static TheoryData<string> Types => [.. ByType.Keys];

    /// <summary>Parses a schema that uses ' for quotes.</summary>
    public static ParsedSchema Parse(string type, string text) =>
        SchemaLanguages.Parse(type, text.Replace('\'', '"'), [], isStrict: true);

    public static byte[] Encode(ParsedSchema schema, string json)
    {
        ArrayBufferWriter<byte> output = new();
        schema.Encode(JsonInput.ToUtf8(json), [0], output);
        return output.WrittenSpan.ToArray();
    }
}
