using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;

namespace KRaftSharp.Client.Coordination;

/// <summary>The part of an OffsetFetch response for one group.</summary>
internal sealed class FetchedOffsets(
    ErrorCode error, IEnumerable<(TopicPartition Partition, ErrorCode Error, OffsetAndMetadata Offset)> partitions)
{
    public ErrorCode GroupError => error;

    public IEnumerable<ErrorCode> PartitionErrors =>
        partitions.Select(one => one.Error).Where(one => one != ErrorCode.None);

    /// <summary>Reads a version with several groups. Returns null if the response omits the group.</summary>
    public static FetchedOffsets? Of(OffsetFetchResponse response, string group) =>
        response.Groups.Find(one => one.GroupId == group) is not { } found ? null : new(
            found.ErrorCode,
            from topic in found.Topics
            from part in topic.Partitions
            select (
                new TopicPartition(topic.Name, part.PartitionIndex), part.ErrorCode,
                new OffsetAndMetadata(part.CommittedOffset, part.Metadata ?? "", part.CommittedLeaderEpoch)));

    /// <summary>Reads a version with one group.</summary>
    public static FetchedOffsets Of(OffsetFetchResponse response) => new(
        response.ErrorCode,
        from topic in response.Topics
        from part in topic.Partitions
        select (
            new TopicPartition(topic.Name, part.PartitionIndex), part.ErrorCode,
            new OffsetAndMetadata(part.CommittedOffset, part.Metadata ?? "", part.CommittedLeaderEpoch)));

    /// <summary>Returns the partitions that have a committed offset.</summary>
    public IReadOnlyDictionary<TopicPartition, OffsetAndMetadata> Committed() => partitions
        .Where(one => one.Offset.Offset >= 0).DistinctBy(one => one.Partition)
        .ToDictionary(one => one.Partition, one => one.Offset);
}
