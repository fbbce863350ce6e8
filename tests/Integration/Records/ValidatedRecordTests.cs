using System.IO.Pipelines;
using System.Net;
using System.Net.Sockets;
using System.Text;
using KRaftSharp.Cli.Output;
using KRaftSharp.Client.Producer;
using KRaftSharp.Client.SchemaRegistry;
using KRaftSharp.Tests.Integration.Tool;

namespace KRaftSharp.Tests.Integration.Records;

/// <summary>The CLI and HTTP as writers of validated topics, and of topics with plain JSON.</summary>
[Collection(nameof(RecordsGroup))]
public sealed class ValidatedRecordTests(RecordsNode node)
{
    private const string Avro = "{'type':'record','name':'V','fields':[{'name':'id','type':'int'}]}";
    private const string Json = "{'properties':{'id':{'type':'integer'}}}";
    private const string Valid = """{"id":1}""";
    private const string Invalid = """{"id":"1"}""";

    [Theory]
    [InlineData("payload", Valid, 200)]
    [InlineData("payload", Invalid, 40002)]
    [InlineData("report", Invalid, 200)]
    [InlineData("id", Valid, 40002)]
    public async Task DryRun_InAValidatedTopic_GivesTheVerdictOfTheWrite(string mode, string value, int code)
    {
        string topic = await CreateAsync($"dry-{mode}-{code}", mode);
        string body = $$$"""{"value":{"type":"JSON","data":{{{value}}}}}""";

        string dry = (await node.SendAsync($"POST ~/topics/{topic}/records?dry_run=true", body)).Body;
        Assert.Empty(await node.StoredAsync(topic));
        string real = (await node.SendAsync($"POST ~/topics/{topic}/records", body)).Body;

        Assert.All([dry, real], result => Assert.Contains($"\"error_code\":{code}", result));
    }

    [Theory]
    [InlineData("plain-json", "", false)]
    [InlineData("framed-json", " -c confluent.value.schema.validation=true", true)]
    public async Task PlainJson_InAValidatedTopic_IsWarnedOfOnlyIfAnIdIsExpected(string topic, string more, bool warns)
    {
        await CreateAsync(topic, "report" + more);

        var posted = await node.SendAsync($"POST ~/topics/{topic}/records?dry_run=true", """{"value":{"data":{}}}""");
        ToolRun run = await node.DoAsync($"produce {topic} -q --timeout-ms 30s", Valid);

        Assert.All([run.Error, posted.Warnings], text => Assert.Equal(warns, text.Contains("has no schema")));
    }

    [Theory]
    [InlineData("refused-lines", "", true)]
    [InlineData("refused-transaction", " --transactional-id refused", false)]
    public async Task Produce_LinesThatTheTopicRefuses_AreNamed(string topic, string option, bool writesOthers)
    {
        await CreateAsync(topic, "payload");

        ToolRun run = await node.RunAsync(
            $"produce {topic} -q{option}", string.Join('\n', Valid, Valid, Invalid, Valid, Invalid, Invalid));

        Assert.Equal(1, run.Code);
        Assert.Contains("line 3: the value does not match", run.Error);
        Assert.Equal(writesOthers, run.Error.Contains("lines 3, 5-6 failed."));
    }

    [Fact]
    public async Task Produce_LinesThatFailForTwoReasons_AreAllNamed()
    {
        await CreateAsync("two-reasons", "payload -c max.message.bytes=2000");

        ToolRun run = await node.RunAsync(
            "produce two-reasons -q", string.Join('\n', Valid, Invalid, Valid + new string(' ', 3000)));

        Assert.All(["line 2: ", "line 3: ", "lines 2-3 failed"], text => Assert.Contains(text, run.Error));
    }

    [Fact]
    public async Task Produce_ManyRefusalsOfOneKind_HideNoOtherKind()
    {
        await CreateAsync("many-refusals", "payload");
        IEnumerable<string> lines = Enumerable.Range(0, 200).Select(number => $$"""{"id":"text {{number}}"}""");

        ToolRun run = await node.RunAsync("produce many-refusals -q", string.Join('\n', [.. lines, "{", "", Valid]));

        string[] told = ["line 1: ", "line 201: ", "lines 1-201 failed"];
        Assert.All(told, text => Assert.Contains(text, run.Error));
        Assert.InRange(run.Error.Split('\n').Length, 7, 30);
    }

    [Fact]
    public async Task Produce_FromAnOpenPipe_TellsARefusalBeforeItsEnd()
    {
        await CreateAsync("open-pipe", "payload");
        Pipe input = new(), errors = new();
        await using StreamWriter writer = new(errors.Writer.AsStream()) { AutoFlush = true };
        using StreamReader told = new(errors.Reader.AsStream());
        using CancellationTokenSource stop = new();
        ToolConfiguration configuration =
            new() { InputStream = input.Reader.AsStream(), Error = writer, ProcessTerminationTimeout = null };
        Task<int> run = Cli.Tool.CreateRoot(_ => null).Parse($"produce open-pipe -b {node.Bootstrap}")
            .InvokeAsync(configuration, stop.Token);

        await input.Writer.WriteAsync(Encoding.UTF8.GetBytes(Invalid + "\n"));
        string? first = await told.ReadLineAsync().WaitAsync(TimeSpan.FromMinutes(1));
        await stop.CancelAsync();
        await run;
        await errors.Writer.CompleteAsync();

        Assert.Contains("line 1: the value does not match", first);
        Assert.DoesNotContain("may not be written", await told.ReadToEndAsync());
    }

