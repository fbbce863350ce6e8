using System.Text.Json.Nodes;
using KRaftSharp.Client.Producer;
using KRaftSharp.Client.SchemaRegistry;
using KRaftSharp.Tests.Integration.Tool;

namespace KRaftSharp.Tests.Integration.Records;

/// <summary>Searches in several topics, for values in other spellings, and without hits.</summary>
[Collection(nameof(RecordsGroup))]
public sealed class FindingRecordsTests(RecordsNode node)
{
    private const string Id = "3f2504e0-4f89-41d3-9a0c-0305e82c3301";

    private const string Paid = "syntax = 'proto3'; import 'google/protobuf/timestamp.proto'; "
        + "message Paid { google.protobuf.Timestamp at = 1; bool late = 2; }";

    [Fact]
    public async Task Search_SeveralTopics_NamesTheTopicOfEachHit_OrSaysWhatItDid()
    {
        await node.DoAsync("produce trace.a -H id=7", "one");
        await node.DoAsync("produce trace.b -H id=7", "two");

        foreach (string topics in (string[])["trace.*", "trace.a,trace.b", "-t trace.a --topic trace.?"])
        {
            Assert.Equal("trace.a\tone\ntrace.b\ttwo\n", (await node.DoAsync($"search {topics} -H id=7")).Output);
        }

        Assert.Equal("trace.b\ttwo\n", (await node.DoAsync("search -t trace.* two")).Output);
        Assert.Equal("one,two,", (await node.DoAsync("search trace.* -n 1 -f %s,")).Output);
        Assert.Equal(
            "kraftsharp search: No hit in 2 records of the topics trace.a, trace.b. Looked for the text '42' (also as "
            + "a binary number) in keys, values and headers, and the header 'id'. Letter case is ignored.",
            (await node.DoAsync("search trace.* 42 -i -H id")).Error.Trim());
        Assert.Contains("also the name of a topic", (await node.DoAsync("search trace.a trace.b")).Error);
        Assert.Equal("", (await node.DoAsync("search trace.* ne")).Error);

        string body = (await node.SendAsync("GET /v1/search?topic=trace.*&text=two")).Body;
        JsonNode[] lines = [.. body.TrimEnd().Split('\n').Select(line => JsonNode.Parse(line)!)];
        Assert.Equal(
            [
                "end trace.a 1 No hit in 1 record of topic trace.a. Looked for the text 'two' in keys, values and "
                + "headers. Letter case counts.",
                "record trace.b  ", "end trace.b 0 ",
            ],
            lines.Where(line => $"{line["type"]}" != "progress")
                .Select(line => $"{line["type"]} {line["topic"]} {line["topics_left"]} {line["summary"]}"));
    }

    [Theory]
    [InlineData("-w $.id!=")]
    [InlineData("--key ")]
    [InlineData("-H id=")]
    [InlineData("")]
    public async Task Summary_OfASearchWithAUuid_SaysThatItsCaseIsIgnored(string option)
    {
        await node.DoAsync("produce no-uuid", "{}");

        ToolRun run = await node.DoAsync($"search no-uuid {option}3F2504E0-4F89-41D3-9A0C-0305E82C3301");

        Assert.Contains("Letter case counts, except in a UUID.", run.Error);
    }

    [Theory]
    [InlineData("search", 2, "give a topic")]
    [InlineData("search a text -t b", 2, "write --topic a too")]
    [InlineData("search a,b --follow", 2, "--follow takes one topic")]
    [InlineData("search nowhere*", 1, "no topic matches 'nowhere*'")]
    [InlineData("search _schem?s", 1, "no topic matches")]
    [InlineData("search a --count", 2, "wc -l")]
    public async Task Search_WrongArguments_NamesTheCause(string line, int code, string cause)
    {
        ToolRun run = await node.RunAsync(line);

        Assert.Equal(code, run.Code);
        Assert.Contains(cause, run.Error);
    }

    [Theory]
    [InlineData("", 400)]
    [InlineData("topic=a&follow=true", 400)]
    [InlineData("topic=nowhere", 404)]
    [InlineData("topic=nowhere*", 404)]
    public async Task SearchRoute_WrongTopics_IsRejected(string query, int status) =>
        Assert.Equal(status, (await node.SendAsync($"GET /v1/search?{query}")).Status);

