using KRaftSharp.Client;
using KRaftSharp.Client.Admin;
using KRaftSharp.Client.Consumer;
using KRaftSharp.Client.Producer;
using KRaftSharp.Testing;

namespace KRaftSharp.Tests.Integration.Client;

/// <summary>A consumer starts at the end of a topic only while its group has no offset there. Each of the two
/// partitions begins with two records.</summary>
[Trait("Category", "Slow")]
public sealed class KnownGroupTests : IAsyncLifetime
{
    private static readonly TopicPartition First = new("t", 0);
    private static readonly TopicPartition Second = new("t", 1);
    private static readonly TopicPartition Added = new("t", 2);

    private KafkaTestCluster _cluster = null!;
    private KafkaAdmin _admin = null!;

    public async ValueTask InitializeAsync()
    {
        _cluster = await KafkaTestCluster.StartAsync();
        _admin = _cluster.CreateAdmin();
        await _cluster.CreateTopicAsync("t", partitions: 2);
        await ProduceAsync(First, First, Second, Second);
    }

    public async ValueTask DisposeAsync()
    {
        await _admin.DisposeAsync();
        await _cluster.DisposeAsync();
    }

    [Theory]
    [InlineData(false, 0, 1)]
    [InlineData(true, 2, 2)]
    public async Task KnownGroup_OffsetIsMissingOrDeleted_ReadsFromTheBeginning(bool likeKafka, long missing, long kept)
    {
        await CommitAsync(First, 0);
        await _admin.Logs.DeleteRecordsAsync(new Dictionary<TopicPartition, long> { [First] = 1 });
        await using KafkaConsumer consumer = Open(new() { ResetsKnownGroups = likeKafka }, First, Second);
        Dictionary<TopicPartition, long> starts = [];

        await Wait.UntilAsync(async () =>
        {
            using FetchedRecords fetched = await consumer.PollAsync(TimeSpan.FromMilliseconds(20));
            fetched.Partitions.ToList().ForEach(part => starts.TryAdd(part.Partition, part.FirstOffset));
            return consumer.Position(First) == 2 && consumer.Position(Second) == 2;
        });

        Assert.Equal((missing, kept), (starts.GetValueOrDefault(Second, 2), starts.GetValueOrDefault(First, 2)));
    }

    [Theory]
    [InlineData(OffsetReset.Latest, null, 2)]
    [InlineData(OffsetReset.ByDuration, null, 2)]
    [InlineData(OffsetReset.Latest, 1L, 1)]
    public async Task NewGroup_CommitsOnePartition_OthersGetTheirStartUnlessTheyHaveAnOffset(
        OffsetReset reset, long? ofOtherMember, long expected)
    {
        await _cluster.Clock.AdvanceAsync(TimeSpan.FromMilliseconds(10));
        await using KafkaConsumer consumer =
            Open(new() { OffsetReset = reset, OffsetResetDuration = default(TimeSpan) }, First);
        await UntilPositionAsync(consumer, First);
        await (ofOtherMember is { } offset ? CommitAsync(Second, offset) : Task.CompletedTask);

        await consumer.CommitAsync();

        Assert.Equal(expected, (await _admin.Groups.ListOffsetsAsync("g"))[Second].Offset);
    }

    [Fact]
    public async Task NewGroup_PartitionIsAddedBeforeItsFirstCommit_ReadsItFromTheBeginning()
    {
        await using KafkaConsumer consumer = Open(new(), First);
        await UntilPositionAsync(consumer, First);
        await _admin.Topics.CreatePartitionsAsync("t", 3);
        await ProduceAsync(Added);

        consumer.Assign([Added]);

        using FetchedRecords fetched = await consumer.PollAsync(Wait.Timeout);
        Assert.Single(fetched.ToRecords());
    }

    private static Task UntilPositionAsync(KafkaConsumer consumer, TopicPartition partition) => Wait.UntilAsync(
        async () => (await consumer.PollAsync(TimeSpan.FromMilliseconds(20))).Partitions.Count == 0
            && consumer.Position(partition) is not null);

    private KafkaConsumer Open(ConsumerOptions options, params TopicPartition[] partitions)
    {
        KafkaConsumer consumer = _cluster.CreateConsumer(options with { GroupId = "g", EnableAutoCommit = false });
        consumer.Assign(partitions);
        return consumer;
    }

    private Task CommitAsync(TopicPartition partition, long offset) => _admin.Groups.AlterOffsetsAsync(
        "g", new Dictionary<TopicPartition, OffsetAndMetadata> { [partition] = new(offset) });

    private async Task ProduceAsync(params TopicPartition[] partitions)
    {
        await using KafkaProducer producer = _cluster.CreateProducer();
        foreach (TopicPartition partition in partitions)
        {
            await producer.SendAsync(new() { Topic = "t", Partition = partition.Partition, Value = new byte[1] });
        }
    }
}
