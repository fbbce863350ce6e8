using KRaftSharp.Client.Consumer;
using KRaftSharp.Client.Metadata;
using KRaftSharp.Client.Network;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;

namespace KRaftSharp.Client.Sharing;

/// <summary>Fetches records and sends acknowledgements, with one request in flight per broker.</summary>
/// <remarks>Acknowledgements are not retried. If one is lost, the broker redelivers the record when the lock or session
/// ends. Owned by the consumer's caller.</remarks>
internal sealed class ShareExchange
{
    // Version 2 adds renewals and the strict record limit. Older brokers ignore the limit.
    private static readonly VersionRange Versions = new(1, short.MaxValue);
    private static readonly VersionRange WithRenewals = new(2, short.MaxValue);

    // While records are buffered, acknowledgements wait this long to be batched.
    private const long LingerMs = 50;

    private readonly ClusterClient _cluster;
    private readonly ShareConsumerOptions _options;
    private readonly ShareAssignment _assignment;
    private readonly Inbox _inbox;
    private readonly ShareResponseHandler _responses;
    private readonly SortedDictionary<int, ShareNode> _nodes = [];
    private readonly string _memberId;
    private int _turn;

    public ShareExchange(
        ClusterClient cluster, ShareConsumerOptions options, ShareAssignment assignment, Inbox inbox, string memberId)
    {
        (_cluster, _options, _assignment, _inbox, _memberId) = (cluster, options, assignment, inbox, memberId);
        Metadata = new MetadataRefresher(cluster);
        _responses = new ShareResponseHandler(cluster, options, assignment, Held, Metadata, TakeStaged);
    }

    public HeldRecords Held { get; } = new();

    public MetadataRefresher Metadata { get; }

    public ShareResponseHandler Responses => _responses;

    /// <summary>True while acknowledgements are staged or in flight.</summary>
    public bool HasPendingAcknowledgements => _nodes.Values.Any(node => !node.Staged.IsEmpty || !node.InFlight.IsEmpty);

    /// <summary>Stages an acknowledgement for the next request to the record's broker.</summary>
    public void StageAcknowledgement(HeldRecord held, AcknowledgeType type)
    {
        long offset = held.Record.Offset;
        ShareNode node = NodeOf(held.NodeId);
        node.StagedSinceMs = node.Staged.IsEmpty ? _cluster.Runtime.NowMs : node.StagedSinceMs;
        node.Staged.Add(held.Partition, new AckRun(offset, offset, (sbyte)type, IsFromApplication: true));
    }

