using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;

namespace KRaftSharp.Tests.Unit.Quorum.Controller;

public sealed class BusyControllerTests
{
    [Fact]
    public void Session_HeartbeatsWaitBehindTheTimer_ExpiresOnlyForSilentAndStaleBrokers()
    {
        ControllerBench bench = ControllerBench.WithBrokers(3);
        bench.CreateTopicOn("t", 0, 1, 2);
        bench.Time.Advance(8000);
        bench.Heartbeat(0);
        List<Task<IApiMessage>> responses = [];

        bench.Strand.Post(() =>
        {
            for (int beat = 0; beat < 10; beat++)
            {
                bench.Time.Advance(2000);
                responses.Add(bench.Send(Heartbeat(0, bench.EpochOf(0))).AsTask());
                responses.Add(bench.Send(Heartbeat(1, bench.EpochOf(1) - 1)).AsTask());
            }
        });

        Assert.All(responses, response => Assert.True(response.IsCompleted));
        Assert.Equal([false, true, true], bench.Image.Cluster.Brokers.Values.Select(broker => broker.IsFenced));
        Assert.Equal(0, bench.Image.Topics.Partition("t", 0)!.LeaderEpoch);
    }

    private static BrokerHeartbeatRequest Heartbeat(int id, long epoch) =>
        new() { BrokerId = id, BrokerEpoch = epoch, CurrentMetadataOffset = epoch };
}
