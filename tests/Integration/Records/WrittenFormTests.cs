using System.Text;
using System.Text.Json.Nodes;
using KRaftSharp.Client.SchemaRegistry;
using KRaftSharp.Protocol;
using KRaftSharp.Tests.Integration.Tool;

namespace KRaftSharp.Tests.Integration.Records;

/// <summary>The CLI and HTTP write the form that a topic holds, or say that they do not.</summary>
[Collection(nameof(RecordsGroup))]
public sealed class WrittenFormTests(RecordsNode node)
{
    private const string Avro = RecordsNode.FirstAvro;
    private const string Patient = " -q --timeout-ms 30s";
    private const string One = """{"id":1}""";

    [Theory]
    [InlineData("json-schema", "string", "JSON", "schema", "has no schema, but the newest value")]
    [InlineData("string", "json-schema", "JSONSCHEMA", "text", "begins with a schema id, but the newest value")]
    public async Task Value_InAnotherFormThanTheNewest_IsWarnedOfAtEveryDoor(
        string held, string other, string otherType, string advised, string warning)
    {
        string topic = $"holds-{held}";
        await node.DoAsync($"topics create {topic} -c kraftsharp.schema.validation=report");
        await node.RegisterAsync($"{topic}-value", SchemaType.Json, "{}");
        Assert.Equal("", (await node.DoAsync($"produce {topic} -f {held}{Patient}", One)).Error);

        var forms = await node.SendAsync($"GET /v1/topics/{topic}/forms");
        var posted = await node.SendAsync(
            $"POST ~/topics/{topic}/records?dry_run=true", $$$"""{"value":{"type":"{{{otherType}}}","data":1}}""");
        ToolRun run = await node.DoAsync($"produce {topic} -f {other}{Patient}", One);

        Assert.Equal(advised, $"{JsonNode.Parse(forms.Body)!["value"]!["form"]}");
        Assert.All([run.Error, posted.Warnings], text => Assert.Contains(warning, text));
    }

    [Fact]
    public async Task Text_WithoutAFormatForATopicThatDemandsIds_IsEncoded()
    {
        byte key = (byte)(await node.RegisterAsync("demands-key", SchemaType.Avro, "'string'")).Id;
        byte value = (byte)(await node.RegisterAsync("demands-value", SchemaType.Avro, Avro)).Id;
        await node.DoAsync("topics create demands -c confluent.key.schema.validation=true "
            + "-c confluent.value.schema.validation=true");
        (byte[] Key, byte[] Value) encoded = ([0, 0, 0, 0, key, 2, 97], [0, 0, 0, 0, value, 2]);

        await node.DoAsync("produce demands --key a", One);
        await node.SendAsync("POST ~/topics/demands/records", """{"key":{"data":"a"},"value":{"data":{"id":1}}}""");
        await node.DoAsync($"produce demands --key a -H __value_schema_id=\0\0\0\0{(char)value}", "x");
        ToolRun textValue = await node.RunAsync("produce demands --key a -f string", One);
        ToolRun textKey = await node.RunAsync("produce demands --key a --key-format string", One);
        ToolRun unfit = await node.RunAsync("produce demands --key a", "no JSON");
        ToolRun unfitByChoice = await node.RunAsync("produce demands --key a -f avro", "no JSON");

        var stored = await node.StoredAsync("demands");
        Assert.Equal([encoded.Key, encoded.Key, encoded.Key], stored.Select(one => one.Key));
        Assert.Equal([encoded.Value, encoded.Value, [120]], stored.Select(one => one.Value));
        Assert.Equal((1, 1, 1, 2), (textValue.Code, textKey.Code, unfit.Code, unfitByChoice.Code));
        Assert.Contains("line 1: invalid JSON", unfit.Error);
    }

    [Fact]
    public async Task Tombstone_ForATopicThatDemandsIds_HasItsKeyEncodedOnlyOnRequestAndElseAWarning()
    {
        byte id = (byte)(await node.RegisterAsync("buried-key", SchemaType.Avro, Avro)).Id;
        await node.DoAsync("topics create buried -c confluent.key.schema.validation=true");
        const string Post = "POST ~/topics/buried/records";

        await node.DoAsync($"produce buried --key {One} --tombstone -p 0");
        var plain = await node.SendAsync(Post, """{"key":{"data":{"id":1}}}""");
        var encoded = await node.SendAsync(Post, """{"key":{"subject":"buried-key","data":{"id":1}}}""");

        byte[] text = """{"id":1}"""u8.ToArray();
        Assert.Equal([text, text, [0, 0, 0, 0, id, 2]], (await node.StoredAsync("buried")).Select(one => one.Key));
        Assert.Matches("The key has no schema.*To encode it by subject 'buried-key'", plain.Warnings);
        Assert.Equal("", encoded.Warnings);
    }

