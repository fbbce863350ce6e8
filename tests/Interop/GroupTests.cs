using Confluent.Kafka;
using KRaftSharp.Testing;
using KRaftSharp.Tests.Interop.Clients;
using KRaftSharp.Tests.Interop.Cluster;

namespace KRaftSharp.Tests.Interop;

/// <summary>Consumer groups of the classic protocol, by three clients.</summary>
[Collection(ThreeNodesGroup.Name)]
[Trait("Category", "Waiting")]
public sealed class GroupTests(ThreeNodes cluster)
{
    [Fact]
    public async Task Kcat_InGroup_ReadsEverythingOnce()
    {
        Require.All(Installed.Kcat);
        const string topic = "group-kcat";
        await FillAsync(topic);
        string[] read =
        [
            "-b", cluster.Bootstrap, "-G", "kcat-group", "-X", "auto.offset.reset=earliest", "-e", "-q", "-f",
            "%k\\t%s\\n", topic,
        ];

        string first = await Shell.RunAsync("kcat", read);
        string second = await Shell.RunAsync("kcat", read);

        Flights.AssertSame([.. first.Split('\n', StringSplitOptions.RemoveEmptyEntries)]);
        Assert.Equal("", second); // resumes at the committed offsets
    }

    [Fact]
    public async Task KafkaJs_InGroup_ReadsEverything()
    {
        Require.All(Installed.KafkaJs);
        const string topic = "group-kafkajs";
        await FillAsync(topic);

        string output = await Shell.RunAsync(
            "node",
            [
                Repository.PathOf("tests", "Interop", "KafkaJs", "group.js"), cluster.Bootstrap, topic, "kafkajs-group",
                $"{Flights.Lines.Count}",
            ],
            environment: new Dictionary<string, string>
            {
                ["NODE_PATH"] = Path.Combine(Installed.KafkaJsFolder, "node_modules"),
            });

        Flights.AssertSame([.. output.Split('\n', StringSplitOptions.RemoveEmptyEntries)]);
    }

    [Fact]
    public async Task Confluent_TwoMembers_ShareThePartitionsAndCommit()
    {
        const string topic = "group-confluent";
        await FillAsync(topic);
        List<string> found = [];
        using (IConsumer<string, string> one = Member("confluent-group", topic))
        using (IConsumer<string, string> two = Member("confluent-group", topic))
        {
            await Wait.UntilAsync(() =>
            {
                Take(one, found);
                Take(two, found);
                return one.Assignment.Count == 3 && two.Assignment.Count == 3;
            });
            await Wait.UntilAsync(() =>
            {
                Take(one, found);
                Take(two, found);
                return found.Distinct().Count() == Flights.Lines.Count;
            });

            one.Close(); // commits
            two.Close();
        }

        Assert.Equal(Flights.Lines.Order(StringComparer.Ordinal), found.Distinct().Order(StringComparer.Ordinal));
        using IConsumer<string, string> later = Member("confluent-group", topic);
        List<TopicPartitionOffset> committed = later.Committed(
            Enumerable.Range(0, 6).Select(partition => new TopicPartition(topic, partition)), Wait.Timeout);
        Assert.Equal(Flights.Lines.Count, committed.Sum(offset => offset.Offset.Value));
    }

    private static void Take(IConsumer<string, string> consumer, List<string> found)
    {
        while (consumer.Consume(TimeSpan.Zero) is { Message: { } message })
        {
            found.Add($"{message.Key}\t{message.Value}");
        }
    }

    private IConsumer<string, string> Member(string group, string topic)
    {
        IConsumer<string, string> consumer = new ConsumerBuilder<string, string>(new ConsumerConfig
        {
            BootstrapServers = cluster.Bootstrap,
            GroupId = group,
            AutoOffsetReset = AutoOffsetReset.Earliest,
            AutoCommitIntervalMs = 100,
        }).Build();
        consumer.Subscribe(topic);
        return consumer;
    }

    private async Task FillAsync(string topic)
    {
        await cluster.CreateTopicAsync(topic);
        await cluster.ProduceAsync(topic, Flights.Lines);
    }
}
