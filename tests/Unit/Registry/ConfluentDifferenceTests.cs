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

    [Fact]
    public async Task Register_ReferencesThatAreNotNamedByTheirPath_GiveTheirTypes()
    {
        MemoryRegistry registry = new();
        await registry.ExpectAsync("'id':1", "POST /subjects/a/versions", Body("message A {}", Protobuf));
        await registry.ExpectAsync("'id':2", "POST /subjects/avro/versions", Body("'int'"));

        await RegisterAsync("'id':3", "b", "import 'a.proto'; message B { optional A a = 1; }", uses: "a");
        await RegisterAsync("'id':4", "c", "import 'b.proto'; message C { optional B b = 1; }", uses: "b");
        await RegisterAsync("'id':5", "d", "message D {}", uses: "avro");
        await RegisterAsync("the type B is not defined", "e", "message E { optional B b = 1; }", uses: "a");

        Task RegisterAsync(string part, string subject, string text, string uses) => registry.ExpectAsync(
            part, $"POST /subjects/{subject}/versions",
            Body(text, $"{Protobuf},'references':[{{'name':'shop.{uses}','subject':'{uses}','version':1}}]"));
    }

    [Fact]
    public async Task Import_TextThatOnlyAnotherRegistryCanParse_IsStoredByForceAndFoundAgain()
    {
        const string Text = "{'$ref':'https://schemas.invalid/order'}", Json = "'schemaType':'JSON'";
        MemoryRegistry registry = new();
        await registry.ExpectAsync("42201", "POST /subjects/s/versions?force=true", Body(Text, Json));
        await registry.ExpectAsync("IMPORT", "PUT /mode/s", "{'mode':'IMPORT'}");
        await registry.ExpectAsync("42201", "POST /subjects/s/versions", Body(Text, Json + ",'id':7"));

        await registry.ExpectAsync("'id':7", "POST /subjects/s/versions?force=true", Body(Text, Json + ",'id':7"));
        await registry.ExpectAsync("IMPORT", "DELETE /mode/s");

        await registry.ExpectAsync("'id':7", "POST /subjects/s", Body(Text, Json));
        await registry.ExpectAsync("'id':7", "POST /subjects/s/versions", Body(Text, Json));
        await registry.ExpectAsync("42201", "POST /subjects/other/versions", Body(Text, Json));
    }
}