    [Theory]
    [InlineData("beside", "")]
    [InlineData("beside-valid", " -c confluent.key.schema.validation=true")]
    public async Task ForKey_JsonKeysWithTheirIdInAHeader_HashesTheText(string topic, string settings)
    {
        int id = (await node.RegisterAsync($"{topic}-key", SchemaType.Json, "{'type':'object'}")).Id;
        await node.DoAsync($"topics create {topic} -p 50{settings}");
        string header = Convert.ToBase64String([0, 0, 0, (byte)(id >> 8), (byte)id]);
        await node.SendAsync($"POST ~/topics/{topic}/records", $$"""
            {"headers":[{"name":"__key_schema_id","value":"{{header}}"}],"key":{"data":{{One}} },"value":{"data":1} }
            """);

        ToolRun asked = await node.DoAsync($"partitions for-key {topic} {One} --timeout-ms 30s");

        Assert.Equal($"{Murmur2.PartitionOf((await node.StoredAsync(topic))[0].Key, 50)}", asked.Rows[^2][1]);
        Assert.DoesNotContain("is encoded", asked.Error);
    }

    [Fact]
    public async Task ForKey_SubjectWithEarlierVersions_WarnsOfTheirKeys()
    {
        await node.RegisterAsync("evolved-key", SchemaType.Avro, "'int'");
        await node.RegisterAsync("evolved-key", SchemaType.Avro, "'long'");
        await node.DoAsync("topics create evolved -c confluent.key.schema.validation=true");

        ToolRun byDefault = await node.DoAsync("partitions for-key evolved 1 --timeout-ms 30s");
        ToolRun chosen = await node.DoAsync("partitions for-key evolved 1 --key-format schema --timeout-ms 30s");

        Assert.All([byDefault.Error, chosen.Error], text => Assert.Contains("earlier version", text));
    }

    [Fact]
    public async Task Protobuf_WithSeveralMessagesAndNoChoice_IsRefused()
    {
        const string Proto = RecordsNode.FirstProto;
        byte id = (byte)(await node.RegisterAsync("either-value", SchemaType.Protobuf, Proto)).Id;
        await node.RegisterAsync("either-key", SchemaType.Protobuf, Proto);
        await node.DoAsync("topics create either -c confluent.key.schema.validation=true "
            + "-c confluent.value.schema.validation=true");
        const string Post = "POST ~/topics/either/records";

        ToolRun value = await node.RunAsync("produce either --timeout-ms 30s", One);
        ToolRun key = await node.RunAsync($"produce either --key {One} --timeout-ms 30s", One);
        ToolRun asked = await node.DoAsync($"partitions for-key either {One} --timeout-ms 30s");
        var posted = await node.SendAsync(Post, """{"value":{"data":{"id":1}}}""");
        await node.DoAsync($"produce either -f protobuf --key {One}", One);
        await node.DoAsync("produce either", $"\0\0\0\0{(char)id}\0");
        await node.SendAsync(Post, """{"value":{"protobuf_message":"B","data":{"id":1}}}""");

        Assert.Equal((1, 1), (value.Code, key.Code));
        Assert.All(
            [value.Error, key.Error, asked.Error, posted.Body],
            text => Assert.Contains("several Protobuf messages (A, B)", text));
        Assert.Contains("--format protobuf --message NAME", value.Error);
        Assert.Contains("--key-format schema", key.Error);
        Assert.Equal([8, 6, 9], (await node.StoredAsync("either")).Select(one => one.Value!.Length));
    }

    [Fact]
    public async Task ForKey_EmptyTopicWithAKeySubject_HashesTheTextAsProduceDoes()
    {
        await node.RegisterAsync("unused-key", SchemaType.Avro, Avro);
        await node.DoAsync("topics create unused -p 50");

        ToolRun asked = await node.DoAsync($"partitions for-key unused {One} --timeout-ms 30s");
        await node.DoAsync($"produce unused --key {One} --key-format string", "v");

        Assert.Equal($"{Murmur2.PartitionOf((await node.StoredAsync("unused"))[0].Key, 50)}", asked.Rows[^2][1]);
        Assert.Equal("", asked.Error);
    }

    [Fact]
    public async Task ForKey_KeysWithASchema_NamesThePartitionOfProduce()
    {
        await node.RegisterAsync("placed-key", SchemaType.Avro, Avro);
        await node.DoAsync("topics create placed -p 50");
        await node.DoAsync($"produce placed --key {One} --key-format schema", "v");
        int expected = Murmur2.PartitionOf((await node.StoredAsync("placed"))[0].Key, 50);

        ToolRun byDefault = await node.DoAsync($"partitions for-key placed {One} --timeout-ms 30s");
        ToolRun chosen = await node.DoAsync($"partitions for-key placed {One} --key-format schema --timeout-ms 30s");
        ToolRun unfit = await node.DoAsync("partitions for-key placed alice --timeout-ms 30s");

        Assert.All([byDefault, chosen], run => Assert.Equal($"{expected}", run.Rows[^2][1]));
        Assert.Equal("", chosen.Error);
        Assert.Contains("The key has no schema", unfit.Error);
    }

