namespace KRaftSharp.Chaos.Threads;

/// <summary>The events without which a round would pass and prove nothing.</summary>
internal enum Covered
{
    ThreadStops,
    Kills,
    Commits,
    Aborts,

    /// <summary>Reads at the start of a log that returned records.</summary>
    Reads,

    /// <summary>A reader found the start of a log further on than at its last visit.</summary>
    Removals,

    /// <summary>A reader of a compacted log missed a record that it got at its last visit.</summary>
    Cleanings,
}

/// <summary>Counts the events of one round. Thread-safe.</summary>
internal sealed class Coverage
{
    private static readonly Covered[] Kinds = Enum.GetValues<Covered>();
    private readonly int[] _counts = new int[Kinds.Length];

    public IEnumerable<Covered> Missing => Kinds.Where(kind => CountOf(kind) == 0);

    public void Count(Covered kind) => Interlocked.Increment(ref _counts[(int)kind]);

    public override string ToString() => string.Join(", ", Kinds.Select(kind => $"{kind} {CountOf(kind)}"));

    public int CountOf(Covered kind) => Volatile.Read(ref _counts[(int)kind]);
}
