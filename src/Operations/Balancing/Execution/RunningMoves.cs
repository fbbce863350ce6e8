using KRaftSharp.Operations.Balancing.Planning;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Scheduling;
using KRaftSharp.Protocol.Topics;
using KRaftSharp.Quorum.Placement;

namespace KRaftSharp.Operations.Balancing.Execution;

/// <summary>Starts the moves of a <see cref="RunRecord"/> as reassignments, and follows each until it ends.</summary>
/// <remarks>A reassignment ends only when its new replicas are in sync, so it can wait for ever. This class cancels a
/// move if one of its target brokers has been fenced for ten seconds, and warns of a move whose lag has not fallen for
/// 20 seconds.</remarks>
internal sealed class RunningMoves(RunServices services, RunRecord record)
{
    /// <summary>The time for which a target broker may be fenced before its move is cancelled, so that a quick restart
    /// does not end the move.</summary>
    private const long FencePatienceMs = 10_000;

    /// <summary>The time that a broker's metadata may take to show the end of a move.</summary>
    private const long MetadataPatienceMs = 5000;

    /// <summary>The time without progress after which a move counts as stalled. It is longer than the windows of a
    /// throttle, within which copying comes in bursts.</summary>
    private const long StallMs = 20_000;

    private readonly Dictionary<PlannedMove, Watch> _watches = new(ReferenceEqualityComparer.Instance);

    /// <summary>The partitions whose move was rejected, or cancelled by another client. The run leaves them alone.
    /// </summary>
    public HashSet<TopicPartition> Skipped { get; } = [];

    /// <summary>The number of moves that have reached their target.</summary>
    public int Finished { get; private set; }

    /// <summary>The number of moves that have ended otherwise. Each makes the plan outdated.</summary>
    public int Dropped { get; private set; }

    /// <summary>The bytes that the running moves have copied.</summary>
    public long CopiedBytes { get; private set; }

    public IReadOnlyCollection<string> Topics =>
        [.. record.Moves.Values.Select(move => move.Partition.Topic).Distinct()];

    private long NowMs => services.Time.MonotonicMs();

    /// <summary>Sends moves that are stored and throttled.</summary>
    public async Task StartAsync(List<PlannedMove> moves)
    {
        var errors = await services.Cluster.ReassignAsync(moves, move => move.Replicas);
        foreach (PlannedMove move in moves)
        {
            WatchOf(move).IsStarted = true;
            if (errors.GetValueOrDefault(move.Partition) is { } error)
            {
                Drop(move, error.Code == ErrorCode.UnknownTopicOrPartition ? null : $"was rejected: {error.Message}");
            }
        }
    }

    /// <summary>Removes the moves that have ended, and cancels those that a dead broker keeps from ending.</summary>
    public async Task ObserveAsync(ClusterState state)
    {
        List<PlannedMove> blocked = [];
        foreach (PlannedMove move in record.Moves.Values.ToList())
        {
            Watch watch = WatchOf(move);
            bool isOwn = record.Owns(move.Partition, state);
            watch.IsStarted |= isOwn;
            watch.MissedMs = isOwn ? null : watch.MissedMs ?? NowMs;
            if (!state.Partitions.TryGetValue(move.Partition, out PartitionState? partition))
            {
                Drop(move, null);
            }
            else if (isOwn)
            {
                watch.LiveMs = state.Reassignments[move.Partition].Target.All(state.IsLive) ? NowMs : watch.LiveMs;
                blocked.AddRange(NowMs - watch.LiveMs >= FencePatienceMs ? [move] : []);
            }
            else if (partition.Replicas.SequenceEqual(move.Replicas) && !state.Reassignments.ContainsKey(partition.Id))
            {
                Finished++;
                Remove(move);
            }
            else if (NowMs - watch.MissedMs >= MetadataPatienceMs)
            {
                Drop(move, watch.IsStarted ? "was cancelled or changed by another client" : null);
            }
        }

        foreach (PlannedMove move in await CancelAsync(blocked, state))
        {
            services.Warn($"the move of {move.Partition} is cancelled, because one of its brokers is fenced");
        }
    }

    /// <summary>Cancels all moves, except those whose partition would be less safe without its new replicas.</summary>
    public async Task CancelAllAsync(ClusterState state)
    {
        record.Moves.Values.Where(move => !record.Owns(move.Partition, state)).ToList().ForEach(Remove);
        await CancelAsync([.. record.Moves.Values], state);
    }

