using System.Text;
using System.Text.Json.Nodes;
using KRaftSharp.Client.Admin;
using KRaftSharp.Client.Producer;
using KRaftSharp.Protocol.Primitives;
using KRaftSharp.Protocol.Records;
using KRaftSharp.Testing;
using KRaftSharp.Tests.Integration.Tool;

namespace KRaftSharp.Tests.Integration.Tiering;

/// <summary>Three nodes with tiered storage, whose store is slower than a fetch waits. So every reader of history
/// meets empty responses. The admin ports are not advertised, so a search uses Fetch for the other nodes.
/// </summary>
public sealed class HistoryCluster : IAsyncLifetime
{
    public const int Count = 90;
    public const long FirstMs = 1_700_000_000_000;

    public KafkaTestCluster Nodes { get; private set; } = null!;

    public HttpClient Http { get; } = new();

    internal StoreFaults Faults { get; } = new();

    public static bool IsAborted(int id) => id / (Count / 3) == 1;

    public static byte[] Bytes(object value) => Encoding.UTF8.GetBytes($"{value}");

    public async ValueTask InitializeAsync()
    {
        Nodes = await KafkaTestCluster.StartAsync(new TestClusterOptions
        {
            Nodes = 3,
            TieredStorage = true,
            WrapStore = (_, store, time) => new FaultyStore(store, time, new Prng(1)) { Faults = Faults },
            Properties = new Dictionary<string, string>
            {
                ["kraftsharp.admin.listeners"] = "http://127.0.0.1:0",
                ["remote.fetch.max.wait.ms"] = "1",
                ["log.retention.check.interval.ms"] = "100",
                ["log.initial.task.delay.ms"] = "100",
            },
        });
        Http.BaseAddress = new Uri(Nodes.Nodes[0].Server!.AdminAddresses[0]);
        Faults.DelayMs = (10, 10);
    }

    public async ValueTask DisposeAsync()
    {
        Http.Dispose();
        await Nodes.DisposeAsync();
    }

    /// <summary>Creates a topic with a partition on each node. Record N is in partition N % 3, and its time is N
    /// seconds after the first. The middle third is aborted. Only the last few records stay local.</summary>
    public async Task FillAsync(string topic, Func<int, RecordHeader[]>? headers = null)
    {
        await using KafkaAdmin admin = Nodes.CreateAdmin();
        int[] ids = [.. Nodes.Nodes.Select(node => node.Id)];
        await admin.Topics.CreateAsync(new NewTopic(topic)
        {
            Assignments = [.. ids.Select(IReadOnlyList<int> (_, first) => [.. ids[first..], .. ids[..first]])],
            Configs = new Dictionary<string, string>
            {
                ["remote.storage.enable"] = "true",
                ["internal.segment.bytes"] = "4000",
                ["local.retention.bytes"] = "1",
                ["retention.ms"] = "-1",
            },
        });
        await using KafkaProducer producer = Nodes.CreateProducer(new() { TransactionalId = topic, BatchSize = 1 });
        await producer.InitTransactionsAsync();
        foreach (int[] part in Enumerable.Range(0, Count).Chunk(Count / 3))
        {
            producer.BeginTransaction();
            await Task.WhenAll(part.Select(id => producer.SendAsync(new ProducerRecord
            {
                Topic = topic,
                Partition = id % 3,
                TimestampMs = FirstMs + (1000L * id),
                Key = headers is null ? Bytes(id) : null,
                Value = headers is null ? Bytes($"value-{id}-".PadRight(500)) : null,
                Headers = headers?.Invoke(id) ?? [],
            }).AsTask()));
            await (IsAborted(part[0]) ? producer.AbortTransactionAsync() : producer.CommitTransactionAsync());
        }

        await Wait.UntilAsync(() => Nodes.Nodes.All(node => Enumerable.Range(0, 3).All(partition =>
            node.Node!.Replicas!.Get(new Protocol.Topics.TopicPartition(topic, partition))?.Log
                is { SegmentCount: 1, LocalStartOffset: > 20, LastStableOffset: 33 })));
    }

    public Task<ToolRun> ToolAsync(string line) => ToolCluster.RunLineAsync(line, Nodes.BootstrapServers);

    public async Task<JsonNode> GetAsync(string path) => JsonNode.Parse(await Http.GetStringAsync(path))!;

    public async Task<(int Status, string Body)> SendAsync(string path, string? body = null)
    {
        using HttpRequestMessage request = new(body is null ? HttpMethod.Get : HttpMethod.Post, path);
        request.Content = body is null ? null : new StringContent(body, Encoding.UTF8, "application/json");
        using HttpResponseMessage response = await Http.SendAsync(request);
        return ((int)response.StatusCode, await response.Content.ReadAsStringAsync());
    }
}
