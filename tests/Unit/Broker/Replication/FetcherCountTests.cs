using KRaftSharp.Broker.Replication.Fetching;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Quorum.Metadata;
using Microsoft.Extensions.Logging.Abstractions;

namespace KRaftSharp.Tests.Unit.Broker.Replication;

public sealed class FetcherCountTests
{
    private const int Partitions = 12;

    [Fact]
    public void Count_ChangesWithResponsesInFlight_EachRecordIsCopiedOnce()
    {
        ManualCluster cluster = new ManualCluster().WithOrders(null, Partitions, replicas: 2);
        Assert.Equal(1, cluster.Nodes[1].Replicas!.Sessions.Count);
        cluster.PauseReplication(2);
        var produces = Enumerable.Range(0, Partitions).Select(i => cluster.Connect().Produce(partition: i)).ToList();

        cluster.Call<IncrementalAlterConfigsResponse>(new IncrementalAlterConfigsRequest
        {
            Resources =
            [
                new()
                {
                    ResourceType = (sbyte)ConfigResourceType.Broker,
                    ResourceName = "",
                    Configs = [new() { Name = "num.replica.fetchers", Value = "4" }],
                },
            ],
        });
        cluster.Advance(1000);
        cluster.ResumeReplication(2);
        cluster.Advance(2000);

        Assert.Equal(4, cluster.Nodes[1].Replicas!.Sessions.Count);
        Assert.All(produces, produce => Assert.Equal(ErrorCode.None, produce.Result().ErrorCode));
        Assert.All(Enumerable.Range(0, Partitions), i => Assert.Equal(1, cluster.Log(2, i).LogEndOffset));
    }

    [Theory]
    [Trait("Category", "Slow")]
    [InlineData(16, 4)]
    [InlineData(16, 1, "num.replica.fetchers=1")]
    public void Count_UnderLoad_GrowsWithTheCoresUnlessSet(int cores, int expected, params string[] configs)
    {
        ManualCluster cluster = new ManualCluster(NullLoggerFactory.Instance, configs, cores: cores)
            .WithOrders(null, Partitions, replicas: 2);
        Assert.Equal(1, cluster.Nodes[1].Replicas!.Sessions.Count);

        // The second load follows a return to one fetcher, and must leave no further sessions behind.
        for (int load = 0; load < 2; load++)
        {
            for (int round = 0; round < 130; round++)
            {
                cluster.PauseReplication(2);
                var produces = Enumerable.Range(0, Partitions)
                    .Select(i => cluster.Connect().Produce(partition: i)).ToList();
                cluster.ResumeReplication(2);
                cluster.Advance(15);
                Assert.All(produces, produce => Assert.Equal(ErrorCode.None, produce.Result().ErrorCode));
            }

            Assert.Equal(expected, cluster.Nodes[1].Replicas!.Sessions.Count);
            cluster.Advance(35_000);
            cluster.PauseReplication(2);
            cluster.Advance(1000);
            Assert.Equal(1, cluster.DelayedResponses(2));
            cluster.ResumeReplication(2);
        }
    }

    [Fact]
    public void Count_FollowerFlushesSlowly_Grows()
    {
        ManualCluster cluster = new ManualCluster("log.flush.interval.messages=1").WithOrders(null, Partitions, 2);
        TaskCompletionSource flush = new();
        cluster.Disks[2].OnFlush = path =>
            path.Contains(Orders.Name, StringComparison.Ordinal) ? flush.Task : Task.CompletedTask;

        for (int round = 0; round < LeaderLoad.SlowInARow + 40; round++)
        {
            flush = new TaskCompletionSource();
            var produce = cluster.Connect().Produce(partition: round % Partitions);
            cluster.Advance(60);
            Assert.Null(produce.Response);
            cluster.Run(flush.SetResult);
            Assert.Equal(ErrorCode.None, produce.Result().ErrorCode);
        }

        Assert.InRange(cluster.Nodes[1].Replicas!.Sessions.Count, 2, FetcherCount.MaxPerLeader);
    }

    [Theory]
    [InlineData(2, 8192, 3, 1, 8)]
    [InlineData(32, 8192, 3, 8, 8)]
    [InlineData(128, 8192, 3, 8, 8)]
    [InlineData(32, 8192, 9, 4, 2)]
    [InlineData(64, 8192, 100, 1, 1)]
    [InlineData(64, 400, 3, 2, 2)]
    public void Count_Unset_IsLimitedByMemoryAndBrokers(int cores, long heapMb, int brokers, int busy, int flushing) =>
        Assert.Equal(
            new FetcherCount(1, busy, flushing), FetcherCount.ForMachine(cores, heapMb << 20, 10 << 20, brokers));

    [Theory]
    [InlineData(2, 4)]
    [InlineData(3, 3)]
    [InlineData(4, 2)]
    public void Partitions_OfOneLeader_UseEveryFetcher(int brokers, int fetchers) => Assert.Equal(
        fetchers,
        Enumerable.Range(0, 8).Select(i => FetcherManager.IndexOf(new("t", i * brokers), fetchers)).Distinct().Count());
}
