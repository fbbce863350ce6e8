using KRaftSharp.Client.Metadata;
using KRaftSharp.Client.Network;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using Microsoft.Extensions.Logging;

namespace KRaftSharp.Client.Consumer;

/// <summary>Keeps one Fetch in flight to each broker and handles the responses.</summary>
internal sealed class Fetches(
    ClusterClient cluster, ConsumerOptions options, Assignment assignment, Inbox inbox, FetchBudget budget)
{
    // Version 13 requires topic ids.
    private const short LastVersionWithNames = 12;

    private readonly Dictionary<int, FetchNode> _nodes = [];
    private readonly PartitionTurns _ready = new(budget);
    private readonly ILogger _logger = options.Loggers.CreateLogger(ClientLogMessages.ConsumerCategory);

    // The time at which the first quiet partition must go back from its preferred replica to its leader.
    private long _preferenceEndsMs = long.MaxValue;

    /// <summary>Sends a Fetch to each broker that has buffers to refill and no Fetch in flight.</summary>
    public void Start(long nowMs, ref long nextMs)
    {
        foreach (FetchNode node in _nodes.Values)
        {
            node.ClearPlan();
        }

        if (budget.IsExceeded || nowMs >= _preferenceEndsMs)
        {
            _preferenceEndsMs = long.MaxValue;
            assignment.ActivateAll();
        }

        int backlogs = 0;
        cluster.Waits.EndWhere(partition => assignment.Find(partition)?.IsPaused != false);
        ActivePartitions active = assignment.Active;
        foreach (AssignedPartitionState state in active.States)
        {
            backlogs += state.HasBacklog ? 1 : 0;
            Plan(state, nowMs, ref nextMs);
        }

        active.RemoveQuiet();
        foreach ((int nodeId, FetchNode node) in _nodes)
        {
            if (node.IsDue(nowMs))
            {
                node.CheckAtMs = nowMs + (long)options.FetchMaxWait.TotalMilliseconds;
                Send(nodeId, node, budget.PartitionBytes(backlogs, node.Window.Bytes));
            }
        }
    }

    /// <summary>Takes fetched records up to the limit. The caller disposes them.</summary>
    public FetchedRecords Take(int maxRecords) => _ready.Take(maxRecords);

    /// <summary>Releases all prefetched data.</summary>
    public void Clear() => _ready.Clear();

    private void Plan(AssignedPartitionState state, long nowMs, ref long nextMs)
    {
        FetchNode? node = SourceOf(state, nowMs, ref nextMs);
        bool isWanted = node is not null && budget.MayRefill(state);
        node?.Plan(state, isWanted);
        state.FetchThrough(isWanted ? node!.Session : null);
        state.IsQuiet = isWanted && !state.HasBacklog && state.Buffer.First is null;
        if (state.IsQuiet && state.PreferredUntilMs > nowMs)
        {
            _preferenceEndsMs = Math.Min(_preferenceEndsMs, state.PreferredUntilMs);
        }
    }

    /// <returns>The broker to fetch from; null if the partition cannot be fetched now.</returns>
    private FetchNode? SourceOf(AssignedPartitionState state, long nowMs, ref long nextMs)
    {
        if (state.Position < 0 || state.IsPaused || state.IsLookupInFlight)
        {
            return null;
        }

        if (state.RetryAtMs > nowMs)
        {
            nextMs = Math.Min(nextMs, state.RetryAtMs);
            return null;
        }

        return assignment.LeaderOf(state) is { } view && !OffsetLookups.NeedsValidation(state, view)
            ? NodeOf(assignment.NodeToRead(state, view, nowMs))
            : null;
    }

    private FetchNode NodeOf(int nodeId)
    {
        if (!_nodes.TryGetValue(nodeId, out FetchNode? node))
        {
            _nodes.Add(nodeId, node = new FetchNode());
        }

        return node;
    }

    private void Send(int nodeId, FetchNode node, int partitionBytes)
    {
        if (cluster.ChannelTo(nodeId) is not { } channel)
        {
            return;
        }

        FetchRequest request = new()
        {
            MaxWaitMs = node.HasFullPartition ? 0 : (int)options.FetchMaxWait.TotalMilliseconds,
            MinBytes = options.FetchMinBytes,
            MaxBytes = budget.ResponseBytes(_nodes.Values.Count(static other => other.HasBacklog)),
            IsolationLevel = (sbyte)options.IsolationLevel,
            RackId = options.Rack,
        };
        node.Session.Fill(request, partitionBytes);
        node.IsBusy = true;
        long sentMs = cluster.Runtime.NowMs;
        node.Window.OnSent(sentMs);
        inbox.Expect(
            channel.SendAsync(
                request, new VersionRange(4, node.Session.HasTopicIds ? short.MaxValue : LastVersionWithNames),
                options.RequestTimeout + options.FetchMaxWait, endsInline: true),
            response =>
            {
                ConsumerMetrics.Fetched(options.TelemetryId, channel.Address.Host, cluster.Runtime.NowMs - sentMs);
                Handle(nodeId, node, response);
            });
    }

    private void Handle(int nodeId, FetchNode node, BrokerResponse response)
    {
        IReadOnlyDictionary<TopicPartition, FetchTarget> wanted = node.Session.Targets;
        node.IsBusy = false;
        node.Window.OnEnded(response.Message as FetchResponse, response.ArrivedMs);
        if (response.Message is not FetchResponse result)
        {
            ConsumerLogMessages.FetchFailed(_logger, nodeId, response.TransportError, response.Reason);
            node.Session.Restart(); // the broker may or may not have processed the request
            Postpone(wanted.Keys, response.TransportError, response.Reason);
            response.Dispose();
            return;
        }

        if (!node.Session.Accept(result))
        {
            ConsumerLogMessages.FetchFailed(_logger, nodeId, result.ErrorCode, null);
            if (result.ErrorCode is not (ErrorCode.FetchSessionIdNotFound or ErrorCode.InvalidFetchSessionEpoch))
            {
                Postpone(wanted.Keys, result.ErrorCode, reason: null);
            }

            response.Dispose();
            return;
        }

        long nowMs = cluster.Runtime.NowMs;
        List<FetchedPart> parts = [];
        foreach (FetchResponse.FetchableTopicResponse topic in result.Responses)
        {
            string? name = topic.TopicId.IsZero ? topic.Topic : node.Session.NameOf(topic.TopicId);
            foreach (FetchResponse.PartitionData part in topic.Partitions)
            {
                if (name is not null && wanted.TryGetValue(
                    new TopicPartition(name, part.PartitionIndex), out FetchTarget target)
                    && Take(new TopicPartition(name, part.PartitionIndex), target, part, result) is { } taken)
                {
                    parts.Add(taken);
                }
            }
        }

        // In a fetch session, the broker omits a partition that has no error and no new data. So stop reporting a wait
        // for each requested partition that is not in a backoff, even if the response does not name it.
        cluster.Waits.EndWhere(
            partition => wanted.ContainsKey(partition) && assignment.Find(partition)?.RetryAtMs <= nowMs);
        Keep(parts, response);
    }

    private void Keep(List<FetchedPart> parts, BrokerResponse response)
    {
        if (parts.Count == 0)
        {
            response.Dispose();
            return;
        }

        long bytes = Math.Max(response.BufferBytes, parts.Sum(part => (long)part.Bytes.Length));
        FetchBuffer buffer = new(response, bytes, budget);
        foreach (FetchedPart part in parts)
        {
            part.Buffer = buffer.Keep();
            part.State.Fetched(part.NextOffset, part.LastEpoch);
            _ready.Add(part);
        }
    }

    /// <returns>The partition's data, which refers to the response buffer; or null.</returns>
    private FetchedPart? Take(
        TopicPartition partition, FetchTarget target, FetchResponse.PartitionData part, FetchResponse response)
    {
        AssignedPartitionState? state = assignment.Find(partition);
        if (state is null || state.FetchOffset != target.Offset)
        {
            return null; // a seek or revocation made the response stale
        }

        if (part.ErrorCode != ErrorCode.None)
        {
            ConsumerLogMessages.FetchRejected(_logger, partition, part.ErrorCode);
        }

        bool isFollowers = state.PreferredReplica >= 0;
        switch (part.ErrorCode)
        {
            case ErrorCode.None when part.PreferredReadReplica is >= 0 and int replica
                && !cluster.View.Brokers.ContainsKey(replica):
                // That broker has started since the last metadata, and the leader sends no records in its place.
                assignment.BackOff(state, ErrorCode.ReplicaNotAvailable);
                return null;
            case ErrorCode.None when part.PreferredReadReplica >= 0:
                state.Prefer(
                    part.PreferredReadReplica,
                    cluster.Runtime.NowMs + (long)options.MetadataMaxAge.TotalMilliseconds);
                return null;
            case ErrorCode.None:
                state.HighWatermark = part.HighWatermark;
                state.ReadableEnd =
                    options.IsolationLevel == IsolationLevel.ReadCommitted ? part.LastStableOffset : part.HighWatermark;
                state.LogStartOffset = part.LogStartOffset;
                state.Failures = 0;
                return TakeRecords(state, target, part, response);
            case ErrorCode.OffsetOutOfRange when isFollowers:
                state.Prefer(-1, 0); // the follower may lag, so ask the leader
                return null;
            case ErrorCode.OffsetOutOfRange when assignment.ResetOf(state) == OffsetReset.None:
                assignment.Fail(partition, part.ErrorCode, $"offset {target.Offset} is out of range");
                state.RetryAtMs = long.MaxValue;
                return null;
            case ErrorCode.OffsetOutOfRange:
                OffsetReset reset = assignment.ResetInvalid(state);
                ConsumerLogMessages.OffsetOutOfRange(_logger, partition, target.Offset, reset);
                return null;
            case var error when ErrorRules.RepeatsRead(error):
                state.Prefer(-1, 0);
                if (!LearnLeader(partition, part, response))
                {
                    assignment.BackOff(state, error);
                }

                return null;
            default:
                assignment.Fail(partition, part.ErrorCode);
                assignment.BackOff(state, part.ErrorCode);
                return null;
        }
    }

    private FetchedPart? TakeRecords(
        AssignedPartitionState state, FetchTarget target, FetchResponse.PartitionData part, FetchResponse response)
    {
        if (part.Records is not { IsEmpty: false } bytes)
        {
            return null;
        }

        FetchedPart fetched = new(state, bytes, target.Offset, options.CheckCrcs)
        {
            HighWatermark = part.HighWatermark,
            TopicId = target.TopicId,
            Aborted = options.IsolationLevel == IsolationLevel.ReadCommitted ? part.AbortedTransactions : null,
        };
        if (fetched.NextOffset == target.Offset)
        {
            // The bytes hold no whole batch. That is normal at the size limit of a response, but the broker always
            // sends the first batch of a response whole (KIP-74). So for the first partition with data, it means
            // corruption.
            if (response.Responses.SelectMany(topic => topic.Partitions).First(one => one.Records?.Length > 0) == part)
            {
                assignment.Fail(state.Partition, ErrorCode.CorruptMessage, $"no batch can be read at {target.Offset}");
                assignment.BackOff(state, ErrorCode.CorruptMessage);
            }

            return null;
        }

        ConsumerMetrics.Received(options.TelemetryId, state.Partition.Topic, bytes.Length);
        budget.NoteBatch(fetched.LargestBatch);
        return fetched;
    }

    private bool LearnLeader(TopicPartition partition, FetchResponse.PartitionData part, FetchResponse response)
    {
        if (part.CurrentLeader is not { LeaderId: >= 0 } leader
            || cluster.View.Find(partition) is not { } known || known.LeaderEpoch >= leader.LeaderEpoch)
        {
            return false;
        }

        FetchResponse.NodeEndpoint? endpoint = response.NodeEndpoints.Find(node => node.NodeId == leader.LeaderId);
        cluster.LearnLeader(
            partition, leader.LeaderId, leader.LeaderEpoch,
            endpoint is null ? null : new BrokerNode(endpoint.NodeId, endpoint.Host, endpoint.Port, endpoint.Rack));
        return true;
    }

    private void Postpone(IEnumerable<TopicPartition> partitions, ErrorCode error, string? reason)
    {
        foreach (TopicPartition partition in partitions)
        {
            if (assignment.Find(partition) is { } state)
            {
                state.Prefer(-1, 0);
                assignment.BackOff(state, error, reason);
            }
        }
    }
}
