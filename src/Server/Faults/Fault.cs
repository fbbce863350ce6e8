namespace KRaftSharp.Server.Faults;

/// <summary>An injected fault that is in force: its <see cref="FaultRule"/>, and its number of hits in the whole
/// cluster. A hit is a request to which the fault was applied. Thread-safe.</summary>
internal abstract class Fault(FaultRule rule)
{
    public FaultRule Rule => rule;

    public abstract long Hits { get; }

    public abstract bool IsHealed { get; }

    public bool CanHit => !IsHealed && Hits < rule.Times;

    /// <summary>Counts a hit. Returns false if the fault is healed, or has already had all the hits that its rule
    /// allows.</summary>
    public abstract bool TryHit();
}
