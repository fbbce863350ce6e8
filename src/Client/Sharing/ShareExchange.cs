using KRaftSharp.Client.Consumer;
using KRaftSharp.Client.Metadata;
using KRaftSharp.Client.Network;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;

namespace KRaftSharp.Client.Sharing;

/// <summary>Fetches records and sends acknowledgements, with one request in flight per broker.</summary>
/// <remarks>Acknowledgements are not retried. If one is lost, the broker redelivers the record when the lock or session
/// ends. The lock of <c>KafkaShareConsumer</c> guards this object.</remarks>
internal sealed class ShareExchange
{
    // Version 2 adds renewals and the strict record limit. Older brokers ignore the limit.
    private static readonly VersionRange Versions = new(1, short.MaxValue);
    private static readonly VersionRange WithRenewals = new(2, short.MaxValue);

    /// <summary>The time for which acknowledgements wait to be batched while the application has work.</summary>
    public const long LingerMs = 50;

    /// <summary>If a response is late by this time, its broker counts as unresponsive, and the consumer asks the other
    /// brokers for the records that it had requested there.</summary>
    public const long OverdueMs = 1000;

    // A lock is renewed after a quarter of its time, which leaves room for a slow response and for further tries.
    private const int RenewalsPerLock = 4;

    private readonly ClusterClient _cluster;
    private readonly ShareConsumerOptions _options;
    private readonly ShareAssignment _assignment;
    private readonly Inbox _inbox;
    private readonly ShareResponseHandler _responses;
    private readonly SortedDictionary<int, ShareNode> _nodes = [];
    private readonly string _memberId;
    private readonly ShareFetchPlanner _planner;
    private (ClusterView Metadata, int Version, Dictionary<int, HashSet<SharedPartition>> Partitions)? _lastWanted;
    private long _turn;
    private int _fetches;

    public ShareExchange(
        ClusterClient cluster, ShareConsumerOptions options, ShareAssignment assignment, Inbox inbox, string memberId)
    {
        (_cluster, _options, _assignment, _inbox, _memberId) = (cluster, options, assignment, inbox, memberId);
        _planner = new ShareFetchPlanner(options, Held);
        Metadata = new MetadataRefresher(cluster);
        _responses = new ShareResponseHandler(cluster, options, assignment, Held, Metadata, TakeStaged);
    }

    public HeldRecords Held { get; } = new();

    public MetadataRefresher Metadata { get; }

    public ShareResponseHandler Responses => _responses;

    /// <summary>True while acknowledgements are staged or in flight.</summary>
    public bool HasPendingAcknowledgements => _nodes.Values.Any(node => !node.Staged.IsEmpty || !node.InFlight.IsEmpty);

    /// <summary>True while a fetch is in flight, whose response can bring records.</summary>
    public bool IsFetching => _fetches > 0;

    /// <summary>True while there is something to send or to receive, even if the application makes no call.</summary>
    public bool NeedsUpkeep(long nowMs) =>
        _nodes.Values.Any(node => node.IsBusy || !node.Staged.IsEmpty) || Held.Renewable(nowMs).Any();

    /// <summary>Stages an acknowledgement for the next request to the record's broker.</summary>
    public void StageAcknowledgement(HeldRecord held, AcknowledgeType type)
    {
        long offset = held.Record.Offset;
        ShareNode node = NodeOf(held.NodeId);
        long nowMs = _cluster.Runtime.NowMs;
        node.StagedSinceMs = node.Staged.IsEmpty ? nowMs : node.StagedSinceMs;
        node.Staged.Add(
            held.Partition,
            new AckRun(offset, offset, (sbyte)type, IsFromApplication: true)
            {
                IsLate = nowMs >= held.LockedUntilMs,
                LeaderEpoch = held.Record.LeaderEpoch,
            });
    }

