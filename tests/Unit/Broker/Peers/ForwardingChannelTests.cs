using KRaftSharp.Broker.Peers;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Quorum.Transport;
using KRaftSharp.Tests.Unit.Broker.Replication;

namespace KRaftSharp.Tests.Unit.Broker.Peers;

public sealed class ForwardingChannelTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Fencing_WhileRequestsAreForwarded_CutsThemOnlyIfTheControllerStaysSilent(bool responds)
    {
        ManualTime time = new();
        ScriptedPeers controller = new();
        BrokerConnections peers = new(1, "none", controller, () => null!) { Time = time };
        using IRpcChannel channel =
            peers.Track(controller, leadsToBrokers: false).Open(new(2, "host", 9093), ForwardingChannel.Purpose);
        for (int i = 0; i < 3; i++)
        {
            channel.Send(new EnvelopeRequest(), 0, TimeSpan.FromSeconds(30), static _ => { });
        }

        List<SentRequest<EnvelopeRequest>> sent = controller.Open<EnvelopeRequest>();
        sent[0].Respond(new EnvelopeResponse());

        channel.Disconnect();
        Assert.False(sent[2].IsCut);
        if (responds)
        {
            sent[1].Respond(new EnvelopeResponse());
        }

        time.Advance((int)ForwardingChannel.Grace.TotalMilliseconds);

        Assert.Equal(!responds, sent[2].IsCut);
    }
}
