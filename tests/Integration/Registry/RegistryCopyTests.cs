using KRaftSharp.Client.SchemaRegistry;
using KRaftSharp.Schemas.Text;
using KRaftSharp.Testing;
using KRaftSharp.Tests.Integration.Stores;
using KRaftSharp.Tests.Integration.Tool;
using static KRaftSharp.Tests.Integration.Registry.RegistryFixture;

namespace KRaftSharp.Tests.Integration.Registry;

public sealed class RegistryCopyTests
{
    private static readonly TestClusterOptions WithRegistry = new() { SchemaRegistry = true };

    [Fact]
    public async Task Copy_Repeated_KeepsIdsAndReplacesNothing()
    {
        await using KafkaTestCluster old = await KafkaTestCluster.StartAsync(WithRegistry);
        await using KafkaTestCluster ours = await KafkaTestCluster.StartAsync(WithRegistry);
        using SchemaRegistryClient there = new(old.SchemaRegistryUrls), here = new(ours.SchemaRegistryUrls);
        Assert.Contains("no schemas", (await CopyAsync(1)).Error);
        await there.RegisterAsync("z/e", new(SchemaType.Avro, """{"type":"enum","name":"E","symbols":["A"]}"""));
        await there.RegisterAsync("a", new(SchemaType.Avro, """["null","E"]""") { References = [new("E", "z/e", 1)] });
        await there.RegisterAsync("gone", Numbered(3));
        await there.DeleteAsync("gone");
        await there.RegisterAsync(":.team:a", Numbered(1));
        await there.SetCompatibilityAsync("a", "FULL");

        string planned = (await CopyAsync(0, "--dry-run")).Output;
        Assert.Empty(await here.ListAsync());
        Assert.Equal(planned, (await CopyAsync(0)).Output);

        Assert.Equal(await ListAsync(there), await ListAsync(here));
        Assert.Equal(Numbered(3).Text, (await here.GetByIdAsync(3)).Schema.Text);
        Assert.Equal("FULL", await here.GetCompatibilityAsync("a"));
        Assert.Equal(0, (await CopyAsync(0, "--output", "json")).Json.GetArrayLength());

        Assert.Equal(4, (await here.RegisterAsync("gone", Numbered(40))).Id);
        await there.RegisterAsync("taken", Numbered(4));
        await there.RegisterAsync("gone", Numbered(5));
        await there.RegisterAsync("later", Numbered(6));
        string error = (await CopyAsync(1)).Error;

        Assert.Contains("taken: version 1: the id 4 means another schema here", error);
        Assert.Contains("gone: version 2: it has the id 5 in the source, and 4 here", error);
        Assert.Equal(Numbered(40).Text, (await here.GetVersionAsync("gone")).Schema.Text);
        Assert.Equal(6, (await here.GetVersionAsync("later")).Id);

        Task<ToolRun> CopyAsync(int code, params string[] options) =>
            RunAsync(old.SchemaRegistryUrls, ours, code, options);
    }

    [Fact]
    public async Task Copy_InheritedLevelsAndModes_AreEqualOrNamed()
    {
        await using KafkaTestCluster old = await KafkaTestCluster.StartAsync(WithRegistry);
        await using KafkaTestCluster ours = await KafkaTestCluster.StartAsync(WithRegistry);
        using SchemaRegistryClient there = new(old.SchemaRegistryUrls), here = new(ours.SchemaRegistryUrls);
        await there.RegisterAsync("a", Numbered(1));
        await there.RegisterAsync(":.team:b", Numbered(1));
        await there.SetCompatibilityAsync(":.__GLOBAL:", "FULL_TRANSITIVE");
        await FreezeAsync("mode");

        Assert.Contains("modes are not copied", (await RunAsync(old.SchemaRegistryUrls, ours, 0)).Error);
        Assert.Equal("FULL_TRANSITIVE", await here.GetCompatibilityAsync("a"));
        Assert.Equal("FULL_TRANSITIVE", await here.GetCompatibilityAsync(":.team:b"));

        await here.SetCompatibilityAsync("a", "NONE");
        await FreezeAsync("mode/:.team:b");
        string error = (await RunAsync(old.SchemaRegistryUrls, ours, 1)).Error;

        Assert.Contains("subject a: the compatibility level is FULL_TRANSITIVE in the source, and NONE here", error);
        Assert.Contains("subject :.team:b: the mode is READONLY in the source, and READWRITE here", error);

        Task FreezeAsync(string path) =>
            there.Connection.SendAsync<JsonMap>(HttpMethod.Put, path, new() { ["mode"] = "READONLY" }, default);
    }

    [Fact]
    public async Task Copy_FromAnotherMake_TakesWhatOnlyItCanParseAndNamesOtherGuids()
    {
        const string Text = """{"$ref":"https://schemas.invalid/order"}""";
        const string OtherGuid = "00000000-0000-0000-0000-000000000001";
        JsonMap remote = new() { ["id"] = 7, ["schemaType"] = "JSON", ["schema"] = Text };
        JsonMap spelled = new() { ["id"] = 8, ["schema"] = "\"int\"" };
        using HttpMock source = new((request, _) => request.Path.Value!.Split('/') switch
        {
            [_, "subjects"] => (200, """["remote","spelled"]"""),
            [_, "subjects", _, "versions"] => (200, "[1]"),
            [_, "subjects", "remote", ..] => (200, JsonText.Print(remote)),
            [_, "subjects", ..] => (200, JsonText.Print(spelled.Set(
                "guid", request.Headers.ContainsKey("Confluent-Accept-Unknown-Properties") ? OtherGuid : null))),
            [_, "config"] => (200, """{"compatibilityLevel":"FULL"}"""),
            [_, "config", "remote" or "spelled"] => (404, """{"error_code":40408,"message":"No config"}"""),
            _ => (403, ""),
        });
        await using KafkaTestCluster ours = await KafkaTestCluster.StartAsync(WithRegistry);
        using SchemaRegistryClient here = new(ours.SchemaRegistryUrls);

        string error = (await RunAsync(source.Url, ours, 1)).Error;

        Assert.Contains("subject remote: version 1 is stored unchecked", error);
        Assert.Contains($"differs: subject spelled: version 1 has the guid {OtherGuid} in the source", error);
        Assert.DoesNotContain("left out", error);
        Assert.Equal(Text, (await here.GetByIdAsync(7)).Schema.Text);
    }

    private static async Task<ToolRun> RunAsync(string source, KafkaTestCluster ours, int code, params string[] options)
    {
        string[] urls = ["--source", source, "--registry", ours.SchemaRegistryUrls];
        ToolRun run = await ToolCluster.RunAsync(
            ["schemas", "copy", .. urls, "--source-rate", "1000", .. options], ours.BootstrapServers, "", null);
        Assert.True(run.Code == code, run.Output + run.Error);
        return run;
    }

    private static async Task<string[]> ListAsync(SchemaRegistryClient registry) =>
        [.. (await registry.ListAsync()).Select(one => $"{one.Subject} {one.Version} {one.Id} {one.Guid}")];
}
