using KRaftSharp.Broker.Replication.Partitions;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Scheduling;
using static KRaftSharp.Broker.Replication.Stalls.HandoverSender;

namespace KRaftSharp.Broker.Replication.Stalls;

/// <summary>Takes replicas that hang or have no room out of their ISR, if other replicas show that they can write.
/// Belongs to the monitor's strand.</summary>
/// <param name="withdrawn">Receives the replica, whether it led, and the current leader with its epoch.</param>
internal sealed class Withdrawals(
    StallServices services, Strand strand, StallTable table, HandoverSender sender,
    Action<Partition, bool, int, int> withdrawn)
{
    // An answer takes up to a tick, and is used at the next.
    private const int ResponseTicks = 2;

    private readonly int _timeoutTicks = Math.Max(StallTable.StalledTicks, services.TimeoutMs / DiskMonitor.TickMs);
    private readonly HashSet<Partition> _withdrawn = [];
    private readonly HashSet<int> _asked = [];
    private readonly Dictionary<int, (long Tick, HashSet<(Uuid, int)> Writable)> _answers = [];

    public void OnTick()
    {
        _withdrawn.RemoveWhere(static partition => !partition.IsStalled);
        List<Stall> stalls = services.TimeoutMs == 0 ? [] : [.. table.Stalls, .. WithoutRoom()];
        if (stalls.Count == 0)
        {
            _answers.Clear();
            return;
        }

        List<Stall> due = stalls.FindAll(
            stall => stall.Ticks >= _timeoutTicks - ResponseTicks && !_withdrawn.Contains(stall.Partition));
        foreach (IGrouping<int, Partition> peer in
            from stall in due
            from replica in stall.Partition.View.Replicas
            where replica != services.BrokerId
            group stall.Partition by replica)
        {
            Ask(peer.Key, peer);
        }

        List<Handover> handovers =
        [
            .. due.Where(stall => stall.Ticks >= _timeoutTicks).Select(stall => HandoverOf(stall.Partition))
                .Where(Helps)
                .OrderByDescending(static handover => handover.View.IsLeader).Take(MaxPartitions),
        ];
        if (handovers.Count > 0 && sender.IsReady)
        {
            // From here on, the controller may elect a successor that lacks what the hanging write brings.
            handovers.FindAll(static one => one.View.IsLeader)
                .ForEach(static one => one.Partition.ResignedEpoch = one.View.LeaderEpoch);
            sender.Send(handovers, OnDecided);
        }
    }

    private static (Uuid, int) KeyOf(Partition partition) => (partition.TopicId, partition.TopicPartition.Partition);

    /// <summary>Returns true if others can take over. A full replica still serves reads and counts towards
    /// min.insync.replicas, so it leaves only if acks=all is possible without it.</summary>
    private bool Helps(Handover handover) => handover.Partition is { IsStalled: false, Space.IsLow: true }
        ? handover.Data.Writable.Count(handover.View.Isr.Contains) >= services.MinIsrOf(handover.Partition)
        : handover.Data.Writable.Count > 0;

    // They are due at once, because waiting makes no room.
    private IEnumerable<Stall> WithoutRoom() => services.Partitions()
        .Where(one => one.Space.IsBlocking && !one.IsStalled && one.View.Isr.Contains(services.BrokerId))
        .Select(one => new Stall(one, _timeoutTicks, OwnTicks: 0));

    private void Ask(int broker, IEnumerable<Partition> partitions)
    {
        if (_asked.Add(broker))
        {
            WriteCheck question = new(services.QuorumLeader(), [.. partitions.Select(KeyOf)]);
            services.Ask(broker, question, answer => strand.Post(() =>
            {
                _asked.Remove(broker);
                _answers[broker] = (table.Tick, [.. answer?.Replicas ?? []]);
                if (answer is not null)
                {
                    services.OnPeerQuorumLeader(answer.Controller);
                }
            }));
        }
    }

    private Handover HandoverOf(Partition partition)
    {
        ReplicaView view = partition.View;
        List<int> writable =
        [
            .. view.Replicas.Where(replica => _answers.TryGetValue(replica, out var answer)
                && table.Tick - answer.Tick <= ResponseTicks && answer.Writable.Contains(KeyOf(partition))),
        ];
        return new Handover(partition, view, new HandoverData { Writable = writable });
    }

    private void OnDecided(Handover handover, AlterPartitionResponse.PartitionData? result)
    {
        Partition partition = handover.Partition;
        if (result is { ErrorCode: ErrorCode.None, LeaderId: var leaderId, LeaderEpoch: var epoch })
        {
            _withdrawn.Add(partition);
            partition.Space.ForgetRefusal();
            withdrawn(partition, handover.View.IsLeader, leaderId, epoch);
            string cause = partition.Space.IsLow ? "its disk is full" : "its writes hang";
            services.Spawn(() =>
                ReplicationLogMessages.Withdrew(services.Logger, partition.TopicPartition, cause, leaderId, epoch));
        }
        else if (partition.View is { IsLeader: true, LeaderEpoch: var current } && current == partition.ResignedEpoch)
        {
            // Also without a result: a leader that cannot reach the controller continues, as in Kafka.
            partition.ResignedEpoch = -1;
        }
    }
}
