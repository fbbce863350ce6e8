using KRaftSharp.Client;
using KRaftSharp.Client.Consumer;
using KRaftSharp.Protocol.Messages;
using static KRaftSharp.Tests.Unit.Client.InlineCluster;

namespace KRaftSharp.Tests.Unit.Client;

/// <summary>A consumer's fetches and commits around the application's loop. A fetch brings three records.</summary>
public sealed class ConsumerLoopTests
{
    private static readonly TopicPartition First = new(ModelCluster.Topic, 0);
    private static readonly TopicPartition Neighbour = new(ModelCluster.Topic, 3); // on the same broker

    private readonly InlineCluster _cluster = new(partitions: 4);

    private IEnumerable<long> FetchOffsets => _cluster.Requests.OfType<FetchRequest>()
        .SelectMany(fetch => fetch.Topics[0].Partitions).Where(one => one.Partition == 0)
        .Select(one => one.FetchOffset);

    private long Committed => _cluster.Requests.OfType<OffsetCommitRequest>().Last().Topics[0].Partitions
        .Single(one => one.PartitionIndex == 0).CommittedOffset;

    [Fact]
    public void Backlog_WithPausesAndRewinds_IsFetchedOnceAndNotFarAhead()
    {
        using KafkaConsumer consumer = Open(new() { MaxPollRecords = 1 }, First);
        for (int offset = 0; offset < 10; offset++)
        {
            Poll(consumer).Rewind();
            consumer.Pause(First);
            Assert.Empty(Now(consumer.PollAsync(TimeSpan.Zero)).Partitions);
            consumer.Resume(First);
            Assert.Equal(offset, Assert.Single(Poll(consumer).ToRecords()).Offset);
        }

        Assert.Equal([0, 3, 6, 9, 12], FetchOffsets);
    }

    [Fact]
    public void QuietPartition_BesideABacklog_WaitsForAboutOneFetch()
    {
        using KafkaConsumer consumer = Open(new() { MaxPollRecords = 1 }, First, Neighbour);
        Read(consumer, polls: 30);

        _cluster.Model.Partitions[Neighbour.Partition].Values.Add("new");

        Assert.Contains(Read(consumer, polls: 7), record => record.TopicPartition == Neighbour);
    }

    [Fact]
    public void Memory_OfUndisposedResultsAndPausedPartitions_StopsNoFetch()
    {
        _cluster.Model.Partitions[Neighbour.Partition].Values.Add("waits");
        using KafkaConsumer consumer = Open(new() { MaxPollRecords = 1, PrefetchMaxBytes = 1 }, First, Neighbour);
        Poll(consumer);
        consumer.Pause(Neighbour);

        Assert.Equal(20, Read(consumer, polls: 20)[^1].Offset);
        consumer.Resume(Neighbour);
        Assert.Contains(Read(consumer, polls: 7), record => record.TopicPartition == Neighbour);
    }

    [Fact]
    public void Result_ReadAfterItsDisposal_Throws()
    {
        using KafkaConsumer consumer = Open(new(), First);
        FetchedRecords fetched = Poll(consumer);
        fetched.Dispose();

        Assert.Throws<ObjectDisposedException>(fetched.ToRecords);
    }

    [Fact]
    public void Seek_WhileAnEarlierLookupIsInFlight_Holds()
    {
        using KafkaConsumer consumer = Open(new(), First);
        Poll(consumer);
        _cluster.Holds = request => request is ListOffsetsRequest;
        consumer.SeekToEnd(First);
        Now(consumer.PollAsync(TimeSpan.Zero));

        consumer.SeekToBeginning(First);
        _cluster.EndHeld();
        Now(consumer.PollAsync(TimeSpan.Zero));
        _cluster.EndHeld();
        Now(consumer.PollAsync(TimeSpan.Zero));

        Assert.Equal(0, consumer.Position(First));
    }

    [Fact]
    public void Step_AfterSlowWork_CommitsWithinAPoll()
    {
        using KafkaConsumer consumer = Open(new(), First);
        IAsyncEnumerator<ConsumerRecord> records = consumer.ReadAsync().GetAsyncEnumerator();
        Now(records.MoveNextAsync());
        Now(records.MoveNextAsync());

        _cluster.Time.Advance(5000);
        Now(records.MoveNextAsync());

        Assert.Equal(2, Committed);
    }