    /// <summary>Sends renewals, fetches and acknowledgements to the brokers that have no request in flight.</summary>
    /// <param name="mayLinger">True if acknowledgements may wait to be batched.</param>
    /// <param name="nextMs">Lowered to the time at which the next call is needed.</param>
    public void Start(long nowMs, ShareDemand demand, bool mayLinger, ref long nextMs)
    {
        Dictionary<int, HashSet<SharedPartition>> wanted = demand.Records > 0 ? Wanted(nowMs, ref nextMs) : [];
        List<ShareNode> leaders = [.. wanted.Keys.Select(NodeOf)];
        foreach (ShareNode node in _nodes.Values.Where(node => !node.IsBusy).OrderBy(node => node.Turn))
        {
            if (node.RetryAtMs > nowMs)
            {
                nextMs = Math.Min(nextMs, node.RetryAtMs);
            }
            else if (DueRenewals(node, nowMs, ref nextMs) is { IsEmpty: false } renewals)
            {
                // Send renewals in a request of their own. A broker that refuses a renewal also refuses the other
                // acknowledgements that come with it.
                Acknowledge(node, renewals);
            }
            else if (wanted.TryGetValue(node.Id, out HashSet<SharedPartition>? partitions)
                && CanFetchWithStaged(node, partitions)
                && _planner.Plan(node, leaders, demand, nowMs, ref nextMs) is { } plan)
            {
                Fetch(node, partitions, plan);
            }
            else if (!node.Staged.IsEmpty && (!mayLinger || nowMs - node.StagedSinceMs >= LingerMs))
            {
                SendStaged(node);
            }
        }
    }

    /// <summary>Closes all share sessions, which releases the acquired records, and waits for the responses.</summary>
    public async Task CloseAsync(TimeSpan timeout)
    {
        List<Task<BrokerResponse>> pending = [];
        foreach (ShareNode node in _nodes.Values.Where(node => node.Session.IsOpen))
        {
            if (_cluster.ChannelTo(node.Id) is not { } channel)
            {
                continue;
            }

            ShareAcknowledgeRequest request = new() { GroupId = _options.GroupId, MemberId = _memberId };
            Acknowledgements late = node.Staged.TakeLate();
            Acknowledgements acks = (node.Staged.IsEmpty ? late : node.Staged).TakeAll();
            _responses.Fail(late, ErrorCode.InvalidRecordState, "the lock ended before the record was acknowledged");
            node.Session.Fill(request, acks, isLast: true);
            Task<BrokerResponse> sent = channel.SendAsync(
                request, acks.HasRenewals ? WithRenewals : Versions, timeout);
            node.Session.ResetSession();
            _inbox.Expect(sent, response => _responses.HandleAcknowledged(node, acks, response));
            pending.Add(sent);
        }

        await Task.WhenAll(pending).NoContext();
    }

    private AckRun? TakeStaged(SharedPartition partition, long offset) =>
        _nodes.Values.Select(node => node.Staged.Take(partition, offset)).FirstOrDefault(run => run is not null);

    private ShareNode NodeOf(int nodeId)
    {
        if (!_nodes.TryGetValue(nodeId, out ShareNode? node))
        {
            _nodes.Add(nodeId, node = new ShareNode(nodeId));
        }

        return node;
    }

    /// <summary>Returns the partitions to fetch from each broker. If that is all of them, the same sets serve until the
    /// metadata or the assignment changes, so that a quiet partition costs a fetch nothing.</summary>
    private Dictionary<int, HashSet<SharedPartition>> Wanted(long nowMs, ref long nextMs)
    {
        ClusterView metadata = _cluster.View;
        if (_lastWanted is { } last && ReferenceEquals(last.Metadata, metadata) && last.Version == _assignment.Version)
        {
            return last.Partitions;
        }

        Dictionary<int, HashSet<SharedPartition>> wanted = [];
        foreach (TopicPartition partition in _assignment.Partitions)
        {
            long retryAtMs = _assignment.RetryAtMs(partition);
            if (retryAtMs > nowMs)
            {
                nextMs = Math.Min(nextMs, retryAtMs);
            }
            else if (Metadata.LeaderOf(partition, metadata) is { } leader
                && metadata.Topics[partition.Topic].Id is { IsZero: false } id)
            {
                if (!wanted.TryGetValue(leader.LeaderId, out HashSet<SharedPartition>? partitions))
                {
                    wanted.Add(leader.LeaderId, partitions = []);
                }

                partitions.Add(new SharedPartition(id, partition));
            }
        }

        bool isComplete = wanted.Values.Sum(static partitions => partitions.Count) == _assignment.Partitions.Count;
        _lastWanted = isComplete ? (metadata, _assignment.Version, wanted) : null;
        return wanted;
    }

