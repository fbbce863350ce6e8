using System.Runtime.ExceptionServices;
using KRaftSharp.Broker.Replication.Stalls;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Quorum.Raft;

namespace KRaftSharp.Tests.Unit.Broker.Replication.Stalls;

/// <summary>A <see cref="LoneBroker"/> with a disk monitor, whose stall timeout is 5 s.</summary>
internal sealed class MonitoredBroker : IDisposable
{
    public const int TimeoutMs = 5000;

    public MonitoredBroker() => Monitor = new DiskMonitor(new StallServices
    {
        BrokerId = 1,
        TimeoutMs = TimeoutMs,
        Storage = Broker.Disk,
        Time = new LateTimers(Broker.Time),
        Logger = Broker.Logger,
        Conditions = Broker.Conditions,
        BrokerEpoch = () => Broker.Epoch,
        Partitions = () => Broker.Replicas.Partitions,
        TakeSlowDirectories = Broker.Replicas.Flushes.TakeSlowDirectories,
        Find = Broker.Replicas.Get,
        Offline = () => Broker.Replicas.Offline,
        MetadataOf = (topicId, index) => Broker.Image.Topics.Partition(topicId, index),
        QuorumLeader = static () => new LeaderAndEpoch(0, 1),
        OnPeerQuorumLeader = PeerControllers.Add,
        Ask = Ask,
        Controller = Broker.Peers.SendToController,
        ReplaceFetcher = Broker.Replicas.ReplaceFetcher,
        FreeConnections = Freed.Add,
        Spawn = Spawn,
        OnFatalError = ExceptionDispatchInfo.Throw,
    });

    /// <summary>The controller that broker 2 names in its answers.</summary>
    public static LeaderAndEpoch PeerController { get; } = new(4, 9);

    public LoneBroker Broker { get; } = new();

    public DiskMonitor Monitor { get; }

    /// <summary>False if broker 2 answers that it can write nothing.</summary>
    public bool CanPeerWrite { get; set; } = true;

    /// <summary>False if broker 2 takes a question about a slow disk for an ordinary one.</summary>
    public bool DoesPeerCompare { get; set; }

    /// <summary>True if the work on other threads never ends, so that test writes hang.</summary>
    public bool DropsSpawned { get; set; }

    public List<LeaderAndEpoch> PeerControllers { get; } = [];

    /// <summary>The arguments of all calls that close stuck connections.</summary>
    public List<bool> Freed { get; } = [];

    public List<SentRequest<AlterPartitionRequest>> Handovers => Broker.Peers.Open<AlterPartitionRequest>()
        .FindAll(static sent => sent.Request.Topics[0].Partitions[0].UnknownTags is not null);

    public void Advance(int ms) => Broker.Time.Advance(ms);

    /// <summary>Blocks the strand of partition 0, lets time pass, and runs an action before the strand goes on.
    /// </summary>
    public void Hang(int ms, Action? then = null) => Broker.WhileBusy(() =>
    {
        Advance(ms);
        then?.Invoke();
    });

    /// <summary>Responds to the handover in flight with the leader and the epoch that the controller chose.</summary>
    public void Decide(int leaderId, int leaderEpoch, ErrorCode error = ErrorCode.None) => Handovers.Single().Respond(
        new AlterPartitionResponse
        {
            Topics =
            [
                new()
                {
                    TopicId = Broker.TopicId,
                    Partitions = [new() { ErrorCode = error, LeaderId = leaderId, LeaderEpoch = leaderEpoch }],
                },
            ],
        });

    public void Dispose() => Monitor.Dispose();

    private void Ask(int broker, WriteCheck question, Action<WriteCheck?> answered) =>
        answered(new WriteCheck(PeerController, CanPeerWrite ? question.Replicas : [])
        {
            Slow = DoesPeerCompare ? question.Slow : null,
        });

    private void Spawn(Action work)
    {
        if (!DropsSpawned)
        {
            work();
        }
    }
}
