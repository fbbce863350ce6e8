using KRaftSharp.Operations.Balancing.Planning;
using KRaftSharp.Quorum.Placement;

namespace KRaftSharp.Operations.Balancing.Execution;

/// <summary>The moves of a balancer's plan that have not started yet.</summary>
/// <remarks>If all started at once, a disk could receive all its new replicas before any old one has left, and a stop
/// would have much to cancel. So at most three moves run for each broker, and a move starts only while its target has
/// room for it.</remarks>
internal sealed class MoveQueue
{
    public const int MaxMovesPerBroker = 3;

    private const int Ordinary = int.MaxValue - 1;
    private const int OnlyLeader = int.MaxValue;

    private readonly List<Entry> _pending = [];

    public int Count => _pending.Count;

    public long Bytes => _pending.Sum(one => one.Move.CopiedBytes);

    /// <summary>The brokers that get replicas.</summary>
    public IEnumerable<int> Targets => _pending.SelectMany(one => one.Move.Adding);

    /// <summary>Replaces the moves. Those of partitions with an offline replica come first, and among them those with
    /// the fewest in-sync replicas. Moves that only change the leader come last.</summary>
    public void Fill(BalancePlan plan, ClusterState state)
    {
        _pending.Clear();
        _pending.AddRange(plan.Moves.Select(move => new Entry(move, UrgencyOf(move), BrokersOf(move, state)))
            .OrderBy(one => one.Urgency));

        int UrgencyOf(PlannedMove move) => state.Partitions[move.Partition] switch
        {
            _ when move.Adding.Count == 0 => OnlyLeader,
            { Offline.Count: > 0, Isr.Count: var inSync } => inSync,
            _ => Ordinary,
        };
    }

    /// <summary>Returns the live brokers that send, get or lose a replica.</summary>
    public static int[] BrokersOf(PlannedMove move, ClusterState state)
    {
        int leader = state.Partitions.GetValueOrDefault(move.Partition)?.Leader ?? -1;
        return move.Adding.Count == 0
            ? []
            : [.. move.Current.Except(move.Replicas).Append(leader).Where(state.IsLive).Union(move.Adding)];
    }

    public void Clear() => _pending.Clear();

    /// <summary>Removes and returns the moves that can start now. No move starts while a more urgent one has to
    /// wait.</summary>
    /// <param name="roomOf">Returns the bytes that fit on a broker now.</param>
    public List<PlannedMove> Take(IEnumerable<PlannedMove> running, ClusterState state, Func<int, double> roomOf)
    {
        Dictionary<int, int> busy = [];
        Dictionary<int, long> incoming = [];
        foreach (PlannedMove move in running.Where(move => move.Adding.Count > 0))
        {
            Use(move, BrokersOf(move, state));
        }

        List<PlannedMove> taken = [];
        int maxUrgency = int.MaxValue;
        _pending.RemoveAll(one =>
        {
            bool starts = one.Urgency <= maxUrgency && taken.Count < ClusterChanges.MaxPartitions
                && one.Brokers.All(id => busy.GetValueOrDefault(id) < MaxMovesPerBroker)
                && one.Move.Adding.All(id => incoming.GetValueOrDefault(id) + one.Move.SizeBytes <= roomOf(id));
            if (starts)
            {
                taken.Add(one.Move);
                Use(one.Move, one.Brokers);
            }

            maxUrgency = starts ? maxUrgency : Math.Min(maxUrgency, one.Urgency);
            return starts;
        });
        return taken;

        void Use(PlannedMove move, int[] brokers)
        {
            foreach (int id in brokers)
            {
                busy[id] = busy.GetValueOrDefault(id) + 1;
                incoming[id] = incoming.GetValueOrDefault(id) + (move.Adding.Contains(id) ? move.SizeBytes : 0);
            }
        }
    }

    private sealed record Entry(PlannedMove Move, int Urgency, int[] Brokers);
}
