using System.Collections.Concurrent;
using KRaftSharp.Testing;

namespace KRaftSharp.Tests.Interop.Kit;

public enum PlantedBug
{
    None,
    NotIdempotent,
    IgnoredDeliveryError,
    CommitFirst,
}

/// <summary>Charges each order, writes a receipt, and commits.</summary>
internal sealed class OrderService(
    ClientKind kind, string servers, PlantedBug bug = PlantedBug.None, params string[] more)
{
    /// <summary>Each order that it was given, in sequence.</summary>
    public ConcurrentQueue<string> Handled { get; } = new();

    public int Charges => bug == PlantedBug.NotIdempotent ? Handled.Count : Handled.Distinct().Count();

    /// <summary>The clients of its last start.</summary>
    public AppClient? Client { get; private set; }

    public static async Task<(OrderService Service, TestTopic Orders, TestGroup Group)> StartAsync(
        KafkaTestCluster kafka, ClientKind kind, PlantedBug bug = PlantedBug.None, params string[] more)
    {
        TestTopic orders = await kafka.AddTopicAsync("orders");
        await kafka.AddTopicAsync("receipts");
        OrderService service = new(kind, kafka.BootstrapServers, bug, more);
        kafka.StartService(service.RunAsync);
        return (service, orders, kafka.Group(AppClient.Group));
    }

    public async Task RunAsync(CancellationToken stopping)
    {
        await using AppClient client = Client = AppClient.Create(kind, servers, "app", more);
        client.Subscribe("orders");
        while (true)
        {
            string order = await client.ConsumeAsync(stopping);
            await (bug == PlantedBug.CommitFirst ? client.CommitAsync() : Task.CompletedTask);
            Handled.Enqueue(order);
            await WriteReceiptAsync(client, order, stopping);
            await (bug == PlantedBug.CommitFirst ? Task.CompletedTask : client.CommitAsync());
        }
    }

    private async Task WriteReceiptAsync(AppClient client, string order, CancellationToken stopping)
    {
        for (int triesLeft = bug == PlantedBug.IgnoredDeliveryError ? 3 : int.MaxValue; triesLeft > 0; triesLeft--)
        {
            if (await AppClient.ErrorOfAsync(() => client.ProduceAsync("receipts", order, null, stopping)) == default)
            {
                return;
            }
        }
    }
}
