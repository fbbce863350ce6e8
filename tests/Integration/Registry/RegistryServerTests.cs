using System.Net;
using System.Net.Sockets;
using System.Text;
using System.Text.Json.Nodes;
using KRaftSharp.Broker.Config;
using KRaftSharp.Client.Admin;
using KRaftSharp.Client.SchemaRegistry;
using KRaftSharp.Client.Security;
using KRaftSharp.Registry.Api;
using KRaftSharp.Testing;
using KRaftSharp.Tests.Integration.Tool;
using static KRaftSharp.Tests.Integration.Registry.RegistryFixture;

namespace KRaftSharp.Tests.Integration.Registry;

[Collection(nameof(RegistryGroup))]
[Trait("Category", "Slow")]
public sealed class RegistryServerTests(RegistryFixture three)
{
    private static readonly HttpClient Http = new(new SocketsHttpHandler { UseProxy = false });
    private static readonly TestClusterOptions OneNode = new() { SchemaRegistry = true };

    private string[] Urls => three.Cluster.SchemaRegistryUrls.Split(',');

    [Fact]
    public async Task RecordedCases_EachRequestToTheNextNode_GetConfluentsResponses()
    {
        await three.Client.RegisterAsync("first", Numbered(0));
        await Wait.UntilAsync(() => three.Cluster.Nodes.All(node => node.Node!.Image.Topics.TryGet("_schemas", out _)));
        int sent = 0;
        IEnumerable<string> requests = RecordedCase.Lines("requests").Select(ExpectingItsRuleSet);

        // Lookups by id stay on the last node, because another may serve them from a state that is 100 ms old.
        await RecordedCase.RunAllAsync(
            [.. requests, .. RecordedCase.Lines("pairs").Where((_, i) => i % 10 == 0)], "r",
            request => SendAsync(Urls[(request.Target.Contains("ids/") ? sent : ++sent) % 3], request));
    }

    [Fact]
    public async Task Id_DeletedPermanently_IsServedByNoNode()
    {
        RegisteredSchema schema = await three.Client.RegisterAsync("gone", Numbered(7001));
        await Wait.UntilAsync(() => three.Cluster.Nodes.All(node => node.Node!.Image.Topics.TryGet("_schemas", out _)));
        RegistryRequest get = new("GET", $"/schemas/ids/{schema.Id}");
        await SendAsync(Urls[0], new("DELETE", "/subjects/gone"));
        await Wait.UntilAsync(async () => (await SendAsync(Urls[1], get)).Status == 200);

        Assert.Equal(200, (await SendAsync(Urls[0], new("DELETE", "/subjects/gone?permanent=true"))).Status);

        Assert.Equal(404, (await SendAsync(Urls[1], get)).Status);
    }

    [Fact]
    public async Task HighestId_AfterItsRecordsAreGone_IsNotUsedAgain()
    {
        await using KafkaTestCluster cluster = await KafkaTestCluster.StartAsync(OneNode with
        {
            Properties = new Dictionary<string, string> { ["log.cleaner.backoff.ms"] = "20" },
        });
        using SchemaRegistryClient client = new(cluster.SchemaRegistryUrls);
        await client.RegisterAsync("gone", Numbered(1));
        await SendAsync(cluster.SchemaRegistryUrls, new("DELETE", "/subjects/gone"));
        await SendAsync(cluster.SchemaRegistryUrls, new("DELETE", "/subjects/gone?permanent=true"));
        var log = cluster.Nodes[0].Node!.Replicas!.Partitions.Single().Log;
        long size = log.SizeBytes;
        log.Roll();
        await Wait.UntilAsync(() => log.SizeBytes < size);
        await cluster.Nodes[0].StopAsync();
        await cluster.Nodes[0].StartAsync();

        Assert.Equal(2, (await client.RegisterAsync("next", Numbered(2))).Id);
    }

