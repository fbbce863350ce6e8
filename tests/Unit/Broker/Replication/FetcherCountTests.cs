using KRaftSharp.Broker.Replication.Fetching;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Quorum.Metadata;

namespace KRaftSharp.Tests.Unit.Broker.Replication;

public sealed class FetcherCountTests
{
    private const int Partitions = 12;

    [Fact]
    public void Count_ChangesWithResponsesInFlight_EachRecordIsCopiedOnce()
    {
        ManualCluster cluster = new ManualCluster("num.replica.fetchers=2").WithOrders(null, Partitions, replicas: 2);
        Assert.Equal(2, cluster.Nodes[1].Replicas!.Sessions.Count);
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

        Assert.Equal(2 + 4, cluster.Nodes[1].Replicas!.Sessions.Count); // the old ones expire later
        Assert.All(produces, produce => Assert.Equal(ErrorCode.None, produce.Result().ErrorCode));
        Assert.All(Enumerable.Range(0, Partitions), i => Assert.Equal(1, cluster.Log(2, i).LogEndOffset));
    }

    [Theory]
    [InlineData(2, 4)]
    [InlineData(3, 3)]
    [InlineData(4, 2)]
    public void Partitions_OfOneLeader_UseEveryFetcher(int brokers, int fetchers) => Assert.Equal(
        fetchers,
        Enumerable.Range(0, 8).Select(i => FetcherManager.IndexOf(new("t", i * brokers), fetchers)).Distinct().Count());
}
