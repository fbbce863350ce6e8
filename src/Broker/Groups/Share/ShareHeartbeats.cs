using System.Collections.Immutable;
using KRaftSharp.Broker.Coordination;
using KRaftSharp.Broker.Groups.Consumer;
using KRaftSharp.Broker.Groups.Core;
using KRaftSharp.Broker.Topics;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Quorum.Metadata;

namespace KRaftSharp.Broker.Groups.Share;

/// <summary>Handles ShareGroupHeartbeat: membership and assignment (KIP-932).</summary>
/// <remarks>
/// <para>The members of a share group read a topic as a queue. Several of them can read the same partition, so a topic
/// with two partitions can keep six members busy. The partition's leader makes sure that only one member holds a record
/// at a time (see <c>SharePartition</c>).</para>
/// <para>A heartbeat takes the same steps as in <see cref="ConsumerHeartbeats"/>, but nobody has to revoke a partition
/// first: a member gets its target at once. See "Share groups" in docs/internals/groups.md.</para>
/// </remarks>
internal sealed class ShareHeartbeats(GroupServices services, ShardTimers timers, Func<string, Group?> find)
{
    /// <summary>Assigns only partitions with initialized state. The result lists those that still need it.</summary>
    public CoordinatorDecision Heartbeat(
        ShareGroupHeartbeatRequest request, GroupClient client, DeferredResponse<ShareHeartbeatResult> deferred)
    {
        Group? found = find(request.GroupId);
        ShareGroup? known = found as ShareGroup;
        if (known is null && (found is not null || request.MemberEpoch != 0))
        {
            return Reject(deferred, new GroupError(ErrorCode.GroupIdNotFound, found is null
                ? $"Share group {request.GroupId} not found."
                : $"Group {request.GroupId} is not a share group."));
        }

        ShareGroup group = known ?? new ShareGroup(request.GroupId);
        ShareMember? before = group.Members.GetValueOrDefault(request.MemberId);
        if (CheckMember(group, before, request) is { } rejection)
        {
            return Reject(deferred, rejection);
        }

        if (request.MemberEpoch == ShareMember.LeaveEpoch)
        {
            ShareGroupHeartbeatResponse left = new()
            {
                MemberId = request.MemberId,
                MemberEpoch = request.MemberEpoch,
            };
            Action hasLeft = () => timers.Cancel(SessionKey(group.Id, request.MemberId));
            return deferred.After(Removal(group, before!), new ShareHeartbeatResult(left)) with { Appended = hasLeft };
        }

        return Update(group, before, request, client, deferred);
    }

    /// <summary>Starts the session timers of a loaded group.</summary>
    public void Resume(ShareGroup group)
    {
        foreach (ShareMember member in group.Members.Values)
        {
            RenewSession(group.Id, member.Id);
        }
    }

    private static CoordinatorDecision Reject(DeferredResponse<ShareHeartbeatResult> deferred, GroupError rejection) =>
        deferred.AfterPendingWrites(new ShareHeartbeatResult(
            new ShareGroupHeartbeatResponse { ErrorCode = rejection.Error, ErrorMessage = rejection.Message }));

    private GroupError? CheckMember(ShareGroup group, ShareMember? before, ShareGroupHeartbeatRequest request)
    {
        if (before is null && request.MemberEpoch == 0)
        {
            int max = services.Options.ShareMaxSize;
            return group.Members.Count < max ? null : GroupError.Full("share", max);
        }

        if (before is null)
        {
            return GroupError.UnknownMember(request.MemberId, group.Id);
        }

        int reported = request.MemberEpoch;
        if (reported is 0 or ShareMember.LeaveEpoch || reported == before.Epoch
            || (reported < before.Epoch && reported == before.PreviousEpoch))
        {
            return null;
        }

        return GroupError.Fenced("share", reported, before.Epoch);
    }

