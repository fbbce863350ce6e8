using KRaftSharp.Broker.Config;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Quorum.Raft;
using KRaftSharp.Quorum.Transport;

namespace KRaftSharp.Broker.Peers;

/// <summary>Lists the other nodes that the <see cref="PeerWatch"/> polls, each with its address and
/// transport.</summary>
/// <remarks>A voter is asked at its controller listener, which serves even while the broker in the same process waits
/// for the quorum. A dedicated controller polls no brokers, because it may have no credentials for their
/// listeners.</remarks>
internal sealed class PeerNodes(NodeConfig config, ITransport toControllers, ITransport toBrokers)
{
    public Dictionary<int, (PeerEndpoint Endpoint, ITransport Transport)> In(ClusterImage cluster, VoterSet voters)
    {
        Dictionary<int, (PeerEndpoint Endpoint, ITransport Transport)> peers = [];
        foreach (BrokerRegistration broker in cluster.Brokers.Values)
        {
            if (config.IsBroker
                && broker.Listeners.TryGetValue(config.InterBrokerListener, out ListenerEndpoint? listener))
            {
                peers[broker.Id] = (new PeerEndpoint(broker.Id, listener.Host, listener.Port), toBrokers);
            }
        }

        foreach (Voter voter in voters.All)
        {
            peers[voter.Id] = (voter.Endpoint with { NodeId = voter.Id }, toControllers);
        }

        peers.Remove(config.NodeId);
        return peers;
    }
}
