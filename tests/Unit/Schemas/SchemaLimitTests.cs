using System.Buffers;
using System.Text;
using KRaftSharp.Schemas;
using KRaftSharp.Schemas.Core;
using KRaftSharp.Schemas.Text;
using static KRaftSharp.Tests.Unit.Schemas.SampleSchemas;

namespace KRaftSharp.Tests.Unit.Schemas;

/// <summary>The work and memory for Avro and JSON Schema end at the caller's limits.</summary>
public sealed class SchemaLimitTests
{
    private const int Items = 100_000;

    // Only backtracking can apply a back reference.
    private const string SlowPattern = @"'^(\\w+_?)*\\1$'";

    private const string Flags =
        "{'type':'array','items':{'type':'record','name':'R','fields':[{'name':'a','type':'boolean'}]}}";

    private static readonly string SlowName = new string('a', 60) + "-";
    private static readonly string ManyFlags = $"[{string.Join(',', Enumerable.Repeat("{\"a\":true}", Items))}]";
    private static readonly string TwoLists = $"[{ManyFlags},{ManyFlags}]".Replace("{\"a\":true}", "1");

    [Fact]
    public void CheckReads_PatternThatBacktracks_IsCharged() => AssertEnds(LimitKind.Steps, () =>
        Parse("JSON", $"{{'patternProperties':{{{SlowPattern}:true}}}}")
            .CheckReads(Parse("JSON", $"{{'properties':{{'{SlowName}':true}}}}"), default));

    [Fact]
    public void Encode_CancelledInsideAMatch_Stops()
    {
        using CancellationTokenSource caller = new();
        WorkLimit limit = new(cancellation: caller.Token) { Check = caller.Cancel };

        Assert.Throws<OperationCanceledException>(() =>
            EncodeWithin(limit, $"{{'pattern':{SlowPattern}}}", $"\"{SlowName}\""));
        Assert.InRange(limit.UsedSteps, 1, 1000);
    }

    [Theory]
    [InlineData("{'not':{'enum':['LONG']}}")]
    [InlineData("{'not':{'uniqueItems':true}}")]
    public void Encode_KeywordThatReadsTheWholeValue_IsChargedByItsSize(string rule)
    {
        WorkLimit limit = new();

        EncodeWithin(limit, rule.Replace("LONG", new string('a', 20 * Items)), TwoLists);

        Assert.InRange(limit.UsedSteps, 10 * Items, WorkLimit.OperationSteps);
    }

    [Fact]
    public void Encode_EnumOfShortValues_ReadsOnlyTheStartOfALargeOne()
    {
        (WorkLimit plain, WorkLimit listed) = (new(), new());

        EncodeWithin(plain, "{}", TwoLists);
        EncodeWithin(listed, "{'not':{'enum':[[[1]]]}}", TwoLists);

        Assert.InRange(listed.UsedSteps - plain.UsedSteps, 1, 100);
    }

    [Theory]
    [InlineData("AVRO")]
    [InlineData("JSON")]
    public void Limit_SharedByManyOperations_EndsThem(string type)
    {
        WorkLimit limit = new(10_000);
        ParsedSchema schema = Parse(type, ByType[type].Schema);

        AssertEnds(LimitKind.Steps, () => Repeat(() => SchemaLanguages.Parse(type, schema.Print(), [], true, limit)));
        limit = new WorkLimit(10_000);
        AssertEnds(LimitKind.Steps, () => Repeat(() => schema.CheckReads(schema, new(false, false, limit))));

        static void Repeat(Func<object> work) => _ = Enumerable.Range(0, 10_000).Select(_ => work()).ToList();
    }

    [Theory]
    [InlineData("AVRO", "{'type':'record','name':'R','fields':[@]}", "{'name':'f#','type':['null','int']}")]
    [InlineData("JSON", "{'anyOf':[@]}", "{'type':['object','string','array'],'const':#}")]
    [InlineData("JSON", "{'anyOf':[@]}", "{'pattern':'(a|b)*#'}")]
    public void Parse_LargeSchema_CountsItsMemoryAndStopsAtTheAllowance(string type, string frame, string part)
    {
        string parts = string.Join(',', Enumerable.Range(0, 5000).Select(i => part.Replace("#", $"{i}")));
        string text = frame.Replace("@", parts).Replace('\'', '"');
        WorkLimit limit = new();

        long whole = Allocated(() => SchemaLanguages.Parse(type, text, [], true, limit));
        long stopped = Allocated(() => AssertEnds(
            LimitKind.Memory, () => SchemaLanguages.Parse(type, text, [], true, new WorkLimit(maxBytes: 1 << 20))));

        Assert.InRange(limit.HeldBytes, whole / 8, 2 * whole);
        Assert.InRange(stopped, 0, 2 << 20);
    }

    [Theory]
    [InlineData("AVRO", Flags)]
    [InlineData("JSON", "{}")]
    public void Decode_ManySmallValues_TakesMemoryOnlyForTheOutput(string type, string text)
    {
        ParsedSchema schema = Parse(type, text);
        byte[] payload = Encode(schema, ManyFlags);
        (JsonOutput whole, JsonOutput small) = (new(), new(200));

        Assert.InRange(Allocated(() => schema.Decode(payload, [], whole)), 0, 4 * ManyFlags.Length);
        Assert.InRange(
            Allocated(() => AssertEnds(LimitKind.Output, () => schema.Decode(payload, [], small))), 0, 99_000);
        Assert.Equal((ManyFlags, ManyFlags[..200]), (whole.ToString(), small.ToString()));
    }

    [Theory]
    [InlineData("AVRO", "{'type':'array','items':['null','int']}")]
    [InlineData("JSON", "{'items':{'type':'integer'}}")]
    public void Encode_ManySmallValues_BuildsNoTree(string type, string text)
    {
        ParsedSchema schema = Parse(type, text);
        byte[] json = Encoding.UTF8.GetBytes(ManyFlags.Replace("{\"a\":true}", "100"));

        Assert.InRange(Allocated(() => schema.Encode(json, [], new ArrayBufferWriter<byte>())), 0, 20 * json.Length);
        AssertEnds(LimitKind.Memory, () =>
            schema.Encode(json, [], new ArrayBufferWriter<byte>(), new WorkLimit(maxBytes: json.Length)));
    }

    private static void EncodeWithin(WorkLimit limit, string schema, string json) =>
        Parse("JSON", schema).Encode(JsonInput.ToUtf8(json), [], new ArrayBufferWriter<byte>(), limit);

    private static void AssertEnds(LimitKind kind, Action work) =>
        Assert.Equal(kind, Assert.Throws<LimitException>(work).Kind);

    private static long Allocated(Action work)
    {
        long before = GC.GetAllocatedBytesForCurrentThread();
        work();
        return GC.GetAllocatedBytesForCurrentThread() - before;
    }
}
