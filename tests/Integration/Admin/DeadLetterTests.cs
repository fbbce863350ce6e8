using System.Text;
using System.Text.Json.Nodes;
using KRaftSharp.Client.Consumer;
using KRaftSharp.Client.Producer;
using KRaftSharp.Protocol.Compression;
using KRaftSharp.Protocol.Records;
using KRaftSharp.Testing;
using KRaftSharp.Tests.Integration.Tool;

namespace KRaftSharp.Tests.Integration.Admin;

/// <summary>The route and the tool must replay dead letters in the same way.</summary>
public sealed class DeadLetterTests(AdminFixture admin) : IClassFixture<AdminFixture>
{
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Replay_CopiesReferencesAndBrokenLetters_RestoresEachOnce(bool byTool)
    {
        string topic = await FillAsync($"all-{byTool}");

        await ReplayAsync(byTool, topic, "dry_run=true");
        Assert.Equal((1, 0), await ReplayAsync(byTool, topic, "max_records=1"));
        Assert.Equal((2, 5), await ReplayAsync(byTool, topic));
        Assert.Equal((0, 0), await ReplayAsync(!byTool, topic));

        Assert.Equal(["o=original", "null=copy own", "o=original", "gone=null own"], await ReadAsync(topic, 1));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Replay_ToAnotherTopic_KeepsTheOrigin(bool byTool)
    {
        string topic = await FillAsync($"to-{byTool}");
        await admin.CreateTopicAsync(topic + ".to");

        await ReplayAsync(byTool, topic, $"to={topic}.to", "max_records=1");

        Assert.Equal(
            ["null=copy own __dlq.errors.topic __dlq.errors.partition __dlq.errors.offset"],
            await ReadAsync(topic + ".to", 0));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Replay_ToTheOwnTopic_KeepsThePartitionOfEachKey(bool byTool)
    {
        string topic = $"own-{byTool}";
        await admin.CreateTopicAsync(topic, 6);
        await admin.CreateTopicAsync(topic + ".dlq");
        await using KafkaProducer producer = KafkaProducer.Create(new() { BootstrapServers = admin.Bootstrap });

        // librdkafka puts this key into partition 5, and Java's hash into 3.
        RecordHeader[] headers =
        [
            new(DeadLetterHeaders.Topic, Bytes(topic)), new(DeadLetterHeaders.Partition, Bytes("5")),
            new(DeadLetterHeaders.Offset, Bytes("0")),
        ];
        await producer.SendAsync(
            new() { Topic = topic + ".dlq", Key = Bytes("alice"), Value = Bytes("tea"), Headers = headers });

        Assert.Equal((1, 0), await ReplayAsync(byTool, topic, $"to={topic}"));
        Assert.StartsWith("alice=tea", Assert.Single(await ReadAsync(topic, 5)));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Replay_TargetRejectsOneRecord_SkipsOnlyThatOne(bool byTool)
    {
        string topic = await FillAsync($"invalid-{byTool}");

        // A compacted topic needs a key, which the first dead letter lacks.
        await admin.PostAsync(
            $"{admin.Cluster}/topics",
            $$"""{"topic_name":"{{topic}}.to","configs":[{"name":"cleanup.policy","value":"compact"}]}""", 201);

        Assert.Equal((5, 3), await ReplayAsync(byTool, topic, $"to={topic}.to"));
        Assert.Equal((0, 0), await ReplayAsync(!byTool, topic, $"to={topic}.to"));
        Assert.Equal(5, (await ReadAsync(topic + ".to", 0)).Count());
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Replay_RecordFitsOnlyWithCompression_IsRestored(bool byTool)
    {
        string topic = $"packed-{byTool}";
        await admin.CreateTopicAsync(topic);
        await admin.CreateTopicAsync(topic + ".dlq");
        string value = new('x', 2_000_000);
        await using KafkaProducer producer = KafkaProducer.Create(new()
        {
            BootstrapServers = admin.Bootstrap,
            Compression = CompressionCodec.Zstd,
            MaxRequestSize = 2 * value.Length,
        });
        RecordHeader[] headers =
        [
            new(DeadLetterHeaders.Topic, Bytes(topic)), new(DeadLetterHeaders.Partition, Bytes("0")),
            new(DeadLetterHeaders.Offset, Bytes("0")),
        ];
        await producer.SendAsync(new() { Topic = topic + ".dlq", Value = Bytes(value), Headers = headers });

        Assert.Equal((1, 0), await ReplayAsync(byTool, topic));

        Assert.Equal(["null=" + value], await ReadAsync(topic, 0));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Replay_BrokersCopy_GetsTheHeadersOfItsOriginalOrAWarning(bool byTool)
    {
        string topic = $"bare-{byTool}";
        await admin.CreateTopicAsync(topic);
        await admin.CreateTopicAsync(topic + ".dlq");
        await using KafkaProducer producer = KafkaProducer.Create(new() { BootstrapServers = admin.Bootstrap });
        await producer.SendAsync(new() { Topic = topic, Value = Bytes("sent"), Headers = [new("own", null)] });
        foreach ((string value, string offset) in new[] { ("sent", "0"), ("replaced", "0"), ("gone", "99") })
        {
            RecordHeader[] headers =
            [
                new(DeadLetterHeaders.Topic, Bytes(topic)), new(DeadLetterHeaders.Partition, Bytes("0")),
                new(DeadLetterHeaders.Offset, Bytes(offset)),
            ];
            await producer.SendAsync(new() { Topic = topic + ".dlq", Value = Bytes(value), Headers = headers });
        }

        string report = byTool
            ? (await ToolCluster.RunAsync(["dead-letters", "replay", topic + ".dlq"], admin.Bootstrap, "", null)).Error
            : (await admin.PostAsync($"/v1/topics/{topic}.dlq/dead-letters:replay", "")).ToJsonString();

        Assert.Equal(["null=sent own", "null=sent own", "null=replaced", "null=gone"], await ReadAsync(topic, 0));
        Assert.Equal(2, report.Split("copy has no headers").Length - 1);
    }

    [Fact]
    public async Task Route_OneOffset_LeavesTheProgressAndRejectsBadQueries()
    {
        string topic = await FillAsync("one");
        string path = $"/v1/topics/{topic}.dlq/dead-letters:replay?";
        foreach (string query in (string[])["offset=0", "partition=1", "to=one.dlq", "max_records=0", "dry_run=1"])
        {
            await admin.PostAsync(path + query, "", 400);
        }

        await admin.PostAsync(path + "to=missing", "", 404);
        Assert.Equal((1, 0), await ReplayAsync(byTool: false, topic, "partition=0", "offset=7"));

        Assert.Equal(["o=original", "gone=null own"], await ReadAsync(topic, 1));
        JsonNode next = await admin.PostAsync(path + "max_records=1", "");
        Assert.Equal((10, "failed"), ((int)next["remaining"]!, (string?)next["letters"]![0]!["reason"]));
    }

    private static byte[]? Bytes(string? text) => text is null ? null : Encoding.UTF8.GetBytes(text);

    private static string Text(ReadOnlyMemory<byte>? bytes) =>
        bytes is { } some ? Encoding.UTF8.GetString(some.Span) : "null";

    private async Task<string> FillAsync(string topic)
    {
        await admin.CreateTopicAsync(topic, 2);
        await admin.CreateTopicAsync(topic + ".dlq");
        await using KafkaProducer producer = KafkaProducer.Create(
            new() { BootstrapServers = admin.Bootstrap, TransactionalId = topic });
        await producer.InitTransactionsAsync();
        producer.BeginTransaction();
        await producer.SendAsync(new() { Topic = topic, Partition = 1, Key = Bytes("o"), Value = Bytes("original") });
        await SendAsync(null, "copy", topic, "1", "0");
        await SendAsync(null, null, topic, "1", "0");
        await SendAsync(null, null, topic, "1", "99");
        await SendAsync("k", "v", topic, "x", "0");
        await SendAsync("k", "v", topic, "2", "0");
        await SendAsync("k", "v", "no such topic", "0", "0");
        await SendAsync("k", "v", "__consumer_offsets", "0", "0");
        await SendAsync("gone", null, topic, "1", "0");
        await producer.CommitTransactionAsync();
        producer.BeginTransaction();
        await SendAsync("k", "aborted", topic, "1", "0");
        await producer.AbortTransactionAsync();
        await Wait.UntilAsync(async () =>
            (int)(await admin.GetAsync($"/v1/topics/{topic}.dlq/partitions/0/records"))["last_stable_offset"]! == 11);
        return topic;

        async Task SendAsync(string? key, string? value, string origin, string partition, string offset)
        {
            RecordHeader[] headers =
            [
                new("own", null), new(DeadLetterHeaders.Topic, Bytes(origin)),
                new(DeadLetterHeaders.Partition, Bytes(partition)), new(DeadLetterHeaders.Offset, Bytes(offset)),
                new(DeadLetterHeaders.Message, Bytes("failed")),
            ];
            await producer.SendAsync(
                new() { Topic = topic + ".dlq", Key = Bytes(key), Value = Bytes(value), Headers = headers });
        }
    }

    private async Task<(int Replayed, int Skipped)> ReplayAsync(bool byTool, string topic, params string[] query)
    {
        JsonNode result;
        if (byTool)
        {
            var options = query.Select(it => "--" + it.Replace('_', '-'));
            ToolRun run = await ToolCluster.RunAsync(
                ["dead-letters", "replay", topic + ".dlq", "--output", "json", .. options], admin.Bootstrap, "", null);
            Assert.True(run.Output.StartsWith('['), run.Error);
            result = JsonNode.Parse(run.Output)!.AsArray()[^1]!;
            Assert.Equal(Math.Min(1, (int)result["skipped"]!), run.Code);
        }
        else
        {
            result = await admin.PostAsync($"/v1/topics/{topic}.dlq/dead-letters:replay?{string.Join('&', query)}", "");
        }

        return ((int)result["replayed"]!, (int)result["skipped"]!);
    }

    private async Task<IEnumerable<string>> ReadAsync(string topic, int partition)
    {
        await using KafkaConsumer consumer = KafkaConsumer.Create(
            new() { BootstrapServers = admin.Bootstrap, OffsetReset = OffsetReset.Earliest });
        consumer.Assign([new(topic, partition)]);
        using FetchedRecords fetched = await consumer.PollAsync(Wait.Timeout);
        return fetched.ToRecords().Select(record =>
            $"{Text(record.Key)}={Text(record.Value)}{string.Concat(record.Headers.Select(it => " " + Text(it.Key)))}");
    }
}
