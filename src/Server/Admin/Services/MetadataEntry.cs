using System.Text.Json;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Quorum.Acls;
using KRaftSharp.Quorum.Configs;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Server.Admin.Http;
using KRaftSharp.Server.Admin.Json;

namespace KRaftSharp.Server.Admin.Services;

/// <summary>One committed metadata record.</summary>
internal readonly record struct MetadataEntry(long Offset, int Epoch, long TimestampMs, IMetadataRecord Record)
{
    /// <summary>The record's name in Kafka's schemas.</summary>
    public string Type => Record.GetType().Name;

    /// <summary>An estimate of the entry's memory. Objects are larger than their encoded form.</summary>
    public long Bytes { get; } = 128 + (4L * MessageCodec.SizeOf(Record, Record.HighestVersion));

    /// <summary>Returns false for a record that needs more than DESCRIBE on the cluster, if the caller lacks
    /// that.</summary>
    public bool IsVisibleTo(AdminCaller caller, TopicsImage topics) => Record switch
    {
        _ when caller.User is null => true,
        PartitionRecord partition => MayDescribe(caller, topics, partition.TopicId),
        PartitionChangeRecord change => MayDescribe(caller, topics, change.TopicId),
        ConfigRecord { ResourceType: (sbyte)ConfigResourceType.Topic } config =>
            caller.Allows(AclOperation.DescribeConfigs, AclResourceType.Topic, config.ResourceName),
        ConfigRecord { ResourceType: (sbyte)ConfigResourceType.Group } config =>
            caller.Allows(AclOperation.DescribeConfigs, AclResourceType.Group, config.ResourceName),
        ConfigRecord or ClientQuotaRecord => caller.Allows(AclOperation.DescribeConfigs),
        DelegationTokenRecord token =>
            caller.Allows(AclOperation.Describe, AclResourceType.DelegationToken, token.TokenId),
        RemoveDelegationTokenRecord token =>
            caller.Allows(AclOperation.Describe, AclResourceType.DelegationToken, token.TokenId),
        _ => true,
    };

    public MetadataRecordData View()
    {
        using MemoryStream bytes = new();
        using (Utf8JsonWriter json = new(bytes))
        {
            Secrets.Without(Record).WriteJson(json, Record.HighestVersion);
        }

        using JsonDocument document = JsonDocument.Parse(bytes.ToArray());
        return new MetadataRecordData(Offset, Epoch, TimestampMs, Type, document.RootElement.Clone()) { Copy = Copy() };
    }

    private CopyStateData? Copy() =>
        Record is ConfigRecord { ResourceType: (sbyte)ConfigResourceType.Broker, ResourceName: "" } config
        && config.Name.StartsWith(MirrorKeys.Topic, StringComparison.Ordinal)
        && MirrorKeys.Decode(config.Value, new CopiedTopicData()) is { } copy
            ? new(copy.IsRestore ? null : copy.Owner, $"{(CopyPhase)copy.Phase}")
            : null;

    // A deleted topic has no name to check, so its records need the right to fetch the metadata log.
    private static bool MayDescribe(AdminCaller caller, TopicsImage topics, Uuid id) =>
        topics.TryGet(id, out TopicImage? topic)
            ? caller.MayDescribeTopic(topic.Name)
            : caller.Allows(AclOperation.ClusterAction);
}
