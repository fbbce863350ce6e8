using System.Diagnostics;
using KRaftSharp.Tests.Interop.Cluster;

namespace KRaftSharp.Tests.Interop.Service;

/// <summary>Gives orders to two instances of samples/Outbox, while they, the nodes and the database fail.
/// </summary>
internal sealed class OutboxRun(ThreeNodes nodes, IDatabaseServer server, OutboxInstance[] instances)
{
    private const int Orders = 20_000;
    private const int Customers = 20;
    private const string Database = "shop";

    // Longer than the relay's lease and the worker's session, so that the other instance takes over both.
    private static readonly TimeSpan InstanceOutage = TimeSpan.FromSeconds(14);
    private static readonly TimeSpan ServerOutage = TimeSpan.FromSeconds(4);
    private static readonly TimeSpan OrderPause = TimeSpan.FromMilliseconds(75);
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(3);

    // The lease moves with each outage of its holder, so failing the instances by turns keeps hitting the relay.
    private (string Name, Func<Task> Run)[] Faults =>
    [
        ("instance 1 is killed", () => instances[0].KillForAsync(InstanceOutage)),
        ("instance 2 is killed", () => instances[1].KillForAsync(InstanceOutage)),
        ("instance 1 is frozen", () => instances[0].FreezeForAsync(InstanceOutage)),
        ("instance 2 is frozen", () => instances[1].FreezeForAsync(InstanceOutage)),
        ("the database crashes", CrashDatabaseAsync),
        ("node 1 is killed", () => KillNodeAsync(1)),
        ("nodes 2 and 3 are killed", () => Task.WhenAll(KillNodeAsync(2), KillNodeAsync(3))),
        ("node 1 is killed, and the database crashes", () => Task.WhenAll(KillNodeAsync(1), CrashDatabaseAsync())),
        ("instance 1 is frozen, and the database crashes",
            () => Task.WhenAll(instances[0].FreezeForAsync(InstanceOutage), CrashDatabaseAsync())),
        ("both instances are killed", () => Task.WhenAll(instances.Select(one => one.KillForAsync(TimeSpan.Zero)))),
    ];

    /// <param name="kind">postgresql or mariadb.</param>
    public static async Task RunAsync(string kind)
    {
        bool isPostgres = kind == "postgresql";
        string? missing = isPostgres ? PostgresServer.Missing : MariaDbServer.Missing;
        Assert.True(missing is null, missing);
        await using IDatabaseServer server =
            isPostgres ? await PostgresServer.CreateAsync() : await MariaDbServer.CreateAsync();
        await using ThreeNodes nodes = new();
        await nodes.InitializeAsync();

        // Two pools of the default size would exceed PostgreSQL's 100 connections.
        string database = $"{server.ConnectionString(Database)};Maximum Pool Size=20";
        await using OutboxInstance first = new(1, nodes.SparePort, nodes.Bootstrap, database);
        await using OutboxInstance second = new(2, nodes.SparePort + 1, nodes.Bootstrap, database);
        await Task.WhenAll(first.StartWithEmptyLogAsync(), second.StartWithEmptyLogAsync());

        OutboxRun run = new(nodes, server, [first, second]);
        await run.OrderDuringFaultsAsync();
        await run.CheckShipmentsAsync();
        Console.WriteLine($"ok outbox on {kind}: each of {Orders} orders has one shipment, in its customer's order");
    }

    private static string CustomerOf(int order) => $"c{order % Customers}";

    private async Task OrderDuringFaultsAsync()
    {
        foreach (var (fault, ids) in Faults.Zip(Enumerable.Range(1, Orders).Chunk(Orders / Faults.Length)))
        {
            // The fault strikes while new orders flow all the way, from the requests to the shipments.
            Task ordering = Task.WhenAll(ids.GroupBy(CustomerOf).Select(OrderInTurnAsync));
            await UntilShippedAsync(ids[2 * Customers]);
            await Task.WhenAll(fault.Run(), ordering);
            await UntilShippedAsync(ids[^1]);
            Console.WriteLine($"{DateTime.Now:HH:mm:ss}  {fault.Name}: {ids[^1]} orders are shipped");
        }
    }

    /// <summary>Places the orders of one customer. Each is repeated until it is saved, and only then the next follows.
    /// </summary>
    private async Task OrderInTurnAsync(IGrouping<string, int> customer)
    {
        int turn = customer.First();
        foreach (int id in customer)
        {
            Stopwatch waited = Stopwatch.StartNew();
            do
            {
                Assert.True(waited.Elapsed < Limit, $"no instance takes order {id}");
                await Task.Delay(OrderPause);
            }
            while (!await instances[turn++ % instances.Length].TryOrderAsync(id, customer.Key));
        }
    }

    private async Task KillNodeAsync(int node)
    {
        await nodes.KillAsync(node);
        await Task.Delay(ServerOutage);
        await nodes.StartAsync(node);
    }

    private async Task CrashDatabaseAsync()
    {
        await server.KillAsync();
        await Task.Delay(ServerOutage);
        await server.StartAsync();
    }

    private async Task CheckShipmentsAsync()
    {
        // An event that is sent or read again could still add a shipment.
        await UntilAsync("""SELECT count(*) = 0 FROM "KafkaOutbox";""");
        await nodes.ToolAsync("groups", "wait", "shipping");

        OutboxInstance.Shipment[] shipments = await instances[0].ShipmentsAsync();
        Assert.Equal(Enumerable.Range(1, Orders), shipments.Select(one => one.OrderId).Order());
        Assert.All(
            Enumerable.Range(1, Orders).GroupBy(CustomerOf),
            ids => Assert.Equal(ids, shipments.Where(one => one.Customer == ids.Key).Select(one => one.OrderId)));
        Array.ForEach(instances, instance => instance.AssertRuns());
    }

    private Task UntilShippedAsync(int orders) =>
        UntilAsync($"""SELECT count(DISTINCT "OrderId") >= {orders} FROM "Shipments";""");

    private async Task UntilAsync(string query)
    {
        for (Stopwatch waited = Stopwatch.StartNew(); await server.QueryAsync(query, Database) is not ("t" or "1");)
        {
            Array.ForEach(instances, instance => instance.AssertRuns());
            Assert.True(waited.Elapsed < Limit, $"this query is still false after {Limit}: {query}");
            await Task.Delay(TimeSpan.FromSeconds(0.5));
        }
    }
}