    private CoordinatorDecision Update(
        ShareGroup group, ShareMember? before, ShareGroupHeartbeatRequest request, GroupClient client,
        DeferredResponse<ShareHeartbeatResult> deferred)
    {
        ShareMember known = before ?? new ShareMember(request.MemberId);
        ShareMember updated = known with
        {
            RackId = request.RackId ?? known.RackId,
            Topics = request.SubscribedTopicNames?.ToImmutableSortedSet(StringComparer.Ordinal) ?? known.Topics,
            ClientId = client.Id,
            ClientHost = client.Host,
        };
        ShareGroup draft = group.Copy();
        List<CoordinatorRecord> records = [];
        bool isPending = draft.TargetEpoch >= draft.Epoch && !draft.IsEmpty && draft.HasUnassigned();
        if (before is null || !updated.HasSameMetadata(before))
        {
            Add(draft, records, ShareRecords.Member(group.Id, updated));
        }

        bool isChanged = isPending || !updated.HasSameSubscription(known);
        bool isNewEpoch = Refresh(draft, records, isChanged);
        Retarget(draft, records);
        ShareMember current = draft.Members[updated.Id];
        ShareMember next = Reconcile(draft, current, isNewEpoch);
        if (!next.HasSameAssignment(current))
        {
            Add(draft, records, ShareRecords.Current(group.Id, next));
        }

        IReadOnlyDictionary<Uuid, StateTopic> missing = MissingStates(draft);
        if (missing.Count > 0)
        {
            records.Add(ShareRecords.States(group.Id, draft.States.Begin(missing)));
        }

        RenewSession(group.Id, next.Id);
        ShareGroupHeartbeatResponse response = new()
        {
            MemberId = next.Id,
            MemberEpoch = next.Epoch,
            HeartbeatIntervalMs = services.Configs.Int(group.Id, "share.heartbeat.interval.ms"),
        };
        if (request.MemberEpoch == 0 || request.SubscribedTopicNames is not null
            || !known.Assigned.SetEquals(next.Assigned))
        {
            response.Assignment = AssignmentOf(next);
        }

        return deferred.After(records, new ShareHeartbeatResult(response)
        {
            Missing = [.. missing.SelectMany(topic => topic.Value.Partitions.Select(index => new StateInitialization(
                new TopicIdPartition(topic.Key, index), draft.Epoch, group.States.Contains(topic.Key) ? 0 : -1)))],
            MissingTopics = missing,
        });
    }

    private static ShareMember Reconcile(ShareGroup draft, ShareMember member, bool isNewEpoch)
    {
        if (!isNewEpoch && member.Epoch == draft.TargetEpoch)
        {
            return member;
        }

        ImmutableSortedSet<TopicIdPartition> assigned = draft.TargetOf(member.Id);
        TopicsImage? topics = draft.CheckedTopics;
        assigned = [.. assigned.Where(partition => topics is null
            || (topics.TryGet(partition.TopicId, out TopicImage? topic) && member.Topics.Contains(topic.Name)))];
        return member.Epoch == draft.TargetEpoch
            ? member with { Assigned = assigned }
            : member with { PreviousEpoch = member.Epoch, Epoch = draft.TargetEpoch, Assigned = assigned };
    }

    private static ShareGroupHeartbeatResponse.AssignmentValue AssignmentOf(ShareMember member) => new()
    {
        TopicPartitions = [.. member.Assigned.GroupBy(partition => partition.TopicId).Select(
            topic => new ShareGroupHeartbeatResponse.TopicPartitions
            {
                TopicId = topic.Key,
                Partitions = [.. topic.Select(partition => partition.Partition)],
            })],
    };

    private void Add(ShareGroup draft, List<CoordinatorRecord> records, CoordinatorRecord record)
    {
        records.Add(record);
        ShareRecords.Replay(draft, record.Key, record.Value, services.WallClockMs);
    }

    /// <summary>Rechecks the topic metadata and bumps the epoch if the group or its topics changed.</summary>
    private bool Refresh(ShareGroup draft, List<CoordinatorRecord> records, bool isChanged)
    {
        MetadataImage image = services.Image();
        if (!isChanged && ReferenceEquals(draft.CheckedTopics, image.Topics))
        {
            return false;
        }

        draft.CheckedTopics = image.Topics;
        if (find(draft.Id) is ShareGroup group)
        {
            group.CheckedTopics = image.Topics;
        }

        long hash = services.Hashes.Of(draft.SubscribedTopics, image);
        if (!isChanged && hash == draft.MetadataHash)
        {
            return false;
        }

        Add(draft, records, ShareRecords.Epoch(draft.Id, draft.Epoch + 1, hash));
        return true;
    }

