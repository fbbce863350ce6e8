using System.Collections.Immutable;
using KRaftSharp.Broker.Coordination;
using KRaftSharp.Broker.Groups.Classic;
using KRaftSharp.Broker.Groups.Core;
using KRaftSharp.Broker.Topics;
using KRaftSharp.Protocol;

namespace KRaftSharp.Broker.Groups.Consumer;

/// <summary>A group of the consumer protocol (KIP-848), which <see cref="ConsumerHeartbeats"/> explains. Only the
/// replay of records changes it, except for the caches whose names begin with Checked.</summary>
internal sealed class ConsumerGroup(string id) : AssignedGroup(id)
{
    private const short FirstCommitVersion = 9;
    private ImmutableSortedDictionary<string, ConsumerMember> _members = Empty<ConsumerMember>();
    private ImmutableSortedDictionary<string, string> _static = Empty<string>();
    private ImmutableSortedDictionary<string, ImmutableSortedSet<string>> _regexes =
        Empty<ImmutableSortedSet<string>>();

    private ImmutableSortedDictionary<TopicIdPartition, string> _holders =
        ImmutableSortedDictionary<TopicIdPartition, string>.Empty;

    public override string Type => "consumer";

    public override string StateName
    {
        get
        {
            if (IsEmpty)
            {
                return "Empty";
            }

            if (Epoch > TargetEpoch)
            {
                return "Assigning";
            }

            return _members.Values.All(
                member => member.State == MemberState.Stable && member.Epoch == TargetEpoch)
                ? "Stable"
                : "Reconciling";
        }
    }

    public override string ProtocolTypeName => "consumer";

    public override bool IsEmpty => _members.Count == 0;

    public override int MemberCount => _members.Count;

    // A member that has not revoked its partitions comes first, because the others wait for those partitions.
    public override MemberFacts? Awaited => (
        _members.Values.FirstOrDefault(static member => member.State == MemberState.UnrevokedPartitions)
        ?? _members.Values.FirstOrDefault(member => member.Epoch != TargetEpoch)) is { } late
        ? FactsOf(late.Id)
        : null;

    /// <summary>The topic names and ACLs with which each regular expression was last resolved. Not persisted.</summary>
    public Dictionary<string, (object Names, object Acls)> CheckedRegexes => field ??= [];

    /// <summary>True if the log still has a partition metadata record from Kafka before 4.1, which needs a
    /// tombstone.</summary>
    public bool HasPartitionMetadata { get; set; }

    /// <summary>The members, sorted by id.</summary>
    public IReadOnlyDictionary<string, ConsumerMember> Members => _members;

    /// <summary>The number of members that use the classic protocol.</summary>
    public int ClassicCount { get; private set; }

    /// <summary>The resolved topics of each regular expression.</summary>
    public IReadOnlyDictionary<string, ImmutableSortedSet<string>> Regexes => _regexes;

    public override MemberFacts? FactsOf(string memberId) => _members.GetValueOrDefault(memberId) is { } member
        ? new(memberId, member.ClientId, member.ClientHost, member.InstanceId)
        {
            IsClassic = member.IsClassic,
            IsWaiting = member.State == MemberState.UnreleasedPartitions,
        }
        : null;

    public string? StaticMemberId(string? instanceId) =>
        instanceId is null ? null : _static.GetValueOrDefault(instanceId);

    public bool IsHeldByOther(TopicIdPartition partition, string memberId) =>
        _holders.TryGetValue(partition, out string? holder) && holder != memberId;

    /// <summary>True if the member waits for partitions that other members still hold.</summary>
    public bool IsWaitingForOthers(ConsumerMember member) => member.State == MemberState.UnreleasedPartitions
        && TargetOf(member.Id).Except(member.Assigned).Any(partition => _holders.ContainsKey(partition));

    /// <summary>True if all classic members support one of these protocols.</summary>
    public bool SupportsClassic(string protocolType, IReadOnlyList<ClassicProtocol> protocols)
    {
        HashSet<string> common = [.. protocols.Select(static protocol => protocol.Name)];
        foreach (ConsumerMember member in _members.Values)
        {
            if (member.Classic is { } classic)
            {
                common = [.. classic.Protocols.Select(static protocol => protocol.Name).Where(common.Contains)];
            }
        }

        return protocolType == ProtocolTypeName && common.Count > 0;
    }

    /// <summary>True if only classic members remain after the given members leave.</summary>
    public bool IsClassicWithout(IReadOnlyCollection<ConsumerMember> leaving) =>
        ClassicCount - leaving.Count(member => member.IsClassic) == _members.Count - leaving.Count;