    // The fetch that opens a session leaves the staged acknowledgements for later. Any other carries them.
    private static bool CanFetchWithStaged(ShareNode node, HashSet<SharedPartition> wanted) => !node.Session.IsOpen
        || (node.Staged is { HasRenewals: false, HasLate: false } && node.Staged.Partitions.All(wanted.Contains));

    private Acknowledgements? DueRenewals(ShareNode node, long nowMs, ref long nextMs)
    {
        if (!node.Session.IsOpen || _responses.LockTimeoutMs is not { } lockMs)
        {
            return null;
        }

        Acknowledgements? renewals = null;
        if (nowMs >= node.RenewAtMs)
        {
            int ageMs = lockMs / RenewalsPerLock;
            node.RenewAtMs = nowMs + (ageMs / 2) + 1;
            renewals = new();
            foreach (HeldRecord held in Held.Renewable(nowMs))
            {
                if (held.NodeId == node.Id && held.LockedUntilMs - nowMs <= lockMs - ageMs)
                {
                    long offset = held.Record.Offset;
                    renewals.Add(held.Partition, new AckRun(offset, offset, (sbyte)AcknowledgeType.Renew));
                }
            }
        }

        nextMs = Math.Min(nextMs, node.RenewAtMs);
        return renewals;
    }

    private void SendStaged(ShareNode node)
    {
        if (node.Session.IsOpen)
        {
            Acknowledge(node, node.Staged.HasLate ? node.Staged.TakeLate() : node.Staged.TakeAll());
        }
        else
        {
            _responses.Fail(
                node.Staged.TakeAll(), ErrorCode.ShareSessionNotFound,
                "the share session has ended, and the broker has released the acquired records");
        }
    }

    private void Fetch(ShareNode node, HashSet<SharedPartition> wanted, PlannedFetch plan)
    {
        if (_cluster.ChannelTo(node.Id) is not { } channel)
        {
            return;
        }

        ShareFetchRequest request = new()
        {
            GroupId = _options.GroupId,
            MemberId = _memberId,
            MaxWaitMs = plan.MaxWaitMs,
            MinBytes = _options.FetchMinBytes,
            MaxBytes = _options.FetchMaxBytes,
            MaxRecords = plan.MaxRecords,
            BatchSize = plan.MaxRecords,
            ShareAcquireMode = (sbyte)plan.Mode,
        };
        node.InFlight = node.Session.IsOpen ? node.Staged.TakeAll() : new Acknowledgements();
        node.Session.Fill(request, wanted, node.InFlight);
        long sentMs = _cluster.Runtime.NowMs;
        (node.IsBusy, node.OverdueAtMs) = (true, sentMs + plan.MaxWaitMs + OverdueMs);
        (node.Reserved, node.FetchedAtMs, node.Turn) = (plan.Reserved, sentMs, ++_turn);
        _fetches++;
        _inbox.Expect(
            channel.SendAsync(
                request, Versions, _options.RequestTimeout + _options.FetchMaxWait, endsInline: true),
            response =>
            {
                _fetches--;
                ConsumerMetrics.Fetched(
                    _options.TelemetryId, channel.Address.Host, _cluster.Runtime.NowMs - sentMs);
                _responses.HandleFetched(node, wanted, response);
            });
    }

    private void Acknowledge(ShareNode node, Acknowledgements acks)
    {
        if (_cluster.ChannelTo(node.Id) is not { } channel)
        {
            _responses.Fail(acks, ErrorCode.NetworkException, $"broker {node.Id} is not known any more");
            return;
        }

        ShareAcknowledgeRequest request = new() { GroupId = _options.GroupId, MemberId = _memberId };
        node.Session.Fill(request, acks, isLast: false);
        node.InFlight = acks;
        (node.IsBusy, node.OverdueAtMs) = (true, _cluster.Runtime.NowMs + OverdueMs);
        _inbox.Expect(
            channel.SendAsync(request, acks.HasRenewals ? WithRenewals : Versions, _options.RequestTimeout),
            response => _responses.HandleAcknowledged(node, acks, response));
    }
}
