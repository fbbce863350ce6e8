using System.Text;
using KRaftSharp.Registry;
using static KRaftSharp.Tests.Unit.Registry.MemoryRegistry;

namespace KRaftSharp.Tests.Unit.Registry;

/// <summary>The rules that the recorded cases do not cover.</summary>
public sealed class RegistryRulesTests
{
    private const string Register = "POST /subjects/s/versions";
    private const string Point = "{'type':'record','name':'P','fields':[{'name':'x','type':'int'}]}";

    private readonly MemoryRegistry _registry = new(keepsRuleSets: true);

    [Fact]
    public async Task LogUnavailable_KnownSchemasStayReadable_AndNothingElseIsGuessed()
    {
        await _registry.ExpectAsync("'id':1", Register, Body("'int'"));
        _registry.IsDown = true;

        await _registry.ExpectAsync("50002", "GET /schemas/ids/2");
        await _registry.ExpectAsync("no leader", Register, Body("'long'"));
        await _registry.ExpectAsync("'int'", "GET /schemas/ids/1");
        await _registry.ExpectAsync("'id':1", Register, Body("'int'"));
    }

    [Fact]
    public async Task HighestId_DeletedPermanentlyAndCompacted_IsNotUsedAgain()
    {
        await _registry.ExpectAsync("'id':1", Register, Body("'int'"));
        await _registry.ExpectAsync("[1]", "DELETE /subjects/s");
        await _registry.ExpectAsync("[1]", "DELETE /subjects/s?permanent=true");

        MemoryRegistry restarted = new(RecordedCaseTests.Compacted(_registry.Records));
        await restarted.ExpectAsync("FULL", "PUT /config", "{'compatibility':'FULL'}");
        restarted = new(RecordedCaseTests.Compacted(restarted.Records));
        await restarted.ExpectAsync("'id':2", Register, Body("'long'"));
    }

    [Fact]
    public async Task Topic_WithUnreadableAndOldRecords_OpensAndReportsTheSkipped()
    {
        MemoryRegistry registry = new(
        [
            Record("text", "text"), Record("""{"keytype":"SCHEMA","subject":"s","version":2}""", "{}"),
            Record("""{"subject":"s","version":1,"magic":0,"keytype":"SCHEMA"}""", """{"id":7,"schema":"\"int\""}"""),
        ]);

        await registry.ExpectAsync("'schemaType':'AVRO'", "GET /schemas/ids/7");
        Assert.Equal([0, 1], registry.Skipped);
    }

    [Fact]
    public async Task Topic_WithUnknownNamesAndFields_KeepsThem()
    {
        MemoryRegistry registry = new(
        [
            Record("""{"keytype":"CONFIG","subject":"s"}""", """{"compatibilityLevel":"ODD"}"""),
            Record("""{"keytype":"MODE","subject":"s"}""", """{"mode":"ODD"}"""),
            Record("""{"keytype":"SCHEMA","subject":"x","version":1}""", """{"id":1,"schemaType":"XML"}"""),
            Record("""{"keytype":"ASSOC"}""", """{"subject":"s","lifecycle":"ODD","more":[1]}"""),
        ]);

        await registry.ExpectAsync("'mode':'ODD'", "GET /mode/s");
        await registry.ExpectAsync("'more':[1]", "GET /associations/subjects/s?lifecycle=ODD");
        await registry.ExpectAsync("'id':2", Register, Body("'int'"));
        await registry.ExpectAsync("compatibility: 'ODD'", Register, Body("'long'"));
        await registry.ExpectAsync("1", "DELETE /subjects/x/versions/1");
        await registry.ExpectAsync("'schemaType':'XML'", "GET /subjects/x/versions/1?deleted=true");
    }

    [Fact]
    public async Task RuleSets_Enabled_AreCheckedStoredInheritedAndEdited()
    {
        const string Rule = "{'name':'r','kind':'CONDITION','mode':'WRITE','type':'CEL','expr':'a','disabled':false}";
        await _registry.ExpectAsync("42210", Register, Body("'int'", $"'ruleSet':{{'domainRules':[{Rule},{Rule}]}}"));
        await _registry.ExpectAsync(Rule, Register, Body("'int'", $"'ruleSet':{{'domainRules':[{Rule}]}}"));
        await _registry.ExpectAsync(Rule, Register, Body("'long'"));
        await _registry.ExpectAsync("'ruleSet':{}", Register + "/2/tags", "{'rulesToRemove':['r']}");

        await new MemoryRegistry(_registry.Records).ExpectAsync(Rule, "GET /schemas?ruleType=CEL");
    }

    [Fact]
    public async Task Avro_ReferencesEmbeddedOrPropertiesReordered_IsTheSameVersion()
    {
        const string Uses = "'references':[{'name':'P','subject':'p','version':1}]";
        await _registry.ExpectAsync("'id':1", "POST /subjects/p/versions", Body(Point));
        await _registry.ExpectAsync("'id':2", Register, Body("{'type':'array','items':'P','a':1,'b':2}", Uses));

        await _registry.ExpectAsync("'id':2", Register, Body("{'type':'array','items':'P','b':2,'a':1}", Uses));
        await _registry.ExpectAsync("'id':2", Register, Body($"{{'type':'array','items':{Point},'a':1,'b':2}}"));
        await _registry.ExpectAsync("'id':3", Register, Body("{'type':'array','items':'P','a':2,'b':1}", Uses));
    }

