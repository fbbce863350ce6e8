namespace KRaftSharp.Quorum.Placement;

/// <summary>A partition of a <see cref="Draft"/>. Its brokers are positions of the <see cref="PlacementRules"/>.
/// </summary>
/// <param name="rank">Its place among all partitions, ordered by size.</param>
/// <param name="spread">Its topic's replicas on each broker. Null if the topic has no other partition.</param>
internal sealed class DraftPartition(PlacementPartition source, int rank, List<int> current, int[]? spread)
{
    public PlacementPartition Source => source;

    public long Size { get; } = source.SizeBytes;

    public List<int> Current { get; } = current;

    public List<int> Chosen { get; } = [.. current];

    /// <summary>The brokers that need no copy in this pass.</summary>
    public List<int> Start { get; set; } = current;

    public bool IsPinned { get; set; }

    public int[]? Spread => spread;

    public int Rank => rank;

    /// <summary>1 if it has a single replica, whose broker must then lead it; else 0.</summary>
    public int Sole => Current.Count == 1 ? 1 : 0;

    /// <summary>Returns the bytes that a move adds to the copies of the pass. Negative if it undoes one.</summary>
    public long CostOf(int from, int to) => (Start.Contains(to) ? 0 : Size) - (Start.Contains(from) ? 0 : Size);

    /// <summary>Returns 1 if a move spreads the topic more evenly, -1 if less, and else 0.</summary>
    public int SpreadGain(int from, int to) => spread is null ? 0 : Math.Sign(spread[from] - spread[to] - 1);
}