    [Fact]
    public async Task Register_ThroughAllNodesAtOnce_GivesDistinctIdsAndVersions()
    {
        RegisteredSchema[] all = await Task.WhenAll(Enumerable.Range(1, 60).Select(async i =>
        {
            using SchemaRegistryClient client = new(Urls[i % 3]);
            return await client.RegisterAsync("contended", Numbered(i));
        }));

        Assert.Distinct(all.Select(one => one.Id));
        Assert.Equal(Enumerable.Range(1, 60), all.Select(one => one.Version).Order());
    }

    [Fact]
    public async Task Register_BeyondTheSizeLimits_IsRejected()
    {
        SchemaDefinition large = new(SchemaType.Json, $"{{\"title\":\"{new string('a', 1_100_000)}\"}}");
        using HttpRequestMessage huge = new(HttpMethod.Post, Urls[0] + "/subjects/huge/versions");
        (huge.Content, huge.Headers.ExpectContinue) = (new ByteArrayContent(new byte[5 << 20]), true);
        using HttpClient patient = new(new SocketsHttpHandler { Expect100ContinueTimeout = Wait.Timeout });

        Assert.Equal(42209, await ErrorOfAsync(three.Client.RegisterAsync("large", large)));
        Assert.Equal(413, (int)(await patient.SendAsync(huge)).StatusCode);
    }

    [Fact]
    public async Task Request_FromAPageOfAnotherSite_IsForbidden()
    {
        using HttpRequestMessage request = new(HttpMethod.Post, Urls[0]) { Headers = { { "Origin", "null" } } };

        Assert.Equal(HttpStatusCode.Forbidden, (await Http.SendAsync(request)).StatusCode);
    }

    [Theory]
    [InlineData(null, HttpStatusCode.OK)]
    [InlineData("http://site.example", HttpStatusCode.Forbidden)]
    public async Task Request_ToLoopbackUnderAnotherName_IsForbiddenForPages(string? origin, HttpStatusCode status)
    {
        using HttpRequestMessage request = new(HttpMethod.Post, Urls[0]) { Headers = { Host = "site.example" } };
        if (origin is not null)
        {
            request.Headers.Add("Origin", origin);
        }

        Assert.Equal(status, (await Http.SendAsync(request)).StatusCode);
    }

    [Fact]
    public async Task ConfluentsTopic_CopiedIntoARunningNode_OpensWholeAndAfterAKill()
    {
        await using KafkaTestCluster cluster = await KafkaTestCluster.StartAsync(OneNode);
        using SchemaRegistryClient client = new(cluster.SchemaRegistryUrls);
        Assert.Empty(await client.ListAsync());
        Assert.Empty(cluster.Nodes[0].Node!.Image.Topics.InNameOrder);

        await cluster.CreateTopicAsync(
            "_schemas", 1, new Dictionary<string, string> { ["cleanup.policy"] = "compact" });
        await Task.WhenAll(RecordedCase.Read("topic")
            .Select(one => cluster.ProduceAsync("_schemas", (string?)one["key"], (string?)one["value"])));
        await RecordedCase.RunAllAsync(
            RecordedCase.Lines("topic-state"), "r", request => SendAsync(cluster.SchemaRegistryUrls, request));
        await cluster.Nodes[0].KillAsync();
        await cluster.Nodes[0].StartAsync();

        Assert.Equal(136, (await client.RegisterAsync("next", Numbered(1))).Id);
    }

    [Theory]
    [InlineData(1, "cleanup.policy=compact")]
    [InlineData(2, "one partition")]
    public async Task Register_TopicCreatedWrongly_NamesTheFix(int partitions, string fix)
    {
        await using KafkaTestCluster cluster = await KafkaTestCluster.StartAsync(OneNode);
        await cluster.CreateTopicAsync(
            "_schemas", partitions, configs: new Dictionary<string, string> { ["cleanup.policy"] = "delete" });

        RegistryResponse response =
            await SendAsync(cluster.SchemaRegistryUrls, new("PUT", "/config", "{}"u8.ToArray()));

        Assert.Contains(fix, Encoding.UTF8.GetString(response.Body));
    }

