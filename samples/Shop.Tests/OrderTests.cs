using System.Net;
using KRaftSharp.Testing;
using Microsoft.AspNetCore.Mvc.Testing;
using Microsoft.Extensions.DependencyInjection;
using Xunit;

namespace Shop.Tests;

/// <summary>Runs the whole service against an in-process cluster: dotnet test samples/Shop.Tests</summary>
public sealed class OrderTests : IAsyncLifetime
{
    private KafkaTestCluster _cluster = null!;
    private WebApplicationFactory<Program> _shop = null!;
    private HttpClient _http = null!;

    public async ValueTask InitializeAsync()
    {
        _cluster = await KafkaTestCluster.StartAsync(new TestClusterOptions { Nodes = 3, SchemaRegistry = true });
        foreach (string topic in (string[])["orders", "parcels", "orders.shipping.dlq"])
        {
            await _cluster.AddTopicAsync(topic);
        }

        _shop = new WebApplicationFactory<Program>().WithWebHostBuilder(host => host
            .UseSetting("ConnectionStrings:kafka", _cluster.BootstrapServers)
            .UseSetting("ConnectionStrings:registry", _cluster.SchemaRegistryUrls)
            .ConfigureServices(services => services.AddSingleton<TimeProvider>(_cluster.Clock)));
        _http = _shop.CreateClient();
    }

    public async ValueTask DisposeAsync()
    {
        await _shop.DisposeAsync();
        await _cluster.DisposeAsync();
    }

    [Fact]
    public async Task Order_InStock_CustomerGetsTheTrackingCode()
    {
        HttpResponseMessage response = await _http.PostAsJsonAsync("/orders", new Order(7, "alice", "tea"));

        Assert.Equal(HttpStatusCode.Accepted, response.StatusCode);
        await Wait.UntilAsync(async () => await _http.GetFromJsonAsync<string[]>("/mail/alice") is [_]);
        Assert.Equal("""["Order 7 is shipped: P-000007"]""", await _http.GetStringAsync("/mail/alice"));
    }

    [Fact]
    public async Task Order_AfterANodeHasDied_IsStillShipped()
    {
        await _http.PostAsJsonAsync("/orders", new Order(1, "carol", "tea"));
        await Wait.UntilAsync(async () => await _http.GetFromJsonAsync<string[]>("/mail/carol") is [_, ..]);

        await _cluster.Controller!.KillAsync();

        await _http.PostAsJsonAsync("/orders", new Order(2, "dan", "tea"));
        await Wait.UntilAsync(async () => await _http.GetFromJsonAsync<string[]>("/mail/dan") is [_, ..]);
        Assert.Contains("Order 2 is shipped", await _http.GetStringAsync("/mail/dan"));
    }

    [Fact]
    public async Task Order_OutOfStock_BecomesADeadLetterAfterItsRetries()
    {
        await _http.PostAsJsonAsync("/orders", new Order(8, "bob", "caviar"));

        // The retries take more than 11 minutes of the cluster's clock.
        await _cluster.Group("shipping").AssignedAsync();
        for (int minutes = 0; await _cluster.Topic("orders.shipping.dlq").ReadAsync() is []; minutes++)
        {
            Assert.InRange(minutes, 0, 60);
            await _cluster.Clock.AdvanceAsync(TimeSpan.FromMinutes(1));
        }

        Assert.Equal("bob", Assert.Single(await _cluster.Topic("orders.shipping.dlq").ReadAsync()).Key);
        Assert.Empty(await _cluster.Topic("parcels").ReadAsync());
    }
}
