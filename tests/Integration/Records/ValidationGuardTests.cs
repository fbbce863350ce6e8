using System.Text.Json;
using KRaftSharp.Client.SchemaRegistry;
using KRaftSharp.Tests.Integration.Tool;

namespace KRaftSharp.Tests.Integration.Records;

/// <summary>A change of a topic's validation, or of its subject, shows which records it would refuse.</summary>
[Collection(nameof(RecordsGroup))]
public sealed class ValidationGuardTests(RecordsNode node) : IDisposable
{
    private const string Payload = "kraftsharp.schema.validation=payload";
    private const string Numbers = """{"type":"object","properties":{"id":{"type":"integer"}}}""";
    private const string Texts = """{"type":"object","properties":{"id":{"type":"string"}}}""";

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory();

    public void Dispose() => _folder.Delete(recursive: true);

    [Fact]
    public async Task Enforcing_WithRecordsThatWouldBeRefused_WarnsAtEveryDoor()
    {
        const string Warning = "topic 'tried' would refuse 1 of its newest 3 records, such as offset 1 of partition 1: "
            + "the value does not match version 1 of subject 'tried-value'";
        await node.RegisterAsync("tried-value", SchemaType.Json, Numbers);
        await node.DoAsync("topics create tried -p 3");
        await node.DoAsync("produce tried -p 0", """{"id":1}""");
        await node.DoAsync("produce tried -p 1", "{}\n" + """{"id":"1"}""");
        string file =
            await WriteAsync("t.yaml", "topics: [{name: tried, configs: {kraftsharp.schema.validation: payload}}]");

        var posted = await node.SendAsync(
            "PUT ~/topics/tried/configs/kraftsharp.schema.validation?dry_run=true", """{"value":"payload"}""");
        ToolRun declined = await node.RunAsync($"topics alter tried -c {Payload}", "n\n", onTerminal: true);
        ToolRun planned = await node.RunAsync($"apply {file}");
        ToolRun reporting = await node.DoAsync("topics alter tried -c kraftsharp.schema.validation=report");
        ToolRun scripted = await node.DoAsync($"topics alter tried -c {Payload}");

        Assert.All(
            [posted.Warnings, declined.Error, planned.Error, scripted.Error], text => Assert.Contains(Warning, text));
        Assert.Equal(1, declined.Code);
        Assert.Contains("would report 1 of", reporting.Error);

        // The topic refuses the wrong record already, so only the others are an effect of the next changes.
        Assert.Equal("", (await node.DoAsync("topics alter tried -c kraftsharp.schema.validation.strict=true")).Error);
        Assert.Contains(
            "would refuse 2 of",
            (await node.DoAsync("topics alter tried -c confluent.value.schema.validation=true")).Error);
    }

    [Fact]
    public async Task Enforcing_RecordsWithManyCauses_CountsEachUpToTheLimit()
    {
        await node.RegisterAsync("causes-value", SchemaType.Json, "{'additionalProperties':false}");
        IEnumerable<string> others = Enumerable.Range(1, 12).Select(number => $$"""{"p{{number}}":1}""");
        await node.DoAsync("produce causes -q -f string", string.Join('\n', ["{", "{ ", .. others, """{"p1":2}"""]));

        string told = (await node.DoAsync($"topics alter causes -c {Payload}")).Error;

        string[] parts =
        [
            "refuse 15 of", "2 records like offset 0 ", "2 records like offset 2 ", "property p9",
            "3 records with causes beyond the first 10",
        ];
        Assert.All(parts, part => Assert.Contains(part, told));
    }

    [Fact]
    public async Task Policy_Lenient_KeepsTheLevelAndLetsInAPropertyThatIsThenEnforced()
    {
        await node.RegisterAsync(":.policy:open-value", SchemaType.Json, Numbers);
        await node.Registry.SetCompatibilityAsync(":.policy:", "FULL");
        await node.DoAsync($"topics create open -c {Payload} -c confluent.schema.validation.context.name=policy");
        string file = await WriteAsync("tax.json", Numbers.Replace("\"id\"", "\"tax\":{\"type\":\"number\"},\"id\""));

        ToolRun strict = await node.RunAsync($"schemas register :.policy:open-value {file}");
        ToolRun mistyped = await node.RunAsync("schemas config :.policy:open-value --compatibility-policy lax");
        ToolRun set = await node.DoAsync("schemas config :.policy:open-value --compatibility-policy lenient");
        await node.DoAsync($"schemas register :.policy:open-value {file}");

        Assert.Contains("--compatibility-policy LENIENT", strict.Error);
        Assert.Contains("must be STRICT or LENIENT", mistyped.Error);
        Assert.Equal([":.policy:open-value", "FULL", "LENIENT"], set.Rows[^1]);
        Assert.Contains("LENIENT", (await node.DoAsync("schemas config :.policy:open-value --output json")).Output);
        Assert.Contains(
            "LENIENT", (await node.RunAsync("schemas config :.policy:open-value", onTerminal: true)).Output);
        Assert.Contains("property tax", (await node.RunAsync("produce open", """{"tax":"abc"}""")).Error);
    }

    [Theory]
    [InlineData("register")]
    [InlineData("check")]
    public async Task Import_WithoutAReference_GetsTheHint(string command)
    {
        string file = await WriteAsync("i.proto", "syntax = 'proto3'; import 'm.proto'; message I { Money m = 1; }");

        Assert.Contains("--reference NAME=SUBJECT", (await node.RunAsync($"schemas {command} imports {file}")).Error);
    }

