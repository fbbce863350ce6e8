using System.Text.Json.Nodes;
using KRaftSharp.Client;
using KRaftSharp.Client.Producer;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Testing;
using KRaftSharp.Tests.Integration.Tool;

namespace KRaftSharp.Tests.Integration.Admin;

/// <summary>The groups of Kafka Connect: that of the workers, and a sink behind an exactly-once source.</summary>
[Trait("Category", "Slow")]
public sealed class ConnectGroupTests(AdminFixture admin) : IClassFixture<AdminFixture>
{
    [Fact]
    public async Task Groups_OfWorkersAndSinks_AreJudgedByWhatTheyRead()
    {
        await admin.CreateTopicAsync("orders");
        await using KafkaProducer source = KafkaProducer.Create(
            new ProducerOptions { BootstrapServers = admin.Bootstrap, TransactionalId = "source" });
        await source.InitTransactionsAsync();
        source.BeginTransaction();
        await source.SendAsync(new ProducerRecord { Topic = "orders", Value = new byte[1] });
        await source.CommitTransactionAsync();

        // More aborted batches than one fetch reads.
        source.BeginTransaction();
        for (int i = 0; i < 10; i++)
        {
            await source.SendAsync(new ProducerRecord { Topic = "orders", Value = new byte[20_000] });
        }

        await source.AbortTransactionAsync();
        await admin.PostAsync("/v1/groups/sink/offsets:reset", """{"to":"offset","value":1,"topics":["orders"]}""");
        await admin.PostAsync("/v1/groups/stuck/offsets:reset", """{"to":"earliest","topics":["orders"]}""");
        await Task.WhenAll(JoinAsync("sink", "consumer"), JoinAsync("stuck", "consumer"), JoinAsync("w", "connect"));

        string metrics = "";
        await Wait.UntilAsync(async () => (metrics = await admin.Http.GetStringAsync("/metrics"))
            .Contains("""empty_lag{consumergroup="sink",topic="orders",partition="0"} 12"""));
        Assert.DoesNotContain("empty_lag{consumergroup=\"stuck\"", metrics);
        Assert.Contains("kraftsharp_consumergroup_metrics_complete 1", metrics);

        JsonNode workers = await admin.GetAsync("/v1/groups/w");
        Assert.Equal("Kafka Connect workers", (string?)workers["purpose"]);
        await Wait.UntilAsync(async () => (await admin.Http.GetStringAsync("/v1/lists/groups?name=w"))
            .Contains("\"progress_text\":\"Kafka Connect workers\""));
        string described = (await ToolCluster.RunLineAsync("groups describe w", admin.Bootstrap)).Output;
        Assert.Contains("protocol connect (Kafka Connect workers)", described);
        Assert.Contains("members 1, lag -", described);
    }

    private async Task JoinAsync(string group, string protocol)
    {
        using RawConnection member = await RawConnection.OpenAsync(BrokerAddress.Parse(admin.Bootstrap).Port);
        JoinGroupRequest join = new() { GroupId = group, ProtocolType = protocol, SessionTimeoutMs = 300_000 };
        join.Protocols.Add(new() { Name = "any" });
        Assert.Equal(ErrorCode.None, (await member.CallAsync<JoinGroupResponse>(join, 0)).ErrorCode);
    }
}
