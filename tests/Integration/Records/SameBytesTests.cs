using KRaftSharp.Client.SchemaRegistry;
using KRaftSharp.Tests.Integration.Tool;

namespace KRaftSharp.Tests.Integration.Records;

/// <summary>Gives <c>produce</c> and the HTTP route the same keys and values. Both must store the expected bytes, or
/// both must refuse.</summary>
[Collection(nameof(RecordsGroup))]
public sealed class SameBytesTests(RecordsNode node)
{
    private const string Uuid = "00112233-4455-6677-8899-AABBCCDDEEFF";
    private const string Date = "{'type':'int','logicalType':'date'}";
    private const string Instant = "{'type':'long','logicalType':'timestamp-millis'}";
    private const string Price = "{'type':'bytes','logicalType':'decimal','precision':4,'scale':2}";
    private const string Proto = "syntax = 'proto3'; message M { optional string s = 1; int32 n = 2; }";

    private static int s_topics;

    [Theory]
    [InlineData("string", "42", "3432")]
    [InlineData("short", "-2", "fffe")]
    [InlineData("int", "42", "0000002a")]
    [InlineData("long", "9007199254740993", "0020000000000001")]
    [InlineData("float", "1.5", "3fc00000")]
    [InlineData("double", "-2", "c000000000000000")]
    [InlineData("uuid", Uuid, "30303131323233332d343435352d363637372d383839392d616162626363646465656666")]
    [InlineData("uuid-bytes", Uuid, "00112233445566778899aabbccddeeff")]
    [InlineData("guid-bytes", Uuid, "33221100554477668899aabbccddeeff")]
    [InlineData("hex", "00ff", "00ff")]
    [InlineData("int", "2147483648", null)]
    [InlineData("long", "1.5", null)]
    [InlineData("uuid", "42", null)]
    public async Task Key_InAPlainFormat_HasTheBytesOfItsSerializer(string format, string text, string? expected)
    {
        string topic = await CreateAsync();
        (string Options, string Input)[] inputs =
        [
            ($"--key {text}", "v"), ("-k :", $"{text}:v"), ("-f csv --key-column id", $"id,n\n{text},v"),
            ("-f json", $$"""{"key":"{{text}}","value":1}"""),
        ];
        foreach ((string options, string input) in inputs)
        {
            ToolRun run = await node.RunAsync($"produce {topic} --key-format {format} {options}", input);
            Assert.Equal(expected is null, run.Error.Contains("does not fit the format"));
        }

        string data = format is "string" or "hex" || text == Uuid ? $"\"{text}\"" : text;
        string reply = await PostAsync(topic, $$"""{"type":"{{format.ToUpperInvariant()}}","data":{{data}}}""", "null");

        Assert.Equal(expected is null, reply.Contains("does not fit the format"));
        Assert.Equal(
            Enumerable.Repeat(expected, expected is null ? 0 : inputs.Length + 1),
            (await node.StoredAsync(topic)).Select(one => Convert.ToHexStringLower(one.Key!)));
    }

    /// <summary>The expected bytes are those after the schema id.</summary>
    [Theory]
    [InlineData("avro", "'string'", "'é'", "04c3a9", null)]
    [InlineData("avro", "['null','long']", "9007199254740993", "028280808080808020", null)]
    [InlineData("avro", Price, "1.5", "0096", null)]
    [InlineData("avro", Date, "2", "04", null)]
    [InlineData("avro", Date, "'1970-01-03'", "04", null)]
    [InlineData("avro", "['null'," + Date + "]", "'1969-12-31'", "0201", null)]
    [InlineData("avro", "[" + Date + ",'string']", "'1970-01-03'", "0214313937302d30312d3033", null)]
    [InlineData("avro", "[" + Date + ",'string']", "{'int':'1970-01-03'}", "0004", null)]
    [InlineData("avro", Instant, "'1970-01-01T01:00:00.005+01:00'", "0a", null)]
    [InlineData("avro", Instant, "'1970-01-01T01:00:00'", null, null)]
    [InlineData("avro", Date, "'01/02/2027'", null, null)]
    [InlineData("avro", "'int'", "'1970-01-03'", null, null)]
    [InlineData("json-schema", "{'type':'object'}", "{'a':1}", "7b2261223a317d", null)]
    [InlineData("json-schema", "{'type':'object'}", "[]", null, null)]
    [InlineData("protobuf", Proto, "{'s':'a','n':0}", "000a01611000", "000a0161")]
    public async Task Json_WithASchema_IsEncodedAlike(
        string format, string schema, string json, string? value, string? otherKey)
    {
        (string topic, json) = (await CreateAsync(), json.Replace('\'', '"'));
        SchemaType type =
            format switch { "avro" => SchemaType.Avro, "protobuf" => SchemaType.Protobuf, _ => SchemaType.Json };
        int id = (await node.RegisterAsync($"{topic}-key", type, schema)).Id;
        await node.RegisterAsync($"{topic}-value", type, schema);

        ToolRun run = await node.RunAsync($"produce {topic} -f {format} -k |", $"{json}|{json}");
        string part = $$"""{"schema_version":1,"data":{{json}}}""";
        string reply = await PostAsync(topic, part, part);

        Assert.Equal((value is not null, value is not null), (run.Code == 0, reply.Contains("\"error_code\":200")));
        Assert.Equal(
            Enumerable.Repeat($"00{id:x8}{otherKey ?? value} 00{id:x8}{value}", value is null ? 0 : 2),
            (await node.StoredAsync(topic)).Select(
                one => $"{Convert.ToHexStringLower(one.Key!)} {Convert.ToHexStringLower(one.Value!)}"));
    }

    [Fact]
    public async Task Tombstone_ForANumber_DeletesOnlyTheFormatThatIsNamed()
    {
        string topic = await CreateAsync(), delete = $"produce {topic} --tombstone --key 5000000000";
        await node.DoAsync($"produce {topic} --key 5000000000 --key-format long", "v");

        ToolRun unnamed = await node.RunAsync(delete);
        await node.DoAsync($"produce {topic} --key 5000000000 --key-format string", "v");
        ToolRun text = await node.DoAsync(delete);
        await node.DoAsync($"{delete} --key-format long");

        Assert.Equal(1, unnamed.Code);
        Assert.All([unnamed, text], run => Assert.Contains("add --key-format long", run.Error));
        Assert.All([unnamed, text], run => Assert.DoesNotContain("schema", run.Error));
        Assert.Equal(
            [(8, false), (10, false), (10, true), (8, true)],
            (await node.StoredAsync(topic)).Select(one => (one.Key!.Length, one.Value is null)));
        Assert.Contains("sent as text", (await node.DoAsync($"{delete} --partition 0")).Error);
        Assert.DoesNotContain("as text", (await node.DoAsync($"{delete} --partition 0 --key-format string")).Error);
    }

    private async Task<string> CreateAsync()
    {
        string topic = $"same-bytes-{Interlocked.Increment(ref s_topics)}";
        await node.DoAsync($"topics create {topic}");
        return topic;
    }

    private async Task<string> PostAsync(string topic, string key, string value) =>
        (await node.SendAsync($"POST ~/topics/{topic}/records", $$"""{"key":{{key}},"value":{{value}}}""")).Body;
}