    [Fact]
    public async Task Enforcing_WrongRecordsBeforeTheNewestOnes_DoesNotWarn()
    {
        await node.RegisterAsync("mended-value", SchemaType.Json, Numbers);
        await node.DoAsync("produce mended -q", string.Join('\n', ["wrong", .. Enumerable.Repeat("{}", 1000)]));

        Assert.Equal("", (await node.DoAsync($"topics alter mended -c {Payload}")).Error);
    }

    [Fact]
    public async Task Enforcing_RecordsInOneOfManyPartitions_TriesAllOfThem()
    {
        await node.RegisterAsync("skewed-value", SchemaType.Json, Numbers);
        await node.DoAsync("topics create skewed -p 20");
        await node.DoAsync("produce skewed -q --key k", string.Join('\n', ["wrong", .. Enumerable.Repeat("{}", 99)]));

        Assert.Contains("1 of its newest 100", (await node.DoAsync($"topics alter skewed -c {Payload}")).Error);
    }

    [Theory]
    [InlineData("mistyped", Payload, "Subject 'mistyped-value' has no schema, so topic 'mistyped' will refuse")]
    [InlineData("mistyped", Payload, "Did you mean 'mistiped-value'")]
    [InlineData("idle", Payload + " confluent.value.schema.validation=false", "has no effect")]
    [InlineData("idle", "kraftsharp.schema.validation.strict=true", "has no effect")]
    [InlineData("idle", Payload + " kraftsharp.schema.validation.strict=plain-json "
        + "confluent.value.schema.validation=true", "acts as true")]
    public async Task Creation_WithAValidationThatCannotWork_Warns(string topic, string configs, string warning)
    {
        await node.RegisterAsync("mistiped-value", SchemaType.Json, Numbers);
        var pairs = configs.Split(' ').Select(pair => new { name = pair.Split('=')[0], value = pair.Split('=')[1] });

        ToolRun run = await node.DoAsync($"topics create {topic} --dry-run -c {configs.Replace(" ", " -c ")}");
        var posted = await node.SendAsync(
            "POST ~/topics?dry_run=true", JsonSerializer.Serialize(new { topic_name = topic, configs = pairs }));

        Assert.All([run.Error, posted.Warnings], text => Assert.Contains(warning, text));
    }

    [Fact]
    public async Task Version_ThatWouldRefusePlainJson_WarnsAtEveryDoor()
    {
        const string Warning = "topic 'versioned' would refuse 1 of its newest 2 records";
        await node.RegisterAsync("versioned-value", SchemaType.Json, Numbers);
        await node.Registry.SetCompatibilityAsync("versioned-value", "NONE");
        await node.DoAsync($"topics create versioned -c {Payload}");
        await node.DoAsync("produce versioned", """{"id":1}""");
        await node.DoAsync("produce versioned -f json-schema", """{"id":2}""");
        string file = await WriteAsync("texts.json", Texts);

        var posted = await node.SendAsync(
            "POST /v1/schema-registry/compatibility/subjects/versioned-value/versions",
            JsonSerializer.Serialize(new { schemaType = "JSON", schema = Texts }));
        ToolRun check = await node.DoAsync($"schemas check versioned-value {file}");
        ToolRun declined = await node.RunAsync($"schemas register versioned-value {file}", "n\n", onTerminal: true);
        Assert.Equal((1, 1), (declined.Code, (await node.Registry.ListVersionsAsync("versioned-value")).Count));
        ToolRun scripted = await node.DoAsync($"schemas register versioned-value {file}");

        Assert.All(
            [posted.Warnings, check.Error, declined.Error, scripted.Error], text => Assert.Contains(Warning, text));
        Assert.DoesNotContain("refuse", (await node.DoAsync($"schemas check versioned-value {file}")).Error);
    }

    [Theory]
    [InlineData("id-in-plain", "", true)]
    [InlineData("id-expected", " -c confluent.value.schema.validation=true", false)]
    public async Task Id_ForATopicOfPlainJson_IsWarnedOf(string topic, string more, bool warns)
    {
        await node.RegisterAsync($"{topic}-value", SchemaType.Json, Numbers);
        await node.DoAsync($"topics create {topic} -c {Payload}{more}");

        var posted = await node.SendAsync(
            $"POST ~/topics/{topic}/records?dry_run=true", """{"value":{"type":"JSONSCHEMA","data":{}}}""");
        ToolRun run = await node.DoAsync($"produce {topic} -f json-schema --timeout-ms 30s", "{}");

        Assert.All([run.Error, posted.Warnings], text => Assert.Equal(warns, text.Contains("validates plain JSON")));
    }

    [Theory]
    [InlineData("symbol", "{'type':'enum','name':'E','symbols':['A']}", "'A'", false)]
    [InlineData("no-symbol", "{'type':'enum','name':'E','symbols':['A']}", "'Z'", true)]
    [InlineData("no-item", "{'type':'array','items':{'type':'enum','name':'E','symbols':['A']}}", "['Z']", true)]
    [InlineData("or-text", "[{'type':'enum','name':'E','symbols':['A']},'string']", "'Z'", false)]
    public async Task Default_OfAnEnum_IsRegisteredAndWarnedOfIfItIsNoSymbol(
        string subject, string type, string value, bool warns)
    {
        string schema = $"{{'type':'record','name':'R','fields':[{{'name':'state','type':{type},'default':{value}}}]}}";

        ToolRun run =
            await node.DoAsync($"schemas register {subject} {await WriteAsync("r.avsc", schema.Replace('\'', '"'))}");

        Assert.Equal(warns, run.Error.Contains("the default of field state"));
    }

    private async Task<string> WriteAsync(string name, string text)
    {
        string path = Path.Combine(_folder.FullName, name);
        await File.WriteAllTextAsync(path, text);
        return path;
    }
}
