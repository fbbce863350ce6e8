using KRaftSharp.Broker.Coordination;
using KRaftSharp.Protocol;

namespace KRaftSharp.Broker.Groups.Core;

/// <summary>The base class of the four types of group. <see cref="GroupCoordinator"/> introduces them.</summary>
internal abstract class Group(string id)
{
    public string Id => id;

    /// <summary>The group type in ListGroups: classic, consumer, share or streams.</summary>
    public abstract string Type { get; }

    public abstract string StateName { get; }

    /// <summary>The state name that ListGroups filters match, ignoring case.</summary>
    public virtual string StateFilter => StateName;

    /// <summary>The protocol type in ListGroups. Empty for simple groups.</summary>
    public abstract string ProtocolTypeName { get; }

    public abstract bool IsEmpty { get; }

    public abstract int MemberCount { get; }

    /// <summary>True if each member has its part of the newest assignment.</summary>
    public virtual bool IsSettled => StateName is "Stable" or "Empty";

    /// <summary>A member for which a rebalance waits, or null.</summary>
    public abstract MemberFacts? Awaited { get; }

    /// <summary>True if the group is deleted once it has no members and no offsets.</summary>
    public virtual bool MayExpire => true;

    /// <summary>The time of the record of the group epoch. For an empty group, that is when its last member left. A
    /// classic group has no such record, and keeps the time of the group that it has replaced.</summary>
    public long EpochTimestampMs { get; set; }

    /// <summary>True if no member subscribes to a topic. The subscriptions then do not show which offsets the group
    /// still needs, so all of its offsets are kept as long as those of an empty group.</summary>
    protected virtual bool IsIdle => IsEmpty;

    public abstract MemberFacts? FactsOf(string memberId);

    /// <summary>Validates the sender of an offset commit.</summary>
    public abstract ErrorCode CheckCommit(in CommitOrigin origin);

    /// <summary>Validates one partition of a commit. An error fails the whole commit.</summary>
    public virtual ErrorCode CheckPartitionCommit(in CommitOrigin origin, in PartitionCommit commit) => ErrorCode.None;

    /// <summary>Validates the sender of an offset fetch.</summary>
    public abstract ErrorCode CheckFetch(string? memberId, int memberEpoch);

    /// <summary>Checks that the group allows deleting offsets.</summary>
    public abstract ErrorCode CheckOffsetDelete();

    public abstract bool IsSubscribedTo(string topic);

    /// <summary>Returns the start of an offset's retention period, or null while it must not expire.</summary>
    public virtual long? RetentionBase(string topic, long commitTimestampMs)
    {
        if (IsIdle)
        {
            return Math.Max(EpochTimestampMs, commitTimestampMs);
        }

        return IsSubscribedTo(topic) ? null : commitTimestampMs;
    }

    /// <summary>The tombstones that remove the group.</summary>
    public abstract IReadOnlyList<CoordinatorRecord> Tombstones();
}
