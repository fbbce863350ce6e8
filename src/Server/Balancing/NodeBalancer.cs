using KRaftSharp.Broker.Events;
using KRaftSharp.Broker.Network;
using KRaftSharp.Broker.Node;
using KRaftSharp.Operations.Balancing.Execution;
using KRaftSharp.Operations.Balancing.Planning;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Quorum.Configs;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Quorum.Placement;
using KRaftSharp.Quorum.Raft;
using Microsoft.Extensions.Logging;

namespace KRaftSharp.Server.Balancing;

/// <summary>A node's part in balancing. It follows the metadata, and starts the balancer on the active controller and
/// the reports of a broker while there is work for them. Used by the server and by the simulator alike.</summary>
internal sealed class NodeBalancer : IMetadataSubscriber, IDisposable
{
    private readonly KafkaNode _node;
    private readonly ILogger _logger;
    private readonly Lock _lock = new();
    private readonly long[] _plans = new long[(int)BalanceCause.Heal + 1];
    private readonly long[] _plannedBytes = new long[(int)BalanceCause.Heal + 1];
    private bool _isDisposed;

    /// <summary>Null while the automatic mode is off and no run is stored.</summary>
    private BalanceOptions? _options;
    private RunHead? _head;
    private DirReporter? _reporter;
    private int _reportedEpoch;

    public NodeBalancer(KafkaNode node)
    {
        _node = node;
        _logger = node.Environment.Loggers.CreateLogger("kraftsharp.balance");
        Board = new BalanceBoard(() => node.Image, node.Environment.Time);
        node.OwnHandlers.Serve(ListenerKind.Controller, OwnMessages.DirReport, (dirs, _, carrier) =>
        {
            Board.AddReport(
                ((AssignReplicasToDirsRequest)carrier).BrokerId, BrokerDisks.Of(dirs, Board.Options.DiskMaxPercent));
            return Task.FromResult<TaggedFields?>(null);
        });
        node.Subscribe(this);
    }

    public BalanceBoard Board { get; }

    /// <summary>Null unless this node is the active controller, and there is work.</summary>
    public AutoBalancer? Active { get; private set; }

    /// <summary>Returns a view of the cluster that refuses all changes.</summary>
    public IBalanceCluster NewView() => new NodeCluster(_node, Board, static () => false);

    /// <summary>Counts the plans that began while this node was the active controller.</summary>
    public long PlansOf(BalanceCause cause) => _plans[(int)cause];

    public long PlannedBytesOf(BalanceCause cause) => _plannedBytes[(int)cause];

    public void OnMetadataUpdate(MetadataDelta delta, MetadataImage image)
    {
        if (delta.ChangedBrokers.Count > 0)
        {
            Board.BrokersChanged(delta.ChangedBrokers, image.Cluster);
        }

        LeaderAndEpoch leader = _node.Quorum.Leader;
        bool leads = leader.IsLeader(_node.Config.NodeId) && image.Provenance.Epoch == leader.Epoch;
        lock (_lock)
        {
            (BalanceOptions? options, RunHead? head) = (_options, _head);
            if (delta.ChangedConfigs.Contains(ConfigResource.DefaultBroker))
            {
                Read(image, leads);
            }

            if (!_isDisposed && (options ?? _options) is not null)
            {
                bool hasNewOwner = _head is { Owner: not RunHead.Automatic } && _head.Term != head?.Term;
                bool hasNewRegistration = delta.ChangedBrokers.Contains(_node.Config.NodeId);
                UpdateBalancer(leads ? leader.Epoch : null, options != _options || hasNewOwner);
                UpdateReporter(image, leader, options != _options || hasNewRegistration);
            }
        }
    }

    public void Dispose()
    {
        lock (_lock)
        {
            _isDisposed = true;
            Active?.Dispose();
            _reporter?.Dispose();
        }
    }

    private void Read(MetadataImage image, bool leads)
    {
        IReadOnlyDictionary<string, string> configs = image.Configs.Written(ConfigResource.DefaultBroker);
        if (!configs.Keys.Any(BalanceConfigs.IsOwnKey))
        {
            (_options, _head) = (null, null);
            return;
        }

        (BalanceOptions options, RunHead? head) =
            (BalanceOptions.Of(configs.GetValueOrDefault), RunRecord.Of(configs.Keys).Head);
        if (head is { Plan: { Number: > 0, Cause: <= BalanceCause.Heal } plan } && plan != _head?.Plan)
        {
            Board.AddPlan(head);
            if (leads)
            {
                _plans[(int)plan.Cause]++;
                _plannedBytes[(int)plan.Cause] += plan.Bytes;
                var (owner, summary, bytes, rate) = (head.Owner, plan.Summary, plan.Bytes, head.Rate);
                BalanceLogMessages.Planned(_logger, owner, summary, bytes, rate);
                _node.Watching.Events.Add(new(EventKinds.Change, "balancer", "began a plan") { Why = summary });
            }
        }

        (_options, _head) = (options.IsEnabled || configs.Keys.Any(BalanceConfigs.IsRunKey) ? options : null, head);
    }

    /// <param name="epoch">Null if another node is the active controller.</param>
    private void UpdateBalancer(int? epoch, bool isNew)
    {
        if (Active is not null && (_options is null || Active.Epoch != epoch))
        {
            Active.Dispose();
            Active = null;
        }

        if (Active is null && _options is not null && epoch is { } own)
        {
            (Active, isNew) = (new AutoBalancer(_node, Board, own, _logger), true);
        }

        if (isNew)
        {
            Active?.Wake();
        }
    }

    private void UpdateReporter(MetadataImage image, LeaderAndEpoch leader, bool hasChanged)
    {
        bool reports = _options is not null && image.Cluster.IsActive(_node.Config.NodeId)
            && leader.LeaderId is { } controller && image.Cluster.Broker(controller) is null;
        if (!reports || hasChanged || _reportedEpoch != leader.Epoch)
        {
            _reporter?.Dispose();
            (_reporter, _reportedEpoch) = (null, leader.Epoch);
        }

        _reporter ??= reports ? new DirReporter(_node, Math.Min(_options!.IntervalMs, DirReporter.MaxPeriodMs)) : null;
    }
}
