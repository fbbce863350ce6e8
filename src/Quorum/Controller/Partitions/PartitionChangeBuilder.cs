using KRaftSharp.Protocol.Messages;
using KRaftSharp.Quorum.Controller.State;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Quorum.Raft;

namespace KRaftSharp.Quorum.Controller.Partitions;

/// <summary>Computes a partition change: leader, ISR, eligible leader replicas (ELR), recovery state and the completion
/// of a reassignment.</summary>
/// <remarks>
/// <para>The caller sets the wanted ISR or replicas, and <see cref="Build"/> derives the rest. A replica can lead if
/// <c>mayLead</c> is true for it, and it is in the ISR, or in the ELR while the ISR is empty. A preferred election
/// takes the partition's first replica if that can lead. In all other cases the current leader stays if it can, and
/// otherwise the first replica that can lead takes over.</para>
/// <para>If none can, <see cref="RecoveryCase"/> decides from the brokers' reports of their logs, with two exceptions.
/// A partition's only replica needs no report. And if ISR and ELR are empty and some broker is of a kind that sends no
/// reports, the last leader is elected once it is back, as in Kafka.</para>
/// <para>With ELR (KIP-966), a replica stays eligible if it leaves the ISR and the ISR is then below
/// min.insync.replicas. Say that minimum is 2, and the ISR shrinks from 1, 2 to 1. The high watermark cannot advance in
/// that state, so replica 2 keeps all acknowledged records, and can take over if broker 1 fails. Without ELR, the last
/// member stays in the ISR unless it may have lost records.</para>
/// <para>The leader epoch increases when the leader changes or a replica is removed. Before metadata version 3.6-IV0 it
/// also increases when the ISR shrinks.</para>
/// </remarks>
internal sealed class PartitionChangeBuilder(
    PartitionContext context, int partitionId, PartitionRegistration partition, Func<int, bool> mayLead)
{
    private List<int> _isr = [];
    private List<int> _elr = [];
    private List<int> _replicas = [];
    private List<int> _removing = [];
    private List<int> _adding = [];

    public Election Election { get; init; } = context.AllowsUnclean ? Election.Unclean : Election.Online;

    /// <summary>The requested ISR. The default is the current ISR.</summary>
    public IReadOnlyList<int> TargetIsr { get; init; } = partition.Isr;

    public IReadOnlyList<int> TargetReplicas { get; init; } = partition.Replicas;

    public IReadOnlyList<int> TargetRemoving { get; init; } = partition.RemovingReplicas;

    public IReadOnlyList<int> TargetAdding { get; init; } = partition.AddingReplicas;

    public LeaderRecoveryState TargetRecoveryState { get; init; } = partition.LeaderRecoveryState;

    /// <summary>A broker that may have lost records and must leave the ELR.</summary>
    public int? UncleanShutdown { get; init; }

    /// <summary>A broker whose replica starts again with an empty log, because its directory is gone or it has given up
    /// a damaged copy. The controller forgets that this replica was once in sync.</summary>
    public int? Replaced { get; init; }

    /// <summary>True if the leader is about to acknowledge records that only the ISR has, although that is below the
    /// minimum. The other replicas then stop being eligible, and stop being members for an unclean recovery.</summary>
    public bool EndsEligibility { get; init; }

    private int MinIsr => IsrRules.MinIsr(context.MinIsr, _replicas.Count, _adding.Count);

    /// <summary>Returns the change record, or null if nothing changes.</summary>
    public VersionedRecord? Build()
    {
        PartitionChangeRecord record = new() { TopicId = context.TopicId, PartitionId = partitionId };
        context.Reports.BeforeChange(context.TopicId, partitionId, partition, Replaced);
        CompleteReassignment();
        _elr = TargetElr();
        LeaderChoice choice = Elect(record);
        bool isUnclean = choice != LeaderChoice.Clean;

        // A record that names a leader raises the leader epoch, even if it is the same leader.
        if (record.Leader == PartitionRegistration.NoLeaderChange && partition.Replicas.Except(_replicas).Any())
        {
            record.Leader = partition.Leader;
        }

        if (isUnclean || !context.HasElr)
        {
            _elr = [];
        }

        if (!_elr.SequenceEqual(partition.Elr))
        {
            record.EligibleLeaderReplicas = _elr;
        }

        if ((_isr.Count > 0 || context.HasElr || DropsLastMember()) && !_isr.SequenceEqual(partition.Isr))
        {
            record.Isr = _isr;
        }

        if (context.Version.IsLeaderEpochBumpRequiredOnIsrShrink
            && record.Leader == PartitionRegistration.NoLeaderChange
            && record.Isr is not null && partition.Isr.Except(record.Isr).Any())
        {
            record.Leader = partition.Leader;
        }

        List<int> lastKnown = LastKnownElr(record, choice);
        if (!lastKnown.SequenceEqual(partition.LastKnownElr))
        {
            record.LastKnownElr = lastKnown;
        }

        SetAssignment(record);
        LeaderRecoveryState recovery = isUnclean ? LeaderRecoveryState.Recovering : TargetRecoveryState;
        if (recovery != partition.LeaderRecoveryState)
        {
            record.LeaderRecoveryState = (sbyte)recovery;
        }

        return IsNoOp(record) ? null : new VersionedRecord(record, context.Version.PartitionChangeRecordVersion);
    }

    private static bool IsNoOp(PartitionChangeRecord record) =>
        record.Leader == PartitionRegistration.NoLeaderChange && record.Isr is null
        && record.EligibleLeaderReplicas is null && record.LastKnownElr is null && record.Replicas is null
        && record.RemovingReplicas is null && record.AddingReplicas is null && record.LeaderRecoveryState < 0
        && record.Directories is null;

    /// <summary>Completes a reassignment once its new replicas are in the ISR (KIP-455). A reassignment that lowers the
    /// replication factor also waits until all replicas that stay are in the ISR, because it would otherwise shrink the
    /// ISR too far (KAFKA-19975).</summary>
    private void CompleteReassignment()
    {
        (_isr, _replicas) = ([.. TargetIsr], [.. TargetReplicas]);
        (_removing, _adding) = ([.. TargetRemoving], [.. TargetAdding]);
        if (_removing.Count == 0 && _adding.Count == 0)
        {
            return;
        }

        List<int> isr = [.. _isr.Except(_removing)];
        List<int> replicas = [.. _replicas.Except(_removing)];
        List<int> awaited = _adding.Count < _removing.Count ? replicas : _adding;
        if (isr.Count > 0 && replicas.Count > 0 && awaited.TrueForAll(isr.Contains))
        {
            (_isr, _replicas, _removing, _adding) = (isr, replicas, [], []);
        }
    }

    private List<int> TargetElr() => !context.HasElr || _isr.Count >= MinIsr || EndsEligibility
        ? []
        :
        [
            .. partition.Elr.Union(partition.Isr)
                .Where(replica => !_isr.Contains(replica) && _replicas.Contains(replica) && replica != UncleanShutdown)
                .Order(),
        ];

    /// <summary>True if the ISR may become empty although the cluster has no ELR.</summary>
    /// <remarks>Without ELR, the last member normally stays in the ISR, and leads again when it returns. That is wrong
    /// if it is no replica any more, or if it may have lost records which another replica still has.</remarks>
    private bool DropsLastMember()
    {
        if (!partition.Isr.Any(_replicas.Contains))
        {
            return true;
        }

        return _replicas.Count > 1 && UncleanShutdown is { } member && partition.Isr.Contains(member)
            && (member == Replaced || context.Reports.AreSentByAll(_replicas));
    }

    private LeaderChoice Elect(PartitionChangeRecord record)
    {
        (int leader, LeaderChoice choice) = Choose();
        if (leader == partition.Leader)
        {
            return LeaderChoice.Clean;
        }

        record.Leader = leader;
        if (choice != LeaderChoice.Clean || _elr.Contains(leader))
        {
            _isr = [leader];
            _elr.Remove(leader);
        }

        return choice;
    }

    private (int Leader, LeaderChoice Choice) Choose()
    {
        if (Election == Election.Preferred && IsValidLeader(_replicas[0]))
        {
            return (_replicas[0], LeaderChoice.Clean);
        }

        if (IsValidLeader(partition.Leader))
        {
            return (partition.Leader, LeaderChoice.Clean);
        }

        foreach (int replica in _replicas)
        {
            if (IsValidLeader(replica))
            {
                return (replica, LeaderChoice.Clean);
            }
        }

        return ChooseUnclean();
    }

    private (int Leader, LeaderChoice Choice) ChooseUnclean()
    {
        if (_replicas is [var only])
        {
            if (!mayLead(only))
            {
                return (PartitionRegistration.NoLeader, LeaderChoice.Clean);
            }

            if (AreReplaced([only]))
            {
                context.Emptied(partitionId, only);
            }

            return (only, LeaderChoice.Recovered);
        }

        // This is Kafka's rule. If some brokers cannot report their logs, the last leader is the best guess.
        if (_isr.Count == 0 && _elr.Count == 0 && partition.LastKnownElr is [var last, ..] && last != Replaced
            && _replicas.Contains(last) && mayLead(last) && !context.Reports.AreSentByAll(_replicas))
        {
            return (last, LeaderChoice.Lossy);
        }

        PartitionRegistration target = partition with
        {
            Replicas = [.. _replicas],
            LastKnownElr = [.. partition.LastKnownElr.Where(member => member != Replaced)],
        };
        RecoveryCase found = context.Reports.CaseOf(context.TopicId, partitionId, target, mayLead);
        if (!found.Permits(Election) || found.Best == PartitionRegistration.NoLeader)
        {
            return (PartitionRegistration.NoLeader, LeaderChoice.Clean);
        }

        if (AreReplaced(found.Logs.Select(log => log.BrokerId))
            && found.Logs.Exists(log => log.BrokerId == found.Best && log.EndOffset == 0))
        {
            context.Emptied(partitionId, found.Best);
        }
        else
        {
            // A replica stops being a member when it gets a new disk. If no member is left, even the best of all logs
            // can lack records that were acknowledged while its replica was out of sync.
            context.Recovered(partitionId, found, !found.IsComplete || (context.HasElr && found.Members.Count == 0));
        }

        return (found.Best, found.IsComplete ? LeaderChoice.Recovered : LeaderChoice.Lossy);
    }

    /// <summary>True if the records are gone with the disks of these replicas.</summary>
    /// <remarks>With ELR, the metadata keeps each replica that was in sync until it gets a new directory. So if none is
    /// left, a controller knows of the loss even if its predecessor has seen the new directories.</remarks>
    private bool AreReplaced(IEnumerable<int> ids) => context.Reports.AreReplaced(context.TopicId, partitionId, ids)
        || (context.HasElr && partition.Isr.Concat(partition.Elr).Concat(partition.LastKnownElr).All(
            member => member == Replaced));

    private bool IsValidLeader(int replica) =>
        (_isr.Contains(replica) || (_isr.Count == 0 && _elr.Contains(replica))) && mayLead(replica);

    /// <summary>Returns the replicas that were in sync when the high watermark last moved, and are no longer eligible
    /// (KIP-966). If the partition has no leader, its last leader comes first. Kafka keeps only that last leader, but
    /// <see cref="LogRanking"/> needs them all.</summary>
    private List<int> LastKnownElr(PartitionChangeRecord record, LeaderChoice choice)
    {
        if (!context.HasElr || _isr.Count >= MinIsr || EndsEligibility || choice == LeaderChoice.Lossy)
        {
            return [];
        }

        bool hasLeader = record.Leader == PartitionRegistration.NoLeaderChange
            ? partition.HasLeader
            : record.Leader != PartitionRegistration.NoLeader;
        List<int> known = hasLeader ? [] : LastLeader();
        if (_replicas.Count > 1 && context.Reports.AreSentByAll(_replicas))
        {
            known.AddRange(partition.LastKnownElr.Union(partition.Isr).Union(partition.Elr)
                .Except([.. known, .. _isr, .. _elr]));
        }

        return known.FindAll(replica => replica != Replaced && _replicas.Contains(replica));
    }

    private List<int> LastLeader() => partition switch
    {
        { HasLeader: true } => [partition.Leader],
        { LastKnownElr: [var last, ..] } => [last],
        { Isr: [.., var last] } => [last],
        _ => [],
    };

    private void SetAssignment(PartitionChangeRecord record)
    {
        bool isMoved = !_replicas.SequenceEqual(partition.Replicas);
        if (isMoved)
        {
            record.Replicas = _replicas;
        }

        if (isMoved && context.Version.IsDirectoryAssignmentSupported)
        {
            record.Directories =
            [
                .. _replicas.Select(replica => partition.Replicas.Contains(replica)
                    ? partition.DirectoryOf(replica)
                    : context.DefaultDirectory(replica)),
            ];
        }

        if (!_removing.SequenceEqual(partition.RemovingReplicas))
        {
            record.RemovingReplicas = _removing;
        }

        if (!_adding.SequenceEqual(partition.AddingReplicas))
        {
            record.AddingReplicas = _adding;
        }
    }
}
