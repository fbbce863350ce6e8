using System.Collections.Immutable;
using KRaftSharp.Broker.Coordination;
using KRaftSharp.Broker.Groups.Core;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;

namespace KRaftSharp.Broker.Groups.Streams;

/// <summary>A streams group (KIP-1071), which <see cref="StreamsHeartbeats"/> explains. Only the replay of records
/// changes it, except for the in-memory state in <see cref="Soft"/>.</summary>
internal sealed class StreamsGroup(string id) : Group(id)
{
    private const short FirstCommitVersion = 9;
    private readonly SortedDictionary<string, StreamsMember> _members = new(StringComparer.Ordinal);
    private readonly Dictionary<string, string> _static = new(StringComparer.Ordinal);
    private readonly SortedDictionary<string, TaskAssignment> _targets = new(StringComparer.Ordinal);

    public override string Type => "streams";

    public override string StateName
    {
        get
        {
            if (IsEmpty)
            {
                return "Empty";
            }

            if (Topology is null || Topology.Epoch != ValidatedTopologyEpoch)
            {
                return "NotReady";
            }

            if (Epoch > TargetEpoch)
            {
                return "Assigning";
            }

            return _members.Values.All(member => member.IsReconciledTo(TargetEpoch)) ? "Stable" : "Reconciling";
        }
    }

    public override string StateFilter => StateName is "NotReady" ? "not_ready" : StateName;

    public override string ProtocolTypeName => "streams";

    public override bool IsEmpty => _members.Count == 0;

    public override int MemberCount => _members.Count;

    // A group whose topics are not ready counts as settled too, once all members have their empty assignment.
    public override bool IsSettled =>
        Epoch <= TargetEpoch && _members.Values.All(member => member.IsReconciledTo(TargetEpoch));

    public override MemberFacts? Awaited => (
        _members.Values.FirstOrDefault(static member => member.State == StreamsMemberState.UnrevokedTasks)
        ?? _members.Values.FirstOrDefault(member => member.Epoch != TargetEpoch)) is { } late
        ? FactsOf(late.Id)
        : null;

    /// <summary>The group epoch. Starts at 1 and grows with each change of members, topology, topics or
    /// configs.</summary>
    public int Epoch { get; private set; } = 1;

    public long MetadataHash { get; private set; }

    /// <summary>The epoch of the topology whose topics all exist, or -1.</summary>
    public int ValidatedTopologyEpoch { get; private set; } = -1;

    /// <summary>The epoch of the topology whose description a plugin of Apache Kafka has stored, or -1. This broker
    /// stores no descriptions, and only keeps the value in the group's records.</summary>
    public int StoredDescriptionEpoch { get; private set; } = -1;

    public int FailedDescriptionEpoch { get; private set; } = -1;

    /// <summary>The assignment configs at the start of the current epoch.</summary>
    public ImmutableSortedDictionary<string, string> AssignmentConfigs { get; private set; } =
        StreamsGroupOptions.NoConfigs;

    /// <summary>The group epoch of the target assignment.</summary>
    public int TargetEpoch { get; private set; } = 1;

    /// <summary>The time of the last target assignment, or 0 if the next one need not wait.</summary>
    public long TargetTimestampMs { get; private set; }

    public StreamsTopology? Topology { get; private set; }

    /// <summary>The members, sorted by id.</summary>
    public IReadOnlyDictionary<string, StreamsMember> Members => _members;

    public IReadOnlyDictionary<string, TaskAssignment> Targets => _targets;

    public TaskHolders Holders { get; } = new();

    public StreamsSoftState Soft { get; } = new();

    public StreamsMember? StaticMember(string? instanceId) =>
        instanceId is not null && _static.TryGetValue(instanceId, out string? memberId) ? _members[memberId] : null;

    public void SetMetadata(StreamsGroupMetadataValue metadata)
    {
        Epoch = metadata.Epoch;
        MetadataHash = metadata.MetadataHash;
        ValidatedTopologyEpoch = metadata.ValidatedTopologyEpoch;
        StoredDescriptionEpoch = metadata.StoredDescriptionTopologyEpoch;
        FailedDescriptionEpoch = metadata.FailedDescriptionTopologyEpoch;
        AssignmentConfigs = StreamsGroupOptions.NoConfigs.SetItems(
            (metadata.LastAssignmentConfigs ?? []).Select(config => KeyValuePair.Create(config.Key, config.Value)));
    }

