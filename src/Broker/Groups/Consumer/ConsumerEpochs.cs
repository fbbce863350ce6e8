using System.Collections.Immutable;
using KRaftSharp.Broker.Groups.Core;
using KRaftSharp.Broker.Topics;
using KRaftSharp.Protocol;
using KRaftSharp.Quorum.Metadata;

namespace KRaftSharp.Broker.Groups.Consumer;

/// <summary>Takes the three steps by which a consumer group follows a change: a new group epoch, a new target
/// assignment, and each member's move to its target. <see cref="ConsumerHeartbeats"/> has an example.</summary>
/// <param name="find">Looks up the persisted group.</param>
internal sealed class ConsumerEpochs(GroupServices services, Func<string, ConsumerGroup?> find)
{
    private const string AssignmentInterval = "consumer.assignment.interval.ms";

    public string DefaultAssignor => services.Options.ConsumerAssignors[0];

    /// <summary>Rechecks the topic metadata and bumps the epoch if the group or its topics changed.</summary>
    public void Refresh(ConsumerDraft draft, bool isChanged)
    {
        ConsumerGroup group = draft.Group;
        MetadataImage image = services.Image();
        if (!isChanged && ReferenceEquals(group.CheckedTopics, image.Topics))
        {
            return;
        }

        int written = draft.Records.Count;
        Resolve(draft, image);
        long hash = services.Hashes.Of(TopicSubscriptions.NamesOf(group), image);
        if (isChanged || hash != group.MetadataHash)
        {
            draft.Add(ConsumerRecords.Epoch(group.Id, group.Epoch + 1, hash));
            draft.Add(ConsumerRecords.PartitionMetadataTombstone(group));
        }

        // Remember the topics as checked only if the check has produced no records. The write of such records can fail,
        // and the next heartbeat must then check again.
        if (draft.Records.Count == written && find(group.Id) is { } persisted)
        {
            persisted.CheckedTopics = image.Topics;
        }
    }

    /// <summary>Computes the target assignment for the group epoch, at most once per assignment interval.</summary>
    /// <param name="newVote">The assignor that a member has just switched to, if any.</param>
    public void Retarget(ConsumerDraft draft, string? newVote = null)
    {
        ConsumerGroup group = draft.Group;
        if (group.Epoch <= group.TargetEpoch
            || !services.MayAssign(group.TargetTimestampMs, services.Configs.Int(group.Id, AssignmentInterval)))
        {
            return;
        }

        TopicsImage topics = services.Image().Topics;
        AssignmentInput.Member[] members = [.. group.Members.Values.Select(member => new AssignmentInput.Member(
            member.Id, member.InstanceId, TopicSubscriptions.Of(member, group, topics), group.TargetOf(member.Id)))];
        AssignmentInput input = new(members, new SortedDictionary<Uuid, int>(members
            .SelectMany(member => member.Topics).Distinct()
            .ToDictionary(topic => topic, topic => topics.ById[topic].Partitions.Count)));
        Dictionary<string, ImmutableSortedSet<TopicIdPartition>> targets =
            group.Assignor(DefaultAssignor, newVote) == "range"
                ? RangeAssignor.Assign(input)
                : UniformAssignor.Assign(input);
        foreach (string memberId in group.Members.Keys)
        {
            ImmutableSortedSet<TopicIdPartition> target = targets.GetValueOrDefault(memberId) ?? [];
            if (!group.HasTarget(memberId) || !group.TargetOf(memberId).SetEquals(target))
            {
                draft.Add(ConsumerRecords.Target(group.Id, memberId, target));
            }
        }

        draft.Add(ConsumerRecords.TargetEpoch(group.Id, group.Epoch, services.WallClockMs));
    }

    /// <summary>Moves a member one step toward its target assignment.</summary>
    /// <param name="isSubscriptionNew">True if the heartbeat changes the subscription.</param>
    public ConsumerMember Reconcile(
        ConsumerDraft draft, ConsumerMember member, IReadOnlySet<TopicIdPartition>? owned, bool isSubscriptionNew)
    {
        ConsumerGroup group = draft.Group;
        if (!isSubscriptionNew && member.State == MemberState.Stable && member.Epoch == group.TargetEpoch)
        {
            return member;
        }

        return Reconciliation.Next(
            member, owned, group.TargetOf(member.Id), group.TargetEpoch,
            partition => group.IsHeldByOther(partition, member.Id),
            TopicSubscriptions.Of(member, group, services.Image().Topics).ToHashSet(), isSubscriptionNew);
    }

    /// <summary>Resolves a member's regular expression to the topics that it may describe. Returns true if they have
    /// changed.</summary>
    /// <remarks>Only the heartbeats of the first member with that expression resolve it again. Otherwise members with
    /// different ACLs would each find other topics, and the group would rebalance forever.</remarks>
    public bool ResolveAs(ConsumerDraft draft, ConsumerMember member, TopicFilter mayDescribe)
    {
        (ConsumerGroup group, string regex) = (draft.Group, member.Regex);
        if (regex.Length == 0)
        {
            return false;
        }

        MetadataImage image = services.Image();
        (object, object) inputs = (image.Topics.ByName, image.Acls);
        var checkedWith = (find(group.Id) ?? group).CheckedRegexes;
        ImmutableSortedSet<string>? known = group.Regexes.GetValueOrDefault(regex);
        if (known is not null && (checkedWith.GetValueOrDefault(regex) == inputs
            || group.Members.Values.FirstOrDefault(other => other.Regex == regex && other.Epoch >= 0)?.Id != member.Id))
        {
            return false;
        }

        ImmutableSortedSet<string> topics = TopicSubscriptions.Match(regex, image.Topics);
        topics = topics.Except(topics.Where(topic => !mayDescribe(topic)));
        if (known?.SetEquals(topics) != true)
        {
            draft.Add(ConsumerRecords.Regex(group.Id, regex, topics, image.Provenance.EndOffset, services.WallClockMs));
            return true;
        }

        if (checkedWith.Count > group.Regexes.Count)
        {
            checkedWith.Clear();
        }

        checkedWith[regex] = inputs;
        return false;
    }

    /// <summary>Updates the topics that each subscribed regular expression matches, and drops the expressions that no
    /// member uses. With an authorizer, the matching depends on a member's permissions, so it is left to
    /// <see cref="ResolveAs"/>.</summary>
    private void Resolve(ConsumerDraft draft, MetadataImage image)
    {
        ConsumerGroup group = draft.Group;
        SortedSet<string> regexes = new(
            group.Members.Values.Select(member => member.Regex).Where(regex => regex.Length > 0),
            StringComparer.Ordinal);
        bool areNamesSame = ReferenceEquals(group.CheckedTopics?.ByName, image.Topics.ByName);
        foreach (string regex in regexes.Where(regex =>
            !services.Options.HasAuthorizer && (!areNamesSame || !group.Regexes.ContainsKey(regex))))
        {
            ImmutableSortedSet<string> topics = TopicSubscriptions.Match(regex, image.Topics);
            if (group.Regexes.GetValueOrDefault(regex) is not { } known || !known.SetEquals(topics))
            {
                draft.Add(ConsumerRecords.Regex(
                    group.Id, regex, topics, image.Provenance.EndOffset, services.WallClockMs));
            }
        }

        foreach (string regex in group.Regexes.Keys.Where(regex => !regexes.Contains(regex)).ToArray())
        {
            draft.Add(ConsumerRecords.RegexTombstone(group.Id, regex));
        }
    }
}
