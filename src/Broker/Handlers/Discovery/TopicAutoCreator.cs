using KRaftSharp.Broker.Config;
using KRaftSharp.Broker.ControllerClient;
using KRaftSharp.Broker.Network.Requests;
using KRaftSharp.Broker.Peers;
using KRaftSharp.Quorum.Configs;
using KRaftSharp.Quorum.Topics;

namespace KRaftSharp.Broker.Handlers.Discovery;

/// <summary>Creates missing topics in the background (auto.create.topics.enable). The client finds them when it
/// retries.</summary>
internal sealed class TopicAutoCreator(TopicCreator creator, NodeConfig config)
{
    public bool IsEnabled { get; } = config.GetBool("auto.create.topics.enable");

    public void Create(IEnumerable<string> names, RequestContext context)
    {
        // A client's request never creates __remote_log_metadata. Its settings are known only when tiered storage is
        // on, and tiered storage then creates it.
        creator.Start(
            names.Where(name => name != TopicNames.RemoteLogMetadata).Select(name => PeerMessages.NewTopic(
                name, Chosen(name, FileSettings.Partitions), Chosen(name, FileSettings.Replicas))),
            context);
    }

    // Returns the value of the setting if this broker's configuration has one. Otherwise the request leaves it open,
    // and the controller's value applies, as in Kafka. The cluster's own topics never use these settings.
    private int Chosen(string topic, string key) =>
        config.IsSet(key) && !TopicDefaults.OwnTopics.Contains(topic) ? config.GetInt(key) : TopicDefaults.Unset;
}