    [Fact]
    public async Task Start_PortInUse_FailsOnlyIfTheListenerIsRequired()
    {
        using TcpListener other = new(IPAddress.Loopback, 0);
        other.Start();
        Task<KafkaTestCluster> Start(string key) => KafkaTestCluster.StartAsync(new TestClusterOptions
        {
            Properties = new Dictionary<string, string> { [key] = $"http://{other.LocalEndpoint}" },
        });

        await using KafkaTestCluster started = await Start("schema.registry.optional.listeners");
        const string Required = "schema.registry.listeners";
        Assert.Contains(Required, (await Assert.ThrowsAsync<NodeConfigException>(() => Start(Required))).Message);
    }

    [Fact]
    public async Task SecureCluster_OverHttps_NeedsALoginAndTheAclsOfTheTopic()
    {
        await using KafkaTestCluster cluster = await KafkaTestCluster.StartAsync(OneNode with { Secure = true });
        SaslOptions alice = await cluster.Security.CreateUserAsync("alice");
        string file = Path.Combine(three.Folder, "client.properties");

        Assert.Contains("Unauthorized", await RunAsync(null));
        Assert.Contains("Unauthorized", await RunAsync(alice with { Password = "wrong" }));
        Assert.Contains("Forbidden", await RunAsync(alice));
        await AllowAsync(AclOperation.Read);
        Assert.Contains("BACKWARD", await RunAsync(alice));
        Assert.Contains("Forbidden", await RunAsync(alice, "--compatibility", "full"));
        await AllowAsync(AclOperation.Write);
        Assert.Contains("FULL", await RunAsync(alice, "--compatibility", "full"));

        Task AllowAsync(AclOperation operation) =>
            cluster.Security.CreateAclsAsync(
                new AclBinding(AclResourceType.Topic, "_schemas", "User:alice", operation));

        async Task<string> RunAsync(SaslOptions? user, params string[] more)
        {
            await File.WriteAllLinesAsync(file, cluster.Security.ClientProperties(user)
                .Where(one => user is not null || one.Key == "ssl.ca.pem")
                .Select(one => $"{one.Key}={one.Value.ReplaceLineEndings("\\n")}")
                .Append($"schema.registry.url={cluster.SchemaRegistryUrls}"));
            ToolRun run = await ToolCluster.RunAsync(
                ["schemas", "config", "--command-config", file, .. more], cluster.BootstrapServers, "", null);
            return run.Output + run.Error;
        }
    }

    /// <summary>The recorded registry drops a rule set, and a node keeps it by default. So in the one case that sends
    /// a rule set, each response must have it too.</summary>
    private static string ExpectingItsRuleSet(string line)
    {
        JsonNode recorded = JsonNode.Parse(line)!;
        if ($"{recorded["case"]}" != "rule-set")
        {
            return line;
        }

        JsonArray steps = recorded["steps"]!.AsArray();
        JsonNode stored = steps[0]!["body"]!["ruleSet"]!.DeepClone();
        stored["domainRules"]![0]!["disabled"] = false;
        foreach (JsonNode? step in steps)
        {
            step!["json"]!["ruleSet"] = stored.DeepClone();
        }

        return recorded.ToJsonString();
    }

    private static async Task<RegistryResponse> SendAsync(string url, RegistryRequest request)
    {
        using HttpRequestMessage message = new(new HttpMethod(request.Method), url + request.Target);
        message.Content = new ReadOnlyMemoryContent(request.Body);
        message.Content.Headers.TryAddWithoutValidation("Content-Type", request.ContentType);
        message.Headers.TryAddWithoutValidation("Accept", request.Accept);
        using HttpResponseMessage response = await Http.SendAsync(message);
        return new RegistryResponse(
            (int)response.StatusCode, $"{response.Content.Headers.ContentType}",
            await response.Content.ReadAsByteArrayAsync());
    }
}
