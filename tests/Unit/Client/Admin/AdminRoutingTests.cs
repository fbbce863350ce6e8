using KRaftSharp.Client;
using KRaftSharp.Client.Admin;

namespace KRaftSharp.Tests.Unit.Client.Admin;

public sealed class AdminRoutingTests
{
    [Fact]
    public async Task Calls_AfterAChange_StayWithItsBrokerForTwoSeconds()
    {
        ModelCluster cluster = new(1, 1, faulty: false);
        ManualTime time = new();
        await using KafkaAdmin admin = KafkaAdmin.Create(
            new ClientOptions { BootstrapServers = "broker:1" }, cluster.Runtime with { Time = time });
        await admin.Logs.ListOffsetsAsync([new TopicPartition(ModelCluster.Topic, 0)], OffsetSpec.Latest);

        await admin.Topics.CreatePartitionsAsync(ModelCluster.Topic, 2);

        Assert.Equal([cluster.LastBroker], await BrokersOfDescribesAsync());
        time.Advance(2000);
        Assert.Equal([1, 2, 3], await BrokersOfDescribesAsync());

        async Task<SortedSet<int>> BrokersOfDescribesAsync()
        {
            SortedSet<int> brokers = [];
            for (int i = 0; i < 30; i++)
            {
                await admin.Topics.DescribeAsync(ModelCluster.Topic);
                brokers.Add(cluster.LastBroker);
            }

            return brokers;
        }
    }
}
