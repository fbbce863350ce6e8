using KRaftSharp.Client;
using KRaftSharp.Client.Consumer;
using KRaftSharp.Client.Producer;
using KRaftSharp.Client.Sharing;

namespace KRaftSharp.Tests.Unit.Client;

public sealed class ClientLifetimeTests
{
    private static readonly TopicPartition First = new(ModelCluster.Topic, 0);

    private static readonly ConsumerOptions Options =
        new() { BootstrapServers = "broker:1", OffsetReset = OffsetReset.Earliest };

    private readonly ModelCluster _cluster = new(1, 1, faulty: false);

    [Fact]
    public async Task Dispose_LastClientOfARuntime_EndsItsThreads()
    {
        ClientRuntime runtime =
            _cluster.Runtime with { Continuations = new ContinuationThreads(Timeout.InfiniteTimeSpan) };
        KafkaConsumer consumer = KafkaConsumer.Create(Options, runtime);
        TaskCompletionSource<Thread> used = new(TaskCreationOptions.RunContinuationsAsynchronously);
        runtime.RunContinuation(_ => used.SetResult(Thread.CurrentThread), null);
        Thread thread = await used.Task;

        await KafkaProducer.Create(new() { BootstrapServers = "broker:1" }, runtime).DisposeAsync();
        await KafkaShareConsumer.Create(new() { BootstrapServers = "broker:1", GroupId = "g" }, runtime).DisposeAsync();
        Assert.True(thread.IsAlive);
        await consumer.DisposeAsync();

        Assert.True(await Task.Run(() => thread.Join(TimeSpan.FromMinutes(1))));
    }

    [Fact]
    public async Task Read_NothingSubscribed_Throws()
    {
        await using KafkaConsumer consumer = KafkaConsumer.Create(Options, _cluster.Runtime);
        await using KafkaShareConsumer share = KafkaShareConsumer.Create(new() { GroupId = "g" }, _cluster.Runtime);

        Assert.Contains("Subscribe", await RejectedAsync(consumer.ReadAsync()));
        Assert.Contains("Subscribe", await RejectedAsync(consumer.ReadBatchesAsync()));
        Assert.Contains("Subscribe", await RejectedAsync(share.ReadAsync()));
    }

    [Fact]
    public async Task Read_SecondStream_ThrowsAndLeavesTheFirstCancellable()
    {
        _cluster.Partitions[0].Values.AddRange(["a", "b", "c"]);
        await using KafkaConsumer consumer = KafkaConsumer.Create(Options, _cluster.Runtime);
        consumer.Assign([First]);
        using CancellationTokenSource cancel = new();
        await using IAsyncEnumerator<ConsumerRecord> first = consumer.ReadAsync(cancel.Token).GetAsyncEnumerator();
        await first.MoveNextAsync();

        Assert.Contains("one caller at a time", await RejectedAsync(consumer.ReadAsync()));
        await cancel.CancelAsync();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => first.MoveNextAsync().AsTask());
        Assert.Equal(1, (await consumer.ReadAsync().FirstAsync()).Offset);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Poll_InProgress_RejectsAnotherAndEndsWithDispose(bool isInfinite)
    {
        KafkaConsumer consumer = KafkaConsumer.Create(Options, _cluster.Runtime);
        Task poll = consumer.PollAsync(isInfinite ? Timeout.InfiniteTimeSpan : TimeSpan.MaxValue).AsTask();

        await Assert.ThrowsAsync<InvalidOperationException>(() => consumer.PollAsync(TimeSpan.Zero).AsTask());
        await consumer.DisposeAsync();

        await Assert.ThrowsAsync<ObjectDisposedException>(() => poll);
    }

    private static async Task<string> RejectedAsync<T>(IAsyncEnumerable<T> stream) =>
        (await Assert.ThrowsAsync<InvalidOperationException>(() => stream.FirstAsync().AsTask())).Message;
}
