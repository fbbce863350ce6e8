using KRaftSharp.Client.Network;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;

namespace KRaftSharp.Client.Coordination;

/// <summary>Builds requests about committed offsets. Uses topic names, not ids.</summary>
internal static class OffsetRequests
{
    /// <summary>The OffsetFetch versions with several groups (KIP-709). Version 10 needs topic ids.</summary>
    public static VersionRange ManyGroups => new(8, 9);

    public static VersionRange OneGroup => new(2, 7);

    /// <summary>The OffsetCommit versions that use topic names.</summary>
    public static VersionRange ByTopicName => new(2, 9);

    public static OffsetFetchRequest Fetch(
        string group, IReadOnlyCollection<TopicPartition>? partitions, bool requireStable) => new()
        {
            RequireStable = requireStable,
            Groups =
            [
                new OffsetFetchRequest.OffsetFetchRequestGroup
                {
                    GroupId = group,
                    Topics = partitions is null
                        ? null
                        : [.. partitions.ByTopic().Select(topic => new OffsetFetchRequest.OffsetFetchRequestTopics
                        {
                            Name = topic.Topic,
                            PartitionIndexes = [.. topic.Partitions],
                        })],
                },
            ],
        };

    /// <summary>Asks for all offsets of groups that share a coordinator.</summary>
    public static OffsetFetchRequest FetchAll(IEnumerable<string> groups) =>
        new() { Groups = [.. groups.SelectMany(id => Fetch(id, partitions: null, requireStable: false).Groups)] };

    public static ErrorCode FirstError(OffsetCommitResponse response) => response.Topics
        .SelectMany(topic => topic.Partitions, (_, one) => one.ErrorCode).FirstOrDefault(one => one != ErrorCode.None);

    public static OffsetFetchRequest FetchOne(
        string group, IReadOnlyCollection<TopicPartition>? partitions, bool requireStable) => new()
        {
            RequireStable = requireStable,
            GroupId = group,
            Topics = partitions is null
                ? null
                : [.. partitions.ByTopic().Select(topic => new OffsetFetchRequest.OffsetFetchRequestTopic
                {
                    Name = topic.Topic,
                    PartitionIndexes = [.. topic.Partitions],
                })],
        };

    public static OffsetCommitRequest Commit(
        string group, IEnumerable<KeyValuePair<TopicPartition, OffsetAndMetadata>> offsets) => new()
        {
            GroupId = group,
            Topics = [.. offsets.GroupBy(entry => entry.Key.Topic).Select(topic =>
                new OffsetCommitRequest.OffsetCommitRequestTopic
                {
                    Name = topic.Key,
                    Partitions = [.. topic.Select(entry => new OffsetCommitRequest.OffsetCommitRequestPartition
                    {
                        PartitionIndex = entry.Key.Partition,
                        CommittedOffset = entry.Value.Offset,
                        CommittedLeaderEpoch = entry.Value.LeaderEpoch,
                        CommittedMetadata = entry.Value.Metadata,
                    })],
                })],
        };

    /// <summary>Builds a commit that is marked as a reset of the offsets, so that a KRaftSharp broker does not take it
    /// for the progress of a consumer.</summary>
    public static OffsetCommitRequest Reset(
        string group, IEnumerable<KeyValuePair<TopicPartition, OffsetAndMetadata>> offsets)
    {
        OffsetCommitRequest request = Commit(group, offsets);
        request.UnknownTags = OwnMessages.OffsetReset.ToFields(true);
        return request;
    }

    public static OffsetDeleteRequest Delete(string group, IEnumerable<TopicPartition> partitions) => new()
    {
        GroupId = group,
        Topics = [.. partitions.ByTopic().Select(topic => new OffsetDeleteRequest.OffsetDeleteRequestTopic
        {
            Name = topic.Topic,
            Partitions = [.. topic.Partitions.Select(
                index => new OffsetDeleteRequest.OffsetDeleteRequestPartition { PartitionIndex = index })],
        })],
    };
}
