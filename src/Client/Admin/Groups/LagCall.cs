using KRaftSharp.Client.Admin.Calls;
using KRaftSharp.Client.Metadata;
using KRaftSharp.Protocol;
using Positions = System.Collections.Generic.Dictionary<KRaftSharp.Client.TopicPartition, (long Offset, long Lag)>;

namespace KRaftSharp.Client.Admin;

/// <summary>Reads the offsets of groups, and then those of their partitions, from which the lags follow.</summary>
internal sealed class LagCall(AdminCalls calls, CancellationToken cancellation)
{
    /// <summary>The offset of a share partition that cannot be read now, unlike one that has none yet.</summary>
    public const long Unreadable = -2;

    /// <summary>Returns a group's offsets, and the lags of a share group. Unknown numbers are negative.</summary>
    public async Task<Positions> OffsetsAsync(string group, bool isShare) => isShare
        ? (await new ShareGroupAdmin(calls).ListOffsetsAsync(group, null, cancellation).NoContext()).ToDictionary(
            one => one.Key,
            one => one.Value.IsOk ? (one.Value.Value.StartOffset, one.Value.Value.Lag) : (Unreadable, -1))
        : (await new GroupAdmin(calls).ListOffsetsAsync(group, null, requireStable: false, cancellation).NoContext())
            .ToDictionary(one => one.Key, one => (one.Value.Offset, -1L));

    public async Task<Reader> ReaderAsync(string id, GroupType type, IReadOnlyList<GroupMember> members)
    {
        Dictionary<TopicPartition, string> owners = [];
        foreach (GroupMember member in members)
        {
            foreach (TopicPartition partition in member.TaskPartitions ?? member.Assignment)
            {
                owners[partition] = member.InstanceId ?? member.Id;
            }
        }

        bool isShare = type == GroupType.Share;
        return new(id, isShare, await OffsetsAsync(id, isShare).NoContext(), owners);
    }

    /// <summary>Returns the lag in each partition of the topics in which a group has offsets or members.</summary>
    public async Task<PartitionLag[]> OfAsync(GroupDescription group)
    {
        Reader reader = await ReaderAsync(group.Id, group.Type, group.Members).NoContext();
        return [.. (await MeasureAsync([reader]).NoContext())(reader)
            .OrderBy(row => row.Partition.Topic, StringComparer.Ordinal).ThenBy(row => row.Partition.Partition)];
    }

    /// <summary>
    /// Reads the log offsets of the groups' partitions, and returns a function that gives the lags of each group. It
    /// asks for each partition once, however many groups read it, and not for one without a leader, because that
    /// request would last until the timeout.
    /// </summary>
    public async Task<Func<Reader, IEnumerable<PartitionLag>>> MeasureAsync(Reader[] readers)
    {
        string[] names = [.. readers.SelectMany(reader => reader.Topics).Distinct()];
        KeyValuePair<string, Outcome<TopicView>>[] topics =
            names is [] ? [] : [.. await new TopicAdmin(calls).DescribeAsync(names, cancellation).NoContext()];
        Dictionary<TopicPartition, bool> hasLeader = (
            from topic in topics
            where topic.Value.IsOk
            from partition in topic.Value.Value.Partitions
            select (new TopicPartition(topic.Key, partition.Index), partition.LeaderId >= 0)).ToDictionary();
        ILookup<string, TopicPartition> all = hasLeader.Keys.ToLookup(partition => partition.Topic);
        LogAdmin logs = new(calls);
        var ends = await logs.ListOffsetsAsync(
            readers.SelectMany(PartitionsOf).Where(one => hasLeader.GetValueOrDefault(one, true)), OffsetSpec.Latest,
            readCommitted: false, cancellation).NoContext();
        IEnumerable<TopicPartition> uncommitted =
            from reader in readers
            from partition in PartitionsOf(reader)
            where reader.At(partition).Offset < 0 && OffsetOf(ends.GetValueOrDefault(partition)) is not null
            select partition;
        var starts = await logs.ListOffsetsAsync(uncommitted, OffsetSpec.Earliest, readCommitted: false, cancellation)
            .NoContext();
        return reader => PartitionsOf(reader).Select(
            one => reader.LagOf(one, OffsetOf(starts.GetValueOrDefault(one)), ends.GetValueOrDefault(one)));

        IEnumerable<TopicPartition> PartitionsOf(Reader reader) =>
            reader.Named.Union(reader.Topics.SelectMany(topic => all[topic]));
    }

    private static long? OffsetOf(Outcome<ListedOffset>? found) => found is { IsOk: true } ? found.Value.Offset : null;

    /// <summary>A group with its offsets, and with the member that reads each partition.</summary>
    internal sealed record Reader(string Id, bool IsShare, Positions Offsets, Dictionary<TopicPartition, string> Owners)
    {
        public IEnumerable<TopicPartition> Named => Offsets.Keys.Union(Owners.Keys);

        public IEnumerable<string> Topics => Named.Select(partition => partition.Topic).Distinct();

        public (long Offset, long Lag) At(TopicPartition partition) => Offsets.GetValueOrDefault(partition, (-1, -1));

        public PartitionLag LagOf(TopicPartition partition, long? start, Outcome<ListedOffset>? end)
        {
            (long offset, long reported) = At(partition);
            bool hasCommit = offset is >= 0 or Unreadable;
            long? ofCoordinator = reported < 0 ? null : reported;
            return new(partition)
            {
                Committed = offset < 0 ? null : offset,
                LogStart = start,
                LogEndOffset = OffsetOf(end),
                Lag = IsShare && hasCommit
                    ? ofCoordinator
                    : PartitionLag.Between(hasCommit ? offset : start, OffsetOf(end)),
                HasCommit = hasCommit,
                Member = Owners.GetValueOrDefault(partition),
                IsListed = Offsets.ContainsKey(partition) || (!IsShare && Owners.ContainsKey(partition)),
                IsDeleted = end?.Error == ErrorCode.UnknownTopicOrPartition,
            };
        }
    }
}
