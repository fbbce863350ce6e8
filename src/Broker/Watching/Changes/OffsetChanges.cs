using KRaftSharp.Broker.Events;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Quorum.Metadata;

namespace KRaftSharp.Broker.Watching.Changes;

/// <summary>Describes the requests with which tools and other non-members change groups and their offsets as
/// <see cref="Change"/>s, for the <see cref="ChangeWatch"/>.</summary>
internal static class OffsetChanges
{
    /// <summary>The start of the default id of Java's admin client, which Kafka's tools use.</summary>
    private const string AdminClientId = "adminclient-";

    // An event lists at most this many old offsets. That many fit into its text, even with 14 digits each.
    private const int MaxOldOffsets = 100;

    private static readonly ChangeVerb Delete = new("deleted the offsets", "delete the offsets");
    private static readonly ChangeVerb Remove = new("removed the instance", "remove the instance");

    // These events are limited, because MirrorMaker 2 resets the offsets of the groups that it copies once a minute.
    private static readonly ChangeVerb Reset = new("reset the offsets", "reset the offsets")
    {
        Pace = new(perPeriod: 20, maxKeys: 2000) { PeriodMs = 3_600_000, MayBeRoutine = true },
    };

    // A commit from a non-member may be a reset, or the progress of a consumer that assigns partitions itself, as Flink
    // does.
    private static readonly ChangeVerb Commit = new("set the offsets, without being a member,", "set the offsets")
    {
        Pace = new(perPeriod: 5, maxKeys: 200) { PeriodMs = 600_000 },
        Kind = EventKinds.Group,
    };

    /// <summary>True for a commit that is known to reset offsets, and not to record a consumer's progress. It comes
    /// from a non-member that has marked it as a reset, or from Java's admin client.</summary>
    public static bool IsReset(OffsetCommitRequest commit, string clientId) => commit.GenerationIdOrMemberEpoch < 0
        && (OwnMessages.OffsetReset.Read(commit.UnknownTags) is true
            || clientId.StartsWith(AdminClientId, StringComparison.Ordinal));

    /// <summary>Returns null for any other request.</summary>
    public static IEnumerable<Change>? Of(IApiMessage request, TopicsImage topics, string clientId) => request switch
    {
        OffsetCommitRequest { GenerationIdOrMemberEpoch: < 0 } commit => Commits(commit, topics, clientId),
        OffsetDeleteRequest delete =>
            from topic in delete.Topics
            from one in topic.Partitions
            select Item(delete.GroupId, topic.Name, one.PartitionIndex, Delete, ""),
        AlterShareGroupOffsetsRequest alter =>
            from topic in alter.Topics
            from one in topic.Partitions
            select Item(alter.GroupId, topic.TopicName, one.PartitionIndex, Reset, $" to {one.StartOffset}"),
        DeleteShareGroupOffsetsRequest delete => delete.Topics.Select(topic => new Change(
            Change.OfGroup(delete.GroupId, topic.TopicName), Delete, topic.TopicName, $"of {topic.TopicName}")),
        DeleteGroupsRequest delete =>
            delete.GroupsNames.Select(static id => new Change(Change.OfGroup(id), ChangeVerb.Delete, id)),

        // This is a tool that removes a static member. A member that leaves sends its member id, but a tool knows only
        // the instance id.
        LeaveGroupRequest { Members: [{ MemberId: "", GroupInstanceId: not null }, ..] } leave =>
            leave.Members.Select((one, index) => new Change(
                Change.OfGroup(leave.GroupId), Remove, Change.KeyAt(index), EventLog.Cut(one.GroupInstanceId))
            {
                IsIdle = true, // GroupEvents reports a success
            }),
        _ => null,
    };

    /// <summary>Lists the offsets that a reset has replaced in one topic, so that an operator can undo it. Returns null
    /// if the group had none there.</summary>
    public static string? OldOffsetsOf(IEnumerable<Change> changes, Dictionary<(string, int), long> old)
    {
        (string Topic, int Partition)[] reset = [.. changes.Where(one => one.Verb == Reset || one.Verb == Commit)
            .Select(one => (one.Key!, one.Partition!.Value)).OrderBy(one => one.Value)];
        string[] offsets = Array.ConvertAll(
            reset, one => old.TryGetValue(one, out long at) ? $"{one.Partition}={at}" : $"{one.Partition}=none");
        return reset.Any(old.ContainsKey)
            ? $"the old offsets by partition were {EventText.List(offsets, MaxOldOffsets)}"
            : null;
    }

    private static IEnumerable<Change>? Commits(OffsetCommitRequest commit, TopicsImage topics, string clientId)
    {
        // Two kinds of commit get no event: a mirror's copy, and one with a leader epoch. The epoch comes from a
        // fetched record, so that commit is a consumer's progress.
        bool isReset = IsReset(commit, clientId);
        if (OwnMessages.OffsetCopy.Read(commit.UnknownTags) is true || (!isReset && commit.Topics.Exists(
            static topic => topic.Partitions.Exists(static one => one.CommittedLeaderEpoch >= 0))))
        {
            return null;
        }

        return
            from topic in commit.Topics
            let name = topic.Name.Length > 0 ? topic.Name : TopicChanges.NameOf(topic.TopicId, topics)
            from one in topic.Partitions
            select Item(
                commit.GroupId, name, one.PartitionIndex, isReset ? Reset : Commit, $" to {one.CommittedOffset}");
    }

    private static Change Item(string group, string topic, int partition, ChangeVerb verb, string rest) =>
        new(Change.OfGroup(group, topic), verb, topic, $"of {topic}-{partition}{rest}") { Partition = partition };
}
