using System.Text;
using System.Text.Json.Nodes;
using KRaftSharp.Client.Producer;
using KRaftSharp.Client.SchemaRegistry;
using KRaftSharp.Tests.Integration.Tool;

namespace KRaftSharp.Tests.Integration.Records;

/// <summary>Writes, deletions and reads of records whose topics have schemas.</summary>
[Collection(nameof(RecordsGroup))]
public sealed class SchemaRecordTests(RecordsNode node)
{
    private const string Id = "{'type':'record','name':'R','fields':[{'name':'id','type':'int'}]}";
    private const string IdAsText =
        @"'{\'type\':\'record\',\'name\':\'R\',\'fields\':[{\'name\':\'id\',\'type\':\'int\'}]}'";

    [Theory]
    [InlineData("'schema_id':ID", null)]
    [InlineData("'schema_version':1", null)]
    [InlineData("'subject':'R'", null)]
    [InlineData("'schema_id':ID,'subject':'','schema_version':0,'schema':'','protobuf_message':''", null)]
    [InlineData("'schema_id':0,'subject':'R','subject_name_strategy':''", null)]
    [InlineData("'subject_name_strategy':'TOPIC_NAME'", null)]
    [InlineData("'type':'AVRO','schema_id':ID,'subject':'named-value','schema_version':1", null)]
    [InlineData("'type':'AVRO','schema':" + IdAsText, null)]
    [InlineData("'type':'AVRO','subject_name_strategy':'RECORD_NAME','schema':" + IdAsText, null)]
    [InlineData("'schema_id':ID,'subject':'other'", "is no version of subject")]
    [InlineData("'schema_id':ID,'protobuf_message':'M'", "not Protobuf")]
    [InlineData("'schema_version':2", "has no version 2")]
    [InlineData("'subject':'other'", "no subject")]
    [InlineData("'subject_name_strategy':'TOPIC_RECORD_NAME'", "needs the subject")]
    [InlineData("'subject_name_strategy':'topic'", "must be TOPIC_NAME")]
    [InlineData(@"'type':'AVRO','schema':'\'int\''", "register it first")]
    [InlineData("'type':'AVRO','schema':'{'", "Invalid schema")]
    [InlineData("'type':'PROTOBUF','schema_id':ID", "has the type AVRO")]
    [InlineData("'type':'JSON','schema_id':ID", "Leave out the type")]
    public async Task Post_ThatNamesASchema_IsEncodedByItOrRefused(string naming, string? refusal)
    {
        int id = (await node.RegisterAsync("named-value", SchemaType.Avro, Id)).Id;
        await node.RegisterAsync("R", SchemaType.Avro, Id);
        await node.DoAsync("topics create named --if-not-exists");
        int before = (await node.SearchAsync("named")).Hits.Length;

        string body = $"{{'value':{{{naming.Replace(":ID", $":{id}")},'data':{{'id':7}}}}}}".Replace('\'', '"');
        string result = (await node.SendAsync("POST ~/topics/named/records", body)).Body;

        Assert.Contains(refusal ?? $"\"schema_id\":{id}", result);
        Assert.Equal(
            refusal is null ? [Convert.ToBase64String([0, 0, 0, 0, (byte)id, 14])] : [],
            (await node.SearchAsync("named")).Hits[before..].Select(hit => $"{hit["value"]!["base64"]}"));
    }