    /// <summary>Returns the assignor with the most votes, or <paramref name="defaultAssignor"/> if there are none. On a
    /// tie,
    /// uniform wins over range.</summary>
    /// <param name="newVote">The assignor that the requesting member has just switched to. It wins a tie if it has no
    /// other vote.</param>
    public string Assignor(string defaultAssignor, string? newVote = null) => _members.Values
        .Where(member => member.ServerAssignor is not null).GroupBy(member => member.ServerAssignor!)
        .OrderByDescending(votes => votes.Count())
        .ThenByDescending(votes => votes.Key == newVote && votes.Count() == 1)
        .ThenByDescending(votes => votes.Key, StringComparer.Ordinal)
        .FirstOrDefault()?.Key ?? defaultAssignor;

    /// <summary>Returns an independent copy.</summary>
    public ConsumerGroup Copy() => (ConsumerGroup)MemberwiseClone();

    public void Put(ConsumerMember member)
    {
        if (_members.TryGetValue(member.Id, out ConsumerMember? before))
        {
            RemoveFromIndexes(before);
        }

        _members = _members.SetItem(member.Id, member);
        _holders = _holders.SetItems(member.Assigned.Concat(member.PendingRevocation)
            .Select(partition => KeyValuePair.Create(partition, member.Id)));
        ClassicCount += member.IsClassic ? 1 : 0;
        if (member.InstanceId is { } instance)
        {
            _static = _static.SetItem(instance, member.Id);
        }
    }

    public void Remove(string memberId)
    {
        if (_members.TryGetValue(memberId, out ConsumerMember? member))
        {
            RemoveFromIndexes(member);
            _members = _members.Remove(memberId);
        }
    }

    public void SetRegex(string regex, ImmutableSortedSet<string>? topics) =>
        _regexes = topics is null ? _regexes.Remove(regex) : _regexes.SetItem(regex, topics);

    /// <summary>Validates a commit as a whole. <see cref="CheckPartitionCommit"/> validates commits with an older
    /// epoch.</summary>
    public override ErrorCode CheckCommit(in CommitOrigin origin)
    {
        bool isAnonymous = origin.Epoch == -1 && origin.MemberId.Length == 0 && origin.InstanceId is null;
        if ((origin.Epoch < 0 && IsEmpty) || (origin.IsTransactional && isAnonymous))
        {
            return ErrorCode.None;
        }

        if (!_members.TryGetValue(origin.MemberId, out ConsumerMember? member))
        {
            return ErrorCode.UnknownMemberId;
        }

        if (!origin.IsTransactional && !member.IsClassic && origin.Version < FirstCommitVersion)
        {
            return ErrorCode.UnsupportedVersion;
        }

        return origin.Epoch <= member.Epoch ? ErrorCode.None : Stale(member);
    }

    /// <summary>A member may commit with the epoch in which it got a partition, or a later one (KIP-1251).</summary>
    public override ErrorCode CheckPartitionCommit(in CommitOrigin origin, in PartitionCommit commit) =>
        !_members.TryGetValue(origin.MemberId, out ConsumerMember? member) || origin.Epoch == member.Epoch
            || origin.Epoch >= member.AssignmentEpochOf(new(commit.TopicId, commit.Partition.Partition))
            ? ErrorCode.None
            : Stale(member);

    public override ErrorCode CheckFetch(string? memberId, int memberEpoch)
    {
        if (memberId is null && memberEpoch < 0)
        {
            return ErrorCode.None;
        }

        if (!_members.TryGetValue(memberId ?? "", out ConsumerMember? member))
        {
            return ErrorCode.UnknownMemberId;
        }

        return memberEpoch == member.Epoch ? ErrorCode.None : Stale(member);
    }

    public override ErrorCode CheckOffsetDelete() => ErrorCode.None;

    protected override bool IsIdle => !TopicSubscriptions.NamesOf(this).Any();

    public override bool IsSubscribedTo(string topic) => _members.Values.Any(member =>
        member.Topics.Contains(topic) || (_regexes.GetValueOrDefault(member.Regex)?.Contains(topic) ?? false));

    public override IReadOnlyList<CoordinatorRecord> Tombstones() => ConsumerRecords.Tombstones(this);

    private static ErrorCode Stale(ConsumerMember member) =>
        member.IsClassic ? ErrorCode.IllegalGeneration : ErrorCode.StaleMemberEpoch;

    /// <summary>Removes a member's index entries, except those that another member has taken over.</summary>
    private void RemoveFromIndexes(ConsumerMember member)
    {
        ClassicCount -= member.IsClassic ? 1 : 0;
        _holders = _holders.RemoveRange(member.Assigned.Concat(member.PendingRevocation)
            .Where(partition => _holders.GetValueOrDefault(partition) == member.Id));
        if (member.InstanceId is { } instance && _static.GetValueOrDefault(instance) == member.Id)
        {
            _static = _static.Remove(instance);
        }
    }
}
