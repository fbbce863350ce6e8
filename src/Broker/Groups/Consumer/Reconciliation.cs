using System.Collections.Immutable;
using KRaftSharp.Broker.Topics;
using KRaftSharp.Protocol;

namespace KRaftSharp.Broker.Groups.Consumer;

/// <summary>Moves a member one step toward its target assignment (KIP-848). <see cref="ConsumerHeartbeats"/> has an
/// example.</summary>
/// <remarks>A member that must give partitions up stays in its epoch until it reports that it no longer owns them. It
/// then moves to the target's epoch, and gets those of its new partitions that nobody holds. It gets the others with
/// later heartbeats, as their owners release them.</remarks>
internal static class Reconciliation
{
    /// <param name="owned">The partitions that the member reports as owned, or null if not reported.</param>
    /// <param name="target">The target assignment for <paramref name="targetEpoch"/>.</param>
    /// <param name="isHeldByOther">True for a partition that another member may still own.</param>
    /// <param name="subscribed">The subscribed topics, which may be newer than the target. Null keeps all topics of the
    /// target.</param>
    /// <param name="isSubscriptionNew">True if the subscription has just changed.</param>
    public static ConsumerMember Next(
        ConsumerMember member, IReadOnlySet<TopicIdPartition>? owned, ImmutableSortedSet<TopicIdPartition> target,
        int targetEpoch, Func<TopicIdPartition, bool> isHeldByOther, IReadOnlySet<Uuid>? subscribed = null,
        bool isSubscriptionNew = false)
    {
        switch (member.State)
        {
            case MemberState.Stable when member.Epoch == targetEpoch:
            case MemberState.UnrevokedPartitions when StillOwns(owned, member.PendingRevocation):
                return isSubscriptionNew && subscribed is not null ? Unsubscribe(member, owned, subscribed) : member;
        }

        if (subscribed is not null)
        {
            target = [.. target.Where(partition => subscribed.Contains(partition.TopicId))];
        }

        ImmutableSortedSet<TopicIdPartition> kept = member.Assigned.Intersect(target);
        ImmutableSortedSet<TopicIdPartition> revoked = member.Assigned.Except(target);
        if (revoked.Count > 0 && StillOwns(owned, revoked))
        {
            return Step(member, kept, revoked, member.Epoch, MemberState.UnrevokedPartitions);
        }

        ImmutableSortedSet<TopicIdPartition> wanted = target.Except(member.Assigned);
        ImmutableSortedSet<TopicIdPartition> free =
            [.. wanted.Where(partition => !isHeldByOther(partition))];
        return Step(
            member, kept.Union(free), [], targetEpoch,
            free.Count == wanted.Count ? MemberState.Stable : MemberState.UnreleasedPartitions);
    }

    /// <summary>Revokes partitions of unsubscribed topics without waiting for a new target.</summary>
    private static ConsumerMember Unsubscribe(
        ConsumerMember member, IReadOnlySet<TopicIdPartition>? owned, IReadOnlySet<Uuid> subscribed)
    {
        ImmutableSortedSet<TopicIdPartition> kept =
            [.. member.Assigned.Where(partition => subscribed.Contains(partition.TopicId))];
        if (kept.Count == member.Assigned.Count)
        {
            return member;
        }

        ImmutableSortedSet<TopicIdPartition> revoked = member.PendingRevocation.Union(member.Assigned.Except(kept));
        return StillOwns(owned, revoked)
            ? Step(member, kept, revoked, member.Epoch, MemberState.UnrevokedPartitions)
            : Step(member, kept, member.PendingRevocation, member.Epoch, member.State);
    }

    /// <summary>Returns the member after one step. Every step updates the previous epoch, even if the epoch does not
    /// change.</summary>
    private static ConsumerMember Step(
        ConsumerMember member, ImmutableSortedSet<TopicIdPartition> assigned,
        ImmutableSortedSet<TopicIdPartition> revoked, int epoch, MemberState state) =>
        member.WithPartitions(assigned, revoked, epoch) with
        {
            State = state,
            PreviousEpoch = member.Epoch,
            Epoch = epoch,
        };

    private static bool StillOwns(
        IReadOnlySet<TopicIdPartition>? owned, ImmutableSortedSet<TopicIdPartition> revoked) =>
        owned is null || revoked.Any(owned.Contains);
}
