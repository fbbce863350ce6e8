using System.Text;
using KRaftSharp.Protocol;
using KRaftSharp.Server.Hosting;
using KRaftSharp.Testing;

namespace KRaftSharp.Tests.Integration.Admin;

/// <summary>Covers the routes whose request is in flight to a broker when that broker is fenced.</summary>
public sealed class SilentBrokerTests(SilentCluster cluster) : IClassFixture<SilentCluster>
{
    private const string Offsets = "__consumer_offsets";
    private const string Schemas = "_schemas";
    private const string Record = """{"value":{"type":"STRING","data":"v"}}""";

    [Theory]
    [InlineData("/v1/groups", Offsets, ApiKey.ListGroups, "")]
    [InlineData("/v1/groups/g", Offsets, ApiKey.ListGroups, "\"orders\"")]
    [InlineData("/v1/groups/g", Offsets, ApiKey.OffsetFetch, "\"orders\"")]
    [InlineData("/v1/transactions", Offsets, ApiKey.ListTransactions, "[]")]
    [InlineData("/v1/log-dirs", "orders", ApiKey.DescribeLogDirs, "/data")]
    [InlineData("/v1/topics/orders/partitions", "orders", ApiKey.ListOffsets, "\"high_watermark\":1")]
    [InlineData("/v1/topics/orders/partitions/0/records?offset=0", "orders", ApiKey.Fetch, "\"offset\":0")]
    [InlineData("/v1/topics/orders/partitions/0/producers", "orders", ApiKey.DescribeProducers, "[]")]
    [InlineData("/v3/clusters/ID/brokers/-/configs", "orders", ApiKey.DescribeConfigs, "log.dirs")]
    public async Task Read_ItsBrokerIsFenced_IsServedByTheOthers(string path, string topic, ApiKey api, string expected)
    {
        (KafkaServer silent, KafkaServer asked) = await PrepareAsync(topic);

        (int status, string body) = await cluster.FenceDuringAsync(silent, api, () => AdminAsync(asked, path));

        Assert.True(status == 200 && body.Contains(expected, StringComparison.Ordinal), $"{status}: {body}");
    }

    [Fact]
    public async Task Produce_ItsLeaderIsFenced_FailsAndIsNotRepeated()
    {
        const string Route = "/v3/clusters/ID/topics/orders/records";
        (KafkaServer silent, KafkaServer asked) = await PrepareAsync("orders");

        (_, string body) =
            await cluster.FenceDuringAsync(silent, ApiKey.Produce, () => AdminAsync(asked, Route, Record));

        Assert.Contains("cannot be reached", body);
        Assert.Contains("\"error_code\":50303", body);
    }

    [Theory]
    [InlineData(ApiKey.Fetch)]
    [InlineData(ApiKey.Produce)]
    public async Task Register_TheLeaderOfTheSchemasIsFenced_SucceedsAtTheNextLeader(ApiKey api)
    {
        (KafkaServer silent, KafkaServer asked) = await PrepareAsync(Schemas);

        (int status, string body) = await cluster.FenceDuringAsync(silent, api, () => RegisterAsync(asked, $"{api}"));

        Assert.True(status == 200, body);
    }

    private static Task<(int Status, string Body)> AdminAsync(KafkaServer server, string path, string? body = null) =>
        SendAsync(server.AdminAddresses[0] + path.Replace("ID", server.Node.ClusterId, StringComparison.Ordinal), body);

    private static Task<(int Status, string Body)> RegisterAsync(KafkaServer server, string subject) => SendAsync(
        $"{server.Node.Config.GetList("schema.registry.listeners")[0]}/subjects/{subject}/versions",
        """{"schema":"\"int\""}""");

    private static async Task<(int Status, string Body)> SendAsync(string url, string? body)
    {
        using HttpClient http = new(new SocketsHttpHandler { UseProxy = false });
        using HttpRequestMessage request = new(body is null ? HttpMethod.Get : HttpMethod.Post, url);
        request.Content = body is null ? null : new StringContent(body, Encoding.UTF8, "application/json");
        using HttpResponseMessage response = await http.SendAsync(request);
        return ((int)response.StatusCode, await response.Content.ReadAsStringAsync());
    }

    /// <summary>Returns the leader of a topic and another node. The first call writes a record, an offset and a
    /// schema.</summary>
    private async Task<(KafkaServer Leader, KafkaServer Other)> PrepareAsync(string topic)
    {
        KafkaServer first = cluster.Servers[0];
        await cluster.SettleAsync();
        if (!first.Node.Image.Topics.ByName.ContainsKey("orders"))
        {
            await AdminAsync(first, "/v3/clusters/ID/topics", """{"topic_name":"orders"}""");
            await AdminAsync(first, "/v3/clusters/ID/topics/orders/records", Record);
            Assert.Equal(200, (await RegisterAsync(first, "first")).Status);
            await Wait.UntilAsync(async () => (await AdminAsync(
                first, "/v1/groups/g/offsets:reset", """{"topics":["orders"],"to":"earliest"}""")).Status == 200);
            await Wait.UntilAsync(() => cluster.Servers.TrueForAll(one => one.Node.Image.Topics.ByName.Count == 3));
        }

        int leader = first.Node.Image.Topics.Partition(topic, 0)!.Leader;
        return (cluster.Servers[leader - 1], cluster.Servers[leader % cluster.Servers.Count]);
    }
}