    [Theory]
    [InlineData(false, "dispose", 1)]
    [InlineData(false, "commit", 2)]
    [InlineData(false, "close", 2)]
    [InlineData(false, "poll", 2)]
    [InlineData(true, "dispose", 1)]
    [InlineData(true, "commit", 2)]
    [InlineData(true, "close", 1)]
    [InlineData(true, "poll", 1)]
    public async Task SecondRecordInHand_LoopEnds_IsCommittedOnlyIfTheApplicationSaysSo(
        bool cancels, string next, long expected)
    {
        using CancellationTokenSource stop = new();
        await using (KafkaConsumer consumer = Open(new(), First))
        {
            await using (IAsyncEnumerator<ConsumerRecord> records = consumer.ReadAsync().GetAsyncEnumerator(stop.Token))
            {
                await records.MoveNextAsync();
                await records.MoveNextAsync();
                await (cancels ? stop.CancelAsync() : Task.CompletedTask);
            }

            await GoOnAsync(consumer, next);
        }

        Assert.Equal(expected, Committed);
    }

    [Theory]
    [InlineData(false, "dispose", 3)]
    [InlineData(false, "commit", 6)]
    [InlineData(false, "close", 6)]
    [InlineData(false, "poll", 6)]
    [InlineData(true, "dispose", 3)]
    [InlineData(true, "close", 6)]
    public async Task SecondPollInHand_IsCommittedOnlyIfTheApplicationSaysSo(bool isStream, string next, long expected)
    {
        await using (KafkaConsumer consumer = Open(new() { MaxPollRecords = 3 }, First))
        {
            if (isStream)
            {
                await using IAsyncEnumerator<FetchedRecords> batches = consumer.ReadBatchesAsync().GetAsyncEnumerator();
                await batches.MoveNextAsync();
                await batches.MoveNextAsync();
            }
            else
            {
                Read(consumer, polls: 2);
            }

            await GoOnAsync(consumer, next);
        }

        Assert.Equal(expected, Committed);
    }

    [Fact]
    public void Poll_IsCopiedInPart_DisposalCommitsNoneOfIt()
    {
        using (KafkaConsumer consumer = Open(new() { MaxPollRecords = 3 }, First))
        {
            Poll(consumer).CopyWhile(record => record.Offset < 2);
        }

        Assert.Equal(0, Committed);
    }

    [Fact]
    public void Calls_ClusterIsSilent_EndAtTheirLimits()
    {
        KafkaConsumer consumer = Open(new(), First);
        Poll(consumer);
        _cluster.Holds = _ => true;
        using CancellationTokenSource stop = new();
        Task[] calls = [consumer.CommitAsync(stop.Token), consumer.EndOffsetsAsync([First], stop.Token).AsTask()];

        stop.Cancel();
        Assert.All(calls, call => Assert.True(call.IsCanceled));
        ValueTask close = consumer.DisposeAsync();
        _cluster.Time.Advance(30_000);
        Assert.True(close.IsCompletedSuccessfully);

        _cluster.EndHeld();
        Assert.Empty(_cluster.Requests.OfType<OffsetCommitRequest>()); // none is sent late
    }

    private static Task GoOnAsync(KafkaConsumer consumer, string next) => next switch
    {
        "commit" => consumer.CommitAsync(),
        "close" => consumer.CloseAsync().AsTask(),
        "poll" => consumer.PollAsync(TimeSpan.FromSeconds(1)).AsTask(),
        _ => Task.CompletedTask,
    };

    private static FetchedRecords Poll(KafkaConsumer consumer) => Now(consumer.PollAsync(TimeSpan.FromSeconds(1)));

    private static ConsumerRecord[] Read(KafkaConsumer consumer, int polls) =>
        [.. Enumerable.Range(0, polls).SelectMany(_ => Poll(consumer).ToRecords())];

    private KafkaConsumer Open(ConsumerOptions options, params TopicPartition[] partitions)
    {
        _cluster.Model.Partitions[0].Values.AddRange(Enumerable.Repeat("value", 200));
        KafkaConsumer consumer = KafkaConsumer.Create(
            options with { BootstrapServers = "broker:1", GroupId = "g" }, _cluster.Runtime);
        consumer.Assign(partitions);
        Array.ForEach(partitions, partition => consumer.Seek(partition, 0));
        return consumer;
    }
}
