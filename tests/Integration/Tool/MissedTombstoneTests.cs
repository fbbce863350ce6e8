using KRaftSharp.Client;
using KRaftSharp.Client.Admin;
using KRaftSharp.Testing;

namespace KRaftSharp.Tests.Integration.Tool;

/// <summary>Replicas of a compacted topic that return after a cleaning, with real threads.</summary>
[Trait("Category", "Slow")]
public sealed class MissedTombstoneTests
{
    private static readonly TestClusterOptions Options = new()
    {
        Nodes = 3,
        Properties = new Dictionary<string, string> { ["log.cleaner.backoff.ms"] = "50" },
    };

    [Fact]
    public async Task Replica_HasMissedARemoval_LeadsOnlyWithoutTheDeletedKey()
    {
        await using KafkaTestCluster cluster = await KafkaTestCluster.StartAsync(Options);
        await using KafkaAdmin admin = cluster.CreateAdmin();
        TestNode[] replicas = await DeleteOnTheFirstAsync(cluster, admin);
        await AssignAsync(replicas[0].Id); // so that the cleaner waits for nobody
        await CompactToAsync(cluster, 0);
        await AssignAsync(replicas[0].Id, replicas[1].Id);

        await HandOverAsync(admin, replicas[0], replicas[1]);

        Assert.Equal(["kept"], (await cluster.ReadAllAsync("users")).Select(record => record.Key).Distinct());

        Task AssignAsync(params int[] ids) => admin.Partitions.ReassignAsync(
            new Dictionary<TopicPartition, IReadOnlyList<int>?> { [new("users", 0)] = ids });
    }

    [Fact]
    public async Task Replica_LosesATombstoneToAnUncleanElection_GetsTheValueBack()
    {
        await using KafkaTestCluster cluster = await KafkaTestCluster.StartAsync(Options);
        await using KafkaAdmin admin = cluster.CreateAdmin();
        TestNode[] replicas = await DeleteOnTheFirstAsync(cluster, admin);
        await replicas[0].KillAsync();
        await replicas[1].StartAsync();
        await cluster.ProduceAsync("users", "kept", "data");

        await HandOverAsync(admin, replicas[1], replicas[0]);

        Assert.Equal("data", (await cluster.ReadAllAsync("users")).Single(record => record.Key == "deleted").Value);
    }

    private static async Task<TestNode[]> DeleteOnTheFirstAsync(KafkaTestCluster cluster, KafkaAdmin admin)
    {
        TestNode[] replicas = [.. cluster.Nodes.Where(node => node != cluster.Controller)];
        await admin.Topics.CreateAsync(new NewTopic("users")
        {
            Assignments = [[.. replicas.Select(node => node.Id)]],
            Configs = new Dictionary<string, string>
            {
                ["cleanup.policy"] = "compact",
                ["delete.retention.ms"] = "1",
                ["segment.ms"] = "1",
                ["min.cleanable.dirty.ratio"] = "0",
                ["min.insync.replicas"] = "1",
                ["unclean.leader.election.enable"] = "true",
            },
        });
        await cluster.ProduceAsync("users", "deleted", "data");
        await replicas[1].StopAsync();
        await cluster.ProduceAsync("users", "deleted", null);
        await CompactToAsync(cluster, 1);
        return replicas;
    }

    private static async Task HandOverAsync(KafkaAdmin admin, TestNode leader, TestNode stopped)
    {
        await stopped.StartAsync();
        await Wait.UntilAsync(async () => (await admin.Topics.DescribeAsync("users")).Partitions[0].Isr.Count == 2);
        await leader.StopAsync();
    }

    private static Task CompactToAsync(KafkaTestCluster cluster, int count) => Wait.UntilAsync(async () =>
    {
        await cluster.ProduceAsync("users", "kept", "data");
        return (await cluster.ReadAllAsync("users")).Count(record => record.Key == "deleted") == count;
    });
}
