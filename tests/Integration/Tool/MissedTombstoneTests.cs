using KRaftSharp.Client.Admin;
using KRaftSharp.Testing;

namespace KRaftSharp.Tests.Integration.Tool;

/// <summary>A replica that returns after the cleaners have stopped waiting for it, with real threads.</summary>
[Trait("Category", "Slow")]
public sealed class MissedTombstoneTests
{
    [Fact]
    public async Task Replica_HasMissedARemoval_LeadsOnlyWithoutTheDeletedKey()
    {
        await using KafkaTestCluster cluster = await KafkaTestCluster.StartAsync(new TestClusterOptions
        {
            Nodes = 3,
            Properties = new Dictionary<string, string> { ["log.cleaner.backoff.ms"] = "50" },
        });
        await using KafkaAdmin admin = cluster.CreateAdmin();
        TestNode[] replicas = [.. cluster.Nodes.Where(node => node != cluster.Controller)];
        await admin.Topics.CreateAsync(new NewTopic("users")
        {
            Assignments = [[.. replicas.Select(node => node.Id)]],
            Configs = new Dictionary<string, string>
            {
                ["cleanup.policy"] = "compact",
                ["segment.ms"] = "1",
                ["min.cleanable.dirty.ratio"] = "0",
                ["min.insync.replicas"] = "1",
            },
        });
        await cluster.ProduceAsync("users", "deleted", "data");
        await replicas[1].StopAsync();
        await cluster.ProduceAsync("users", "deleted", null);
        await CompactToAsync(1);
        await cluster.Clock.AdvanceAsync(TimeSpan.FromDays(9));
        await CompactToAsync(0);

        await replicas[1].StartAsync();
        await Wait.UntilAsync(async () => (await admin.Topics.DescribeAsync("users")).Partitions[0].Isr.Count == 2);
        await replicas[0].StopAsync();

        Assert.Equal(["kept"], (await cluster.ReadAllAsync("users")).Select(record => record.Key).Distinct());

        Task CompactToAsync(int count) => Wait.UntilAsync(async () =>
        {
            await cluster.ProduceAsync("users", "kept", "data");
            return (await cluster.ReadAllAsync("users")).Count(record => record.Key == "deleted") == count;
        });
    }
}
