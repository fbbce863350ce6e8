using KRaftSharp.Broker.Node;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Tests.Unit.Broker;
using KRaftSharp.Tests.Unit.Server.Admin;

namespace KRaftSharp.Tests.Unit.Server;

/// <summary>Counts the work of a cluster at two sizes. All nodes run on the test's thread, so its allocations are
/// theirs.</summary>
[Trait("Category", "Slow")]
[Trait("Category", "Long")]
public sealed class NodeGrowthTests(ITestOutputHelper output)
{
    private const double StepGrowth = 1.25;
    private const double PassGrowth = 13;
    private const int MaxRequests = 20;

    [Theory]
    [InlineData(200, 2, 2000, 2)]
    [InlineData(4, 50, 4, 500)]
    public void Costs_TenTimesTheGroupsOrPartitions_GrowOnlyForWholePasses(
        int groups, int partitions, int moreGroups, int morePartitions)
    {
        var pairs = Measure(groups, partitions).Zip(Measure(moreGroups, morePartitions)).ToList();

        pairs.ForEach(pair => output.WriteLine($"{pair}"));
        Assert.All(pairs, pair =>
        {
            (Cost small, Cost large) = pair;
            Assert.InRange(large.Bytes, 1, small.Bytes * small.MaxGrowth);
            Assert.InRange(large.Requests, 0, Math.Min(small.Requests * small.MaxGrowth, MaxRequests));
        });
    }

    private static Cost[] Measure(int groups, int partitions)
    {
        ManualCluster cluster = new ManualCluster().WithOrders(partitions: partitions);
        int id = cluster.Coordinator("g0");
        (ManualConnection coordinator, ManualConnection leader) = (cluster.Connect(id), cluster.Connect());
        for (int i = 0; i < groups; i++)
        {
            coordinator.CommitOffsets($"g{i}", partitions);
            if (i % 2 == 1)
            {
                coordinator.JoinGroup($"g{i}");
            }
        }

        OffsetFetchRequest offsets = new()
        {
            Groups = [new() { GroupId = "g0", Topics = [new() { Name = Orders.Name, PartitionIndexes = [0] }] }],
        };
        return
        [
            Pass("scrape", () => Scrape(cluster, id, groups * partitions)),
            Pass("coordinator load", () => Reload(cluster, cluster.Nodes[id], groups * partitions)),
            Step("commit", () => coordinator.CommitOffsets("g0")),
            Step("offset fetch", () =>
                Assert.Single(coordinator.Send<OffsetFetchResponse>(offsets, 9).Await().Groups[0].Topics)),
            Step("append", () => Assert.Equal(ErrorCode.None, leader.Produce().Result().ErrorCode)),
            Step("fetch", () => Assert.NotEmpty(leader.Fetch(Orders.From(0)).Result().Offsets())),
        ];

        Cost Pass(string name, Action work) => Median(name, PassGrowth, work, runs: 3);

        Cost Step(string name, Action work) => Median(name, StepGrowth, work, runs: 15);

        // The median leaves out a first use, and a buffer that doubles.
        Cost Median(string name, double maxGrowth, Action work, int runs) => Enumerable.Range(0, runs).Select(_ =>
        {
            (long requests, long bytes) = (Requests(), GC.GetAllocatedBytesForCurrentThread());
            work();
            return new Cost(name, maxGrowth, GC.GetAllocatedBytesForCurrentThread() - bytes, Requests() - requests);
        }).OrderBy(cost => cost.Bytes).ElementAt(runs / 2);

        long Requests() => cluster.Nodes.SelectMany(node => node.RequestStats).Sum(stats => stats.Total.Count);
    }

    private static void Scrape(ManualCluster cluster, int node, int offsets)
    {
        using ManualScraper scraper = new(cluster, node);
        Assert.Equal(
            offsets,
            scraper.Scrape().Count(one => one.StartsWith("kafka_consumergroup_lag{", StringComparison.Ordinal)));
    }

    private static void Reload(ManualCluster cluster, KafkaNode node, int offsets)
    {
        var runtime = node.Groups!.Runtime;
        var (replica, epoch) = (runtime.ReplicaOf(0)!, runtime.EpochOf(0));
        cluster.Run(() =>
        {
            runtime.OnResigned(replica);
            runtime.OnBecameLeader(replica, epoch);
        });
        cluster.AdvanceUntil(() => !runtime.IsLoading);
        Assert.Equal(offsets, runtime.Count(shard => shard.Offsets.Count));
    }

    private sealed record Cost(string Name, double MaxGrowth, long Bytes, long Requests);
}