    /// <summary>Sends fetches and staged acknowledgements to the brokers that have no request in flight.</summary>
    /// <param name="wantsRecords">True to fetch records.</param>
    /// <param name="mayLinger">True if acknowledgements may wait to be batched.</param>
    /// <param name="nextMs">Lowered to the time at which the next call is needed.</param>
    public void Start(long nowMs, bool wantsRecords, bool mayLinger, ref long nextMs)
    {
        Dictionary<int, HashSet<SharedPartition>> wanted = Wanted(nowMs, ref nextMs);
        int? only = wantsRecords && _options.AcquireMode == ShareAcquireMode.RecordLimit
            ? NextInTurn(wanted, nowMs)
            : null;
        foreach (int nodeId in wanted.Keys)
        {
            NodeOf(nodeId);
        }

        foreach (ShareNode node in _nodes.Values.Where(node => !node.IsBusy))
        {
            if (node.RetryAtMs > nowMs)
            {
                nextMs = Math.Min(nextMs, node.RetryAtMs);
                continue;
            }

            bool fetches = wantsRecords && wanted.ContainsKey(node.Id)
                && (_options.AcquireMode == ShareAcquireMode.BatchOptimized || only == node.Id);
            if (fetches || !mayLinger || nowMs - node.StagedSinceMs >= LingerMs)
            {
                Start(node, fetches ? wanted[node.Id] : null);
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
            Acknowledgements acks = node.Staged.TakeAll();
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

    private Dictionary<int, HashSet<SharedPartition>> Wanted(long nowMs, ref long nextMs)
    {
        Dictionary<int, HashSet<SharedPartition>> wanted = [];
        foreach (TopicPartition partition in _assignment.Partitions)
        {
            long retryAtMs = _assignment.RetryAtMs(partition);
            if (retryAtMs > nowMs)
            {
                nextMs = Math.Min(nextMs, retryAtMs);
            }
            else if (Metadata.LeaderOf(partition) is { } leader
                && _cluster.View.Topics[partition.Topic].Id is { IsZero: false } id)
            {
                if (!wanted.TryGetValue(leader.LeaderId, out HashSet<SharedPartition>? partitions))
                {
                    wanted.Add(leader.LeaderId, partitions = []);
                }

                partitions.Add(new SharedPartition(id, partition));
            }
        }

        return wanted;
    }

    /// <summary>Returns the next broker in turn under a strict record limit; null while a fetch is in flight.</summary>
    private int? NextInTurn(Dictionary<int, HashSet<SharedPartition>> wanted, long nowMs)
    {
        if (_nodes.Values.Any(node => node.IsFetching))
        {
            return null;
        }

        int[] ids =
            [.. wanted.Keys.Where(id => NodeOf(id) is { IsBusy: false } node && node.RetryAtMs <= nowMs).Order()];
        return ids.Length == 0 ? null : ids[_turn++ % ids.Length];
    }

    /// <param name="node">A broker without a request in flight.</param>
    /// <param name="wanted">The partitions to fetch; null to only acknowledge.</param>
    private void Start(ShareNode node, HashSet<SharedPartition>? wanted)
    {
        bool hasNoAcks = node.Staged.IsEmpty || !node.Session.IsOpen;
        if (wanted is not null
            && (hasNoAcks || (!node.Staged.HasRenewals && node.Staged.Partitions.All(wanted.Contains))))
        {
            Fetch(node, wanted);
        }
        else if (!node.Staged.IsEmpty && node.Session.IsOpen)
        {
            Acknowledge(node);
        }
        else if (!node.Staged.IsEmpty)
        {
            _responses.Fail(
                node.Staged.TakeAll(), ErrorCode.ShareSessionNotFound,
                "the share session has ended, and the broker has released the acquired records");
        }
    }

    private void Fetch(ShareNode node, HashSet<SharedPartition> wanted)
    {
        if (_cluster.ChannelTo(node.Id) is not { } channel)
        {
            return;
        }

        ShareFetchRequest request = new()
        {
            GroupId = _options.GroupId,
            MemberId = _memberId,
            MaxWaitMs = (int)_options.FetchMaxWait.TotalMilliseconds,
            MinBytes = _options.FetchMinBytes,
            MaxBytes = _options.FetchMaxBytes,
            MaxRecords = _options.MaxPollRecords,
            BatchSize = _options.MaxPollRecords,
            ShareAcquireMode = (sbyte)_options.AcquireMode,
        };
        node.InFlight = node.Session.IsOpen ? node.Staged.TakeAll() : new Acknowledgements();
        node.Session.Fill(request, wanted, node.InFlight);
        (node.IsBusy, node.IsFetching) = (true, true);
        long sentMs = _cluster.Runtime.NowMs;
        _inbox.Expect(
            channel.SendAsync(
                request, Versions, _options.RequestTimeout + _options.FetchMaxWait, endsInline: true),
            response =>
            {
                ConsumerMetrics.Fetched(
                    _options.ClientId, channel.Address.Host, _cluster.Runtime.NowMs - sentMs);
                _responses.HandleFetched(node, wanted, response);
            });
    }

    private void Acknowledge(ShareNode node)
    {
        Acknowledgements acks = node.Staged.TakeAll();
        if (_cluster.ChannelTo(node.Id) is not { } channel)
        {
            _responses.Fail(acks, ErrorCode.NetworkException, $"broker {node.Id} is not known any more");
            return;
        }

        ShareAcknowledgeRequest request = new() { GroupId = _options.GroupId, MemberId = _memberId };
        node.Session.Fill(request, acks, isLast: false);
        node.InFlight = acks;
        node.IsBusy = true;
        _inbox.Expect(
            channel.SendAsync(request, acks.HasRenewals ? WithRenewals : Versions, _options.RequestTimeout),
            response => _responses.HandleAcknowledged(node, acks, response));
    }
}
