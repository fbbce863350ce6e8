using KRaftSharp.Client;
using KRaftSharp.Client.Admin;
using KRaftSharp.Testing;

namespace KRaftSharp.Tests.Integration.Client;

/// <summary>The batches of a worker, and the offsets at which it starts.</summary>
[Trait("Category", "Slow")]
public sealed class BatchWorkerTests : WorkerHost
{
    private const string LongWait = "MaxBatchWait=01:00:00";

    [Fact]
    public async Task Batch_FullOrWaitedFor_IsHandledInOrderAndCommitted()
    {
        await ProduceAsync("1 2 3 4 5 6 7");

        await StartAsync("MaxBatchSize=3", LongWait, "MaxConcurrency=4", "MaxPendingRecords=2");
        await UntilCommittedAsync(6);
        await StopAsync();
        await StartAsync("MaxBatchSize=3");
        await UntilCommittedAsync(7);

        Assert.Equal(["1 2 3", "4 5 6", "7"], Batches);
    }

    [Fact]
    public async Task Batch_LargerThanTheMemory_StartsWithoutItsWait()
    {
        await ProduceAsync("1 2 3 4");

        await StartAsync(LongWait, "MaxPendingBytes=1500");

        await UntilCommittedAsync(4);
        Assert.Equal(["1", "2", "3", "4"], Handled);
    }

    [Fact]
    public async Task Batch_TwoBadRecords_OnlyTheseAreMoved()
    {
        await ProduceAsync("1 2 unreadable 3 4 bad 5");

        await StartAsync("MaxBatchSize=7", LongWait);

        await UntilCommittedAsync(7);
        Assert.Equal(["1 2", "3 4", "5"], Batches);
        Assert.Equal(["unreadable", "bad"], (await Cluster.ReadAllAsync("t.g.dlq")).Select(it => it.Value));
    }

    [Fact]
    public async Task Latest_PartitionIsAddedAndCommitIsOutOfRange_SkipsOnlyRecordsBeforeTheFirstStart()
    {
        await using KafkaAdmin admin = Cluster.CreateAdmin();
        await ProduceAsync("old");
        await StartAsync("Consumer:OffsetReset=Latest");
        await UntilCommittedAsync(1);
        await StopAsync();
        await admin.Topics.CreatePartitionsAsync("t", 2);
        await ProduceAsync("added", partition: 1);
        await ProduceAsync("deleted kept");
        await admin.Logs.DeleteRecordsAsync(new Dictionary<TopicPartition, long> { [new("t", 0)] = 2 });

        await StartAsync("Consumer:OffsetReset=Latest");

        await Wait.UntilAsync(() => Batches.Count == 2);
        Assert.Equal(["added", "kept"], Handled.Order());
    }

    [Theory]
    [InlineData("01:00:00", 1)]
    [InlineData("00:00:00", 0)]
    public async Task ByDuration_FirstStart_TakesTheRecordsOfThatTime(string back, int count)
    {
        await ProduceAsync("1");

        await StartAsync("Consumer:OffsetReset=ByDuration", $"Consumer:OffsetResetDuration={back}");

        await UntilCommittedAsync(1);
        Assert.Equal(count, Batches.Count);
    }
}
