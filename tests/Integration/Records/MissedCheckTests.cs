using System.Text;
using KRaftSharp.Client.Admin;
using KRaftSharp.Client.SchemaRegistry;
using KRaftSharp.Protocol;
using KRaftSharp.Quorum.Configs;
using KRaftSharp.Testing;
using KRaftSharp.Tests.Integration.Tool;

namespace KRaftSharp.Tests.Integration.Records;

/// <summary>A check that an outage has prevented does not count as passed.</summary>
[Trait("Category", "Slow")]
[Trait("Category", "Long")]
public sealed class MissedCheckTests
{
    [Fact]
    public async Task Produce_QuickLookTimesOut_ReadsAgainAndFindsTheHash()
    {
        await using KafkaTestCluster cluster = await StartAsync();
        using IDisposable slow = cluster.Faults.Delay(ApiKey.Fetch, TimeSpan.FromHours(1), times: 1);

        ToolRun run = await RunAsync(cluster, "produce prices --key alice --timeout-ms 2m", "new");

        Assert.Contains("add --partitioner crc32", run.Error);
        Assert.Single(await cluster.ReadAllAsync("prices"));
    }

    [Theory]
    [InlineData(ApiKey.ListOffsets, "", "new", "as in --format string", "-f string")]
    [InlineData(ApiKey.Fetch, " -f string --key-format string --key a", "new", "--partitioner", "--partitioner crc32")]
    [InlineData(ApiKey.ListOffsets, " -f csv", "id\n1", "--value-format schema or", "--value-format string")]
    [InlineData(ApiKey.DescribeConfigs, "", "new", "the settings", "-f string")]
    [InlineData(
        ApiKey.DescribeConfigs, " -f json --value-format string", """{"value":1,"timestamp":1}""", "--timestamps keep",
        "--timestamps now")]
    public async Task Produce_FactStaysUnavailable_WritesOnlyWithTheOptionThatReplacesIt(
        ApiKey api, string options, string input, string hint, string remedy)
    {
        await using KafkaTestCluster cluster = await StartAsync("delete");
        string produce = $"produce prices{options} --timeout-ms 1500ms";
        using (cluster.Faults.Fail(api, ErrorCode.RequestTimedOut))
        {
            // On a busy machine, an earlier step can exceed the short timeout.
            await Wait.UntilAsync(async () =>
            {
                ToolRun run = await RunAsync(cluster, produce, input);
                Assert.NotEqual(0, run.Code);
                return run.Error.Contains(hint, StringComparison.Ordinal);
            });
            await Wait.UntilAsync(async () => (await RunAsync(cluster, $"{produce} {remedy}", input)).Code == 0);
        }
    }

    [Fact]
    public async Task Produce_ReadIsDenied_Writes()
    {
        await using KafkaTestCluster cluster = await StartAsync();
        using IDisposable denied = cluster.Faults.Fail(ApiKey.ListOffsets, ErrorCode.TopicAuthorizationFailed);

        ToolRun run = await RunAsync(cluster, "produce prices --key bob --timeout-ms 2m", "new");

        Assert.True(run.Code == 0, run.Error);
    }

