namespace KRaftSharp.Server.Faults;

/// <summary>A rule that is in force, with one count of its hits for the whole cluster. Thread-safe.</summary>
internal abstract class Fault(FaultRule rule)
{
    public FaultRule Rule => rule;

    public abstract long Hits { get; }

    public abstract bool IsHealed { get; }

    public bool CanHit => !IsHealed && Hits < rule.Times;

    /// <summary>Counts a hit. Returns false if the fault is healed or has had its last one.</summary>
    public abstract bool TryHit();
}
