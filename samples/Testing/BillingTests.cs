using KRaftSharp.Testing;
using Microsoft.Extensions.Hosting;

namespace Samples.Testing;

/// <summary>Tests of the service against real brokers in this process: dotnet test samples/Testing</summary>
public sealed class BillingTests
{
    [Fact]
    public Task Orders_WithAnyFault_AreChargedOnceAndGetAReceipt() => FaultSweep.RunAsync(
        async kafka =>
        {
            (TestLedger ledger, TestTopic orders, TestTopic receipts) = await StartAsync(kafka);

            await orders.ProduceAsync("order-1", "5");
            await orders.ProduceAsync("order-2", "7");
            await kafka.Group("billing").CaughtUpAsync();

            Assert.Equal(12, ledger.Total);
            Assert.Equal(["order-1", "order-2"], (await receipts.ReadAsync()).Select(one => one.Key).Distinct());
        },
        new FaultSweepOptions { RequireCrash = true, Parallelism = 6 });

    [Fact]
    public async Task Order_DeliveredAgain_IsChargedOnce()
    {
        await using KafkaTestCluster kafka = await KafkaTestCluster.StartAsync();
        (TestLedger ledger, TestTopic orders, TestTopic receipts) = await StartAsync(kafka);
        await orders.ProduceAsync("order-1", "5");
        await kafka.Group("billing").CaughtUpAsync();

        await kafka.Group("billing").RedeliverAsync(orders);
        await receipts.WaitForAsync(count: 2);

        Assert.Equal(5, ledger.Total);
    }

    [Fact]
    public async Task Order_ReceiptRefused_IsNotCommittedUntilThatEnds()
    {
        await using KafkaTestCluster kafka = await KafkaTestCluster.StartAsync();
        (_, TestTopic orders, TestTopic receipts) = await StartAsync(kafka);

        using (TestFault refusal = kafka.Faults.RefuseWrites(receipts))
        {
            await orders.ProduceAsync("order-1", "5");
            await refusal.HitAsync(count: 2);
            Assert.Equal(1, await kafka.Group("billing").LagAsync(orders));
        }

        Assert.Equal("paid 5", (await receipts.WaitForAsync())[0].Value);
    }

    [Fact]
    public async Task Order_BeforeItsCommit_IsCharged()
    {
        await using KafkaTestCluster kafka = await KafkaTestCluster.StartAsync();
        (TestLedger ledger, TestTopic orders, _) = await StartAsync(kafka);
        using TestFault commit = kafka.Faults.HoldCommits("billing");

        await orders.ProduceAsync("order-1", "5");
        await commit.HitAsync();

        Assert.Equal(5, ledger.Total);
    }

    private static async Task<(TestLedger, TestTopic Orders, TestTopic Receipts)> StartAsync(KafkaTestCluster kafka)
    {
        TestTopic orders = await kafka.AddTopicAsync("orders");
        TestTopic receipts = await kafka.AddTopicAsync("receipts");
        TestLedger ledger = new(kafka);
        string[] args =
        [
            $"--ConnectionStrings:kafka={kafka.BootstrapServers}", "--urls=http://127.0.0.1:0",
            "--Logging:LogLevel:Default=None",
            "--hostBuilder:reloadConfigOnChange=false", // many hosts would use up the system's file watchers
        ];

        // Each start builds a new host, as a new process would.
        kafka.StartService(stopping => BillingApp.Build(ledger, args).RunAsync(stopping));
        return (ledger, orders, receipts);
    }
}
