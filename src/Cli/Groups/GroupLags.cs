using KRaftSharp.Client;
using KRaftSharp.Client.Admin;
using KRaftSharp.Protocol;

namespace KRaftSharp.Cli.Groups;

/// <summary>The progress of a group in one partition. A number that is not known is negative.</summary>
internal sealed record GroupLag(TopicPartition Partition, long Committed, long LogEnd, long Lag, string? Member);

/// <summary>Computes the lag of a group from its offsets, its assignments and the log end offsets.</summary>
internal static class GroupLags
{
    /// <summary>The offset of a share partition that cannot be read now, unlike one that has none yet.</summary>
    public const long Unreadable = -2;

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
            GroupLag found = Of(partition, offset, isShare ? lag : null, ends.GetValueOrDefault(partition));
            return found with { Member = owners.GetValueOrDefault(partition) };
        })];
    }

    /// <summary>Returns the lag of each group that has offsets. It is -1 if a partition cannot be read.</summary>
    public static async Task<Dictionary<string, long>> TotalsAsync(
        KafkaAdmin admin, IEnumerable<GroupListing> groups, CancellationToken cancellation)
    {
        var positions = (await Task.WhenAll(groups.Select(PositionsAsync))).SelectMany(ofGroup => ofGroup).ToArray();
        var ends = await LogOffsets.FindAsync(
            admin, [.. positions.Select(one => one.Partition).Distinct()], OffsetSpec.Latest, cancellation);
        return (
            from one in positions
            let end = ends.GetValueOrDefault(one.Partition)
            where end?.Error != ErrorCode.UnknownTopicOrPartition
            group Of(one.Partition, one.Offset, one.ShareLag, end).Lag by one.Group)
            .ToDictionary(lags => lags.Key, lags => lags.Contains(-1) ? -1 : lags.Sum());

        async Task<IEnumerable<(string Group, TopicPartition Partition, long Offset, long? ShareLag)>> PositionsAsync(
            GroupListing group)
        {
            bool isShare = group.Type == GroupType.Share;
            try
            {
                return (await OffsetsAsync(admin, group.Id, isShare, cancellation))
                    .Where(one => one.Value.Offset is >= 0 or Unreadable)
                    .Select(one => (group.Id, one.Key, one.Value.Offset, isShare ? one.Value.Lag : (long?)null));
            }
            catch (KafkaException)
            {
                return [];
            }
        }
    }

    /// <summary>Returns a group's offsets, and the lags of a share group. Unknown numbers are negative.</summary>
    public static async Task<Dictionary<TopicPartition, (long Offset, long Lag)>> OffsetsAsync(
        KafkaAdmin admin, string group, bool isShare, CancellationToken cancellation)
    {
        if (isShare)
        {
            return (await admin.ShareGroups.ListOffsetsAsync(group, partitions: null, cancellation)).ToDictionary(
                one => one.Key,
                one => one.Value.IsOk ? (one.Value.Value.StartOffset, one.Value.Value.Lag) : (Unreadable, -1));
        }

        return (await admin.Groups.ListOffsetsAsync(group, partitions: null, requireStable: false, cancellation))
            .ToDictionary(one => one.Key, one => (one.Value.Offset, -1L));
    }

    // Committed offsets can outlive their topic.
    private static GroupLag Of(TopicPartition partition, long offset, long? shareLag, Outcome<ListedOffset>? found)
    {
        long end = found is { IsOk: true } ? found.Value.Offset : -1;
        return new(partition, offset, end, shareLag ?? (offset < 0 || end < 0 ? -1 : Math.Max(end - offset, 0)), null);
    }
}
