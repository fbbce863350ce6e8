namespace KRaftSharp.Quorum.Placement;

/// <summary>Some partitions of a <see cref="Draft"/>, the smallest first.</summary>
/// <remarks>It holds their ranks, which a long list searches and shifts much faster than references.</remarks>
internal sealed class PartitionList(DraftPartition[] all)
{
    private readonly List<int> _ranks = [];

    public int Count => _ranks.Count;

    public DraftPartition this[int at] => all[_ranks[at]];

    public void Add(DraftPartition partition) => _ranks.Insert(
        Count == 0 || _ranks[^1] < partition.Rank ? Count : ~_ranks.BinarySearch(partition.Rank), partition.Rank);

    public void Remove(DraftPartition partition) => _ranks.RemoveAt(_ranks.BinarySearch(partition.Rank));
}