    [Fact]
    public async Task Produce_EmptyValueAfterAKey_IsNamedAndStopsAFile()
    {
        string topic = await CreateAsync("empty-value", "payload"), file = Path.GetTempFileName();
        await File.WriteAllTextAsync(file, $"a={Valid}\nb=\n");

        ToolRun ofFile = await node.RunAsync($"produce {topic} -k = --file {file}");
        ToolRun ofPipe = await node.RunAsync($"produce {topic} -k =", "b=\n");
        File.Delete(file);

        Assert.Empty(await node.StoredAsync(topic));
        Assert.Contains("line 2: the value is empty", ofFile.Error);
        Assert.Contains("line 1: its value is empty", ofPipe.Error);
    }

    [Theory]
    [InlineData("payload", ".txt", 1)]
    [InlineData("report", ".txt", 3)]
    [InlineData("report", ".JSONL", 1)]
    public async Task Produce_EmptyLines_AreSkippedInJsonLinesAndElseToldOnce(string mode, string extension, int stored)
    {
        string topic = await CreateAsync($"empty-line-{mode}{extension}", mode);
        string file = Path.Combine(Path.GetTempPath(), Guid.NewGuid() + extension);
        await File.WriteAllTextAsync(file, Valid + "\r\n\r\n\r\n");

        ToolRun run = await node.DoAsync($"produce {topic} -f string --file {file}");
        File.Delete(file);

        Assert.Equal(stored, (await node.StoredAsync(topic)).Length);
        Assert.Equal(stored > 1 ? 1 : 0, run.Error.Split("empty lines, such as line").Length - 1);
    }

    [Fact]
    public async Task Copy_IntoATopicWithAnotherSchema_IsPlainJsonOrWarnedOf()
    {
        await node.RegisterAsync("from-avro-value", SchemaType.Avro, Avro);
        await node.RegisterAsync("to-avro-value", SchemaType.Avro, Avro);
        await node.DoAsync("produce from-avro -f avro", Valid);
        await CreateAsync("to-json", "report");
        string line = (await node.DoAsync("consume from-avro --from-beginning -e --decode -f json")).Output;
        string hit = (await node.DoAsync("search from-avro -f json")).Output;

        await node.DoAsync("produce to-json -f json", line);

        Assert.Equal(Valid, Encoding.UTF8.GetString(Assert.Single(await node.StoredAsync("to-json")).Value!));
        Assert.Contains("--as-shown", (await node.DoAsync("produce to-json -f json", hit)).Error);
        Assert.DoesNotContain("warning", (await node.DoAsync("produce to-avro -f json", line + hit)).Error);
    }

    [Fact]
    public async Task Copy_IntoATopicWithTheSameJsonSchema_SaysThatTheIdsStay()
    {
        await CreateAsync("with-ids", "id");
        await CreateAsync("same-schema", "payload");
        await node.DoAsync("produce with-ids -f json-schema", Valid);
        string line = (await node.DoAsync("consume with-ids --from-beginning -e --decode -f json")).Output;

        Assert.Contains("--as-shown", (await node.DoAsync("produce same-schema -f json", line)).Error);
    }

    [Fact]
    public async Task Tombstone_ForAPartitionWithoutTheRegistry_WarnsThatTheKeyMayStay()
    {
        await node.DoAsync("topics create unknown-keys -c cleanup.policy=compact");

        ToolRun run = await node.DoAsync(
            $"produce unknown-keys --key 8 --tombstone -p 0 --registry http://127.0.0.1:{TestServer.FreePort()}");

        Assert.Contains("may also be stored with a schema", run.Error);
    }

    [Theory]
    [InlineData("decoded-id", "consume decoded-id --from-beginning -e --decode", "", SchemaType.Avro)]
    [InlineData("json-id", "consume json-id --from-beginning -e --decode", "", SchemaType.Json)]
    [InlineData("shown-id", "search shown-id", " --as-shown", SchemaType.Avro)]
    public async Task Copy_AsPlainJson_LosesOnlyTheHeaderWithTheSchemaId(
        string topic, string read, string option, SchemaType type)
    {
        byte id = (byte)(await node.RegisterAsync($"{topic}-value", type, type == SchemaType.Avro ? Avro : "{}")).Id;
        await node.ProduceAsync(new ProducerRecord
        {
            Topic = topic,
            Value = type == SchemaType.Avro ? [2] : Encoding.UTF8.GetBytes(Valid),
            Headers = [new("__value_schema_id", new byte[] { 0, 0, 0, 0, id }), new("kept", "x"u8.ToArray())],
        });
        await CreateAsync($"{topic}-copy", "payload");

        await node.DoAsync($"produce {topic}-copy -f json{option}", (await node.DoAsync($"{read} -f json")).Output);

        Assert.Contains("kept", (await node.DoAsync($"search {topic}-copy -f json")).Output);
    }

    [Fact]
    public async Task Produce_WithAFormatWhileTheRegistryIsSilent_SendsWithoutItsAnswer()
    {
        await node.DoAsync("topics create unanswered");
        using TcpListener registry = new(IPAddress.Loopback, 0);
        registry.Start();

        Task<ToolRun> run = node.RunAsync(
            $"produce unanswered -f string --registry http://{registry.LocalEndpoint} --timeout-ms 10m", "x");
        ToolRun read = await node.DoAsync("consume unanswered --from-beginning -n 1");
        registry.Stop();

        Assert.Equal(("x\n", 0), (read.Output, (await run).Code));
    }

    private async Task<string> CreateAsync(string topic, string mode)
    {
        await node.RegisterAsync($"{topic}-value", SchemaType.Json, Json);
        await node.DoAsync($"topics create {topic} -c kraftsharp.schema.validation={mode}");
        return topic;
    }
}