    [Fact]
    public async Task Produce_AdvertisedRegistryIsDown_FindsTheSubjectInItsTopic()
    {
        await using KafkaTestCluster cluster = await KafkaTestCluster.StartAsync(new TestClusterOptions
        {
            Properties = new Dictionary<string, string>
            {
                [OwnConfigs.AdminListeners] = "http://127.0.0.1:0",
                [OwnConfigs.AdminAdvertised] = $"http://127.0.0.1:{TestServer.FreePort()}",
            },
        });
        Assert.Equal(0, (await RunAsync(cluster, "produce first", "tea")).Code);
        Uri hidden = new(new(cluster.Nodes[0].Server!.AdminAddresses[0]), "/v1/schema-registry");
        using SchemaRegistryClient registry = new(new SchemaRegistryOptions { Urls = hidden.AbsoluteUri });
        await registry.RegisterAsync("orders-value", new SchemaDefinition(SchemaType.Avro, "\"int\""));
        await cluster.CreateTopicAsync("orders");
        await cluster.CreateTopicAsync("notes");
        string other = $"--registry http://127.0.0.1:{TestServer.FreePort()}";

        ToolRun refused = await RunAsync(cluster, "produce orders", "tea");
        ToolRun elsewhere = await RunAsync(cluster, $"produce notes {other}", "tea");
        ToolRun written = await RunAsync(cluster, "produce notes", "tea");
        ToolRun table = await RunAsync(cluster, "produce table -f csv", "id\n1");
        using IDisposable denied = cluster.Faults.Fail(ApiKey.Fetch, ErrorCode.TopicAuthorizationFailed);
        ToolRun unknown = await RunAsync(cluster, "produce orders", "tea");

        Assert.Contains("--format avro,", refused.Error);
        Assert.Contains("the schema registry gave no answer", elsewhere.Error);
        Assert.True(written.Code == 0, written.Error);
        Assert.True(table.Code == 0, table.Error);
        Assert.Contains("the schema registry gave no answer", unknown.Error);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Produce_SearchForTheRegistryIsSlow_WaitsOnlyForOneWithAnAddress(bool hasAddress)
    {
        await using KafkaTestCluster cluster = await KafkaTestCluster.StartAsync(new TestClusterOptions
        {
            Properties = new Dictionary<string, string>
            {
                [OwnConfigs.AdminListeners] = hasAddress ? $"http://127.0.0.1:{TestServer.FreePort()}" : "",
            },
        });
        await cluster.CreateTopicAsync("_schemas");
        TimeSpan delay = hasAddress ? TimeSpan.FromSeconds(4) : TimeSpan.FromHours(1);
        using IDisposable slow = cluster.Faults.Delay(ApiKey.DescribeConfigs, delay, times: 1);
        using IDisposable denied = cluster.Faults.Fail(ApiKey.ListOffsets, ErrorCode.TopicAuthorizationFailed);

        ToolRun run = await RunAsync(cluster, "produce orders", "tea");

        Assert.True(run.Code == 0, run.Error);
    }

    [Fact]
    public async Task Conform_RecordsStayUnavailable_WritesOnlyByForce()
    {
        await using KafkaTestCluster cluster = await StartAsync(nodes: 3);
        await using KafkaAdmin admin = cluster.CreateAdmin();
        int leader = (await admin.Topics.DescribeAsync("prices")).Partitions.Single(one => one.Index == 5).LeaderId;
        TestNode stopped = cluster.Nodes.Single(node => node.Id == leader);
        TestNode live = cluster.Nodes.First(node => node != stopped);
        using HttpClient http = new() { BaseAddress = new(live.Server!.AdminAddresses[0]) };
        await stopped.StopAsync();

        await AwaitAsync("conform=true", "could not be read in time");
        await AwaitAsync("conform=true&force=true&dry_run=true", "\"error_code\":200");
        await AwaitAsync("dry_run=true", "\"error_code\":200");
        await stopped.StartAsync();
        await AwaitAsync("conform=true", "\"partition_id\":5");

        // The other nodes may be electing a controller.
        async Task AwaitAsync(string query, string expected) =>
            await Wait.UntilAsync(async () => (await PostAsync(query)).Contains(expected, StringComparison.Ordinal));

        async Task<string> PostAsync(string query)
        {
            const string Record = """{"key":{"type":"STRING","data":"alice"},"value":{"type":"STRING","data":"v"}}""";
            using StringContent body = new(Record, Encoding.UTF8, "application/json");
            using HttpResponseMessage response = await http.PostAsync(
                new Uri($"/v3/clusters/{cluster.ClusterId}/topics/prices/records?{query}", UriKind.Relative), body);
            return await response.Content.ReadAsStringAsync();
        }
    }

    // Of six partitions, murmur2 puts alice into 3, and librdkafka into 5.
    private static async Task<KafkaTestCluster> StartAsync(string policy = "compact", int nodes = 1)
    {
        KafkaTestCluster cluster = await KafkaTestCluster.StartAsync(new TestClusterOptions
        {
            Nodes = nodes,
            Properties = new Dictionary<string, string> { ["kraftsharp.admin.listeners"] = "http://127.0.0.1:0" },
        });
        ToolRun created = await RunAsync(cluster, $"topics create prices -p 6 -r 1 -c cleanup.policy={policy}", "");
        Assert.True(created.Code == 0, created.Error);
        Assert.Equal(0, (await RunAsync(cluster, "produce prices --key alice --partitioner crc32", "old")).Code);
        return cluster;
    }

    private static Task<ToolRun> RunAsync(KafkaTestCluster cluster, string line, string input) =>
        ToolCluster.RunLineAsync(line, cluster.BootstrapServers, input);
}
