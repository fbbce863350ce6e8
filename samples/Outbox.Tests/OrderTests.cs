using System.Net;
using KRaftSharp.Testing;
using Xunit;

namespace Outbox.Tests;

/// <summary>Runs the whole service against an in-process cluster: dotnet test samples/Outbox.Tests</summary>
public sealed class OrderTests(TestFolder folder) : IClassFixture<TestFolder>
{
    [Fact]
    public async Task Order_PostedToTwoNewInstancesWhileKafkaIsDown_IsShippedOnce()
    {
        await using KafkaTestCluster kafka = await KafkaTestCluster.StartAsync();
        TestShop shop = new(kafka.BootstrapServers, folder);
        await kafka.Nodes[0].StopAsync();
        await using var first = shop.CreateInstance();
        await using var second = shop.CreateInstance();
        HttpClient[] sites = await Task.WhenAll(Task.Run(first.CreateClient), Task.Run(second.CreateClient));

        HttpResponseMessage[] responses =
            await Task.WhenAll(sites.Select(site => site.PostAsJsonAsync("/orders", new Order(7, "alice", "tea"))));
        await kafka.Nodes[0].StartAsync();

        Assert.Equal([HttpStatusCode.Accepted, HttpStatusCode.Conflict], responses.Select(r => r.StatusCode).Order());
        await Wait.UntilAsync(async () => await sites[0].GetStringAsync("/shipments") != "[]");
        Assert.Equal("""[{"orderId":7,"customer":"alice"}]""", await sites[1].GetStringAsync("/shipments"));
    }
}
