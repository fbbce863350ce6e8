using System.Text.Json.Nodes;
using Confluent.Kafka;
using Confluent.Kafka.Admin;
using KRaftSharp.Testing;
using KRaftSharp.Tests.Interop.Clients;
using KRaftSharp.Tests.Interop.Cluster;
using KRaftSharp.Tests.Interop.Groups;

namespace KRaftSharp.Tests.Interop;

/// <summary>A migration from Apache Kafka into three nodes, with kills on both sides.</summary>
[Trait("Category", "Waiting")]
public sealed class MirrorTests : IAsyncLifetime
{
    private const string Orders = "orders";
    private const int Round = 200;

    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);
    private static readonly string[] Topics = [Orders, "odd", "compacted", "emptied", "stamped"];

    private readonly ApacheKafka _kafka = new();
    private readonly ThreeNodes _ours = new();

    // The test starts the nodes, so that they are stopped also if one of them does not start.
    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public async ValueTask DisposeAsync() =>
        await Task.WhenAll(_kafka.DisposeAsync().AsTask(), _ours.DisposeAsync().AsTask());

    [Fact]
    public async Task Migration_WithAwkwardDataAndKills_LosesAndRepeatsNothing()
    {
        Require.All(Installed.Java, Installed.Kcat);
        await Task.WhenAll(_kafka.InitializeAsync().AsTask(), _ours.InitializeAsync().AsTask());
        await WriteAwkwardDataAsync();
        await ProduceOrdersAsync(_kafka);
        await File.WriteAllTextAsync(_ours.PathOf("old.properties"), ApacheKafka.Login);
        await MirrorAsync("create", "--source", _kafka.SaslAddress, "--source-config", _ours.PathOf("old.properties"));

        // The first node also runs the rounds. The restart gives the source higher leader epochs.
        await Task.WhenAll(_ours.KillAsync(1), ProduceOrdersAsync(_kafka));
        await _kafka.KillAsync();
        await Task.WhenAll(_kafka.StartAsync(), _ours.StartAsync(1));
        await Task.WhenAll(_ours.KillAsync(2), ProduceOrdersAsync(_kafka));
        await DeleteRecordsAsync(); // a killed Kafka forgets a recent log start
        using MemberProcess before = await ConsumeAsync(_kafka, 3 * Round);
        await ProduceOrdersAsync(_kafka);

        using (IProducer<string?, string?> open = Begin("open"))
        {
            await open.ProduceAsync(new TopicPartition("odd", 0), new() { Value = "open" });
            await Wait.UntilAsync(
                async () => await HasCaughtUpAsync() && (await KcatAsync(_ours, "odd")).Contains("open"));
            await CompareAsync();
            open.CommitTransaction(Patience);
        }

        await MirrorAsync("promote");
        await ProduceOrdersAsync(_ours);
        using MemberProcess after = await ConsumeAsync(_ours, 2 * Round);

        Assert.Equal((3 * Round, 2 * Round), (before.Printed, after.Printed));
        Assert.Equal(5 * Round, before.Records.Keys.Union(after.Records.Keys).Count());
        Assert.Equal(await KcatAsync(_kafka, "odd", "read_committed"), await KcatAsync(_ours, "odd", "read_committed"));
    }

    private static IProducer<string?, string?> Producer(LocalNodes cluster, ProducerConfig config)
    {
        config.BootstrapServers = cluster.Bootstrap;
        config.EnableIdempotence = true;
        config.LingerMs = 50;
        return new ProducerBuilder<string?, string?>(config).SetLogHandler((_, _) => { }).Build();
    }

    private static async Task SendAsync(
        LocalNodes cluster, string topic, IEnumerable<Message<string?, string?>> records,
        CompressionType codec = CompressionType.None)
    {
        using IProducer<string?, string?> producer = Producer(cluster, new() { CompressionType = codec });
        await Task.WhenAll(records.Select(record => producer.ProduceAsync(topic, record)));
    }

    private static IEnumerable<Message<string?, string?>> Numbered(int count, int keys) => Enumerable.Range(0, count)
        .Select(i => new Message<string?, string?> { Key = $"k{i % keys}", Value = $"value {i}" });

    private static Task ProduceOrdersAsync(LocalNodes cluster) => SendAsync(cluster, Orders, Numbered(Round, Round));

    private static async Task<MemberProcess> ConsumeAsync(LocalNodes cluster, int count)
    {
        MemberProcess member = await MemberPrograms.StartAsync(GroupClient.Java, cluster.Bootstrap, Orders, "classic");
        try
        {
            await Wait.UntilAsync(() => member.Printed >= count, member.ToString);
            return member;
        }
        finally
        {
            await member.StopAsync();
        }
    }

    private static async Task<string> KcatAsync(LocalNodes cluster, string topic, string isolation = "read_uncommitted")
    {
        string output = await Shell.RunAsync("kcat",
        [
            "-b", cluster.Bootstrap, "-C", "-t", topic, "-e", "-q", "-Z", "-X", $"isolation.level={isolation}",
            "-X", "fetch.wait.max.ms=10", "-X", "check.crcs=true", "-f", "%p %o %T %K %k %S %s %h\\n",
        ]);
        return string.Join('\n', output.TrimEnd('\n').Split('\n').Order(StringComparer.Ordinal));
    }

    private static TopicSpecification Topic(string name, int partitions, params string[] configs) => new()
    {
        Name = name,
        NumPartitions = partitions,
        Configs = configs.Select(config => config.Split('=')).ToDictionary(pair => pair[0], pair => pair[1]),
    };

    private Task<string> MirrorAsync(string verb, params string[] options) =>
        _ours.ToolAsync(["mirror", verb, "old", "--timeout-ms", "60000", .. options]);

    private IProducer<string?, string?> Begin(string id)
    {
        var producer = Producer(_kafka, new() { TransactionalId = id, TransactionTimeoutMs = 600_000 });
        producer.InitTransactions(Patience);
        producer.BeginTransaction();
        return producer;
    }

    private async Task WriteAwkwardDataAsync()
    {
        using IAdminClient admin = _kafka.CreateAdmin();
        await admin.CreateTopicsAsync(
        [
            Topic(Orders, 3), Topic("odd", 1), Topic("emptied", 1),
            Topic("stamped", 1, "message.timestamp.type=LogAppendTime"),
            Topic("compacted", 1, "cleanup.policy=compact", "segment.ms=1", "min.cleanable.dirty.ratio=0"),
        ]);
        await Task.WhenAll(Topics[1..].Select(topic => SendAsync(_kafka, topic, Numbered(20, keys: 5))));
        Message<string?, string?>[] odd =
        [
            new() { Key = null, Value = "", Headers = new() { { "null", null }, { "twice", [] }, { "twice", [1] } } },
            new() { Key = "", Value = null, Timestamp = new Timestamp(1, TimestampType.CreateTime) },
            new() { Key = "large", Value = new string('x', 20_000) },
        ];
        await Task.WhenAll(Enum.GetValues<CompressionType>().Select(codec => SendAsync(_kafka, "odd", odd, codec)));
        using (IProducer<string?, string?> producer = Begin("ended"))
        {
            await producer.ProduceAsync("odd", new() { Value = "aborted" });
            producer.AbortTransaction(Patience);
            producer.BeginTransaction();
            await producer.ProduceAsync("odd", new() { Value = "committed" });
            producer.CommitTransaction(Patience);
        }

        await DeleteRecordsAsync();
        await _kafka.ToolAsync("configs", "alter", "topic", "odd", "--set", "max.message.bytes=1000");
        await SendAsync(_kafka, "compacted", [new() { Key = "last", Value = "rolls the segment" }]);
        await Wait.UntilAsync(async () => (await KcatAsync(_kafka, "compacted")).Split('\n').Length == 6);
    }

    // A log start inside a batch, and one at the log's end.
    private async Task DeleteRecordsAsync()
    {
        using IAdminClient admin = _kafka.CreateAdmin();
        await admin.DeleteRecordsAsync([new("odd", 0, 7), new("emptied", 0, 20)]);
    }

    private async Task<bool> HasCaughtUpAsync() =>
        JsonNode.Parse(await MirrorAsync("status", "--output", "json"))!["topics"]!.AsArray()
            .Count(row => $"{row!["state"]} {row["lag"]} {row["lost"]}" == "mirroring 0 0") == Topics.Length;

    private async Task CompareAsync()
    {
        foreach (string topic in Topics)
        {
            Assert.Equal(await KcatAsync(_kafka, topic), await KcatAsync(_ours, topic));
        }

        string[] java = (await MemberPrograms.RunJavaAsync(
            "JavaReader", string.Join(',', Topics), _kafka.Bootstrap, _ours.Bootstrap)).Split("\n\n");
        Assert.Equal(java[0], java[1]);
        Assert.Contains("read_uncommitted emptied-0 20..20", java[1]);
        Assert.Contains("LogAppendTime", java[1]);
        Assert.Matches("read_uncommitted odd-0@.* open ", java[1]);
        Assert.DoesNotMatch("read_committed odd-0@.* (open|aborted) ", java[1]);
    }
}
