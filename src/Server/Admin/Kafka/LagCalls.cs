using KRaftSharp.Operations;

namespace KRaftSharp.Server.Admin.Kafka;

/// <summary>Computes the lag of a group.</summary>
internal sealed class LagCalls(GroupCalls groups, OffsetCalls offsets, ShareOffsetCalls shares)
{
    /// <summary>Returns the lag of each assigned or committed partition, sorted.</summary>
    public async Task<IReadOnlyList<PartitionLag>> OfAsync(AdminGroupDescription description)
    {
        ListedGroup group = description.Group;
        if (group.IsShare)
        {
            return await OfShareAsync(description);
        }

        var committed = await groups.CommittedAsync(group.Id);
        Dictionary<(string, int), AdminGroupMember> owners = [];
        foreach (AdminGroupMember member in description.Members)
        {
            foreach ((string, int) partition in member.Assignment)
            {
                owners[partition] = member;
            }
        }

        List<(string Topic, int Partition)> partitions = [.. committed.Keys.Union(owners.Keys).Order()];
        var ends = await offsets.ListAsync(partitions, OffsetCalls.Latest);
        return partitions.ConvertAll(partition => new PartitionLag(
            partition.Topic, partition.Partition,
            committed.TryGetValue(partition, out long current) ? current : null,
            ends.TryGetValue(partition, out long end) ? end : null,
            owners.GetValueOrDefault(partition)));
    }

    /// <summary>Measures the partitions without a commit in the topics of <paramref name="lags"/>.</summary>
    public async Task<(string Topic, int Partition, long? End, GroupLag Lag)[]> UncommittedAsync(
        IReadOnlyList<PartitionLag> lags, Func<string, int> partitionsOf)
    {
        (string Topic, int Partition)[] wanted = [.. lags.Select(one => one.Topic).Distinct()
            .SelectMany(topic => Enumerable.Range(0, partitionsOf(topic)), (topic, index) => (topic, index))
            .Except(lags.Where(one => one.Current is not null).Select(one => (one.Topic, one.Partition)))];
        var ranges = await offsets.RangesAsync(wanted);
        return Array.ConvertAll(wanted, one =>
            (one.Topic, one.Partition, ranges[one].End, GroupLag.WithoutCommit(ranges[one].Start, ranges[one].End)));
    }

    /// <summary>Returns the lag of a share group, whose partitions have no single owner.</summary>
    private async Task<IReadOnlyList<PartitionLag>> OfShareAsync(AdminGroupDescription description)
    {
        var states = await shares.DescribeAsync(description.Group.Id);
        var ends = await offsets.ListAsync(states.Keys, OffsetCalls.Latest);
        return [.. states.OrderBy(state => state.Key).Select(state => new PartitionLag(
            state.Key.Topic, state.Key.Partition, state.Value.Start < 0 ? null : state.Value.Start,
            ends.TryGetValue(state.Key, out long end) ? end : null, null)
        {
            // Acknowledged records after the start offset are not lag. Only the share coordinator can count them.
            KnownLag = state.Value.Lag,
        })];
    }
}

/// <summary>The lag of a group in one partition.</summary>
/// <param name="Current">The committed offset, or null.</param>
/// <param name="End">The high watermark, or null while the partition has no leader.</param>
/// <param name="Owner">The assigned member, or null.</param>
internal sealed record PartitionLag(string Topic, int Partition, long? Current, long? End, AdminGroupMember? Owner)
{
    /// <summary>The lag reported by the share coordinator, or null.</summary>
    public long? KnownLag { get; init; }

    /// <summary>The lag after the committed offset, or null without a commit.</summary>
    public GroupLag? Behind => Current is { } current ? GroupLag.After(current, End, KnownLag) : null;

    /// <summary>The lag, or 0 if either offset is unknown.</summary>
    public long Lag => Behind?.Counted ?? KnownLag ?? 0;
}
