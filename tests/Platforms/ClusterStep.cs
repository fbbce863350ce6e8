using KRaftSharp.Broker.Config;
using KRaftSharp.Client.Admin;
using KRaftSharp.Server.Hosting;
using KRaftSharp.Testing;

namespace KRaftSharp.Platforms;

/// <summary>The test cluster on real files under the workload. Each of its three nodes is killed once, and
/// must be fenced although its session does not expire.</summary>
internal static class ClusterStep
{
    public static async Task<string> RunAsync()
    {
        await using StreamWriter log = new("nodes.log");
        using LineLoggerFactory loggers = new(log, new LogLevels(), TimeProvider.System);
        await using KafkaTestCluster cluster = await KafkaTestCluster.StartAsync(new TestClusterOptions
        {
            Nodes = 3,
            Storage = TestStorage.Disk,
            Properties = new Dictionary<string, string>(Workload.NodeProperties)
            {
                ["broker.session.timeout.ms"] = $"{int.MaxValue}",
            },
            Loggers = loggers,
        });
        Workload workload = new(cluster.BootstrapServers);
        await using KafkaAdmin admin = workload.CreateAdmin();
        await workload.RunAsync(
            [.. cluster.Nodes.Select(node => (Func<Task>)(() => KillAndStartAsync(node, admin)))]);
        return $"{cluster.Nodes.Count} kills, {await workload.VerifyAsync()}";
    }

    private static async Task KillAndStartAsync(TestNode node, KafkaAdmin admin)
    {
        Progress.Say($"killing node {node.Id}");
        await node.KillAsync();
        await Progress.WaitAsync(
            "its fencing",
            async () => (await admin.Cluster.DescribeAsync(includeFenced: true)).Fenced.Contains(node.Id));
        await node.StartAsync();
    }
}