    [Fact]
    public async Task Record_WithItsSchemaInAHeader_IsEncodedFoundSentAgainAndDeleted()
    {
        Guid guid = (await node.RegisterAsync("header-key", SchemaType.Avro, Id)).Guid!.Value;
        string header = Convert.ToBase64String([1, .. guid.ToByteArray(bigEndian: true)]);
        await node.DoAsync("topics create header -c cleanup.policy=compact");

        await node.SendAsync(
            "POST ~/topics/header/records",
            $$"""{"headers":[{"name":"__key_schema_id","value":"{{header}}"}],"""
            + """ "key":{"data":{"id":7}},"value":{"data":1}}""");
        string line = (await node.DoAsync("search header -f json")).Output;
        await node.DoAsync("produce header -f json", line + line.Replace(@"\""id\"":7", @"\""id\"":8"));
        await node.DoAsync("""produce header --key {"id":7} --tombstone""");

        Assert.Equal([[14], [14], [16], [14]], (await node.StoredAsync("header")).Select(one => one.Key));
        Assert.Null((await node.SearchAsync("header", """key={"id":7}""")).Hits[2]["value"]);
    }

    [Fact]
    public async Task Post_WithAnUnknownSchemaInAHeader_IsStoredWithAWarning()
    {
        await node.DoAsync("topics create foreign-header");

        var posted = await node.SendAsync(
            "POST ~/topics/foreign-header/records",
            """{"headers":[{"name":"__value_schema_id","value":"AAAAf/8="}],"value":{"data":{"id":7}}}""");

        Assert.All([posted.Body, posted.Warnings], text => Assert.Contains("is stored as plain JSON", text));
    }

    [Fact]
    public async Task Search_KeysOfEightBytes_AreToldApartByTheRegistry()
    {
        int id = (await node.RegisterAsync("eight-key", SchemaType.Avro, "'int'")).Id;
        await node.DoAsync("produce eight -f hex -k =", "0000019b8d000000=78");
        await node.DoAsync("produce eight -f hex -k =", $"00000000{id:x2}f2c001=79");

        ToolRun run = await node.DoAsync("search eight --key 12345");

        Assert.Equal(("y\n", ""), (run.Output, run.Error));
    }

    [Theory]
    [InlineData("all", "", 4)]
    [InlineData("one", " --partition 1", 3)]
    public async Task Tombstone_KeyAsShown_DeletesEachStoredFormOfIt(string topic, string option, int tombstones)
    {
        byte first = (byte)(await node.RegisterAsync($"{topic}-key", SchemaType.Avro, Id)).Id;
        byte second = (byte)(await node.RegisterAsync($"{topic}-key", SchemaType.Avro, Id[..^1] + ",'doc':'2'}")).Id;
        await node.DoAsync($"topics create {topic} -p 2 -c cleanup.policy=compact");
        (int Partition, byte[] Key)[] keys =
        [
            (1, [.. """{"id":7}"""u8]), (1, [0, 0, 0, 0, first, 14]), (1, [0, 0, 0, 0, second, 14]),
            (0, [0, 0, 0, 0, first, 14]), (1, [0, 0, 0, 0, first, 16]),
        ];
        await node.ProduceAsync([.. keys.Select(
            one => new ProducerRecord { Topic = topic, Partition = one.Partition, Key = one.Key, Value = one.Key })]);

        ToolRun deleted = await node.DoAsync($$"""produce {{topic}} --key {"id":7} --tombstone{{option}}""");

        Assert.DoesNotContain("warning", deleted.Error);
        Assert.Equal(
            keys[..tombstones].Select(one => $"{one.Partition} {Convert.ToBase64String(one.Key)}").Order(),
            (await node.SearchAsync(topic)).Hits.Where(hit => hit["value"] is null).Select(hit => $"{hit["partition"]} "
                + (hit["key"]!["base64"] ?? Convert.ToBase64String(Encoding.UTF8.GetBytes($"{hit["key"]!["text"]}"))))
                .Order());
        Assert.Contains("keys have a schema", (await node.RunAsync($"produce {topic} --key 7 --tombstone")).Error);
    }

    [Fact]
    public async Task Tombstone_KeysOfTwoTypesThatLookAlike_DeletesOnlyOneThatIsNamedExactly()
    {
        byte one = (byte)(await node.RegisterAsync("types-R", SchemaType.Avro, Id)).Id;
        byte other = (byte)(await node.RegisterAsync("types-key", SchemaType.Avro, Id.Replace("'R'", "'S'"))).Id;
        await node.DoAsync("produce types -f hex -k =", $"00000000{one:x2}0e=01\n00000000{other:x2}0e=02\n");

        ToolRun refused = await node.RunAsync("""produce types --key {"id":7} --tombstone""");
        await node.DoAsync("""produce types --key {"id":7} --key-format schema --tombstone""");

        Assert.Contains($"R 00000000{one:x2}0e, S 00000000{other:x2}0e", refused.Error);
        Assert.Equal(other, Assert.Single(await node.StoredAsync("types"), record => record.Value is null).Key![4]);
    }

    [Fact]
    public async Task Produce_KeysOfATopicWithAKeySubject_AreEncodedOrWarnedOf()
    {
        byte id = (byte)(await node.RegisterAsync("keyed-key", SchemaType.Avro, "'string'")).Id;
        await node.RegisterAsync("keyed-value", SchemaType.Avro, Id);

        await node.DoAsync("produce keyed -f avro -k =", "a={\"id\":1}\n\"b\"={\"id\":2}\n");
        ToolRun text = await node.DoAsync(
            "produce keyed -f avro --key c --key-format string --timeout-ms 30s", """{"id":3}""");
        ToolRun idle = await node.DoAsync("produce keyed --key a --tombstone");

        Assert.Equal(
            [[0, 0, 0, 0, id, 2, 97], [0, 0, 0, 0, id, 2, 98], [99], [0, 0, 0, 0, id, 2, 97]],
            (await node.StoredAsync("keyed")).Select(one => one.Key));
        Assert.Contains("The key has no schema", text.Error);
        Assert.Contains("is not compacted", idle.Error);
    }

    [Fact]
    public async Task PlainValue_InATopicWithASubject_IsWarnedOfAndCanBeSkipped()
    {
        await node.RegisterAsync("mixed-value", SchemaType.Avro, Id);
        await node.DoAsync("topics create mixed unmixed");

        await node.DoAsync("produce mixed -f avro", """{"id":1}""");
        Assert.Contains(
            "subject 'mixed-value'", (await node.DoAsync("produce mixed -f string --timeout-ms 30s", "plain")).Error);
        var posted = await node.SendAsync("POST ~/topics/mixed/records", """{"value":{"data":{"id":0}}}""");
        await node.DoAsync("produce mixed -f hex", "0000007fff02");
        await node.DoAsync("produce mixed -f avro", """{"id":2}""");

        Assert.Equal("", (await node.DoAsync("produce unmixed -q", "plain")).Error);
        Assert.All([posted.Body, posted.Warnings], text => Assert.Contains("has no schema", text));
        ToolRun stopped = await node.RunAsync("consume mixed -f avro --from-beginning -e");
        Assert.Equal((2, "{\"id\":1}\n"), (stopped.Code, stopped.Output));
        Assert.Contains("--skip-message-on-error", stopped.Error);
        ToolRun skipped = await node.RunAsync("consume mixed -f avro --from-beginning -e --skip-message-on-error");
        Assert.Equal((1, "{\"id\":1}\n{\"id\":2}\n"), (skipped.Code, skipped.Output));
        Assert.Matches("(?s)offset 1.*offset 2.*offset 3: the registry has no schema 32767", skipped.Error);
        ToolRun seen = await node.RunAsync("consume mixed --from-beginning -e", onTerminal: true);
        Assert.EndsWith("{\"id\":2}\n", seen.Output);
        Assert.Contains("offset 1 has no schema", seen.Error);
        Assert.Contains("only as bytes, as at offset 3", (await node.DoAsync("search mixed 5")).Error);
    }

    [Theory]
    [InlineData("unreached")]
    [InlineData("unreached-copy")]
    public async Task DecodedLine_WithoutAReachableRegistry_IsSentAsPlainJsonWithAWarning(string target)
    {
        await node.RegisterAsync("unreached-value", SchemaType.Avro, Id);
        await node.DoAsync("produce unreached -f avro", """{"id":1}""");
        string line = (await node.DoAsync("consume unreached --from-beginning -n 1 --decode -f json")).Output;

        // The admin endpoint has no registry at this path.
        ToolRun run = await node.DoAsync(
            $"produce {target} -f json --value-format string --registry {node.AdminAddress}none", line);

        Assert.Contains("warning: decoded values are sent as plain JSON", run.Error);
        Assert.Equal("""{"id":1}""", Encoding.UTF8.GetString((await node.StoredAsync(target))[^1].Value!));
    }

    [Fact]
    public async Task ShownLine_WhoseSchemaIsAnotherHere_IsRefusedOnlyForATopicWithASubject()
    {
        await node.RegisterAsync("origin-value", SchemaType.Avro, Id);
        await node.DoAsync("produce origin -f avro", """{"id":1}""");
        string line = (await node.DoAsync("consume origin --from-beginning -e --decode -f json")).Output;
        JsonNode foreign = JsonNode.Parse(line)!;
        foreign["valueStored"]!["schemaGuid"] = Guid.Empty;

        ToolRun refused = await node.RunAsync("produce origin -f json", foreign.ToJsonString());
        ToolRun plain = await node.DoAsync("produce free -f json", foreign.ToJsonString());
        await node.DoAsync("produce free -f json", line);
        string hit = (await node.DoAsync("search origin -f json")).Output;
        await node.DoAsync("produce free -f json --as-shown", hit);

        Assert.True(refused.Code == 2 && refused.Error.Contains("is another schema"), $"{refused.Error}");
        Assert.Contains("sent as plain JSON", plain.Error);
        Assert.Contains("--as-shown", (await node.DoAsync("produce kept -f json", hit)).Error);
        Assert.All(await node.StoredAsync("free"), one => Assert.Equal("""{"id":1}"""u8, one.Value!));
        Assert.Equal(2, (await node.RunAsync("produce origin -f json", line.Replace(@"\""id\""", @"\""di\"""))).Code);
        Assert.Equal(
            (await node.DoAsync("consume origin --from-beginning -e -f hex")).Output,
            (await node.DoAsync("search origin -f hex")).Output);
    }

    [Fact]
    public async Task Protobuf_Defaults_AreShownInAPipeToo_AndThatFormIsFound()
    {
        byte id = (byte)(await node.RegisterAsync(
            "short-value", SchemaType.Protobuf, "syntax = 'proto3'; message M { int32 id = 1; bool paid = 2; }")).Id;
        byte[] bytes = [0, 0, 0, 0, id, 0, 8, 1];
        await node.ProduceAsync(new ProducerRecord { Topic = "short", Key = bytes, Value = bytes });

        Assert.Equal("{\"id\":1,\"paid\":false}\n", (await node.DoAsync("consume short -f protobuf -o 0 -e")).Output);
        Assert.Contains("\"paid\":false", (await node.RunAsync("consume short -o 0 -e", onTerminal: true)).Output);
        Assert.Single((await node.SearchAsync("short", """key={"id":1,"paid":false}&where=paid=false""")).Hits);
    }

    [Theory]
    [InlineData("consume", "csv", 2)]
    [InlineData("search", "jsonl", 2)]
    [InlineData("consume", "JSON", 0)]
    [InlineData("consume", @"\n", 0)]
    public async Task Format_AWordThatIsNone_IsRefusedBeforeAnyRead(string command, string format, int code)
    {
        await node.DoAsync("produce words", "1");

        ToolRun run = await node.RunAsync($"{command} words -f {format}{(command == "consume" ? " -o 0 -e" : "")}");

        Assert.Equal((code, code == 0), (run.Code, run.Output.EndsWith('\n')));
    }

    [Fact]
    public async Task Check_WithNothingToCompare_PassesAndSaysSo()
    {
        string file = Path.GetTempFileName();
        await File.WriteAllTextAsync(file, "\"int\"");
        await node.RegisterAsync("checked-value", SchemaType.Avro, "'int'");

        ToolRun compared = await node.DoAsync($"schemas check checked-value {file} -f avro");
        ToolRun mistyped = await node.DoAsync($"schemas check checked {file} -f avro");
        await node.Registry.SetCompatibilityAsync("checked-value", "NONE");
        ToolRun off = await node.DoAsync($"schemas check checked-value {file} -f avro");
        File.Delete(file);

        Assert.Equal("", compared.Error);
        Assert.Matches("Nothing was compared.*Did you mean 'checked-value'", mistyped.Error);
        Assert.Contains("is NONE", off.Error);
        Assert.Contains("Nothing was compared", (await node.SendAsync(
            "POST /v1/schema-registry/compatibility/subjects/checked/versions", """{"schema":"\"int\""}""")).Warnings);
    }
}
