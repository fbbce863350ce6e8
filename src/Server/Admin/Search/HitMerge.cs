using KRaftSharp.Server.Admin.Search.Scanning;

namespace KRaftSharp.Server.Admin.Search;

/// <summary>Plans the rounds of a search and merges their hits by timestamp. Each partition stays in offset order.
/// </summary>
/// <remarks>This is all the state of a search. Leaders keep none, so any round can be repeated at a new leader. See
/// <c>SearchRun</c> for what rounds and hits are.</remarks>
internal sealed class HitMerge
{
    /// <summary>The size limit of one round's hits. A single large hit can be added to it.</summary>
    public const int MaxRoundBytes = 8 << 20;

    public const int MaxHitsPerRange = 8192;

    private readonly Dictionary<int, Lane> _lanes;
    private readonly bool _isBackward;

    // The partition at which Take has last stopped. If it has no hit queued, the hits of the others must wait until it
    // is scanned further, so the next round always includes it.
    private Lane? _blocking;

    public HitMerge(IReadOnlyList<(int Partition, long From, long To)> ranges, bool isBackward, long limit)
    {
        (_isBackward, HitsLeft) = (isBackward, limit);
        int quota = (int)Math.Min(256, 1 + (2.0 * limit / ranges.Count));
        _lanes = ranges.ToDictionary(range => range.Partition, range => new Lane
        {
            Last = new ScanResult(range.Partition) { From = range.From, To = range.To },
            Quota = quota,
        });
    }

    public long HitsLeft { get; private set; }

    public bool HasMore => _lanes.Values.Any(lane => lane.IsOpen || lane.Hits.Count > 0);

    public long RemainingBytes => _lanes.Values.Where(lane => lane.IsOpen).Sum(lane => lane.Last.RemainingBytes);

    /// <summary>The memory of the hits that have not been taken.</summary>
    public long HeldBytes => _lanes.Values.Sum(lane => lane.HeldBytes);

    /// <summary>Returns the ranges of the next round: all partitions that have room for more hits.</summary>
    public ScanRange[] Plan(int roundBytes) =>
    [
        .. from lane in _lanes.Values
           let laneBytes = roundBytes / _lanes.Count
           where lane == _blocking || (lane.IsOpen && lane.Hits.Count <= Math.Min(lane.Quota, HitsLeft) / 2
               && lane.HeldBytes + lane.Last.NextHitBytes <= laneBytes / 2)
           select new ScanRange(
               lane.Last.Partition, lane.Last.From, lane.Last.To, (int)Math.Min(lane.Quota, HitsLeft),
               Math.Max(laneBytes, lane.Last.NextHitBytes), lane.Origin is null),
    ];

    public void Add(ScanResult result)
    {
        Lane lane = _lanes[result.Partition];
        lane.Origin ??= result.Origin;
        lane.Last = result with { Hits = [], ReachedMs = result.ReachedMs ?? lane.Last.ReachedMs };
        result.Hits.ForEach(lane.Hits.Enqueue);
        lane.Quota = result.Hits.Count < lane.Quota ? lane.Quota : Math.Min(4 * lane.Quota, MaxHitsPerRange);
    }

    /// <summary>Continues without the rest of a partition.</summary>
    public void Abandon(int partition) => _lanes[partition].IsAbandoned = true;

    /// <summary>Removes and returns the hits in time order, as long as no partition can still deliver one that would
    /// come first.</summary>
    public IEnumerable<(int Partition, SearchHit Hit)> Take()
    {
        PriorityQueue<Lane, (long, int)> heads = new();
        foreach (Lane lane in _lanes.Values)
        {
            Enqueue(heads, lane);
        }

        while (heads.TryDequeue(out _blocking, out _) && HitsLeft > 0 && _blocking.Hits.TryDequeue(out var hit))
        {
            HitsLeft--;
            yield return (_blocking.Last.Partition, hit);
            Enqueue(heads, _blocking);
        }
    }

    /// <summary>Returns the offset range whose hits were all taken, or null if the partition was not reached.</summary>
    public (long From, long To)? Covered(int partition)
    {
        if (_lanes.GetValueOrDefault(partition) is not { Origin: { } origin } lane)
        {
            return null;
        }

        long? next = lane.Hits.TryPeek(out SearchHit? hit) ? hit.Offset : null;
        return _isBackward ? (next + 1 ?? lane.Last.To, origin) : (origin, next ?? lane.Last.From);
    }

    private void Enqueue(PriorityQueue<Lane, (long, int)> heads, Lane lane)
    {
        if (lane.Hits.TryPeek(out SearchHit? hit) || lane.IsOpen)
        {
            int partition = lane.Last.Partition;
            heads.Enqueue(lane, (hit?.TimestampMs ?? lane.Last.ReachedMs) switch
            {
                null => (long.MinValue, int.MinValue),
                long ms => _isBackward ? (~ms, -partition) : (ms, partition),
            });
        }
    }

    /// <summary>The state of the search in one partition: its last result, its hits that have not been taken, and the
    /// number of hits to ask for in the next round (<c>Quota</c>).</summary>
    private sealed class Lane
    {
        public required ScanResult Last { get; set; }

        public required int Quota { get; set; }

        public Queue<SearchHit> Hits { get; } = new();

        public long? Origin { get; set; }

        public bool IsAbandoned { get; set; }

        public long HeldBytes => Hits.Sum(hit => (long)hit.Bytes);

        public bool IsOpen => !IsAbandoned && (Origin is null || Last.From < Last.To);
    }
}
