using KRaftSharp.Broker.Config;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Quorum.Raft;
using KRaftSharp.Quorum.Transport;

namespace KRaftSharp.Broker.Peers;

/// <summary>Lists the other nodes that a node can ask. A voter is asked at its controller listener, which also serves
/// while its broker waits for the quorum. A dedicated controller may have no login for brokers.</summary>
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
