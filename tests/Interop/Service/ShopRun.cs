using System.Diagnostics;
using KRaftSharp.Client.SchemaRegistry;
using KRaftSharp.Testing;
using KRaftSharp.Tests.Interop.Cluster;

namespace KRaftSharp.Tests.Interop.Service;

/// <summary>Takes one process of samples/Shop through the failures of its surroundings, while orders arrive.</summary>
/// <param name="registry">A cluster of its own, so that the registry can fail alone.</param>
internal sealed class ShopRun(ShopNodes nodes, KafkaTestCluster registry, HttpClient site)
{
    private const int Backlog = 200;
    private const int Customers = 10;
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(4);
    private static readonly string LogFile = Repository.PathOf("artifacts", "service.log");

    private Process _shop = null!;
    private volatile int _orders = Backlog;

    public static async Task RunAsync()
    {
        await using KafkaTestCluster registry =
            await KafkaTestCluster.StartAsync(new TestClusterOptions { SchemaRegistry = true });
        ShopNodes nodes = new();
        using HttpClient site = new() { BaseAddress = new($"http://127.0.0.1:{nodes.SparePort}"), Timeout = Limit };
        try
        {
            await nodes.InitializeAsync();
            await new ShopRun(nodes, registry, site).RunStepsAsync();
        }
        finally
        {
            await nodes.DisposeAsync();
        }
    }

    private static string OrderOf(int id) => $$"""{"id":{{id}},"customer":"c{{id % Customers}}","item":"tea"}""";

    private async Task RunStepsAsync()
    {
        await WriteBacklogAsync();
        nodes.HideStore();
        using Process shop = _shop = StartShop();
        try
        {
            await StepAsync("outages of the store and the registry", LoseStoreAndRegistryAsync());
            await StepAsync("a rolling restart", OrderDuringAsync(RestartInTurnAsync()));
            await StepAsync("a lost majority", OrderDuringAsync(LoseMajorityAsync()));
            await StepAsync("full disks", OrderDuringAsync(FillDisksAsync()));
            Assert.Empty(await nodes.ToolAsync(
                "consume", "orders.shipping.retry-1", "orders.shipping.dlq", "parcels.notifying.retry-1",
                "parcels.notifying.dlq", "--from-beginning", "--until-end"));
            await Shell.RunAsync("bash", ["-c", $"kill {shop.Id}"]);
            await shop.WaitForExitAsync().WaitAsync(Limit);
            Assert.Equal(0, shop.ExitCode);

            // A record with a key is retried in place, which only the log shows.
            Assert.DoesNotContain("Later records with its key wait for it", await File.ReadAllTextAsync(LogFile));
            Console.WriteLine("ok service: no retry, no dead letter, and exit code 0 after SIGTERM");
        }
        finally
        {
            shop.Kill();
        }
    }

    private async Task WriteBacklogAsync()
    {
        string[] address = ["--registry", registry.SchemaRegistryUrls];
        await nodes.CreateTopicAsync("parcels");
        await nodes.ToolAsync(
            "topics", "create", "orders", "--partitions", "3", "--config", "remote.storage.enable=true",
            "--config", "local.retention.ms=5000");
        await File.WriteAllTextAsync(nodes.PathOf("order.json"), """{"type":"object"}""");
        await nodes.ToolAsync(["schemas", "register", "orders-value", nodes.PathOf("order.json"), .. address]);
        using SchemaRegistryClient schemas = new(registry.SchemaRegistryUrls);
        await schemas.SetCompatibilityAsync("orders-value", "NONE"); // the shop's own schema is stricter
        await BuiltTool.RunAsync(
            nodes.Bootstrap, ["produce", "orders", "--format", "json-schema", .. address],
            string.Join('\n', Enumerable.Range(1, Backlog).Select(OrderOf)));
        await Wait.UntilAsync(() => !nodes.HasLocalOrders);
    }

