using System.Net;
using System.Text;
using KRaftSharp.Testing;

namespace KRaftSharp.Tests.Integration.Admin;

[Trait("Category", "Slow")]
public sealed class RequestIdTests
{
    [Fact]
    public async Task Change_ItsCopyReachesAnotherNode_IsRejectedThere()
    {
        await using KafkaTestCluster cluster = await KafkaTestCluster.StartAsync(new TestClusterOptions
        {
            Nodes = 3,
            Properties = new Dictionary<string, string> { ["kraftsharp.admin.listeners"] = "http://127.0.0.1:0" },
        });
        using HttpClient http = new();

        // A node waits only briefly for the others, so on a busy machine a pair of requests can miss each other.
        await Wait.UntilAsync(async () =>
        {
            Guid id = Guid.NewGuid();
            return await CreateTopicAsync(cluster.Nodes[0], id) is (HttpStatusCode.Created, _)
                && await CreateTopicAsync(cluster.Nodes[1], id) is (HttpStatusCode.ServiceUnavailable, var body)
                && body.Contains("has ignored the copy", StringComparison.Ordinal);
        });

        async Task<(HttpStatusCode, string)> CreateTopicAsync(TestNode node, Guid id)
        {
            Uri url = new(new Uri(node.Server!.AdminAddresses[0]), $"/v3/clusters/{cluster.ClusterId}/topics");
            using HttpRequestMessage request = new(HttpMethod.Post, url);
            request.Content = new StringContent($$"""{"topic_name":"t-{{id}}"}""", Encoding.UTF8, "application/json");
            request.Headers.Add("KRaftSharp-Request-Id", $"{id}");
            using HttpResponseMessage response = await http.SendAsync(request);
            return (response.StatusCode, await response.Content.ReadAsStringAsync());
        }
    }

    // A new machine with a new id has taken the address of a lost one, which is still registered.
    [Fact]
    public async Task Change_TwoRegisteredBrokersHaveOneAddress_IsNoCopy()
    {
        (string, string) endpoint = ("kraftsharp.admin.listeners", "http://127.0.0.1:0");
        (string, string) listener = ("listeners", $"PLAINTEXT://127.0.0.1:{TestServer.FreePort()}");
        await using TestServer first = await TestServer.StartAsync(endpoint);
        await (await TestServer.StartBrokerAsync(2, first, listener)).DisposeAsync();
        await using TestServer successor = await TestServer.StartBrokerAsync(3, first, listener, endpoint);
        using HttpClient http = new();

        foreach (TestServer node in (TestServer[])[first, successor, first, successor])
        {
            using HttpRequestMessage request =
                new(HttpMethod.Delete, new Uri(node.AdminAddress, "/v1/reassignments/throttle"));
            request.Headers.Add("KRaftSharp-Request-Id", $"{Guid.NewGuid()}");
            using HttpResponseMessage response = await http.SendAsync(request);

            Assert.True(response.IsSuccessStatusCode, await response.Content.ReadAsStringAsync());
        }
    }
}
