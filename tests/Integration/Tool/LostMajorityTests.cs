using System.Net;
using System.Net.Sockets;
using System.Text.Json;
using KRaftSharp.Testing;

namespace KRaftSharp.Tests.Integration.Tool;

/// <summary>The output of the tool and the routes without a majority.</summary>
/// <remarks>The commands have a timeout of an hour, so a command that waits for it fails its test.</remarks>
[Trait("Category", "Slow")]
public sealed class LostMajorityTests
{
    private const string Hour = "--timeout-ms 3600000";
    private const int Red = 4;
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(2);

    [Theory]
    [InlineData(3, "kill", "reaches 1 of 3 voters. Start node 2 or 3")]
    [InlineData(3, "pause", "reaches 1 of 3 voters. Start node 2 or 3")]
    [InlineData(5, "cut", "reaches 1 of 5 voters. Start 2 of the nodes 2, 3, 4 and 5")]
    public async Task Commands_MajorityIsLost_NameTheCauseAndFail(int nodes, string fault, string cause)
    {
        await using KafkaTestCluster cluster = await KafkaTestCluster.StartAsync(nodes);
        await cluster.CreateTopicAsync("orders", 3);
        await HealthAsync(cluster.Nodes[0].Address, 0);
        foreach (TestNode node in cluster.Nodes.Skip(1))
        {
            await InjectAsync(cluster, node, fault);
        }

        // A node that is cut off is asked alone. Otherwise the lost nodes come first in the list.
        string servers = string.Join(',', cluster.Nodes.Take(fault == "cut" ? 1 : nodes).Reverse().Select(
            node => node.Address));
        ToolRun health = await HealthAsync(servers, Red, cause);
        Assert.Matches(@"Node 2 [a-z, ]+, unreachable since \d{4}-", health.Output);
        Assert.Contains("may be outdated", health.Output, StringComparison.Ordinal);
        string[] commands = ["quorum describe", "topics create late", "topics list", "cluster describe"];
        ToolRun[] runs = await Task.WhenAll(commands.Select(command => RunAsync($"{command} {Hour}", servers)));
        Assert.All(runs, run =>
        {
            Assert.Equal(1, run.Code);
            Assert.Contains(cause, run.Error, StringComparison.Ordinal);
        });
        Assert.Contains("\tunreachable\t", runs[^1].Output, StringComparison.Ordinal);
        if (fault != "cut")
        {
            Assert.Contains(cause, (await RunAsync($"groups list {Hour}", servers)).Error, StringComparison.Ordinal);
        }

        cluster.Heal();
        foreach (TestNode node in cluster.Nodes.Where(node => node.IsRunning))
        {
            node.Resume();
        }

        await Task.WhenAll(cluster.Nodes.Where(node => !node.IsRunning).Select(node => node.StartAsync()));
        await HealthAsync(servers, 0);
        Assert.DoesNotContain("late", (await RunAsync("topics list", servers)).Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Commands_FirstBrokerIsCutOff_UseOneWithAController()
    {
        await using KafkaTestCluster cluster = await KafkaTestCluster.StartAsync(nodes: 3);
        cluster.Isolate(cluster.Nodes[0]);
        await HealthAsync(cluster.Nodes[0].Address, Red, "No majority");

        await HealthAsync(cluster.BootstrapServers, 3, "Node 1 ");

        cluster.Heal();
    }

    [Fact]
    public async Task Routes_OnlyControllerIsGone_NameTheCauseAsTheToolDoes()
    {
        TestServer controller = await TestServer.StartAsync();
        await using TestServer broker = await TestServer.StartBrokerAsync(
            2, controller, ("kraftsharp.admin.listeners", $"http://127.0.0.1:{TestServer.FreePort()}"),
            ("controlled.shutdown.enable", "false"));
        using HttpClient http = new() { BaseAddress = broker.AdminAddress };
        string server = $"127.0.0.1:{broker.ClientPort}";
        await controller.DisposeAsync();
        await HealthAsync(server, Red, "No majority");

        using JsonDocument route = JsonDocument.Parse(await http.GetStringAsync(Route("health")));
        foreach (string options in new[] { "", $" --admin {broker.AdminAddress}" })
        {
            using JsonDocument tool = JsonDocument.Parse(
                (await RunAsync($"cluster health --output json{options}", server)).Output);
            Assert.True(JsonElement.DeepEquals(route.RootElement, tool.RootElement), tool.RootElement.ToString());
        }

        using JsonDocument overview = JsonDocument.Parse(await http.GetStringAsync(Route("overview")));
        Assert.Equal(JsonValueKind.Null, overview.RootElement.GetProperty("controller").ValueKind);
        using HttpResponseMessage quorum = await http.GetAsync(Route("quorum"));
        using HttpResponseMessage created = await http.PostAsJsonAsync(
            $"/v3/clusters/{overview.RootElement.GetProperty("cluster_id")}/topics", new { topic_name = "late" });
        foreach (HttpResponseMessage response in new[] { quorum, created })
        {
            Assert.Equal(HttpStatusCode.ServiceUnavailable, response.StatusCode);
            Assert.Contains("Start node 1", await response.Content.ReadAsStringAsync(), StringComparison.Ordinal);
        }

        Assert.Contains(
            "No majority", await http.GetStringAsync(Route("brokers/2/safe-to-restart")), StringComparison.Ordinal);

        static Uri Route(string route) => new($"/v1/{route}", UriKind.Relative);
    }

    [Fact]
    public async Task Timeout_BrokerAcceptsAndStaysSilent_EndsTheCommandAndNamesIt()
    {
        using TcpListener silent = new(IPAddress.Loopback, 0);
        silent.Start();
        string file = Path.GetTempFileName();
        await File.WriteAllLinesAsync(
            file, ["request.timeout.ms=3600000", "socket.connection.setup.timeout.ms=3600000"]);

        ToolRun run = await RunAsync(
            $"quorum describe --timeout-ms 200 --command-config {file}", $"{silent.LocalEndpoint}");

        File.Delete(file);
        Assert.Contains($"{silent.LocalEndpoint} did not respond in time", run.Error, StringComparison.Ordinal);
    }

    private static async Task InjectAsync(KafkaTestCluster cluster, TestNode node, string fault)
    {
        switch (fault)
        {
            case "kill":
                await node.KillAsync();
                break;
            case "pause":
                node.Pause();
                break;
            default:
                cluster.Partition(cluster.Nodes[0], node);
                break;
        }
    }

    private static Task<ToolRun> RunAsync(string command, string servers) =>
        ToolCluster.RunAsync(command.Split(' '), servers, "", terminalWidth: null).WaitAsync(Limit);

    /// <summary>Repeats <c>cluster health</c> until it has an exit code and a text.</summary>
    private static async Task<ToolRun> HealthAsync(string servers, int code, string text = "")
    {
        using CancellationTokenSource limit = new(Limit);
        using PeriodicTimer poll = new(TimeSpan.FromMilliseconds(100));
        while (true)
        {
            ToolRun run = await RunAsync($"cluster health {Hour}", servers);
            if (run.Code == code && run.Output.Contains(text, StringComparison.Ordinal))
            {
                return run;
            }

            Assert.False(limit.IsCancellationRequested, run.Output + run.Error);
            await poll.WaitForNextTickAsync();
        }
    }
}
