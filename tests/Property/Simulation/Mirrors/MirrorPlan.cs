using KRaftSharp.Protocol.Primitives;

namespace KRaftSharp.Tests.Property.Simulation.Mirrors;

internal enum MirrorEnding
{
    None,
    Promotion,

    /// <summary>A promotion while the source's producers still write.</summary>
    EarlyPromotion,
    Failover,
}

/// <summary>The choices of one run.</summary>
/// <param name="LosesRecords">True if any machines may lose power, and with it committed records.</param>
/// <param name="IsOldSource">True for a source without topic ids.</param>
internal sealed record MirrorPlan(bool LosesRecords, bool IsOldSource, MirrorEnding Ending, int EndingAtMs)
{
    public const string Mirror = "old";
    public const string Plain = "plain";
    public const string Compacted = "compacted";
    public const int PartitionCount = 2;

    public static IReadOnlyList<string> Topics { get; } = [Plain, Compacted];

    public static MirrorPlan Draw(Prng random, int durationMs)
    {
        bool losesRecords = random.Below(5) < 2;
        return new MirrorPlan(
            losesRecords, IsOldSource: random.Below(3) == 0,
            losesRecords ? MirrorEnding.None : (MirrorEnding)random.Below(4),
            random.Between(durationMs / 2, durationMs));
    }
}
