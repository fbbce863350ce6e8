using FsCheck;
using FsCheck.Fluent;

namespace KRaftSharp.Tests.Property.Raft;

public enum RaftFaultKind
{
    /// <summary>The process dies and can lose unflushed data.</summary>
    Crash = 0,

    /// <summary>The process dies and comes back some milliseconds later.</summary>
    Restart,

    /// <summary>All messages between two nodes are dropped silently.</summary>
    Cut,

    /// <summary>All links are restored.</summary>
    Heal,

    /// <summary>A node is paused, which delays its timers and messages.</summary>
    Pause,

    /// <summary>The leader is asked to resign.</summary>
    Resign,

    /// <summary>All processes die at once and come back.</summary>
    RestartAll,

    /// <summary>With dynamic voters: the leader is asked to add a node (KIP-853).</summary>
    AddVoter,

    /// <summary>With dynamic voters: the leader is asked to remove a voter, perhaps itself.</summary>
    RemoveVoter,

    /// <summary>With dynamic voters: a node restarts with a new directory, if every known voter set keeps a
    /// majority.</summary>
    LoseDisk,

    /// <summary>A node restarts as the same voter without its disk, its quorum-state or the end of its log.</summary>
    Forget,
}

/// <summary>A fault and its delay after the previous one.</summary>
public sealed record RaftFault(int AfterMs, RaftFaultKind Kind, int A, int B);

/// <summary>The input of a <see cref="RaftNet"/> run.</summary>
/// <param name="IsDynamic">True if voters can change. All but two nodes start as voters.</param>
/// <param name="JoinsByItself">True if observers ask to become voters.</param>
public sealed record RaftPlan(
    int Nodes, int Seed, int LossPercent, IReadOnlyList<RaftFault> Faults, bool IsDynamic = false,
    bool JoinsByItself = false);

/// <summary>The FsCheck generator of plans. Shrinking removes faults.</summary>
public static class RaftPlans
{
    public static Arbitrary<RaftPlan> Plans() => Arb.From(Plan(), Shrink);

    private static Gen<RaftPlan> Plan() =>
        from nodes in Gen.Elements(1, 2, 3, 3, 3, 4, 5)
        from seed in Gen.Choose(0, int.MaxValue)
        from loss in Gen.Elements(0, 0, 5, 20)
        from faults in Fault().ListOf()
        select new RaftPlan(nodes, seed, loss, [.. faults]);

    private static Gen<RaftFault> Fault() =>
        from after in Gen.Elements(1, 5, 30, 200, 1500)
        from kind in Gen.Elements(
            RaftFaultKind.Crash, RaftFaultKind.Restart, RaftFaultKind.Restart, RaftFaultKind.Cut, RaftFaultKind.Heal,
            RaftFaultKind.Pause, RaftFaultKind.Resign, RaftFaultKind.RestartAll)
        from a in Gen.Choose(0, 4)
        from b in Gen.Choose(0, 4)
        select new RaftFault(after, kind, a, b);

    internal static IEnumerable<RaftPlan> Shrink(RaftPlan plan)
    {
        if (plan.Faults.Count > 1)
        {
            yield return plan with { Faults = [.. plan.Faults.Take(plan.Faults.Count / 2)] };
        }

        for (int i = 0; i < plan.Faults.Count; i++)
        {
            yield return plan with { Faults = [.. plan.Faults.Where((_, index) => index != i)] };
        }
    }
}
