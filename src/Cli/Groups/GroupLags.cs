using KRaftSharp.Cli.Output;
using KRaftSharp.Client;
using KRaftSharp.Client.Admin;
using KRaftSharp.Operations;
using KRaftSharp.Protocol;
using Positions = System.Collections.Generic.Dictionary<KRaftSharp.Client.TopicPartition, (long Offset, long Lag)>;

namespace KRaftSharp.Cli.Groups;

/// <summary>The offsets and the lag of a group in one partition. An offset that is not known is negative.</summary>
/// <param name="IsListed">False if the group has neither an offset nor a member there.</param>
/// <param name="IsDeleted">True for an offset that has outlived its topic.</param>
internal sealed record LagRow(
    TopicPartition Partition, long Committed, long LogEnd, GroupLag Lag, string? Member, bool IsListed, bool IsDeleted)
{
    public bool HasCommit => Committed is >= 0 or GroupLags.Unreadable;
}

/// <summary>Reads the offsets from which the <see cref="GroupLag"/> of groups follows.</summary>
internal static class GroupLags
{
    /// <summary>The offset of a share partition that cannot be read now, unlike one that has none yet.</summary>
    public const long Unreadable = -2;

    /// <summary>Returns a row for each partition of the topics in which a group has offsets or members.</summary>
    public static async Task<LagRow[]> OfAsync(KafkaAdmin admin, GroupDescription group, CancellationToken cancellation)
    {
        Reader reader = await ReaderAsync(admin, group.Id, group.Type, group.Members, cancellation);
        return [.. (await MeasureAsync(admin, [reader], cancellation))(reader)
            .OrderBy(row => row.Partition.Topic, StringComparer.Ordinal).ThenBy(row => row.Partition.Partition)];
    }

    /// <summary>
    /// Returns the lag of each group whose offsets can be read. For a group without any committed offset,
    /// <c>Counted</c> is null.
    /// </summary>
    public static async Task<Dictionary<string, GroupLag>> TotalsAsync(
        KafkaAdmin admin, IEnumerable<GroupListing> groups, Dictionary<string, IReadOnlyList<GroupMember>> members,
        CancellationToken cancellation)
    {
        Reader[] readers =
            [.. (await Task.WhenAll(groups.DistinctBy(one => one.Id).Select(TryAsync))).OfType<Reader>()];
        var rowsOf = await MeasureAsync(admin, readers, cancellation);
        return (
            from reader in readers
            let rows = rowsOf(reader).Where(row => !row.IsDeleted).ToArray()
            let sum = GroupLag.Sum(rows.Select(row => row.Lag).DefaultIfEmpty(new GroupLag(Counted: null)))
            select (reader.Id, rows.Any(row => row.HasCommit) ? sum : sum with { Counted = null })).ToDictionary();

        async Task<Reader?> TryAsync(GroupListing group)
        {
            try
            {
                return await ReaderAsync(
                    admin, group.Id, group.Type, members.GetValueOrDefault(group.Id, []), cancellation);
            }
            catch (KafkaException)
            {
                return null;
            }
        }
    }

    /// <summary>
    /// Returns the cell for a lag. For a person it includes the records of partitions without a committed offset. For a
    /// script it leaves them out, as Kafka's tools do.
    /// </summary>
    public static Cell CellOf(GroupLag lag, Screen screen) => (screen.IsForPerson ? lag.Full : lag.Counted) is { } count
        ? ((Cell)count).As(count == 0 ? Tone.Plain : Tone.Warning)
        : Cell.None;

    /// <summary>Returns a group's offsets, and the lags of a share group. Unknown numbers are negative.</summary>
    public static async Task<Positions> OffsetsAsync(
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

    /// <summary>Returns those offsets of a group that are known.</summary>
    public static Dictionary<TopicPartition, long> Committed(Positions offsets) =>
        offsets.Where(pair => pair.Value.Offset >= 0).ToDictionary(pair => pair.Key, pair => pair.Value.Offset);

    private static async Task<Reader> ReaderAsync(
        KafkaAdmin admin, string id, GroupType type, IReadOnlyList<GroupMember> members, CancellationToken cancellation)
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
        return new(id, isShare, await OffsetsAsync(admin, id, isShare, cancellation), owners);
    }

    /// <summary>
    /// Reads the log offsets of the groups' partitions, and returns a function that gives the rows of each group. It
    /// asks for each partition once, however many groups read it.
    /// </summary>
    private static async Task<Func<Reader, IEnumerable<LagRow>>> MeasureAsync(
        KafkaAdmin admin, Reader[] readers, CancellationToken cancellation)
    {
        string[] names = [.. readers.SelectMany(reader => reader.Topics).Distinct()];
        ILookup<string, TopicPartition> all = (
            from topic in names is [] ? [] : (await admin.Topics.DescribeAsync(names, cancellation)).ToArray()
            where topic.Value.IsOk
            from partition in topic.Value.Value.Partitions
            select new TopicPartition(topic.Key, partition.Index)).ToLookup(partition => partition.Topic);
        var ends = await LogOffsets.FindAsync(
            admin, [.. readers.SelectMany(PartitionsOf).Distinct()], OffsetSpec.Latest, cancellation);
        IEnumerable<TopicPartition> uncommitted =
            from reader in readers
            from partition in PartitionsOf(reader)
            where reader.At(partition).Offset < 0 && OffsetOf(ends.GetValueOrDefault(partition)) is not null
            select partition;
        var starts = await LogOffsets.FindAsync(admin, [.. uncommitted.Distinct()], OffsetSpec.Earliest, cancellation);
        return reader => PartitionsOf(reader).Select(
            one => reader.RowOf(one, starts.GetValueOrDefault(one), ends.GetValueOrDefault(one)));

        IEnumerable<TopicPartition> PartitionsOf(Reader reader) =>
            reader.Named.Union(reader.Topics.SelectMany(topic => all[topic]));
    }

    private static long? OffsetOf(Outcome<ListedOffset>? found) => found is { IsOk: true } ? found.Value.Offset : null;

    private sealed record Reader(string Id, bool IsShare, Positions Offsets, Dictionary<TopicPartition, string> Owners)
    {
        public IEnumerable<TopicPartition> Named => Offsets.Keys.Union(Owners.Keys);

        public IEnumerable<string> Topics => Named.Select(partition => partition.Topic).Distinct();

        public (long Offset, long Lag) At(TopicPartition partition) => Offsets.GetValueOrDefault(partition, (-1, -1));

        public LagRow RowOf(TopicPartition partition, Outcome<ListedOffset>? start, Outcome<ListedOffset>? end)
        {
            (long offset, long reported) = At(partition);
            GroupLag lag = offset switch
            {
                < 0 and not Unreadable => GroupLag.WithoutCommit(OffsetOf(start), OffsetOf(end)),
                _ when IsShare => new(reported < 0 ? null : reported),
                _ => GroupLag.After(offset, OffsetOf(end)),
            };
            return new(
                partition, offset, OffsetOf(end) ?? -1, lag, Owners.GetValueOrDefault(partition),
                IsListed: Offsets.ContainsKey(partition) || (!IsShare && Owners.ContainsKey(partition)),
                IsDeleted: end?.Error == ErrorCode.UnknownTopicOrPartition);
        }
    }
}
