using KRaftSharp.Broker.Config;
using KRaftSharp.Server.Hosting;
using KRaftSharp.Testing;

namespace KRaftSharp.Platforms;

/// <summary>The test cluster on real files under the workload. Each of its three nodes is killed once.</summary>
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
            Properties = Workload.NodeProperties,
            Loggers = loggers,
        });
        Workload workload = new(cluster.BootstrapServers);
        await workload.RunAsync([.. cluster.Nodes.Select(node => (Func<Task>)(() => KillAndStartAsync(node)))]);
        return $"{cluster.Nodes.Count} kills, {await workload.VerifyAsync()}";
    }

    private static async Task KillAndStartAsync(TestNode node)
    {
        Progress.Say($"killing node {node.Id}");
        await node.KillAsync();
        await node.StartAsync();
    }
}