    public void SetTopology(StreamsTopology? topology) => Topology = topology;

    public void SetTargetEpoch(int epoch, long timestampMs) => (TargetEpoch, TargetTimestampMs) = (epoch, timestampMs);

    public void SetTarget(string memberId, TaskAssignment? target)
    {
        if (target is null)
        {
            _targets.Remove(memberId);
        }
        else
        {
            _targets[memberId] = target;
        }
    }

    public void Put(StreamsMember member)
    {
        if (_members.TryGetValue(member.Id, out StreamsMember? before))
        {
            Holders.Remove(before);
            Forget(before);
        }

        _members[member.Id] = member;
        Holders.Add(member);
        if (member.InstanceId is { } instance)
        {
            _static[instance] = member.Id;
        }
    }

    public void Remove(string memberId)
    {
        if (_members.Remove(memberId, out StreamsMember? member))
        {
            Holders.Remove(member);
            Forget(member);
            Soft.Forget(memberId, isLast: IsEmpty);
        }
    }

    public override MemberFacts? FactsOf(string memberId) => _members.GetValueOrDefault(memberId) is { } member
        ? new(memberId, member.ClientId, member.ClientHost, member.InstanceId)
        {
            IsWaiting = member.State == StreamsMemberState.UnreleasedTasks,
        }
        : null;

    public override ErrorCode CheckCommit(in CommitOrigin origin)
    {
        if ((origin.Epoch < 0 && IsEmpty)
            || (origin is { IsTransactional: true, Epoch: -1, MemberId: "", InstanceId: null }))
        {
            return ErrorCode.None;
        }

        if (!_members.TryGetValue(origin.MemberId, out StreamsMember? member))
        {
            return ErrorCode.UnknownMemberId;
        }

        if (!origin.IsTransactional && origin.Version < FirstCommitVersion)
        {
            return ErrorCode.UnsupportedVersion;
        }

        return origin.Epoch <= member.Epoch ? ErrorCode.None : ErrorCode.StaleMemberEpoch;
    }

    /// <summary>Accepts an older epoch for tasks that the member has held since that epoch.</summary>
    public override ErrorCode CheckPartitionCommit(in CommitOrigin origin, in PartitionCommit commit)
    {
        if (!_members.TryGetValue(origin.MemberId, out StreamsMember? member) || origin.Epoch >= member.Epoch)
        {
            return ErrorCode.None;
        }

        if (Topology?.SubtopologyOf(commit.Partition.Topic) is not { } subtopology)
        {
            return ErrorCode.StaleMemberEpoch;
        }

        TaskId task = new(subtopology, commit.Partition.Partition);
        return (member.Assigned.Active.TryGetValue(task, out int epoch)
                || member.PendingRevocation.Active.TryGetValue(task, out epoch)) && origin.Epoch >= epoch
            ? ErrorCode.None
            : ErrorCode.StaleMemberEpoch;
    }

    public override ErrorCode CheckFetch(string? memberId, int memberEpoch)
    {
        if (memberId is null && memberEpoch < 0)
        {
            return ErrorCode.None;
        }

        if (!_members.TryGetValue(memberId ?? "", out StreamsMember? member))
        {
            return ErrorCode.UnknownMemberId;
        }

        return memberEpoch == member.Epoch ? ErrorCode.None : ErrorCode.StaleMemberEpoch;
    }

    public override ErrorCode CheckOffsetDelete() => ErrorCode.None;

    public override bool IsSubscribedTo(string topic) => !IsEmpty && Topology?.SubtopologyOf(topic) is not null;

    public override IReadOnlyList<CoordinatorRecord> Tombstones() => StreamsRecords.Tombstones(this);

    private void Forget(StreamsMember member)
    {
        if (member.InstanceId is { } instance && _static.GetValueOrDefault(instance) == member.Id)
        {
            _static.Remove(instance);
        }
    }
}