    /// <summary>Measures the moves, and warns of each that is stalled. The moves of a broker share its throttle, so a
    /// move counts as stalled only if no move of its brokers makes progress.</summary>
    public void Measure(ClusterState state, IReadOnlyDictionary<int, BrokerDisks> disks, long rate)
    {
        CopiedBytes = 0;
        HashSet<int> copying = [];
        foreach (PlannedMove move in record.Moves.Values)
        {
            (Watch watch, MoveProgress progress) = (WatchOf(move), MoveProgress.Of(move, disks));
            CopiedBytes += progress.CopiedBytes;
            if (progress.LagBytes < watch.MinLagBytes)
            {
                // The first measurement has nothing to be compared with, so it proves no progress. A move that an
                // earlier owner of the run has stored as stalled stays stalled until the lag really falls.
                if (watch.MinLagBytes != long.MaxValue)
                {
                    record.StalledMoves.Remove(move.Partition);
                }

                (watch.MinLagBytes, watch.FallMs) = (progress.LagBytes, NowMs);
            }

            copying.UnionWith(NowMs - watch.FallMs < StallMs ? MoveQueue.BrokersOf(move, state) : []);
        }

        foreach (PlannedMove move in record.Moves.Values)
        {
            if (move.Adding.Count > 0 && !MoveQueue.BrokersOf(move, state).Any(copying.Contains)
                && record.StalledMoves.Add(move.Partition))
            {
                services.Warn($"the move of {move.Partition} is stalled: its lag of "
                    + $"{Amounts.Bytes(MoveProgress.Of(move, disks).LagBytes)} does not fall. The throttle of "
                    + $"{Amounts.Bytes(rate)}/s may be below the partition's write rate: raise it");
            }
        }
    }

    /// <summary>True if a cancellation needs no election outside the ISR, and leaves no lone replica in it.</summary>
    private static bool CanCancel(PartitionState partition, MoveState move)
    {
        int inSync = partition.Isr.Except(move.Adding).Count();
        return partition.Leader >= 0 && inSync >= Math.Min(partition.Isr.Count, Math.Min(2, move.Target.Count));
    }

    private async Task<List<PlannedMove>> CancelAsync(List<PlannedMove> moves, ClusterState state)
    {
        moves = moves.FindAll(move => state.Partitions.TryGetValue(move.Partition, out PartitionState? partition)
            && CanCancel(partition, state.Reassignments[move.Partition]));
        var errors = await services.Cluster.ReassignAsync(moves, _ => null);
        moves.FindAll(move => errors.GetValueOrDefault(move.Partition)?.Code
            is null or ErrorCode.NoReassignmentInProgress or ErrorCode.UnknownTopicOrPartition)
            .ForEach(move => Drop(move, null));
        moves.RemoveAll(move => errors.ContainsKey(move.Partition));

        // A cancellation leaves the old replicas in another order, and so with another preferred leader. A second
        // reassignment, which copies nothing, restores the order.
        await services.Cluster.ReassignAsync(
            moves.FindAll(move => state.Reassignments[move.Partition] is var running
                && running.Replicas.Except(running.Adding).ToHashSet().SetEquals(move.Current)),
            move => move.Current);
        return moves;
    }

    /// <param name="failure">The end of the warning for the user. If it is not null, the run does not move this
    /// partition again.</param>
    private void Drop(PlannedMove move, string? failure)
    {
        Dropped++;
        Remove(move);
        if (failure is not null)
        {
            Skipped.Add(move.Partition);
            services.Warn($"the move of {move.Partition} {failure}");
        }
    }

    private void Remove(PlannedMove move)
    {
        record.Moves.Remove(move.Partition);
        record.StalledMoves.Remove(move.Partition);
        _watches.Remove(move);
    }

    private Watch WatchOf(PlannedMove move) =>
        _watches.TryGetValue(move, out Watch? watch) ? watch : _watches[move] = new Watch(NowMs);

    private sealed class Watch(long startMs)
    {
        public bool IsStarted { get; set; }

        /// <summary>The first time at which the controller did not list the move; null while it does.</summary>
        public long? MissedMs { get; set; }

        /// <summary>The last time at which all brokers of its target were live.</summary>
        public long LiveMs { get; set; } = startMs;

        /// <summary>The last time at which its lag was lower than ever.</summary>
        public long FallMs { get; set; } = startMs;

        public long MinLagBytes { get; set; } = long.MaxValue;
    }
}
