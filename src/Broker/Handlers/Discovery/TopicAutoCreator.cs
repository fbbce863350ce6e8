using KRaftSharp.Broker.ControllerClient;
using KRaftSharp.Broker.Network.Requests;
using KRaftSharp.Broker.Peers;

namespace KRaftSharp.Broker.Handlers.Discovery;

/// <summary>Creates missing topics in the background (auto.create.topics.enable). The client finds them when it
/// retries.</summary>
internal sealed class TopicAutoCreator(TopicCreator creator, bool isEnabled, int partitions, short replicationFactor)
{
    public void Create(IEnumerable<string> names, RequestContext context)
    {
        if (isEnabled)
        {
            creator.Start(names.Select(name => PeerMessages.NewTopic(name, partitions, replicationFactor)), context);
        }
    }
}