    [Fact]
    public async Task Avro_TypeFromInsideAReference_IsEmbeddedAndReadsBack()
    {
        const string Uses = "'references':[{'name':'L','subject':'l','version':1}]";
        await _registry.ExpectAsync("'id':1", "POST /subjects/l/versions", Body(
            $"{{'type':'record','name':'L','fields':[{{'name':'p','type':{Point}}}]}}"));

        await _registry.ExpectAsync($"'schema':'['L',{Point}]'", Register, Body("['L','P']", Uses));
        await _registry.ExpectAsync("'id':2", Register, Body($"['L',{Point}]", Uses));
        await _registry.ExpectAsync("'id':3", Register, Body("['L','P','int']", Uses));
    }

    [Fact]
    public async Task Mode_DeletedRecursivelyInAContextWithoutOne_LeavesItsSubjectsNone()
    {
        await _registry.ExpectAsync("READONLY", "PUT /mode/:.c:s", "{'mode':'READONLY'}");

        await _registry.ExpectAsync("40401", "DELETE /mode/:.c:");
        await _registry.ExpectAsync("{}", "DELETE /mode/:.c:?recursive=true");
        await _registry.ExpectAsync("40409", "GET /mode/:.c:s");
    }

    [Fact]
    public async Task Mode_Forward_IsOnlyForAllContexts()
    {
        await _registry.ExpectAsync("42204", "PUT /mode", "{'mode':'FORWARD'}");
        await _registry.ExpectAsync("'mode':'FORWARD'", "PUT /mode/:.__GLOBAL:", "{'mode':'FORWARD'}");
    }

    [Fact]
    public async Task LookUp_JsonWithKeysInAnotherOrder_NeedsNormalize()
    {
        string body = Body("{'type':'string','title':'t'}", "'schemaType':'JSON'");
        await _registry.ExpectAsync("'id':1", Register + "?normalize=true", body);

        await _registry.ExpectAsync("40403", "POST /subjects/s", body);
        await _registry.ExpectAsync("'id':1", "POST /subjects/s?normalize=true", body);
    }

    [Fact]
    public async Task Register_OldSchemaWithAVersion_IsANewVersionOrRejected()
    {
        await _registry.ExpectAsync("'id':1", Register, Body("'string'"));
        await _registry.ExpectAsync("'id':2", Register, Body("'bytes'"));

        await _registry.ExpectAsync("not one more", Register, Body("'string'", "'version':1"));
        await _registry.ExpectAsync("'confluent:version':'3'", Register, Body("'string'", "'version':-1"));
        await _registry.ExpectAsync("3", "DELETE /subjects/s/versions/3");
        await _registry.ExpectAsync("'id':2", "GET /subjects/s/versions/latest?deleted=true");
    }

    [Fact]
    public async Task Metadata_WithDefaultsAndOverrides_IsMerged()
    {
        await _registry.ExpectAsync("override", "PUT /config",
            "{'defaultMetadata':{'properties':{'a':'d','b':'d'}},'overrideMetadata':{'properties':{'c':'o'}}}");
        string body = Body("'int'", "'metadata':{'properties':{'c':'own','b':'own'}}");

        await _registry.ExpectAsync("{'a':'d','b':'own','c':'o'}", Register, body);
        await _registry.ExpectAsync("'version':1", Register, body);
    }

    [Theory]
    [InlineData("AVRO", Point, "P.x")]
    [InlineData("JSON", "{'properties':{'x':{}}}", "object.x")]
    [InlineData("PROTOBUF", "message P { optional int32 x = 1; }", "P.x")]
    public async Task Tags_Added_AreFoundAndPropagated(string type, string schema, string path)
    {
        string tags = $"[{{'schemaEntity':{{'entityPath':'{path}','entityType':'sr_field'}},'tags':['A','B']}}]";
        await _registry.ExpectAsync(
            "'id':1", Register, Body(schema, $"'schemaType':'{type}','schemaTagsToAdd':{tags}"));

        await _registry.ExpectAsync(tags, "GET /schemas/ids/1?findTags=A");
        await _registry.ExpectAsync(
            "'id':1", Register, Body(schema, $"'schemaType':'{type}','propagateSchemaTags':true"));
    }

    [Fact]
    public async Task Decoder_RecordedPayloads_GiveTheirValues()
    {
        await _registry.ExpectAsync("IMPORT", "PUT /mode", "{'mode':'IMPORT'}");
        foreach (var one in RecordedCase.Read("payloads"))
        {
            await _registry.ExpectAsync(
                $"{one["guid"]}", Register, Body($"{one["schema"]}", $"'schemaType':'{one["type"]}','id':{one["id"]}"));
            RecordDecoder decoder = await _registry.Node.CreateDecoderAsync();
            byte[] header = Convert.FromHexString($"{one["headers"]!.AsObject().FirstOrDefault().Value}");
            byte[] data = Convert.FromHexString($"{one["payload"]}");

            Assert.Equal(
                one["value"]!.ToJsonString(), Encoding.UTF8.GetString(decoder.Decode("t", false, data, header)!.Json));
            Assert.Null(decoder.Decode("t", false, data.AsSpan(..^1), header));
        }
    }
}
