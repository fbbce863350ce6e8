using KRaftSharp.Server.Admin.Search.Scanning;

namespace KRaftSharp.Server.Admin.Search;

/// <summary>Keeps the partitions in which a search has stopped at an open transaction. The records behind it, also
/// those of other producers, would otherwise seem to be absent.</summary>
/// <param name="follows">True if the search waits for new records. It then passes a transaction when that ends, so
/// only one that stays open is named.</param>
internal sealed class OpenTransactions(TimeProvider time, bool follows)
{
    private static readonly TimeSpan FollowGrace = TimeSpan.FromSeconds(10);

    private readonly SortedDictionary<int, (UnsearchedRange Range, long Since)> _open = [];

    public UnsearchedRange[] Unread =>
    [
        .. from one in _open.Values where !follows || time.GetElapsedTime(one.Since) >= FollowGrace select one.Range,
    ];

    public void Add(ScanResult result)
    {
        bool isKnown = _open.TryGetValue(result.Partition, out var known);
        if (result.Unread is { } range)
        {
            _open[result.Partition] =
                (range, isKnown && known.Range.Offset == range.Offset ? known.Since : time.GetTimestamp());
        }
        else if (isKnown && result.To > known.Range.Offset)
        {
            _open.Remove(result.Partition);
        }
    }

    /// <summary>Returns a warning, or nothing if all was read.</summary>
    public IEnumerable<string> Describe() => Unread is [_, ..] unread
        ?
        [
            "The records behind an open transaction were not searched: "
            + string.Join(", ", unread.Select(one => $"partition {one.Partition} from offset {one.Offset}"))
            + ". To read on, wait for its end, or include open and aborted transactions "
            + "(--isolation-level read_uncommitted, committed=false).",
        ]
        : [];
}
