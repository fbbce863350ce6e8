using System.Text.RegularExpressions;

namespace KRaftSharp.Platforms;

/// <summary>The commands of the local cluster, without a shell. One node is killed under the workload.</summary>
internal sealed partial class DevStep(Tool tool)
{
    private const int Nodes = 3;
    private const int PortsOfNode = 3;
    private const string StartSeconds = "600";

    public async Task<string> RunAsync()
    {
        int[] ports = Ports.Consecutive(Nodes * PortsOfNode);
        int portBase = ports[0] - PortsOfNode;
        await File.WriteAllLinesAsync(
            "more.properties", Workload.NodeProperties.Select(one => $"{one.Key}={one.Value}"));
        Workload workload = new(string.Join(',', ports.Chunk(PortsOfNode).Select(node => $"127.0.0.1:{node[0]}")));
        string records;
        try
        {
            await tool.RunAsync(
                "dev", "up", "--config", "more.properties", "--timeout", StartSeconds, "--port-step", $"{PortsOfNode}",
                "--port-base", $"{portBase}", "--controller-port-base", $"{portBase + 1}");
            Assert.Equal(Nodes, await CountRunningAsync());
            await workload.RunAsync(KillAndStartAsync);
            records = await workload.VerifyAsync();
            Assert.Contains("Kafka Server started", await tool.RunAsync("dev", "logs", "2"));
        }
        finally
        {
            await tool.RunAsync("dev", "down");
        }

        Assert.Equal(0, await CountRunningAsync());
        Assert.Equal(Nodes, Directory.GetFiles("data", ".kafka_cleanshutdown", SearchOption.AllDirectories).Length);
        return $"up, status, kill, start, logs, down; {records}";
    }

    private async Task KillAndStartAsync()
    {
        await tool.RunAsync("dev", "kill", "2");
        Assert.Equal(Nodes - 1, await CountRunningAsync());
        await tool.RunAsync("dev", "start", "2", "--timeout", StartSeconds);
    }

    private async Task<int> CountRunningAsync() => RunningNode().Count(await tool.RunAsync("dev", "status"));

    [GeneratedRegex(@"\bup pid \d+")]
    private static partial Regex RunningNode();
}
