namespace KRaftSharp.Quorum.Placement;

/// <summary>Some partitions of a <see cref="Draft"/>, the smallest first.</summary>
/// <remarks>A plan for 100,000 partitions makes about as many moves, and a broker's list then has up to 20,000 entries.
/// If each move shifted half of them, the time of a plan would grow with the square of the partitions. So this is a
/// tiered vector of the partitions' ranks: each block is a ring, which shifts all its entries by turning one place.
/// <para>The ranks at the places 0 to Count - 1 are ascending, so all blocks but the last one in use are full. Place p
/// is in block b = p / 128, at the slot (p + _turns[b]) mod 128 of that block. Lowering _turns[b] by one therefore
/// moves each entry of the block up one place, and brings its last slot to its first place.</para>
/// </remarks>
internal sealed class PartitionList(DraftPartition[] all)
{
    private const int BlockBits = 7;
    private const int BlockSize = 1 << BlockBits;
    private const int LastInBlock = BlockSize - 1;

    // The first block never turns, so a short list needs only a part of it.
    private int[] _ranks = new int[4];
    private int[] _turns = new int[1];

    public int Count { get; private set; }

    public DraftPartition this[int at] => all[RankAt(at)];

    public void Add(DraftPartition partition)
    {
        if (Count == _ranks.Length)
        {
            Array.Resize(ref _ranks, 2 * Count);
            Array.Resize(ref _turns, (_ranks.Length >> BlockBits) + 1);
        }

        int at = Count == 0 || RankAt(Count - 1) < partition.Rank ? Count : PlaceOf(partition);
        int free = Count;
        Count++;

        // The free place moves down to the new entry's block. Each later block turns, and takes the last entry of the
        // block before it.
        for (int first = free & ~LastInBlock; first > at; first -= BlockSize)
        {
            _turns[first >> BlockBits]--;
            free = first - 1;
            RankAt(first) = RankAt(free);
        }

        for (; free > at; free--)
        {
            RankAt(free) = RankAt(free - 1);
        }

        RankAt(at) = partition.Rank;
    }

    public void Remove(DraftPartition partition)
    {
        int free = PlaceOf(partition);
        Count--;
        for (; free < Count && (free & LastInBlock) != LastInBlock; free++)
        {
            RankAt(free) = RankAt(free + 1);
        }

        // The free place is now the last of its block. It takes the first entry of the next block, which turns back.
        for (; free < Count; free += BlockSize)
        {
            RankAt(free) = RankAt(free + 1);
            _turns[(free + 1) >> BlockBits]++;
        }
    }

    private ref int RankAt(int at) => ref _ranks[(at & ~LastInBlock) | ((at + _turns[at >> BlockBits]) & LastInBlock)];

    private int PlaceOf(DraftPartition partition)
    {
        int low = 0;
        for (int high = Count; low < high;)
        {
            int middle = (low + high) / 2;
            (low, high) = RankAt(middle) < partition.Rank ? (middle + 1, high) : (low, middle);
        }

        return low;
    }
}
