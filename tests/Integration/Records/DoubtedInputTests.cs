using KRaftSharp.Client.SchemaRegistry;
using KRaftSharp.Testing;
using KRaftSharp.Tests.Integration.Tool;

namespace KRaftSharp.Tests.Integration.Records;

/// <summary>A command that doubts its input changes nothing, and says what settles the doubt.</summary>
[Collection(nameof(RecordsGroup))]
public sealed class DoubtedInputTests(RecordsNode node)
{
    [Fact]
    public async Task Reset_OfAMistypedGroup_NeedsConsent()
    {
        await node.DoAsync("topics create voyages");
        await node.DoAsync("groups reset-offsets invoicing voyages --to-earliest --execute");

        ToolRun refused = await node.RunAsync("groups reset-offsets invoicng voyages --to-earliest --execute");
        var reply = await node.SendAsync(
            "POST /v1/groups/invoicng/offsets:reset", """{"to":"earliest","topics":["voyages"]}""");

        Assert.Equal((1, 409), (refused.Code, reply.Status));
        Assert.Matches("(?s)Did you mean 'invoicing'.*--yes", refused.Error);
        Assert.DoesNotContain("invoicng", (await node.DoAsync("groups list")).Output);
        await node.DoAsync("groups reset-offsets invoicing-v2 voyages --to-earliest --execute");
        await node.DoAsync("groups reset-offsets invoicng voyages --to-earliest --execute --yes");
    }

    [Fact]
    public async Task GroupSetting_OfAMistypedGroup_NeedsConsentOnce()
    {
        const string Alter = "configs alter group shiping --set share.auto.offset.reset=latest";
        await node.DoAsync("topics create crates");
        await node.DoAsync("groups reset-offsets shipping crates --to-earliest --execute");

        Assert.Equal(1, (await node.RunAsync(Alter)).Code);
        Assert.Equal(1, (await node.RunAsync(Alter)).Code);
        await node.DoAsync($"{Alter} --yes");
        await Wait.UntilAsync(async () => (await node.RunAsync(Alter)).Code == 0);
    }

    [Fact]
    public async Task CompatibilityLevel_OfAMistypedSubject_IsNotStored()
    {
        await node.RegisterAsync("leveled-value", SchemaType.Avro, "'string'");

        Assert.Equal(1, (await node.RunAsync("schemas config levled-value --compatibility NONE")).Code);

        Assert.Equal(["BACKWARD", "STRICT"], (await node.DoAsync("schemas config levled-value")).Rows[0][1..]);
        await node.DoAsync("schemas config levled-value --compatibility NONE --yes");
        await node.DoAsync("schemas config levled-value --compatibility default");
    }

    [Theory]
    [InlineData("schemas show bare-value")]
    [InlineData("schemas list bare-value")]
    [InlineData("schemas delete bare-value")]
    [InlineData("consume bare --subject bare-value")]
    [InlineData("produce bare --format avro")]
    public async Task MissingSubject_RegisteredUnderTheTopicsName_IsExplained(string line)
    {
        await node.DoAsync("topics create bare --if-not-exists");
        await node.RegisterAsync("bare", SchemaType.Avro, "'string'");

        ToolRun run = await node.RunAsync(line, "\"a\"");

        Assert.Equal(1, run.Code);
        Assert.Contains("there is a subject 'bare'", run.Error);
    }

    [Fact]
    public async Task DeleteRecords_OfACompactedTopic_GivesTheCauseOnceAndDeletesNothing()
    {
        await node.DoAsync("topics create tabled -p 3 -c cleanup.policy=compact");
        await node.DoAsync("topics create untabled");
        await node.RegisterAsync("tabled-value", SchemaType.Avro, "'string'");
        await node.DoAsync("produce untabled", "x");

        ToolRun run = await node.RunAsync("topics delete-records untabled tabled --all");

        Assert.Equal((1, 2), (run.Code, run.Error.TrimEnd().Split('\n').Length));
        Assert.Contains("cleanup.policy=compact,delete", run.Error);
        Assert.Single(await node.StoredAsync("untabled"));
        Assert.Contains("is internal", (await node.RunAsync("topics delete-records _schemas --all")).Error);
    }

    [Fact]
    public async Task Error_OfSeveralItems_IsPrintedOnce()
    {
        await node.DoAsync("topics create brief -p 3");

        ToolRun run = await node.RunAsync("topics delete-records brief --before-offset 9");
        ToolRun json = await node.RunAsync("topics delete-records brief --before-offset 9 --output json");
        ToolRun missing = await node.RunAsync("topics delete qqqqqq wwwwww");

        Assert.Contains("partitions brief-0, brief-1, brief-2: ", run.Error);
        Assert.Equal(3, json.Error.AsSpan().Count("OFFSET_OUT_OF_RANGE"));
        Assert.Equal(1, missing.Error.AsSpan().Count("hint:"));
    }

    [Fact]
    public async Task Search_WellKnownTypes_FindsTheJsonThatWroteTheRecord()
    {
        await node.RegisterAsync("couponed-value", SchemaType.Protobuf, """
            syntax = 'proto3'; import 'google/protobuf/wrappers.proto'; import 'google/protobuf/duration.proto';
            import 'google/protobuf/struct.proto'; import 'google/protobuf/any.proto';
            message Order {
              google.protobuf.StringValue coupon = 1; google.protobuf.Int32Value items = 2;
              google.protobuf.Duration took = 3; google.protobuf.Struct extra = 4; google.protobuf.BoolValue paid = 5;
              google.protobuf.Any cause = 6; bool gift = 7;
            }
            """);
        await node.DoAsync("topics create couponed");
        await node.DoAsync("produce couponed -f protobuf", """
            {"coupon":"SPRING","items":7,"took":"90.5s","extra":{"shop":"north","aisle":3,"note":null},"paid":false,
            "cause":{"@type":"t/Order","items":2}}
            """.ReplaceLineEndings(""));
        string[] hits =
        [
            "$.coupon=SPRING", "$.coupon.value=SPRING", "$.coupon~PRI", "$.items>5", "$.items.value>5", "$.took=90.5s",
            "$.took<100s", "$.took.seconds=90", "$.extra.shop=north", "$.extra.aisle=3", "$.extra.note=null",
            "$.extra.shop", "$.extra.fields.shop.string_value=north", "$.paid=false", "$.cause.items=2",
        ];
        string[] misses = ["$.coupon!=SPRING", "$.items!=7", "$.items>7", "$.took>100s", "$.paid!=false"];

        foreach (string condition in hits.Concat(misses))
        {
            ToolRun run = await node.DoAsync($"search couponed --where {condition}");
            Assert.True(run.Rows.Length == (hits.Contains(condition) ? 1 : 0), $"{condition}: {run}");
        }

        Assert.Single((await node.DoAsync("search couponed \"coupon\":\"SPRING\"")).Rows);
        Assert.Contains("\"gift\":false", (await node.DoAsync("consume couponed -f protobuf -o 0 -e")).Output);
    }
}
