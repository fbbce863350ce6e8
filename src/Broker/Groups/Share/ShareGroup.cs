using System.Collections.Immutable;
using KRaftSharp.Broker.Coordination;
using KRaftSharp.Broker.Groups.Core;
using KRaftSharp.Broker.Topics;
using KRaftSharp.Protocol;

namespace KRaftSharp.Broker.Groups.Share;

/// <summary>A share group (KIP-932), which <see cref="ShareHeartbeats"/> explains. Only the replay of records changes
/// it, except for CheckedTopics.</summary>
internal sealed class ShareGroup(string id) : AssignedGroup(id)
{
    public const string Kind = "share";

    private ImmutableSortedDictionary<string, ShareMember> _members = Empty<ShareMember>();

    public override string Type => Kind;

    public override string StateName => IsEmpty ? "Empty" : "Stable";

    public override string ProtocolTypeName => Kind;

    public override bool IsEmpty => _members.Count == 0;

    public override int MemberCount => _members.Count;

    public override bool IsSettled => Awaited is null;

    public override MemberFacts? Awaited =>
        _members.Values.FirstOrDefault(member => member.Epoch != Epoch) is { } late ? FactsOf(late.Id) : null;

    /// <summary>A share group exists until it is deleted, because offset expiry does not cover its state.</summary>
    public override bool MayExpire => false;

    public StateTopics States { get; set; } = StateTopics.None;

    /// <summary>The members, sorted by id.</summary>
    public IReadOnlyDictionary<string, ShareMember> Members => _members;

    public IEnumerable<string> SubscribedTopics =>
        _members.Values.SelectMany(member => member.Topics).Distinct(StringComparer.Ordinal);

    /// <summary>True if an initialized partition of a subscribed topic is in no target assignment.</summary>
    public bool HasUnassigned()
    {
        HashSet<string> subscribed = new(SubscribedTopics, StringComparer.Ordinal);
        HashSet<TopicIdPartition> assigned = [.. TargetPartitions];
        return States.Initialized.Any(topic => subscribed.Contains(topic.Value.Name)
            && topic.Value.Partitions.Any(index => !assigned.Contains(new TopicIdPartition(topic.Key, index))));
    }

    public override MemberFacts? FactsOf(string memberId) =>
        _members.GetValueOrDefault(memberId) is { } member ? new(memberId, member.ClientId, member.ClientHost) : null;

    /// <summary>Returns an independent copy. All collections are immutable, so the copy can share them.</summary>
    public ShareGroup Copy() => (ShareGroup)MemberwiseClone();

    public void Put(ShareMember member) => _members = _members.SetItem(member.Id, member);

    public void Remove(string memberId) => _members = _members.Remove(memberId);

    public override ErrorCode CheckCommit(in CommitOrigin origin) => ErrorCode.GroupIdNotFound;

    /// <summary>A share group has no committed offsets, but fetching them is not an error.</summary>
    public override ErrorCode CheckFetch(string? memberId, int memberEpoch) => ErrorCode.None;

    public override ErrorCode CheckOffsetDelete() => ErrorCode.GroupIdNotFound;

    public override bool IsSubscribedTo(string topic) => _members.Values.Any(member => member.Topics.Contains(topic));

    public override IReadOnlyList<CoordinatorRecord> Tombstones() => ShareRecords.Tombstones(this);
}
