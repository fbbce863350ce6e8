using System.Globalization;
using KRaftSharp.Broker.Config;
using KRaftSharp.Broker.Peers;
using KRaftSharp.Broker.Topics;

namespace KRaftSharp.Broker.ControllerClient;

/// <summary>Defines the coordinators' internal topics and creates them on demand.</summary>
internal sealed class InternalTopics(NodeConfig config, TopicCreator creator)
{
    /// <summary>Returns the configured partition count of an internal topic.</summary>
    public int PartitionCount(string topic) => config.GetInt(Prefix(topic) + ".num.partitions");

    /// <summary>Starts creating the topic as the broker, so that a client needs no CREATE permission.</summary>
    public void Create(string topic) => creator.Start(PeerMessages.NewTopic(
        topic, PartitionCount(topic), config.GetInt(Prefix(topic) + ".replication.factor"), ConfigsOf(topic)));

    private (string Name, string Value)[] ConfigsOf(string topic)
    {
        (string, string) segments = ("segment.bytes", ValueOf(".segment.bytes"));
        return topic switch
        {
            TopicNames.TransactionState =>
            [
                ("cleanup.policy", "compact"), segments, ("compression.type", "uncompressed"),
                ("unclean.leader.election.enable", "false"), ("min.insync.replicas", ValueOf(".min.isr")),
            ],
            TopicNames.ShareGroupState =>
            [
                ("cleanup.policy", "delete"), segments, ("compression.type", "producer"), ("retention.ms", "-1"),
                ("min.insync.replicas", ValueOf(".min.isr")),
            ],
            _ => [("cleanup.policy", "compact"), segments, ("compression.type", "producer")],
        };

        string ValueOf(string suffix) => config.GetInt(Prefix(topic) + suffix).ToString(CultureInfo.InvariantCulture);
    }

    /// <summary>Returns the prefix of the topic's broker config keys.</summary>
    private static string Prefix(string topic) => topic switch
    {
        TopicNames.ConsumerOffsets => "offsets.topic",
        TopicNames.TransactionState => "transaction.state.log",
        TopicNames.ShareGroupState => "share.coordinator.state.topic",
        _ => throw new ArgumentOutOfRangeException(nameof(topic)),
    };
}