    [Fact]
    public async Task Timestamp_OfProtobuf_IsATimeForPeople_AndIsFoundInBothForms()
    {
        const string Dated = """{"at":"2027-01-02T10:00:00.500Z","late":false}""";
        const string Stored = """{"at":{"seconds":"1798884000","nanos":500000000},"late":false}""";
        await node.RegisterAsync("stamped-value", SchemaType.Protobuf, Paid);
        await node.DoAsync("produce stamped -f protobuf", """{"at":"2027-01-02T10:00:00.5Z"}""");

        Assert.Equal(Stored, (await node.DoAsync("search stamped")).Output.Trim());
        foreach (string read in (string[])["search stamped", "consume stamped --from-beginning -e"])
        {
            Assert.Equal(Dated, (await node.RunAsync(read, onTerminal: true)).Output.Trim());
        }

        foreach ((string query, int hits) in new[]
        {
            ("text=2027-01-02", 1), ("text=2027-01-02T09:00:00.5-01:00", 1), ("text=1798884000", 1),
            ("text=500000000},", 1), ("where=at>2027-01-01 and late=false", 1), ("where=at>2027-01-03", 0),
            ("where=at.seconds='1798884000'", 1), ("where=at!=2027-01-02T10:00:00.5Z", 0),
            ("where=late=true and at.seconds='1' and at>2027-01-01", 0),
        })
        {
            (JsonNode[] found, JsonNode end) = await node.SearchAsync("stamped", query);
            Assert.Equal((query, hits, "[]"), (query, found.Length, $"{end["warnings"]}"));
        }
    }

    [Theory]
    [InlineData("whole", """{"seconds":"60"}""", "\"1970-01-01T00:01:00Z\"")]
    [InlineData("nanos", """{"nanos":1}""", "\"1970-01-01T00:00:00.000000001Z\"")]
    [InlineData("late", """{"seconds":"253402300800"}""", "{\"seconds\"")]
    [InlineData("early", """{"seconds":"-62135596801"}""", "{\"seconds\"")]
    [InlineData("negative", """{"nanos":-1}""", "{\"seconds\"")]
    [InlineData("unknown", """{"@unknown":"GAE="}""", "{\"seconds\"")]
    public async Task Timestamp_ThatNoTextHolds_StaysAMessage(string name, string stored, string shown)
    {
        await node.RegisterAsync($"stamp-{name}-value", SchemaType.Protobuf, Paid);
        await node.DoAsync($"produce stamp-{name} -f protobuf", $"{{\"at\":{stored}}}");

        Assert.StartsWith($"{{\"at\":{shown}", (await node.RunAsync($"search stamp-{name}", onTerminal: true)).Output);
    }

    [Fact]
    public async Task Key_WithATimestamp_IsFoundAndDeletedAsAPipeShowsIt()
    {
        await node.RegisterAsync("stamp-keyed-key", SchemaType.Protobuf, Paid);
        await node.RegisterAsync("stamp-keyed-value", SchemaType.Protobuf, Paid);
        await node.DoAsync("produce stamp-keyed -f protobuf -k =", """{"at":"1970-01-01T00:01:00Z"}={}""");
        string key = (await node.DoAsync("search stamp-keyed -f %k")).Output;

        await node.DoAsync($"produce stamp-keyed --tombstone --key {key}");

        foreach (string shown in (string[])
            [key, """{"at":"1970-01-01T00:01:00Z","late":false}"""])
        {
            Assert.Equal("0,1,", (await node.DoAsync($"search stamp-keyed --key {shown} -f %o,")).Output);
        }
    }

    [Fact]
    public async Task UuidEnvelopeAndTombstone_AreFoundByEachKindOfCondition()
    {
        string upper = Id.ToUpperInvariant();
        await node.DoAsync(
            $"produce spelt -p 0 -k = -H id={upper}", $$"""{{upper}}={"id":"{{upper}}","p":"[\"J\\u00FCrgen\"]"}""");
        await node.ProduceAsync(new ProducerRecord { Topic = "spelt", Partition = 0, Key = "gone"u8.ToArray() });

        foreach ((string query, string offsets) in new[]
        {
            ($"key={Id}", "0"), ($"header=id%3D{Id}", "0"), ($"where=id={Id}", "0"), ($"where=id!={Id}", ""),
            ("where=p~Jürgen", "0"), ("where=$=null", "1"), ("where=$", "0"),
        })
        {
            JsonNode[] hits = (await node.SearchAsync("spelt", query)).Hits;
            Assert.Equal((query, offsets), (query, string.Join(' ', hits.Select(hit => hit["offset"]))));
        }

        await node.DoAsync("produce spelt -p 0", "no JSON");
        Assert.Equal("", (await node.DoAsync("search spelt -w $=null")).Error);
        Assert.Contains("To list tombstones", (await node.DoAsync("search spelt null")).Error);
    }

    [Fact]
    public async Task Format_TimeAndOneHeader_ArePrinted()
    {
        await node.DoAsync("topics create printed -p 1");
        await node.ProduceAsync(new ProducerRecord
        {
            Topic = "printed",
            TimestampMs = 1_000_005,
            Headers = [new("a", "1"u8.ToArray()), new("a", "2"u8.ToArray()), new("b", "3"u8.ToArray())],
        });

        ToolRun run = await node.DoAsync("search printed -f %I|%H{a}|%H{none}|");

        Assert.Equal(("1970-01-01T00:16:40.005Z|2||", ""), (run.Output, run.Error));
        Assert.Contains("%H{NAME} is one header", (await node.DoAsync("search printed -f %h{a}")).Error);
        Assert.Contains("--from-beginning", (await node.RunAsync("consume printed --offset beginning")).Error);
    }
}
