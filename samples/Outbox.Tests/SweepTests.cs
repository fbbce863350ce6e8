using System.Net;
using KRaftSharp.Client.EntityFrameworkCore;
using KRaftSharp.Client.Hosting;
using KRaftSharp.Client.Producer;
using KRaftSharp.Protocol.Records;
using KRaftSharp.Testing;
using Microsoft.AspNetCore.Hosting;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;
using Microsoft.Extensions.DependencyInjection;
using Xunit;

namespace Outbox.Tests;

/// <summary>Shows that the service survives a fault sweep, but only with its outbox and its inbox.</summary>
public sealed class SweepTests(TestFolder folder) : IClassFixture<TestFolder>
{
    // Longer waits than a sweep's default, so that a busy machine does not look like a bug of the service.
    private static readonly FaultSweepOptions Options =
        new() { RequireCrash = true, Parallelism = 6, Cluster = new() { Nodes = 3 } };

    [Fact]
    public async Task Orders_WithAnyFault_AreShippedOnceAndInOrder()
    {
        FaultSweepResult result = await FaultSweep.RunAsync(
            kafka => ShipTwoOrdersAsync(kafka, "shipping", change: null), Options);

        TestContext.Current.TestOutputHelper!.WriteLine($"{result}");
    }

    [Fact]
    public async Task Orders_WithoutTheInbox_AreShippedTwice()
    {
        // The service's own worker gets a topic without records, and one without an inbox does its work.
        static void RemoveInbox(IWebHostBuilder host) => host
            .UseSetting("Kafka:Workers:shipping:Topics:0", "unused")
            .ConfigureServices(services => services.AddKafkaWorker<Shipping>("plain", "orders"));

        await AssertFailsAsync("crash-before-commit-1", "order 1 has 2 shipments", "plain", RemoveInbox);
    }

    [Fact]
    public Task Orders_WithADirectSend_AreLost() => AssertFailsAsync(
        "refuse-only-write-1", "order 1 has 0 shipments", "shipping",
        host => host.ConfigureServices(services => services.AddScoped<IOutbox<string, Order>, DirectSend>()));

    private async Task AssertFailsAsync(string fault, string text, string group, Action<IWebHostBuilder> change)
    {
        FaultSweepException failure = await Assert.ThrowsAsync<FaultSweepException>(() => FaultSweep.RunAsync(
            kafka => ShipTwoOrdersAsync(kafka, group, change), Options with { Only = fault }));

        Assert.True(failure.Message.Contains(fault) && failure.Message.Contains(text), failure.Message);
    }

    private async Task ShipTwoOrdersAsync(KafkaTestCluster kafka, string group, Action<IWebHostBuilder>? change)
    {
        int[] ids = [1, 2];
        await kafka.AddTopicAsync("orders");
        TestShop shop = new(kafka.BootstrapServers, folder);
        TaskCompletionSource ordered = new();
        kafka.StartService(async stopping =>
        {
            ShipmentSteps steps = new(kafka, stopping);
            await using var instance = shop.CreateInstance(change + (host => host.ConfigureServices(services =>
                services.ConfigureDbContext<ShopDb>(db => db.AddInterceptors(steps), ServiceLifetime.Singleton))));
            HttpClient site = instance.CreateClient();
            foreach (Order order in ids.Select(id => new Order(id, "alice", "tea")))
            {
                // Like a customer, the test repeats an order until it is accepted or known.
                await Wait.UntilAsync(async () => (await site.PostAsJsonAsync("/orders", order, stopping)).StatusCode
                    is HttpStatusCode.Accepted or HttpStatusCode.Conflict);
            }

            ordered.TrySetResult();
            await Task.Delay(Timeout.Infinite, stopping);
        });

        await using ShopDb db = shop.OpenDb();
        await Wait.UntilAsync(async () => ordered.Task.IsCompleted && !await db.Set<KafkaOutboxRow>().AnyAsync());
        await Wait.UntilAsync(() => db.Shipments.AnyAsync(shipment => shipment.OrderId == 2));
        await kafka.Group(group).CaughtUpAsync("orders");

        List<int> shipped = await db.Shipments.OrderBy(one => one.Id).Select(one => one.OrderId).ToListAsync();
        foreach (int id in ids)
        {
            int count = shipped.Count(one => one == id);
            Assert.True(count == 1, $"order {id} has {count} shipments");
        }

        Assert.Equal(ids, shipped);
    }

    /// <summary>Lets the sweep strike when shipments are inserted, but not yet committed.</summary>
    private sealed class ShipmentSteps(KafkaTestCluster kafka, CancellationToken crashed) : SaveChangesInterceptor
    {
        public override async ValueTask<int> SavedChangesAsync(
            SaveChangesCompletedEventData eventData, int result, CancellationToken cancellationToken = default)
        {
            if (result > 0 && eventData.Context!.ChangeTracker.Entries<Shipment>().Any())
            {
                // A step does not return after a crash. The transaction must still end, as that of a dead process does.
                await kafka.StepAsync("ship").WaitAsync(crashed);
            }

            return result;
        }
    }

    /// <summary>Sends the event after the save, as a service without an outbox does.</summary>
    private sealed class DirectSend(ShopDb db, ITopicProducer<string, Order> orders) : IOutbox<string, Order>
    {
        public Guid Add(string key, Order value, IReadOnlyList<RecordHeader>? headers) =>
            AddTo(db, key, value, headers);

        public Guid AddTo(DbContext context, string key, Order value, IReadOnlyList<RecordHeader>? headers)
        {
            context.SavedChanges += (_, _) => orders.SendAsync(key, value, headers).AsTask().Wait();
            return Guid.Empty;
        }
    }
}
