using KRaftSharp.Client.Metadata;
using KRaftSharp.Client.Network;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;

namespace KRaftSharp.Client.Consumer;

/// <summary>Looks up unknown positions, and detects log truncation after a leader change (KIP-320).</summary>
internal sealed class OffsetLookups(
    ClusterClient cluster, ConsumerOptions options, Assignment assignment, Inbox inbox)
{
    public const long LatestTimestamp = -1;
    public const long EarliestTimestamp = -2;

    /// <summary>Null without a group.</summary>
    public GroupCommits? Commits { get; init; }

    /// <summary>True when the leader has changed since the position was validated.</summary>
    public static bool NeedsValidation(AssignedPartitionState state, PartitionView view) =>
        state.FetchEpoch >= 0 && view.LeaderEpoch > state.ValidatedEpoch && view.LeaderEpoch > state.FetchEpoch;

    /// <summary>Starts the lookups and validations that are needed and not in flight.</summary>
    public void Start(long nowMs, ref long nextMs)
    {
        Dictionary<(int NodeId, long Timestamp), List<AssignedPartitionState>> unknown = [];
        Dictionary<int, List<AssignedPartitionState>> unvalidated = [];
        List<AssignedPartitionState> uncommitted = [];
        foreach (AssignedPartitionState state in assignment.Active.States)
        {
            if (state.IsLookupInFlight)
            {
                continue;
            }

            if (state.RetryAtMs > nowMs)
            {
                nextMs = Math.Min(nextMs, state.RetryAtMs);
            }
            else if (state.Position < 0 && state.AwaitsCommitted)
            {
                if (CanLookUpCommits(state))
                {
                    uncommitted.Add(state);
                }
            }
            else if (state.Position < 0)
            {
                if (TimestampFor(state) is { } timestamp && assignment.LeaderOf(state) is { } view)
                {
                    Group(unknown, (view.LeaderId, timestamp), state);
                }
            }
            else if (assignment.LeaderOf(state) is { } view && NeedsValidation(state, view))
            {
                Group(unvalidated, view.LeaderId, state);
            }
        }

        foreach (((int nodeId, long timestamp), List<AssignedPartitionState> states) in unknown)
        {
            ListOffsetsRequest request = PartitionOffsets.Request(
                cluster, states.Select(state => state.Partition), timestamp);
            Send(nodeId, states, request, HandleOffsets);
        }

        foreach ((int nodeId, List<AssignedPartitionState> states) in unvalidated)
        {
            Send(nodeId, states, EpochRequest(states), HandleEpochs);
        }

        if (uncommitted.Count > 0 && Commits is { } commits)
        {
            uncommitted.ForEach(state => state.IsLookupInFlight = true);
            long deadlineMs = nowMs + (long)options.ApiTimeout.TotalMilliseconds;
            inbox.Expect(
                commits.CommittedWithOthersAsync(
                    [.. uncommitted.Select(state => state.Partition)], OtherPartitions(uncommitted), deadlineMs),
                (found, failure) => HandleCommitted(uncommitted, found, failure));
        }
    }

    private static void Group<TKey>(
        Dictionary<TKey, List<AssignedPartitionState>> groups, TKey key, AssignedPartitionState state)
        where TKey : notnull
    {
        if (!groups.TryGetValue(key, out List<AssignedPartitionState>? list))
        {
            groups.Add(key, list = []);
        }

        list.Add(state);
    }

    // Whether a group is new depends on the commits of all partitions of the topic, so those must be known.
    private bool CanLookUpCommits(AssignedPartitionState state) =>
        !assignment.IsResetOnlyForNewGroup(state) || assignment.LeaderOf(state) is not null;

    private TopicPartition[] OtherPartitions(List<AssignedPartitionState> states)
    {
        IEnumerable<TopicPartition> wholeTopics =
            from topic in states.Where(assignment.IsResetOnlyForNewGroup).Select(it => it.Partition.Topic).Distinct()
            from partition in cluster.View.Topics.GetValueOrDefault(topic)?.Partitions ?? []
            select new TopicPartition(topic, partition.Index);
        return [.. wholeTopics.Except(states.Select(state => state.Partition))];
    }

    private long? TimestampFor(AssignedPartitionState state)
    {
        if (state.LookUpTimestamp is { } wanted)
        {
            return wanted;
        }

        if (assignment.ResetOf(state) == OffsetReset.None)
        {
            assignment.Fail(state.Partition, ErrorCode.OffsetOutOfRange, "no offset, and auto.offset.reset is none");
            state.RetryAtMs = long.MaxValue;
            return null;
        }

        return assignment.ResetOf(state) switch
        {
            OffsetReset.Earliest => EarliestTimestamp,
            // Never send a negative timestamp: ListOffsets reads those as special values, such as -1 for the end.
            OffsetReset.ByDuration => Math.Max(0, cluster.Runtime.Time.GetUtcNow().ToUnixTimeMilliseconds()
                - (long)options.OffsetResetDuration!.Value.TotalMilliseconds),
            _ => state.IsNewerThanSubscription ? EarliestTimestamp : LatestTimestamp,
        };
    }

    private void Send(
        int nodeId, List<AssignedPartitionState> states, IApiMessage request,
        Action<List<AssignedPartitionState>, IApiMessage> handle)
    {
        if (cluster.ChannelTo(nodeId) is not { } channel)
        {
            return;
        }

        foreach (AssignedPartitionState state in states)
        {
            state.IsLookupInFlight = true;
            state.LookingUp = (state.Version, state.FetchEpoch);
        }

        inbox.Expect(channel.SendAsync(request, VersionRange.All, options.RequestTimeout), response =>
        {
            using (response)
            {
                states.ForEach(state => state.IsLookupInFlight = false);

                // The response is stale after a seek, or after records of a new leader have arrived.
                states.RemoveAll(state => state.LookingUp != (state.Version, state.FetchEpoch));
                if (response.Message is { } result)
                {
                    handle(states, result);
                }
                else
                {
                    states.ForEach(state => assignment.BackOff(state, response.TransportError, response.Reason));
                }
            }
        });
    }

    private void HandleOffsets(List<AssignedPartitionState> states, IApiMessage message)
    {
        ListOffsetsResponse response = (ListOffsetsResponse)message;
        foreach (AssignedPartitionState state in states)
        {
            ListOffsetsResponse.ListOffsetsPartitionResponse? part = response.Topics
                .Find(topic => topic.Name == state.Partition.Topic)?.Partitions
                .Find(partition => partition.PartitionIndex == state.Partition.Partition);
            ErrorCode error = part?.ErrorCode ?? ErrorCode.UnknownServerError;
            if (error == ErrorCode.None && part!.Offset >= 0)
            {
                state.MoveTo(part.Offset, part.LeaderEpoch);
            }
            else if (error == ErrorCode.None)
            {
                state.Reset(LatestTimestamp); // all records are older
            }
            else
            {
                HandleError(state, error);
            }
        }
    }

    private void HandleCommitted(
        List<AssignedPartitionState> states, IReadOnlyDictionary<TopicPartition, OffsetAndMetadata>? found,
        KafkaException? failure)
    {
        HashSet<string> readBefore = [.. found?.Keys.Select(partition => partition.Topic) ?? []];
        foreach (AssignedPartitionState state in states)
        {
            state.IsLookupInFlight = false;
            if (found is null)
            {
                HandleError(state, failure!.Code);
            }
            else if (!state.AwaitsCommitted)
            {
                continue; // a seek made the response stale
            }
            else if (found.TryGetValue(state.Partition, out OffsetAndMetadata committed))
            {
                state.MoveTo(committed.Offset, committed.LeaderEpoch);
            }
            else if (!assignment.IsResetOnlyForNewGroup(state))
            {
                state.AwaitsCommitted = false; // no commit, so the reset policy applies
            }
            else if (readBefore.Contains(state.Partition.Topic) || Commits!.Starts.IsAddedLater(state.Partition))
            {
                state.Reset(EarliestTimestamp);
            }
            else
            {
                state.AwaitsCommitted = false;
                Commits.Starts.Begin(state.Partition.Topic, TimestampFor(state)!.Value);
            }
        }
    }

    private static OffsetForLeaderEpochRequest EpochRequest(
        ClusterView view, IEnumerable<AssignedPartitionState> states)
    {
        OffsetForLeaderEpochRequest request = new() { ReplicaId = -1 };
        foreach (IGrouping<string, AssignedPartitionState> topic in states.GroupBy(state => state.Partition.Topic))
        {
            OffsetForLeaderEpochRequest.OffsetForLeaderTopic entry = new() { Topic = topic.Key };
            foreach (AssignedPartitionState state in topic)
            {
                entry.Partitions.Add(new OffsetForLeaderEpochRequest.OffsetForLeaderPartition
                {
                    Partition = state.Partition.Partition,
                    CurrentLeaderEpoch = view.Find(state.Partition)?.LeaderEpoch ?? -1,
                    LeaderEpoch = state.FetchEpoch,
                });
            }

            request.Topics.Add(entry);
        }

        return request;
    }

    private OffsetForLeaderEpochRequest EpochRequest(List<AssignedPartitionState> states) =>
        EpochRequest(cluster.View, states);

    private void HandleEpochs(List<AssignedPartitionState> states, IApiMessage message)
    {
        OffsetForLeaderEpochResponse response = (OffsetForLeaderEpochResponse)message;
        foreach (AssignedPartitionState state in states)
        {
            OffsetForLeaderEpochResponse.EpochEndOffset? part = response.Topics
                .Find(topic => topic.Topic == state.Partition.Topic)?.Partitions
                .Find(partition => partition.Partition == state.Partition.Partition);
            ErrorCode error = part?.ErrorCode ?? ErrorCode.UnknownServerError;
            if (error != ErrorCode.None)
            {
                HandleError(state, error);
            }
            else
            {
                ApplyValidation(state, part!.LeaderEpoch, part.EndOffset);
            }
        }
    }

    private void ApplyValidation(AssignedPartitionState state, int epoch, long endOffset)
    {
        state.ValidatedEpoch = cluster.View.Find(state.Partition)?.LeaderEpoch ?? -1;
        state.Failures = 0;
        if (endOffset >= state.FetchOffset)
        {
            return;
        }

        if (endOffset >= state.Position)
        {
            state.Rewind(); // only prefetched records were truncated
            return;
        }

        // An unclean election truncated consumed records. Resume at the point of divergence.
        if (assignment.ResetOf(state) == OffsetReset.None)
        {
            assignment.Fail(
                state.Partition, ErrorCode.OffsetOutOfRange,
                $"the log was truncated to {endOffset}, below the position {state.Position}");
            state.RetryAtMs = long.MaxValue;
        }
        else if (endOffset < 0)
        {
            assignment.ResetInvalid(state);
        }
        else
        {
            state.MoveTo(endOffset, epoch);
        }
    }

    private void HandleError(AssignedPartitionState state, ErrorCode error)
    {
        bool isAboutMembership = error is ErrorCode.StaleMemberEpoch or ErrorCode.UnknownMemberId
            or ErrorCode.IllegalGeneration; // the membership detects these itself
        if (!ErrorRules.RepeatsRead(error) && !isAboutMembership)
        {
            assignment.Fail(state.Partition, error);
        }

        assignment.BackOff(state, error);
    }
}
