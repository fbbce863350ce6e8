using KRaftSharp.Schemas.Text;
using static KRaftSharp.Tests.Unit.Registry.MemoryRegistry;

namespace KRaftSharp.Tests.Unit.Registry;

/// <summary>Cases in which Confluent's registry surprises: one that is followed here, and one that is not.</summary>
public sealed class ConfluentDifferenceTests
{
    private const string Protobuf = "'schemaType':'PROTOBUF'";

    [Theory]
    [InlineData("0")]
    [InlineData("-1")]
    [InlineData("19000")]
    [InlineData("536870912")]
    public async Task MovedTopic_WithAFieldNumberThatProtocRejects_IsServedAndCanEvolve(string number)
    {
        string text = $"syntax = \"proto3\";\n\nmessage M {{\n  bool odd = {number};\n  bool usual = 1;\n}}\n";
        MemoryRegistry registry = new(
        [
            Record(
                """{"keytype":"SCHEMA","subject":"s","version":1,"magic":1}""",
                $$"""{"id":7,"schemaType":"PROTOBUF","schema":{{JsonText.Print(text)}}}"""),
        ]);

        await registry.ExpectAsync("'id':7", "POST /subjects/s", Body(text, Protobuf));
        await registry.ExpectAsync("'schema':'Cg", "GET /schemas/ids/7?format=serialized");
        await registry.ExpectAsync("'version':2", "POST /subjects/s/versions", Body(text + "message N {}", Protobuf));
        Assert.Empty(registry.Skipped);
    }

    [Fact]
    public async Task Guid_WithQualifiedReferences_StillFindsTheSchema()
    {
        const string Uses = Protobuf + ",'references':[{'name':'a.proto','subject':'a','version':1}]";
        MemoryRegistry registry = new();
        await registry.ExpectAsync("'id':1", "POST /subjects/:.c:a/versions", Body("message A {}", Protobuf));
        await registry.ExpectAsync("'id':2", "POST /subjects/:.c:b/versions", Body("import 'a.proto';", Uses));

        string found =
            await registry.ExpectAsync("'subject':':.c:a'", "GET /subjects/:.c:b/versions/1?referenceFormat=qualified");

        await registry.ExpectAsync("a.proto", $"GET /schemas/guids/{found.Split("'guid':'")[1].Split('\'')[0]}");
    }
}
