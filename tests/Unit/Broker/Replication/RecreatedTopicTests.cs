using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;

namespace KRaftSharp.Tests.Unit.Broker.Replication;

public sealed class RecreatedTopicTests
{
    [Theory]
    [InlineData(12, true, ErrorCode.None)]
    [InlineData(13, true, ErrorCode.InconsistentTopicId)]
    [InlineData(13, false, ErrorCode.UnknownTopicOrPartition)]
    public void FetchSession_TopicIsDeleted_GetsKafkasError(short version, bool isRecreated, ErrorCode expected)
    {
        ManualCluster cluster = new ManualCluster().WithOrders();
        FetchRequest fetch = Orders.From(0);
        (fetch.SessionEpoch, fetch.Topics[0].TopicId) = (0, cluster.Nodes[1].Image.Topics.ByName[Orders.Name]);
        (fetch.SessionId, fetch.SessionEpoch) = (cluster.Call<FetchResponse>(fetch, 1, version).SessionId, 1);

        cluster.Call<DeleteTopicsResponse>(
            new DeleteTopicsRequest { Topics = [new() { Name = Orders.Name }], TimeoutMs = Orders.TimeoutMs });
        if (isRecreated)
        {
            cluster.WithOrders().Connect().Produce().Await();
        }

        Assert.Equal(expected, cluster.Call<FetchResponse>(fetch, 1, version).Responses[0].Partitions[0].ErrorCode);
    }
}