    private void Retarget(ShareGroup draft, List<CoordinatorRecord> records)
    {
        int intervalMs = services.Configs.Int(draft.Id, "share.assignment.interval.ms");
        if (draft.TargetEpoch >= draft.Epoch || !services.MayAssign(draft.TargetTimestampMs, intervalMs))
        {
            return;
        }

        TopicsImage topics = services.Image().Topics;
        AssignmentInput.Member[] members = [.. draft.Members.Values.Select(member => new AssignmentInput.Member(
            member.Id, null, TopicSubscriptions.IdsOf(member.Topics, topics), draft.TargetOf(member.Id)))];
        Dictionary<Uuid, IReadOnlyList<int>> assignable = draft.States.Initialized.ToDictionary(
            topic => topic.Key, topic => (IReadOnlyList<int>)[.. topic.Value.Partitions]);
        Dictionary<string, ImmutableSortedSet<TopicIdPartition>> targets = SimpleAssignor.Assign(members, assignable);
        foreach (string memberId in draft.Members.Keys)
        {
            ImmutableSortedSet<TopicIdPartition> target = targets.GetValueOrDefault(memberId) ?? [];
            if (!draft.HasTarget(memberId) || !draft.TargetOf(memberId).SetEquals(target))
            {
                Add(draft, records, ShareRecords.Target(draft.Id, memberId, target));
            }
        }

        Add(draft, records, ShareRecords.TargetEpoch(draft.Id, draft.Epoch, services.WallClockMs));
    }

    /// <summary>Returns the subscribed partitions that have no state and no recent initialization attempt.</summary>
    private SortedDictionary<Uuid, StateTopic> MissingStates(ShareGroup draft)
    {
        SortedDictionary<Uuid, StateTopic> missing = [];
        TopicsImage topics = services.Image().Topics;
        long now = services.WallClockMs;
        foreach (string name in draft.SubscribedTopics)
        {
            if (!topics.TryGet(name, out TopicImage? topic)
                || (draft.States.Initialized.TryGetValue(topic.Id, out StateTopic? all)
                    && all.Partitions.Count >= topic.Partitions.Count))
            {
                continue;
            }

            ImmutableSortedSet<int> wanted = [.. Enumerable.Range(0, topic.Partitions.Count)];
            if (draft.States.Initialized.TryGetValue(topic.Id, out StateTopic? initialized))
            {
                wanted = wanted.Except(initialized.Partitions);
            }

            if (draft.States.Initializing.TryGetValue(topic.Id, out StateTopic? initializing)
                && now - initializing.SinceMs < services.Options.ShareInitializeRetryMs)
            {
                wanted = wanted.Except(initializing.Partitions);
            }

            if (!wanted.IsEmpty)
            {
                missing[topic.Id] = new StateTopic(name, wanted, now);
            }
        }

        return missing;
    }

    private List<CoordinatorRecord> Removal(ShareGroup group, ShareMember member)
    {
        List<CoordinatorRecord> records = [.. ShareRecords.MemberTombstones(group.Id, member.Id)];
        ShareGroup draft = group.Copy();
        foreach (CoordinatorRecord record in records)
        {
            ShareRecords.Replay(draft, record.Key, record.Value, services.WallClockMs);
        }

        Refresh(draft, records, isChanged: true);
        if (draft.IsEmpty)
        {
            records.Add(ShareRecords.TargetEpoch(group.Id, draft.Epoch, 0));
        }

        return records;
    }

    private void RenewSession(string groupId, string memberId) => timers.Set(
        SessionKey(groupId, memberId), services.Configs.Int(groupId, "share.session.timeout.ms"),
        () => find(groupId) is ShareGroup group && group.Members.TryGetValue(memberId, out ShareMember? member)
            ? new CoordinatorDecision(Removal(group, member))
            : CoordinatorDecision.Nothing,
        retryOnFailure: true);

    private static string SessionKey(string groupId, string memberId) => $"share session {groupId} {memberId}";
}
