using KRaftSharp.Broker.Replication.Partitions;
using KRaftSharp.Protocol.Topics;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Quorum.Topics;

namespace KRaftSharp.Broker.Replication;

/// <content>Applies dynamic topic and broker configs.</content>
public sealed partial class ReplicaManager
{
    private void ApplyConfigs(MetadataDelta delta, MetadataImage image)
    {
        if (delta.ChangedConfigs.Count == 0 && ReferenceEquals(delta.Before.Mirrors, image.Mirrors))
        {
            return;
        }

        if (delta.ChangedConfigs.Any(resource => resource.Type == ConfigResourceType.Broker
            && (resource.IsDefault || resource == ConfigResource.Broker(Options.BrokerId))))
        {
            foreach (IGrouping<string, Partition> topic in Partitions.GroupBy(each => each.TopicPartition.Topic))
            {
                Configure(topic, OptionsOf(topic.Key, image));
            }

            return;
        }

        foreach (ConfigResource resource in delta.ChangedConfigs.Where(each => each.Type == ConfigResourceType.Topic)
            .Concat(image.Mirrors.OpenedSince(delta.Before).Select(ConfigResource.Topic)))
        {
            if (image.Topics.TryGet(resource.Name, out TopicImage? topic))
            {
                Configure(
                    topic.Partitions.Keys.Order().Select(index => Get(new TopicPartition(topic.Name, index)))
                        .OfType<Partition>(),
                    OptionsOf(topic.Name, image));
            }
        }
    }

    private static void Configure(IEnumerable<Partition> partitions, TopicReplicaOptions options)
    {
        foreach (Partition partition in partitions)
        {
            partition.Configure(options.Log, options.Acks);
        }
    }

    private TopicReplicaOptions OptionsOf(string topic, MetadataImage image)
    {
        TopicReplicaOptions options = _managerServices.TopicReplicaOptions(
            image.Configs.For(ConfigResource.Topic(topic)),
            image.Configs.For(ConfigResource.Broker(Options.BrokerId)),
            image.Configs.For(ConfigResource.DefaultBroker)).For(topic, image);
        return TopicNames.CanBeTiered(topic) ? options : options with { Log = options.Log with { Tiering = null } };
    }
}
