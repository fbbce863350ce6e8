using KRaftSharp.Broker.Replication.Partitions;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Scheduling;
using KRaftSharp.Quorum.Metadata;
using static KRaftSharp.Broker.Replication.Stalls.HandoverSender;

namespace KRaftSharp.Broker.Replication.Stalls;

/// <summary>Takes replicas with a <see cref="StepBackCause"/> out of their ISR, if others can take over, and reports
/// those that stay and block writes. Belongs to the strand of the <see cref="DiskMonitor"/>.</summary>
/// <remarks>Say the disk of leader 1 hangs. The disks of brokers 2 and 3 may hang too, and a new leader would then help
/// nobody. So broker 1 first sends them a <see cref="WriteCheck"/>. If only broker 2 can write, the handover to the
/// controller names broker 2 as the successor. A replica with a corrupt log needs no such check. See "A replica that
/// steps back" in docs/internals/broker.md.</remarks>
/// <param name="withdrawn">Receives the handover, and the current leader with its epoch.</param>
internal sealed class Withdrawals(
    StallServices services, Strand strand, StallTable table, HandoverSender sender,
    Action<Handover, int, int> withdrawn)
{
    // Another broker takes up to one tick to answer a WriteCheck, and its answer is used at the following tick.
    private const int ResponseTicks = 2;

    private readonly int _timeoutTicks = Math.Max(StallTable.StalledTicks, services.TimeoutMs / DiskMonitor.TickMs);
    private readonly BlockedWrites _blocked = new(services);
    private readonly HashSet<Partition> _withdrawn = [];
    private readonly HashSet<int> _asked = [];
    private readonly Dictionary<int, (long Tick, HashSet<(Uuid, int)> Writable)> _answers = [];

    public void OnTick()
    {
        _withdrawn.RemoveWhere(static partition => !partition.Fitness.IsHanging);
        List<Unfit> unfit = [.. FindUnfit()];
        if (unfit.Count > 0 || !_blocked.IsEmpty) // an idle node comes here twice a second
        {
            _blocked.OnTick(unfit.Where(BlocksWrites).Select(static one => (one.Replica.Name, one.Cause)));
        }

        unfit.RemoveAll(one => services.TimeoutMs == 0 && one is { Cause.BlocksWrites: true, Replica.Partition: { } });
        if (unfit.Count == 0)
        {
            _answers.Clear();
            return;
        }

        unfit.RemoveAll(one => one.TicksLeft > ResponseTicks || HasLeft(one));
        foreach (IGrouping<int, ReplicaSnapshot> peer in
            from one in unfit
            where one.Cause.BlocksWrites
            from replica in one.Replica.View.Replicas
            where replica != services.BrokerId
            group one.Replica by replica)
        {
            Ask(peer.Key, peer);
        }

        TrySend(unfit.Where(static one => one.TicksLeft <= 0).Select(HandoverOf).OfType<Handover>(), OnDecided);
    }

    /// <summary>Sends the handover of one replica now, without waiting for the next tick. It does nothing for a hanging
    /// or full disk, because those causes need the answers of other brokers first.</summary>
    /// <param name="done">Called once, with true if the replica has left.</param>
    public void WithdrawNow(Partition partition, Action<bool> done)
    {
        if (partition.Fitness.Cause is not { BlocksWrites: false } cause
            || HandoverOf(new(ReplicaSnapshot.Of(partition), cause)) is not { } due
            || !TrySend([due], (handover, result) =>
            {
                OnDecided(handover, result);
                done(result?.ErrorCode == ErrorCode.None);
            }))
        {
            done(false);
        }
    }

    /// <summary>Sends handovers whose successors the caller has chosen, unless a request is in flight.</summary>
    /// <param name="left">Called for each replica that has left.</param>
    public void Send(IEnumerable<Handover> due, Action<Handover> left) => TrySend(due, (handover, result) =>
    {
        OnDecided(handover, result);
        if (result?.ErrorCode == ErrorCode.None)
        {
            left(handover);
        }
    });

    private IEnumerable<Unfit> FindUnfit()
    {
        foreach (Stall stall in table.Stalls)
        {
            yield return new(ReplicaSnapshot.Of(stall.Partition), StepBackCause.Hanging, _timeoutTicks - stall.Ticks);
        }

        foreach (Partition partition in services.Partitions())
        {
            if (partition.Fitness is { IsHanging: false, Cause: { } cause }
                && partition.View.Isr.Contains(services.BrokerId))
            {
                yield return new(ReplicaSnapshot.Of(partition), cause);
            }
        }

        foreach (ReplicaSnapshot replica in
            from one in services.Offline()
            let now = services.MetadataOf(one.Value, one.Key.Partition)
            where IsAwaitedIn(now)
            orderby one.Key
            select ReplicaSnapshot.OfOffline(one.Value, one.Key, now!, services.BrokerId))
        {
            yield return new(replica, StepBackCause.Offline);
        }
    }

    /// <summary>True if the writes to a partition wait for this broker. Without a leader, there are none.</summary>
    private bool IsAwaitedIn(PartitionRegistration? now) =>
        now is { HasLeader: true } && now.Isr.Contains(services.BrokerId);

    private bool HasLeft(Unfit unfit) => unfit.Replica.Partition is { } partition && _withdrawn.Contains(partition);

    // The view of a replica that hangs is outdated, so the metadata says whether it is still in the ISR.
    private bool BlocksWrites(Unfit unfit) => unfit is { Cause.BlocksWrites: true, TicksLeft: <= 0 } && !HasLeft(unfit)
        && IsAwaitedIn(services.MetadataOf(unfit.Replica.TopicId, unfit.Replica.Name.Partition));

    private bool TrySend(IEnumerable<Handover> due, Action<Handover, AlterPartitionResponse.PartitionData?> decided)
    {
        List<Handover> handovers =
            [.. due.OrderByDescending(static handover => handover.Replica.View.IsLeader).Take(MaxPartitions)];
        if (handovers.Count == 0 || !sender.IsReady)
        {
            return false;
        }

        // Once the request is sent, the controller may elect a successor that lacks the records of the hanging write.
        // So a leader whose disk blocks writes stops acknowledging now. A leader that can still write goes on until the
        // controller has agreed, or it would stop whenever the controller is out of reach.
        handovers.FindAll(static one => one is { Replica.View.IsLeader: true, Cause.BlocksWrites: true })
            .ForEach(static one => one.Replica.Partition?.Fitness.ResignedEpoch = one.Replica.View.LeaderEpoch);
        sender.Send(handovers, decided);
        return true;
    }

    private void Ask(int broker, IEnumerable<ReplicaSnapshot> replicas)
    {
        if (_asked.Add(broker))
        {
            WriteCheck question = new(services.QuorumLeader(), [.. replicas.Select(static one => one.Key)]);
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

    /// <summary>Returns null if the others cannot take over.</summary>
    private Handover? HandoverOf(Unfit unfit)
    {
        (ReplicaSnapshot replica, StepBackCause cause, _) = unfit;
        ReplicaView view = replica.View;
        ReplicaFitness? fitness = replica.Partition?.Fitness;
        List<int> successors = cause.BlocksWrites
            ? [.. view.Replicas.Where(broker => CanWrite(broker, replica))]
            : fitness!.Successors(view);
        HandoverData data = new() { Writable = successors, GivesUp = cause == StepBackCause.Renewing };
        bool canLeave = cause.KeepsMinIsr == MinIsrRule.LeftToController
            ? successors.Count > 0
            : fitness!.CanLeave(cause, view, successors);
        return canLeave ? new Handover(replica, data) { Cause = cause } : null;
    }

    private bool CanWrite(int broker, ReplicaSnapshot replica) => _answers.TryGetValue(broker, out var answer)
        && table.Tick - answer.Tick <= ResponseTicks && answer.Writable.Contains(replica.Key);

    private void OnDecided(Handover handover, AlterPartitionResponse.PartitionData? result)
    {
        Partition? partition = handover.Replica.Partition;
        if (result is { ErrorCode: ErrorCode.None, LeaderId: var leaderId, LeaderEpoch: var epoch })
        {
            if (partition is not null)
            {
                _withdrawn.Add(partition);
                partition.Space.ForgetRefusal();
            }

            withdrawn(handover, leaderId, epoch);
            string cause = handover.Cause!.Reason;
            services.Spawn(() =>
                ReplicationLogMessages.Withdrew(services.Logger, handover.Replica.Name, cause, leaderId, epoch));
        }
        else if (partition?.View is { IsLeader: true } view && view.LeaderEpoch == partition.Fitness.ResignedEpoch)
        {
            // The handover was rejected or got no response, so the leader acknowledges writes again. In Kafka too, a
            // leader that cannot reach the controller continues.
            partition.Fitness.ResignedEpoch = -1;
        }
    }

    /// <summary>A replica that should leave the ISR.</summary>
    /// <param name="TicksLeft">The ticks until it may leave.</param>
    private readonly record struct Unfit(ReplicaSnapshot Replica, StepBackCause Cause, long TicksLeft = 0);
}
