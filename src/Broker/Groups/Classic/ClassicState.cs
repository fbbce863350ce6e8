namespace KRaftSharp.Broker.Groups.Classic;

/// <summary>The states of a classic group, which <see cref="ClassicRebalances"/> explains. Clients see these
/// names.</summary>
internal enum ClassicState
{
    Empty,
    PreparingRebalance,
    CompletingRebalance,
    Stable,
    Dead,
}
