using KRaftSharp.Broker.Config;
using KRaftSharp.Log;
using KRaftSharp.Log.Remote.Layout;
using KRaftSharp.Protocol.Topics;
using KRaftSharp.Testing;

namespace KRaftSharp.Tests.Integration.Tiering;

/// <summary>Tiered storage on nodes with real threads and sockets, which are killed.</summary>
public sealed class TieredClusterTests
{
    private const string Topic = "orders";

    [Fact]
    public async Task Nodes_AreKilledDuringAnUploadAndADeletion_LoseNoRecordAndLeaveNoObject()
    {
        StoreFaults faults = new();
        await using KafkaTestCluster cluster = await KafkaTestCluster.StartAsync(new TestClusterOptions
        {
            Nodes = 3,
            TieredStorage = true,
            WrapStore = (node, store, time) => new FaultyStore(store, time, new(1)) { Faults = faults },
            Properties = new Dictionary<string, string>
            {
                ["log.retention.check.interval.ms"] = "100",
                ["controller.quorum.fetch.timeout.ms"] = "1000",
            },
        });
        await cluster.CreateTopicAsync(Topic, configs: new Dictionary<string, string>
        {
            ["remote.storage.enable"] = "true",
            ["internal.segment.bytes"] = "2500",
            ["local.retention.bytes"] = "1",
        });
        string[] values = [.. Enumerable.Range(0, 21).Select(static number => $"{number}".PadRight(1000))];
        TaskCompletionSource cutOff = new(TaskCreationOptions.RunContinuationsAsynchronously);
        faults.After = (_, key) => key.Contains($"/{10:D20}-", StringComparison.Ordinal) && cutOff.TrySetResult()
            ? new TaskCompletionSource().Task
            : Task.CompletedTask;
        foreach (string value in values)
        {
            await cluster.ProduceAsync(Topic, null, value);
        }

        await cutOff.Task.WaitAsync(Wait.Timeout);
        await KillAndStartAsync(cluster);
        await Wait.UntilAsync(() => cluster.Nodes.All(node => LogOf(node)?.LocalStartOffset == 20));
        await Wait.UntilAsync(() => CountObjects(cluster) == 30);
        Assert.Equal(values, (await cluster.ReadAllAsync(Topic)).Select(static record => record.Value));

        await using var admin = cluster.CreateAdmin();
        await admin.Topics.DeleteAsync(Topic);
        await KillAndStartAsync(cluster);
        await Wait.UntilAsync(() => CountObjects(cluster) == 0);
    }

    [Fact]
    public async Task Start_StoreOfAnotherCluster_IsRefused()
    {
        await using KafkaTestCluster first = await KafkaTestCluster.StartAsync(
            new TestClusterOptions { TieredStorage = true });

        var error = await Assert.ThrowsAsync<NodeConfigException>(() => KafkaTestCluster.StartAsync(
            new TestClusterOptions { TieredStorage = true, WrapStore = (_, _, _) => first.RemoteStore }));

        Assert.Contains($"belongs to the cluster {first.ClusterId}", error.Message, StringComparison.Ordinal);
    }

    private static PartitionLog? LogOf(TestNode node) => node.Node?.Replicas?.Get(new TopicPartition(Topic, 0))?.Log;

    private static int CountObjects(KafkaTestCluster cluster) =>
        cluster.RemoteStore.Entries.Count(static entry => ObjectNames.TryParse(entry.Key, "", out _));

    private static async Task KillAndStartAsync(KafkaTestCluster cluster)
    {
        await Task.WhenAll(cluster.Nodes.Select(static node => node.KillAsync()));
        await Task.WhenAll(cluster.Nodes.Select(static node => node.StartAsync()));
    }
}
