using System.Collections.Immutable;
using KRaftSharp.Broker.Coordination;
using KRaftSharp.Broker.Groups.Classic;
using KRaftSharp.Broker.Groups.Core;
using KRaftSharp.Broker.Topics;
using KRaftSharp.Quorum.Metadata;

namespace KRaftSharp.Broker.Groups.Consumer;

/// <summary>Converts non-empty groups between the classic and consumer protocols (KIP-848).</summary>
/// <remarks>This lets an application change its protocol by a rolling restart. The first member with the consumer
/// protocol upgrades a classic group. When the last such member has left and classic ones remain, the group is
/// downgraded. One batch deletes the old group and writes the new one, and the members keep their partitions.</remarks>
internal static class GroupConversion
{
    /// <summary>Returns Kafka's error message if the classic group cannot be upgraded, otherwise null.</summary>
    public static string? CheckUpgrade(ClassicGroup group, GroupCoordinatorOptions options)
    {
        string? reason = group switch
        {
            _ when !options.Migration.HasFlag(MigrationPolicy.Upgrade) => "online upgrade is disabled",
            { ProtocolType: not ClassicGroup.ConsumerType } => "the group does not use the consumer embedded protocol",
            _ when group.Count > options.ConsumerMaxSize => "the group size exceeds the consumer group maximum size",
            _ => null,
        };
        return reason is null ? null : UpgradeError(group, reason);
    }

    /// <summary>Builds the consumer group that replaces a classic group, and its records. Members keep their
    /// partitions, and the generation becomes the epoch.</summary>
    /// <param name="error">The error message if the upgrade is impossible.</param>
    public static ConsumerGroup? Upgrade(
        ClassicGroup classic, MetadataImage image, TopicHashes hashes, out IReadOnlyList<CoordinatorRecord> records,
        out string? error)
    {
        List<ConsumerMember> members = [];
        records = [];
        foreach (ClassicMember member in classic.Members)
        {
            if (Upgrade(classic, member, image.Topics, out error) is not { } upgraded)
            {
                return null;
            }

            members.Add(upgraded);
        }

        error = null;
        ConsumerGroup group = new(classic.Id);
        List<CoordinatorRecord> made = [];
        Add([.. members.Select(member => ConsumerRecords.Member(group.Id, member))]);

        // If the classic group needed a rebalance, store 0 in place of the hash of its topics. The heartbeat then finds
        // the hash changed and starts a new epoch, which takes the place of that rebalance.
        bool isDue = classic is not { State: ClassicState.Stable, LeaderId: not null }
            || classic.HasUnassigned(image.Topics);
        Add([ConsumerRecords.Epoch(
            group.Id, classic.Generation, isDue ? 0 : hashes.Of(TopicSubscriptions.NamesOf(group), image))]);
        Add([.. members.Select(member => ConsumerRecords.Target(group.Id, member.Id, member.Assigned))]);
        Add([ConsumerRecords.TargetEpoch(group.Id, classic.Generation, 0)]);
        Add([.. members.Select(member => ConsumerRecords.Current(group.Id, member))]);
        records = [.. classic.Tombstones(), .. made];
        return group;

        void Add(IEnumerable<CoordinatorRecord> next)
        {
            foreach (CoordinatorRecord record in next)
            {
                made.Add(record);
                ConsumerRecords.Replay(group, record.Key, record.Value);
            }
        }
    }

    /// <summary>True if the group becomes a classic group when the given members leave.</summary>
    public static bool MayDowngrade(
        ConsumerGroup group, IReadOnlyCollection<ConsumerMember> leaving, GroupCoordinatorOptions options)
    {
        int left = group.Members.Count - leaving.Count;
        return left > 0 && group.IsClassicWithout(leaving) && left <= options.MaxSize
            && options.Migration.HasFlag(MigrationPolicy.Downgrade);
    }

    /// <summary>True if the group becomes a classic group when a static classic member replaces the given
    /// member.</summary>
    public static bool MayDowngrade(ConsumerGroup group, ConsumerMember replaced, GroupCoordinatorOptions options) =>
        !replaced.IsClassic && group.IsClassicWithout([replaced]) && group.Members.Count <= options.MaxSize
        && options.Migration.HasFlag(MigrationPolicy.Downgrade);

    /// <summary>Builds a classic group from the remaining members. The epoch becomes the generation.</summary>
    /// <remarks>Until they rejoin, the members keep the partitions that they still read, so that an upgrade in between
    /// sees those partitions as held.</remarks>
    public static ClassicGroup Downgrade(
        ConsumerGroup group, IReadOnlyCollection<ConsumerMember> leaving, TopicsImage topics, long nowMs)
    {
        ClassicGroup classic = ClassicGroup.Downgraded(
            group.Id, group.Epoch,
            group.Members.Values.Where(member => leaving.All(left => left.Id != member.Id)).Select(Downgrade), nowMs);
        foreach (ClassicMember member in classic.Members)
        {
            ConsumerMember known = group.Members[member.Id];
            member.Assignment = ConsumerAssignments.Encode(
                known.Assigned.Union(known.PendingRevocation), member.MetadataFor(classic.ProtocolName), topics);
        }

        return classic;
    }

    private static ClassicMember Downgrade(ConsumerMember member) =>
        new(member.Id, member.InstanceId, member.ClientId, member.ClientHost)
        {
            ProtocolType = ClassicGroup.ConsumerType,
            RebalanceTimeoutMs = member.RebalanceTimeoutMs,
            SessionTimeoutMs = member.Classic!.SessionTimeoutMs,
            Protocols = member.Classic.Protocols,
        };

    private static ConsumerMember? Upgrade(
        ClassicGroup group, ClassicMember member, TopicsImage topics, out string? error)
    {
        ReadOnlyMemory<byte> metadata =
            (member.Protocols.FirstOrDefault(protocol => protocol.Name == group.ProtocolName) ?? member.Protocols[0])
            .Metadata;
        if (ConsumerAssignments.Subscription(metadata) is not { } subscription
            || ConsumerAssignments.Assignment(member.Assignment) is not { } assignment)
        {
            error = UpgradeError(group, "the embedded consumer protocol is malformed");
            return null;
        }

        if (assignment.UserData is { IsEmpty: false })
        {
            error = UpgradeError(
                group, "an unsupported custom assignor is in use. Please refer to the documentation or switch to a "
                + "default assignor before re-attempting the upgrade");
            return null;
        }

        error = null;
        ImmutableSortedSet<TopicIdPartition> assigned = ConsumerAssignments.Partitions(
            assignment.AssignedPartitions.Select(topic => (topic.Topic, topic.Partitions.AsEnumerable())), topics);
        return new ConsumerMember(member.Id)
        {
            InstanceId = member.InstanceId,
            RackId = string.IsNullOrEmpty(subscription.RackId) ? null : subscription.RackId,
            ClientId = member.ClientId,
            ClientHost = member.ClientHost,
            Topics = subscription.Topics.ToImmutableSortedSet(StringComparer.Ordinal),
            RebalanceTimeoutMs = member.RebalanceTimeoutMs,
            Epoch = group.Generation,
            PreviousEpoch = group.Generation,
            Classic = new ClassicMemberInfo(member.SessionTimeoutMs, member.Protocols),
        }.WithPartitions(assigned, [], group.Generation);
    }

    private static string UpgradeError(ClassicGroup group, string reason) =>
        $"Cannot upgrade classic group {group.Id} to consumer group because {reason}.";
}
