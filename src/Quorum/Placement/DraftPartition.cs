namespace KRaftSharp.Quorum.Placement;

/// <summary>A partition of a <see cref="Draft"/>, with its brokers at three times: in the cluster, at the start of the
/// planner's current pass, and now. Brokers are named by their position in <see cref="PlacementRules.Brokers"/>.
/// </summary>
/// <param name="rank">Its place among all partitions, ordered by size.</param>
/// <param name="spread">Its topic's replicas on each broker. Null if the topic has no other partition.</param>
internal sealed class DraftPartition(PlacementPartition source, int rank, List<int> current, int[]? spread)
{
    public PlacementPartition Source => source;

    public long Size { get; } = source.SizeBytes;

    /// <summary>The brokers that have a replica in the real cluster.</summary>
    public List<int> Current { get; } = current;

    /// <summary>The brokers that have a replica after the draft's moves so far.</summary>
    public List<int> Chosen { get; private set; } = current;

    /// <summary>The value of <see cref="Chosen"/> at the start of the current pass. A replica that moves back to one of
    /// these brokers needs no copy.</summary>
    public List<int> Start { get; set; } = current;

    /// <summary>True if the plan must leave the partition where it is.</summary>
    public bool IsPinned { get; set; }

    public int[]? Spread => spread;

    public int Rank => rank;

    /// <summary>1 if it has a single replica, whose broker must then lead it; else 0.</summary>
    public int Sole => Current.Count == 1 ? 1 : 0;

    public void Move(int from, int to)
    {
        // Most partitions never move, so this list is shared until the first move of a pass.
        Chosen = Chosen == Start ? [.. Start] : Chosen;
        Chosen[Chosen.IndexOf(from)] = to;
    }

    /// <summary>Returns the bytes that a move adds to the copies of the pass. Negative if it undoes one.</summary>
    public long CostOf(int from, int to) => (Start.Contains(to) ? 0 : Size) - (Start.Contains(from) ? 0 : Size);

    /// <summary>Returns 1 if a move spreads the topic more evenly, -1 if less, and else 0.</summary>
    public int SpreadGain(int from, int to) => spread is null ? 0 : Math.Sign(spread[from] - spread[to] - 1);
}
