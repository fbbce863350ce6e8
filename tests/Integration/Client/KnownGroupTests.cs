using KRaftSharp.Client;
using KRaftSharp.Client.Admin;
using KRaftSharp.Client.Consumer;
using KRaftSharp.Client.Producer;
using KRaftSharp.Testing;

namespace KRaftSharp.Tests.Integration.Client;

/// <summary>A consumer starts at the end of a topic only if it asks for that, and only while its group has no offset
/// there. Each of the two partitions begins with two records.</summary>
[Trait("Category", "Slow")]
public sealed class KnownGroupTests : IAsyncLifetime
{
    private static readonly TopicPartition First = new("t", 0);
    private static readonly TopicPartition Second = new("t", 1);
    private static readonly TopicPartition Added = new("t", 2);
    private static readonly ConsumerOptions AtEnd = new() { OffsetReset = OffsetReset.Latest };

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
        await using KafkaConsumer consumer = Open(AtEnd with { ResetsKnownGroups = likeKafka }, First, Second);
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
        await using KafkaConsumer consumer = Open(AtEnd, First);
        await UntilPositionAsync(consumer, First);
        await _admin.Topics.CreatePartitionsAsync("t", 3);
        await ProduceAsync(Added);

        consumer.Assign([Added]);

        using FetchedRecords fetched = await consumer.PollAsync(Wait.Timeout);
        Assert.Single(fetched.ToRecords());
    }

    [Theory]
    [InlineData(null)]
    [InlineData("g")]
    public async Task Consumer_SetsNoOption_GetsTheRecordsThatWait(string? group)
    {
        await using KafkaConsumer consumer = _cluster.CreateConsumer(new() { GroupId = group });
        consumer.Assign([First]);

        using FetchedRecords fetched = await consumer.PollAsync(Wait.Timeout);

        Assert.Equal(0, Assert.Single(fetched.Partitions).FirstOffset);
    }

    [Theory]
    [InlineData(true, 3)]
    [InlineData(false, 2)]
    public async Task NewGroup_CommitsOnlyInATransaction_NextOwnerBeginsAtTheStartOfTheGroup(bool commits, long first)
    {
        await using KafkaConsumer consumer = Open(AtEnd, First);
        await UntilPositionAsync(consumer, First);
        await using KafkaProducer producer = await SendOffsetAsync(consumer, First, 3);
        await ProduceAsync(First, First, Second);

        Task ending = commits ? producer.CommitTransactionAsync() : producer.AbortTransactionAsync();
        await ending;

        Assert.Equal((first, 2), (await FirstOffsetOfNextOwnerAsync(First), await FirstOffsetOfNextOwnerAsync(Second)));
        Assert.Equal(new ConsumerGroupMetadata("g"), consumer.GroupMetadata);
    }

    [Fact]
    public async Task NewGroup_AnotherMemberHasAnOpenTransaction_NeitherStartNorFirstCommitWaitsForIt()
    {
        await using KafkaConsumer one = Open(AtEnd, First);
        await using KafkaConsumer other = Open(AtEnd, Second);
        await UntilPositionAsync(one, First);
        await UntilPositionAsync(other, Second);
        await using KafkaProducer open = await SendOffsetAsync(one, First, 3);
        await ProduceAsync(Second, Second);

        await using KafkaProducer second = await SendOffsetAsync(other, Second, 3);
        await second.CommitTransactionAsync();

        Assert.Equal(3, await FirstOffsetOfNextOwnerAsync(Second));
        await open.CommitTransactionAsync();
        Assert.Equal(3, (await _admin.Groups.ListOffsetsAsync("g", [First], requireStable: true))[First].Offset);
    }

    private async Task<KafkaProducer> SendOffsetAsync(KafkaConsumer consumer, TopicPartition partition, long offset)
    {
        KafkaProducer producer = _cluster.CreateProducer(new() { TransactionalId = $"{partition}" });
        await producer.InitTransactionsAsync();
        producer.BeginTransaction();
        await producer.SendOffsetsToTransactionAsync(
            new Dictionary<TopicPartition, OffsetAndMetadata> { [partition] = new(offset) }, consumer.GroupMetadata);
        return producer;
    }

    private async Task<long> FirstOffsetOfNextOwnerAsync(TopicPartition partition)
    {
        await using KafkaConsumer next = Open(AtEnd, partition);
        using FetchedRecords fetched = await next.PollAsync(Wait.Timeout);
        return Assert.Single(fetched.Partitions).FirstOffset;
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
