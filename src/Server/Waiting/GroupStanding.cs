using KRaftSharp.Client;
using KRaftSharp.Client.Admin;
using KRaftSharp.Operations;

namespace KRaftSharp.Server.Waiting;

/// <summary>A group's place in one partition.</summary>
/// <param name="Committed">Null before its first commit.</param>
/// <param name="Range">The first and the end offset; null without a leader.</param>
/// <param name="ShareLag">See <see cref="GroupOffset.ShareLag"/>.</param>
internal sealed record PartitionStanding(
    TopicPartition Partition, long? Committed, (long Start, long End)? Range, long? ShareLag = null)
{
    /// <summary>The offset at which its unread records begin.</summary>
    public long Next => Math.Max(Committed ?? 0, Range?.Start ?? 0);

    public GroupLag Behind => Committed is { } offset
        ? GroupLag.After(offset, Range?.End, ShareLag)
        : GroupLag.WithoutCommit(Range?.Start, Range?.End);

    /// <summary>The offsets from <see cref="Next"/> to the end. A wait expects a commit for them. The stored start
    /// offset of a share group can stay behind its last acknowledgement, so the broker's own count applies there.
    /// </summary>
    public long Lag => GroupLag.After(Next, Range?.End, ShareLag).Full ?? 0;
}

/// <summary>A snapshot of how far a group has consumed: its state and members, and its offset and the log's end in each
/// partition of its topics. A <see cref="GroupWait"/> reads it again and again.</summary>
/// <param name="Group">Null if it does not exist.</param>
internal sealed record GroupStanding(string Id, GroupDescription? Group, IReadOnlyList<PartitionStanding> Partitions)
{
    private const int MaxLines = 10;

    public IReadOnlyList<GroupMember> Members => Group?.Members ?? [];

    /// <summary>The other topics in which the group has offsets: its members have left them, or the wait names others.
    /// Lists of groups count their lag too.</summary>
    public IReadOnlyList<string> OtherTopics { get; init; } = [];

    /// <summary>False during a rebalance, in which the group does not show what it reads.</summary>
    public bool IsSettled => Group?.State is "Stable" or "Empty";

    public GroupLag Behind => GroupLag.Sum(Partitions.Select(one => one.Behind));

    /// <param name="topics">The topics to read. If it is empty, they are the topics of the group's members, or for a
    /// group without members the topics in which it has offsets.</param>
    public static async Task<GroupStanding> ReadAsync(
        IGroupSource source, string id, IReadOnlyCollection<string> topics, CancellationToken cancellation)
    {
        GroupDescription? group = await source.DescribeAsync(id, cancellation);

        // Read the committed offsets before the log ends, so that no offset can be newer than the end of its partition.
        Dictionary<TopicPartition, GroupOffset> offsets =
            group is null ? [] : await source.OffsetsAsync(group, cancellation);
        IEnumerable<string> read = group is { Members.Count: > 0, Type: not GroupType.Streams }
            ? group.Members.SelectMany(one => one.Subscription.Concat(one.Assignment.Select(part => part.Topic)))
            : offsets.Keys.Select(partition => partition.Topic);
        var ranges = await source.RangesAsync(topics.Count > 0 ? topics : [.. read.Distinct()], cancellation);
        PartitionStanding[] partitions = [.. ranges
            .OrderBy(one => one.Key.Topic, StringComparer.Ordinal).ThenBy(one => one.Key.Partition)
            .Select(one => offsets.GetValueOrDefault(one.Key) is { Offset: >= 0 } at
                ? new PartitionStanding(one.Key, at.Offset, one.Value, at.ShareLag)
                : new PartitionStanding(one.Key, Committed: null, one.Value))];
        IEnumerable<string> others = offsets.Keys.Select(one => one.Topic).Except(ranges.Keys.Select(one => one.Topic));
        return new(id, group, partitions) { OtherTopics = [.. others.Order(StringComparer.Ordinal)] };
    }

    public bool IsAssigned(int members) =>
        Group?.State == "Stable" && Members.Count >= members && Members.Any(member => member.Assignment.Count > 0);

    /// <summary>True if the group reads topics, and has committed every record.</summary>
    public async Task<bool> IsCaughtUpAsync(IGroupSource source, CancellationToken cancellation) =>
        IsSettled && Partitions.Count > 0 && await IsAllCommittedAsync(source, cancellation);

    /// <summary>True if no partition has a record after the group's offset. A consumer commits the offset after its
    /// last record, so the marker of a transaction can stay as lag for ever.</summary>
    public async Task<bool> IsAllCommittedAsync(IGroupSource source, CancellationToken cancellation) =>
        Partitions.All(static one => one.Range is not null) && await GroupLag.IsEmptyAsync(
            Partitions, one => one.Lag,
            one => source.HasRecordAsync(one.Partition, one.Next, one.Range!.Value.End, cancellation));

    /// <summary>Returns the state, the lag and the members, for a wait that has failed.</summary>
    public IEnumerable<string> Lines() => Group is null
        ? [$"group {Id} does not exist: no consumer has joined it or committed for it"]
        :
        [
            $"group {Id} is {Group.State}, with {Amounts.Of(Members.Count, "member")} and "
                + (Partitions.Count > 0 ? LagText() : "no known topic"),
            .. Some([.. Partitions.Where(one => one.Range is null || !one.Behind.IsCaughtUp()).Select(LineOf)]),
            .. Some([.. Members.Select(LineOf)]),
            .. Behind.Note(Group.Type == GroupType.Share) is { } note ? (string[])[$"  {note}"] : [],
        ];

    private string LagText() => (Behind.Full is { } lag ? $"a lag of {lag}" : "an unknown lag")
        + (OtherTopics.Count > 0 ? $", not counting its lag in {string.Join(", ", OtherTopics)}" : "");

    private static IEnumerable<string> Some(string[] lines) => lines.Length > MaxLines
        ? [.. lines[..MaxLines], $"  and {lines.Length - MaxLines} more"]
        : lines;

    private static string LineOf(PartitionStanding one) => one switch
    {
        { Range: null } => $"  {one.Partition} has no leader",
        { Committed: null } => $"  {one.Partition}: nothing is committed, and the log ends at {one.Range.Value.End}",
        _ => $"  {one.Partition}: offset {one.Committed} is committed, and the log ends at {one.Range.Value.End}",
    };

    private static string LineOf(GroupMember member) => $"  member {member.Id} of client '{member.ClientId}' has "
        + (member.Assignment.Count > 0 ? string.Join(", ", member.Assignment) : "no partition")
        + (member is { Assignment.Count: 0, Subscription.Count: > 0 }
            ? $", and subscribes to {string.Join(", ", member.Subscription)}"
            : "");
}
