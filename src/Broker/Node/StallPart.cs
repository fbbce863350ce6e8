using KRaftSharp.Broker.ControllerClient;
using KRaftSharp.Broker.Network.Requests;
using KRaftSharp.Broker.Peers;
using KRaftSharp.Broker.Replication;
using KRaftSharp.Broker.Replication.Stalls;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Quorum.Configs;

namespace KRaftSharp.Broker.Node;

/// <summary>Connects a broker's <see cref="DiskMonitor"/> to its replicas, its clients and the other nodes.</summary>
internal sealed class StallPart : IBrokerPart
{
    private const short CheckVersion = 1;
    private static readonly TimeSpan CheckTimeout = TimeSpan.FromSeconds(2);

    private readonly NodeCore _core;
    private readonly BrokerRequests _brokers;
    private readonly ControllerChannel _controller;

    /// <param name="clients">Returns the connections of the broker's listeners.</param>
    public StallPart(NodeCore core, ReplicaManager replicas, Func<OpenPipelines> clients)
    {
        _core = core;
        NodeEnvironment environment = core.Environment;
        _brokers = new BrokerRequests(core.Peers, "write-check", CheckTimeout);
        _controller = core.NewControllerChannel("handover");
        Monitor = new DiskMonitor(new StallServices
        {
            BrokerId = core.Config.NodeId,
            TimeoutMs = core.Config.GetInt(OwnConfigs.DiskStallTimeout),
            Storage = environment.Storage,
            Time = environment.Time,
            Logger = replicas.Logger,
            Conditions = core.Conditions,
            BrokerEpoch = () => replicas.BrokerEpoch,
            Partitions = () => replicas.Partitions,
            TakeSlowDirectories = replicas.Flushes.TakeSlowDirectories,
            Find = replicas.Get,
            Offline = () => replicas.Offline,
            MetadataOf = (topicId, index) => replicas.Image.Topics.Partition(topicId, index),
            QuorumLeader = () => core.Quorum.Leader,
            OnPeerQuorumLeader = leader => core.Controllers.Report(leader),
            Ask = Ask,
            Controller = _controller.Send,
            ReplaceFetcher = replicas.ReplaceFetcher,
            FreeConnections = hasMoved => clients().FindStuck(hasMoved).ForEach(pipeline => Spawn(pipeline.Abort)),
            Spawn = Spawn,
            OnFatalError = environment.OnFatalError,
        });
    }

    public DiskMonitor Monitor { get; }

    public Task StopAsync()
    {
        Monitor.Dispose();
        _controller.Dispose();
        return Task.CompletedTask;
    }

    private void Ask(int broker, WriteCheck question, Action<WriteCheck?> answered) =>
        _brokers.Send<WriteTxnMarkersResponse>(
            broker, new WriteTxnMarkersRequest { UnknownTags = OwnMessages.WriteCheck.ToFields(question.ToData()) },
            CheckVersion, response => answered(
                OwnMessages.WriteCheck.Response.Read(response?.UnknownTags) is { } data ? WriteCheck.Of(data) : null));

    private void Spawn(Action work)
    {
        if (_core.Environment.Offload is { } offload)
        {
            offload(work);
            return;
        }

        // Without other threads, as in the simulator, a timer runs the work, so that it still runs outside the caller.
        ITimer? timer = null;
        timer = _core.Environment.Time.CreateTimer(
            _ =>
            {
                timer?.Dispose();
                work();
            },
            null,
            TimeSpan.Zero,
            Timeout.InfiniteTimeSpan);
    }
}
