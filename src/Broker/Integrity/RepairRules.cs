using KRaftSharp.Broker.Integrity.Comparing;
using KRaftSharp.Broker.Replication.Partitions;
using KRaftSharp.Log;
using static KRaftSharp.Broker.Integrity.RepairStep;

namespace KRaftSharp.Broker.Integrity;

/// <summary>Decides the next step for a damaged replica. It uses no clock, file or network.</summary>
/// <remarks>A repair must never make a log worse. For example, a segment is corrupt, and the disk has no room to
/// rewrite it. The replica may then give up its copy, but only after the others have read theirs and found them equal.
/// See "Repair" in docs/internals/log.md.</remarks>
internal static class RepairRules
{
    public static RepairStep Next(RepairCase replica)
    {
        ReplicaView view = replica.View;
        if (replica.Damage.FirstOrDefault(static range => range.IsOfSegment) is { } damage)
        {
            return replica.Rewritten is null ? new Rewrite() : AfterRewrite(replica, damage);
        }

        if (replica.Find(DamageKind.Differs) is { } difference)
        {
            return replica switch
            {
                { AcceptsLoss: true, View: { IsLeader: true } or { Replicas.Count: 1 } } => new Clear(),
                { Compared: { } compared } => AfterComparison(replica, difference, compared),
                _ => new Compare([.. view.Isr.Append(replica.BrokerId).Distinct()]),
            };
        }

        RepairObstacle? loss = view.IsLeader && replica.Find(DamageKind.LostEnd) is not null
            ? new("no replica can send the end of the leader's log again", IsLoss: true)
            : null;
        return new Fetch(loss, LeavesIsrFirst: replica.HasJoinedTooEarly);
    }

    private static RepairStep AfterRewrite(RepairCase replica, DamagedRange damage)
    {
        if (replica.Rewritten is not { Obstacle: not null, MayPass: false } || replica.AcceptsLoss)
        {
            return new Wait();
        }

        // If the lost records are the oldest ones, move the log start past them. Clients already have a rule for
        // records below the start, auto.offset.reset. Only a leader does this, and its followers take over its start.
        long lostEnd = (replica.State.Unavailable ?? []).Aggregate(
            replica.LogStartOffset, static (end, lost) => lost.First <= end ? Math.Max(end, lost.End) : end);
        long start = Math.Min(lostEnd, replica.RemovedStartEnd);
        if (start > replica.LogStartOffset && replica.View is { IsLeader: true } or { Replicas.Count: 1 })
        {
            return new MoveStart(start);
        }

        // The rewrite has failed. Copy the log again only after a second failure, because one can be chance, and a new
        // copy costs far more.
        int[] others = [.. replica.View.Isr.Where(id => id != replica.BrokerId)];
        return replica.Compared switch
        {
            _ when replica.State.Obstacle is null || others.Length == 0 || !replica.HasRoom => new Wait(),
            null => new Compare(others),
            var proof when proof.Sums.ContainsKey(others[0]) && proof.Agreeing(others[0]).Count == others.Length =>
                CopyFrom(damage.FirstOffset, proof, others, "no rewrite could repair them"),
            _ => new Wait(),
        };
    }

    private static RepairStep AfterComparison(RepairCase replica, DamagedRange difference, ComparisonResult all)
    {
        if (all.Sums.Count < 2 || !all.Sums.ContainsKey(replica.BrokerId))
        {
            return all.Refusals.FirstOrDefault() switch
            {
                _ when all.IsBehind => new Fetch(),
                (int broker, { } refused) => Undecided($"broker {broker} cannot be compared: {refused.Refusal}"),
                _ => Undecided("no other replica is in sync"),
            };
        }

        return all.DifferenceOf(replica.BrokerId) switch
        {
            (long first, long end) => Judge(replica, all, first, end),
            _ when all.Range!.To <= difference.FirstOffset => new Fetch(),
            _ when replica.View.IsMajority(all.Sums.Count) => new Clear(),
            _ => Undecided("too few replicas are in sync"),
        };
    }

    private static RepairStep Judge(RepairCase replica, ComparisonResult all, long first, long end)
    {
        ReplicaView view = replica.View;
        List<int> right = all.Confirmed(view);
        if (right.Count == 0 && replica.AcceptsLoss && all.Sums.ContainsKey(view.LeaderId))
        {
            right = all.Agreeing(view.LeaderId);
        }

        return right switch
        {
            [] => Undecided($"the replicas differ among offsets {first} to {end - 1}, and no majority agrees"),
            _ when right.Contains(replica.BrokerId) => new Clear(),
            _ when view.IsLeader || right.Contains(view.LeaderId) =>
                CopyFrom(first, all, right, $"they differ from those of broker {right[0]}"),
            _ => Undecided("the leader differs too, and is repaired first"),
        };
    }

    // A compacted log is copied as a whole. Which of its earlier records remain depends on the later ones, so a mix of
    // two replicas could bring back a deleted key.
    private static CopyAgain CopyFrom(long offset, ComparisonResult proof, IReadOnlyList<int> intact, string reason) =>
        new(proof.IsByKey ? 0 : offset, intact, reason);

    private static Fetch Undecided(string reason) => new(new RepairObstacle(reason));
}
