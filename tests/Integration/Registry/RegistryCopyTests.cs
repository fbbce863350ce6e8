using KRaftSharp.Client.SchemaRegistry;
using KRaftSharp.Testing;
using KRaftSharp.Tests.Integration.Tool;
using static KRaftSharp.Tests.Integration.Registry.RegistryFixture;

namespace KRaftSharp.Tests.Integration.Registry;

public sealed class RegistryCopyTests
{
    [Fact]
    public async Task Copy_Repeated_KeepsIdsAndReplacesNothing()
    {
        TestClusterOptions withRegistry = new() { SchemaRegistry = true };
        await using KafkaTestCluster old = await KafkaTestCluster.StartAsync(withRegistry);
        await using KafkaTestCluster ours = await KafkaTestCluster.StartAsync(withRegistry);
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

        async Task<ToolRun> CopyAsync(int code, params string[] options)
        {
            string[] urls = ["--source", old.SchemaRegistryUrls, "--registry", ours.SchemaRegistryUrls];
            ToolRun run = await ToolCluster.RunAsync(
                ["schemas", "copy", .. urls, .. options], ours.BootstrapServers, "", null);
            Assert.True(run.Code == code, run.Output + run.Error);
            return run;
        }
    }

    private static async Task<string[]> ListAsync(SchemaRegistryClient registry) =>
        [.. (await registry.ListAsync()).Select(one => $"{one.Subject} {one.Version} {one.Id} {one.Guid}")];
}
