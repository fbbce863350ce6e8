using KRaftSharp.Client;
using KRaftSharp.Client.Admin;

namespace KRaftSharp.Cli.Groups;

/// <summary>The progress of a group in one partition. A number that is not known is -1.</summary>
internal sealed record GroupLag(TopicPartition Partition, long Committed, long LogEnd, long Lag, string? Member);

/// <summary>Computes the lag of a group from its offsets, its assignments and the log end offsets.</summary>
internal static class GroupLags
{
    public static async Task<IReadOnlyList<GroupLag>> OfAsync(
        KafkaAdmin admin, GroupDescription group, CancellationToken cancellation)
    {
        Dictionary<TopicPartition, string> owners = [];
        // A streams group's members have tasks of subtopologies, not partitions.
        foreach (GroupMember member in group.Type == GroupType.Streams ? [] : group.Members)
        {
            foreach (TopicPartition partition in member.Assignment)
            {
                owners[partition] = member.InstanceId ?? member.Id;
            }
        }

        bool isShare = group.Type == GroupType.Share;
        Dictionary<TopicPartition, (long Offset, long Lag)> offsets = await OffsetsAsync(
            admin, group.Id, isShare, cancellation);
        TopicPartition[] partitions = [.. offsets.Keys.Union(isShare ? [] : owners.Keys)
            .OrderBy(partition => partition.Topic, StringComparer.Ordinal).ThenBy(partition => partition.Partition)];
        var ends = await LogOffsets.FindAsync(admin, partitions, OffsetSpec.Latest, cancellation);
        return [.. partitions.Select(partition =>
        {
            (long offset, long lag) = offsets.GetValueOrDefault(partition, (-1, -1));
            // Committed offsets can outlive their topic.
            long end = ends.GetValueOrDefault(partition) is { IsOk: true } found ? found.Value.Offset : -1;
            lag = isShare || offset < 0 || end < 0 ? lag : Math.Max(end - offset, 0);
            return new GroupLag(partition, offset, end, lag, owners.GetValueOrDefault(partition));
        })];
    }

    /// <summary>Returns a group's offsets. Only a share group knows its lags. An unknown number is -1.</summary>
    public static async Task<Dictionary<TopicPartition, (long Offset, long Lag)>> OffsetsAsync(
        KafkaAdmin admin, string group, bool isShare, CancellationToken cancellation)
    {
        if (isShare)
        {
            return (await admin.ShareGroups.ListOffsetsAsync(group, partitions: null, cancellation)).ToDictionary(
                one => one.Key, one => one.Value.IsOk ? (one.Value.Value.StartOffset, one.Value.Value.Lag) : (-1, -1));
        }

        return (await admin.Groups.ListOffsetsAsync(group, partitions: null, requireStable: false, cancellation))
            .ToDictionary(one => one.Key, one => (one.Value.Offset, -1L));
    }
}