    [Fact]
    public async Task Key_AsTextForATopicOfNumbers_IsRefused()
    {
        await node.DoAsync("produce by-long -k = --key-format long", "42=a\n50000000=b");

        ToolRun fitting = await node.DoAsync("partitions for-key by-long 42 --key-format long --timeout-ms 30s");
        ToolRun asked = await node.DoAsync("partitions for-key by-long 42 --timeout-ms 30s");
        ToolRun sent = await node.RunAsync($"produce by-long --key 42{Patient}", "c");

        Assert.Equal(("", 1), (fitting.Error, sent.Code));
        Assert.All([asked, sent], run => Assert.Contains("The key is text, but each of the 2 newest keys", run.Error));
    }

    [Fact]
    public async Task Produce_WithAnInvalidSettingOfConsumers_SendsWithoutTheLook()
    {
        string file = Path.GetTempFileName();
        await File.WriteAllTextAsync(file, "max.poll.records=many");
        await node.DoAsync("topics create unread");

        ToolRun run = await node.RunAsync($"produce unread --command-config {file}{Patient}", "a");
        File.Delete(file);

        Assert.Equal(0, run.Code);
    }

    [Fact]
    public async Task Forms_OfATopicWithSeveralTypes_ListTheirSubjects()
    {
        await node.DoAsync("topics create typed -c confluent.value.subject.name.strategy=TopicRecordNameStrategy");
        await node.RegisterAsync("typed-V", SchemaType.Avro, Avro);
        await node.RegisterAsync("typed-W", SchemaType.Avro, Avro.Replace("'V'", "'W'"));

        JsonNode forms = JsonNode.Parse((await node.SendAsync("GET /v1/topics/typed/forms")).Body)!;

        Assert.Equal("""["typed-V","typed-W"]""", forms["value"]!["subjects"]!.ToJsonString());
        Assert.Equal("[]", forms["key"]!["subjects"]!.ToJsonString());
    }

    [Theory]
    [InlineData("id", """{"id":"\u0041"}""", "A")]
    [InlineData("$.customer.id", """{"customer":{"id":1.50}}""", "1.50")]
    [InlineData("a.b", """{"a.b":{"n": 1}}""", """{"n": 1}""")]
    [InlineData("id --allow-missing-key", """{"id":null}""", null)]
    public async Task KeyField_OfJsonLines_BecomesTheKeyAndLeavesTheValue(string option, string line, string? key)
    {
        string topic = $"field-{Guid.NewGuid():n}";

        await node.DoAsync($"produce {topic} --key-field {option}", line + "\n\n");

        (byte[]? Key, byte[]? Value) stored = Assert.Single(await node.StoredAsync(topic));
        Assert.Equal(key, stored.Key is null ? null : Encoding.UTF8.GetString(stored.Key));
        Assert.Equal(line, Encoding.UTF8.GetString(stored.Value!));
    }

    [Theory]
    [InlineData("--key-field a.b", """{"a":1}""", 2, "line 1: the field 'a.b' is missing")]
    [InlineData("--key-field a", "text", 2, "line 1: invalid JSON")]
    [InlineData("--key-field a -f json", One, 2, "cannot be used with --format json")]
    [InlineData("--key $.id", One, 2, "--key-field takes the key")]
    [InlineData("-k :", One + ":v", 1, "so the key would be '{\"id\"'")]
    [InlineData("a.json b.json", "", 2, "--whole --file FILE")]
    public async Task Input_WithAUsualMistake_GetsAHint(string options, string input, int code, string hint)
    {
        ToolRun run = await node.RunAsync($"produce hinted {options}", input);

        Assert.Contains(hint, run.Error);
        Assert.Equal(code, run.Code);
    }

    [Theory]
    [InlineData("|", One + "|v")]
    [InlineData(":", "[x]:v")]
    [InlineData(":", "7:v")]
    public async Task Separator_OutsideOfJson_GetsNoWarning(string separator, string line) =>
        Assert.DoesNotContain("separator", (await node.DoAsync($"produce separated -k {separator}", line)).Error);

    [Fact]
    public async Task TypedLine_WithoutTheSeparator_IsAskedForAgain()
    {
        ToolRun run = await node.RunAsync("produce by-hand -k :", "a:1\nb 2\nb:2\n", onTerminal: true);

        Assert.Contains("line 2: no key separator", run.Error);
        Assert.Equal((0, 2), (run.Code, (await node.StoredAsync("by-hand")).Length));
    }
}