    private Process StartShop()
    {
        string folder = Repository.PathOf("samples", "Shop", "bin", "Release", "net11.0");
        Directory.CreateDirectory(Path.GetDirectoryName(LogFile)!);
        return Process.Start("bash",
        [
            "-c", "exec dotnet \"$@\" >\"$0\" 2>&1", LogFile, Path.Combine(folder, "Shop.dll"), "--contentRoot", folder,
            "--urls", $"{site.BaseAddress}", $"--ConnectionStrings:kafka={nodes.Bootstrap}",
            $"--ConnectionStrings:registry={registry.SchemaRegistryUrls}",
        ]);
    }

    private async Task LoseStoreAndRegistryAsync()
    {
        await UntilHealthSaysAsync("object store");
        await registry.Nodes[0].StopAsync();
        nodes.ReturnStore();
        await UntilHealthSaysAsync("schema registry");
        await registry.Nodes[0].StartAsync();
    }

    private async Task RestartInTurnAsync()
    {
        for (int node = 1; node <= LocalNodes.Count; node++)
        {
            await nodes.StopAsync(node);
            await UntilMoreOrdersAsync();
            await nodes.StartAsync(node);
            await UntilMoreOrdersAsync();
        }
    }

    private async Task LoseMajorityAsync()
    {
        await UntilMoreOrdersAsync();
        await Task.WhenAll(nodes.KillAsync(1), nodes.KillAsync(2));
        await UntilHealthSaysAsync("Shipping waits");
        await Task.Delay(TimeSpan.FromSeconds(130)); // beyond the timeouts of a session, a commit and a delivery
        await Task.WhenAll(nodes.StartAsync(1), nodes.StartAsync(2));
        await UntilMoreOrdersAsync();
    }

    private async Task FillDisksAsync()
    {
        await UntilMoreOrdersAsync();
        nodes.FillDisk();
        await UntilHealthSaysAsync("is full");
        nodes.FreeDisk();
        await UntilMoreOrdersAsync();
    }

    /// <summary>Posts orders until a failure is over. Like a customer, it repeats one that is not accepted.</summary>
    private async Task OrderDuringAsync(Task failure)
    {
        while (!failure.IsCompleted && !_shop.HasExited)
        {
            using StringContent order = new(OrderOf(_orders + 1), null, "application/json");
            using HttpResponseMessage response = await site.PostAsync(new Uri("orders", UriKind.Relative), order);
            _orders += response.IsSuccessStatusCode ? 1 : 0;
            await Task.Delay(TimeSpan.FromMilliseconds(10));
        }

        await failure;
    }

    private async Task StepAsync(string name, Task step)
    {
        await step;
        await UntilAsync($"a mail for each of {_orders} orders", async () =>
        {
            string[][] boxes = await Task.WhenAll(Enumerable.Range(0, Customers)
                .Select(async customer => (await site.GetFromJsonAsync<string[]>($"mail/c{customer}"))!));
            return !Enumerable.Range(1, _orders).Select(id => $"Order {id} is shipped: P-{id:D6}")
                .Except(boxes.SelectMany(box => box)).Any();
        });
        await UntilHealthSaysAsync("\"Healthy\"");
        Console.WriteLine($"ok service: {name}; all {_orders} orders are handled");
    }

    private Task UntilMoreOrdersAsync()
    {
        int wanted = _orders + 100;
        return UntilAsync("accepted orders", () => Task.FromResult(_orders >= wanted));
    }

    private async Task UntilHealthSaysAsync(string words)
    {
        string health = "";
        await UntilAsync($"'{words}' in the health", async () => (health = await HealthAsync()).Contains(words));
        Console.WriteLine($"   {health}");
    }

    private async Task<string> HealthAsync()
    {
        try
        {
            using HttpResponseMessage response = await site.GetAsync(new Uri("health/details", UriKind.Relative));
            return await response.Content.ReadAsStringAsync();
        }
        catch (HttpRequestException error)
        {
            return error.Message; // the service is starting
        }
    }

    private async Task UntilAsync(string what, Func<Task<bool>> isDone)
    {
        for (Stopwatch waited = Stopwatch.StartNew(); !await isDone(); await Task.Delay(TimeSpan.FromSeconds(0.5)))
        {
            if (_shop.HasExited || waited.Elapsed > Limit)
            {
                Assert.Fail($"waited in vain for {what}. Health: {await HealthAsync()}. See {LogFile}");
            }
        }
    }
}
