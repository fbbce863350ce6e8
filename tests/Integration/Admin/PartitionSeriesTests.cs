using KRaftSharp.Client.Admin;
using KRaftSharp.Testing;

namespace KRaftSharp.Tests.Integration.Admin;

public sealed class PartitionSeriesTests
{
    [Fact]
    public async Task Series_AreSwitchedOff_OnlyDeadLettersKeepThem()
    {
        await using TestServer server = await TestServer.StartAsync(
            ("kraftsharp.admin.listeners", "http://127.0.0.1:0"), ("kraftsharp.metrics.partitions.enable", "false"));
        await using KafkaAdmin admin = KafkaAdmin.Create(new() { BootstrapServers = $"127.0.0.1:{server.ClientPort}" });
        using HttpClient http = new() { BaseAddress = server.AdminAddress };
        await admin.Topics.CreateAsync([new("orders"), new("orders.dlq")]);

        string metrics = "";
        await Wait.UntilAsync(
            async () => (metrics = await http.GetStringAsync("/metrics")).Contains("replicamanager_leadercount 2\n"),
            () => metrics);

        Assert.Contains("kafka_topic_partition_current_offset{topic=\"orders.dlq\",partition=\"0\"}", metrics);
        Assert.DoesNotContain("topic=\"orders\",partition=", metrics);
    }
}
