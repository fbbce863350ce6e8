using System.Text;
using KRaftSharp.Log.Storage;
using KRaftSharp.Server.Events;
using KRaftSharp.Testing;

namespace KRaftSharp.Tests.Integration.Tool;

/// <summary><c>events</c> and <c>clients</c> on three nodes.</summary>
public sealed class EventsTests
{
    [Fact]
    public async Task Events_OfToolAndHttpAtOtherNodes_AreMergedOnceAndALostNodeIsNamed()
    {
        await using KafkaTestCluster cluster = await KafkaTestCluster.StartAsync(new TestClusterOptions
        {
            Nodes = 3,
            Properties = new Dictionary<string, string> { ["kraftsharp.admin.listeners"] = "http://127.0.0.1:0" },
        });
        using HttpClient http = new() { DefaultRequestHeaders = { { "User-Agent", "terraform" } } };
        await RunAsync("topics create orders -p 3", node: 1);
        await cluster.ProduceAsync("orders", null, "first");
        using StringContent body = new("""{"value":"60000000"}""", Encoding.UTF8, "application/json");
        string route = $"/v3/clusters/{cluster.ClusterId}/topics/orders/configs/retention.ms";
        Uri target = new(cluster.Nodes[2].Server!.AdminAddresses[0] + route);
        (await http.PutAsync(target, body)).EnsureSuccessStatusCode();

        ToolRun events = await RunAsync("events --topic orders --output json");

        Assert.Equal(
            ["kraftsharp-cli: created", "HTTP terraform: changed"],
            events.Json.EnumerateArray().Select(
                one => $"{one.GetProperty("client")}: {one.GetProperty("what").GetString()!.Split(' ')[0]}"));
        ToolRun clients = await RunAsync("clients --topic orders --output json");
        Assert.Equal("orders", Assert.Single(clients.Json.EnumerateArray()).GetProperty("writes")[0].GetString());

        await cluster.Nodes[2].KillAsync();
        ToolRun partial = await RunAsync("events");

        Assert.Equal(1, partial.Code);
        Assert.Contains("node 3 are missing: it does not respond", partial.Error, StringComparison.Ordinal);

        Task<ToolRun> RunAsync(string command, int node = 0) =>
            ToolCluster.RunAsync(command.Split(' '), cluster.Nodes[node].Address, "", terminalWidth: null);
    }

    [Fact]
    public async Task Events_ControllerIsKilledAndStarted_HaveItsChangesAndItsSuccessor()
    {
        await using KafkaTestCluster cluster = await KafkaTestCluster.StartAsync(3);
        await Wait.UntilAsync(() => cluster.Controller is not null);
        TestNode first = cluster.Controller!;
        first.Node!.Watching.Events.Add(new("change", "topic orders", "changed retention.ms"));
        await Wait.UntilAsync(() => IsStored(first, "retention.ms"));

        await first.KillAsync();
        await Wait.UntilAsync(() => cluster.Controller is not null);
        await first.StartAsync();

        await Wait.UntilAsync(async () => await ToolCluster.RunLineAsync("events", first.Address) is { Code: 0 } run
            && run.Output.Contains("changed retention.ms", StringComparison.Ordinal)
            && run.Output.Contains($"node {first.Id}: became the active controller", StringComparison.Ordinal)
            && run.Output.Contains($", after node {first.Id}", StringComparison.Ordinal));
    }

    private static bool IsStored(TestNode node, string text)
    {
        IStorage storage = node.Node!.Environment.Storage;
        string path = $"{node.Node.Config.MetadataDirectory}/{EventJournal.FileName}";
        return storage.FileExists(path)
            && Encoding.UTF8.GetString(storage.ReadAllBytes(path)).Contains(text, StringComparison.Ordinal);
    }
}
