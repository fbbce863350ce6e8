using System.Globalization;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Quorum.Raft;

namespace KRaftSharp.Quorum.Metadata;

/// <summary>The note that the quorum went on after a majority of its voters had lost metadata files.</summary>
/// <remarks>It is a config of all brokers, so that it reaches every node, outlasts restarts, and ends only when an
/// operator deletes it. Apache Kafka ignores the key.</remarks>
public static class LossMark
{
    public const string Key = "kraftsharp.metadata.loss.time";

    public static VersionedRecord Record(DateTimeOffset now) => new(
        new ConfigRecord
        {
            ResourceType = (sbyte)ConfigResourceType.Broker,
            ResourceName = "",
            Name = Key,
            Value = now.ToString("u", CultureInfo.InvariantCulture),
        },
        0);

    /// <summary>Returns the time of the election after the loss, or null.</summary>
    public static string? TimeIn(MetadataImage image) =>
        image.Configs.For(ConfigResource.DefaultBroker).GetValueOrDefault(Key);
}
