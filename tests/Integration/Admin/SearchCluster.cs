using System.Text;
using System.Text.Json.Nodes;
using KRaftSharp.Client.Producer;
using KRaftSharp.Protocol.Compression;
using KRaftSharp.Tests.Integration.Tool;

namespace KRaftSharp.Tests.Integration.Admin;

/// <summary>Three brokers, of which the third has no admin endpoint, and a topic with a partition on each.</summary>
public sealed class SearchCluster : IAsyncLifetime
{
    public const int Count = 3000;

    private readonly List<TestServer> _servers = [];

    public HttpClient Http { get; } = new();

    public string Bootstrap => $"127.0.0.1:{_servers[0].ClientPort}";

    public async ValueTask InitializeAsync()
    {
        (string, string)[] common =
        [
            ("offsets.topic.num.partitions", "3"), ("offsets.topic.replication.factor", "1"),
            ("transaction.state.log.num.partitions", "1"), ("log.retention.ms", "-1"),
        ];
        _servers.Add(await TestServer.StartAsync([.. common, Endpoint()]));
        _servers.Add(await TestServer.StartBrokerAsync(2, _servers[0], [.. common, Endpoint()]));
        _servers.Add(await TestServer.StartBrokerAsync(3, _servers[0], common));
        Http.BaseAddress = _servers[0].AdminAddress;
        await CreateAsync("orders");
        await using KafkaProducer producer = KafkaProducer.Create(new ProducerOptions
        {
            BootstrapServers = Bootstrap,
            TransactionalId = "orders",
        });
        await producer.InitTransactionsAsync();
        foreach (int[] ids in Enumerable.Range(0, Count).Chunk(Count / 3))
        {
            producer.BeginTransaction();
            await SendAsync(producer, "orders", ids);
            await (IsAborted(ids[0]) ? producer.AbortTransactionAsync() : producer.CommitTransactionAsync());
        }

        await UntilAsync(async () => (await SearchAsync("orders", "limit=3")).Ids is [_, _, Count - 3]);

        static (string, string) Endpoint() =>
            ("kraftsharp.admin.listeners", $"http://127.0.0.1:{TestServer.FreePort()}");
    }

    public async ValueTask DisposeAsync()
    {
        Http.Dispose();
        foreach (TestServer server in Enumerable.Reverse(_servers))
        {
            await server.DisposeAsync();
        }
    }

    public static bool IsAborted(int id) => id / (Count / 3) == 1;

    /// <summary>Sends records whose timestamp is their id. Large ids have large values.</summary>
    public static Task SendAsync(KafkaProducer producer, string topic, IEnumerable<int> ids) =>
        Task.WhenAll(ids.Select(id => producer.SendAsync(new ProducerRecord
        {
            Topic = topic,
            Partition = id % 3,
            TimestampMs = id,
            Key = Encoding.UTF8.GetBytes($"k{id}"),
            Value = Encoding.UTF8.GetBytes($$"""{"id":{{id}},"name":"Zoë-{{id}}-"{{new string(' ', id)}}}"""),
            Headers = [new("trace", Encoding.UTF8.GetBytes($"t={id % 1000}"))],
        }).AsTask()));

    public async Task SendAsync(string topic, params int[] ids)
    {
        await using KafkaProducer producer = KafkaProducer.Create(
            new ProducerOptions { BootstrapServers = Bootstrap, Compression = CompressionCodec.Lz4 });
        await SendAsync(producer, topic, ids);
    }

    public static async Task UntilAsync(Func<Task<bool>> condition)
    {
        using CancellationTokenSource timeout = new(TimeSpan.FromSeconds(60));
        while (!await condition())
        {
            await Task.Delay(100, timeout.Token);
        }
    }

    public async Task CreateAsync(string topic)
    {
        await UntilAsync(async () => (await ToolAsync("topics", "create", topic, "-p", "3", "-r", "3")).Code == 0);
        await UntilAsync(async () => (await Task.WhenAll(_servers.Take(2).Select(server =>
            Http.GetStringAsync(new Uri(server.AdminAddress, "/v1/topics"))))).All(list => list.Contains(topic)));
    }

    public Task<ToolRun> ToolAsync(params string[] arguments) => ToolCluster.RunAsync(arguments, Bootstrap, "", null);

    public async Task<JsonNode> GetAsync(string path) => JsonNode.Parse(await Http.GetStringAsync(path))!;

    public async Task<(int[] Ids, JsonNode[] Hits, JsonNode End)> SearchAsync(string topic, string query)
    {
        string text = await Http.GetStringAsync($"/v1/topics/{topic}/search?{query}");
        JsonNode[] lines = [.. text.TrimEnd().Split('\n').Select(line => JsonNode.Parse(line)!)];
        JsonNode[] hits = Array.FindAll(lines, line => $"{line["type"]}" == "record");
        Assert.Equal("end []", $"{lines[^1]["type"]} {lines[^1]["errors"]}");
        return ([.. hits.Select(hit => (int)hit["timestamp_ms"]!)], hits, lines[^1]);
    }
}
