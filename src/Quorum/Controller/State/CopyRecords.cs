using KRaftSharp.Protocol;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Quorum.Raft;

namespace KRaftSharp.Quorum.Controller.State;

/// <summary>Builds the records that remove the stored state of a copy, which is a topic that a mirror or a restore has
/// created.</summary>
/// <remarks>That state consists of configs with reserved keys (<see cref="MirrorKeys"/>). They belong to the cluster
/// and not to the topic, so a RemoveTopicRecord alone would leave them behind.</remarks>
internal static class CopyRecords
{
    /// <summary>Returns the keys that a topic can have besides those of its partitions.</summary>
    public static string[] KeysOf(Uuid topicId) => [MirrorKeys.Topic + topicId, MirrorKeys.Shift + topicId];

    /// <summary>Returns the records that must follow the deletion of a topic. They also remove its notes on missing
    /// records, which an ordinary topic can have too.</summary>
    public static IEnumerable<VersionedRecord> Deletion(MetadataImage image, Uuid topicId) =>
        Removal(image, topicId).Concat(new[] { MirrorKeys.Lacks + topicId, MirrorKeys.Emptied + topicId }
            .Where(image.Mirrors.Values.ContainsKey).Select(static key => Record(key, null)));

    /// <summary>Returns the records that make a copy an ordinary topic.</summary>
    public static IEnumerable<VersionedRecord> Removal(MetadataImage image, Uuid topicId) =>
        image.Mirrors.Topics.ContainsKey(topicId)
            ? KeysOf(topicId).Select(static key => Record(key, null)).Concat(PartitionRemoval(image, topicId))
            : [];

    public static VersionedRecord Record(string key, string? value) => new(MirrorKeys.Record(key, value), 0);

    public static IEnumerable<VersionedRecord> PartitionRemoval(MetadataImage image, Uuid topicId) =>
        from index in image.Topics.ById[topicId].Partitions.Keys
        let key = MirrorKeys.Partition(topicId, index)
        where image.Mirrors.Values.ContainsKey(key)
        select Record(key, null);
}
