namespace KRaftSharp.Client.Hosting;

/// <summary>Compares the progress of a share group with that at the previous check, and with the work of one member.
/// Not thread-safe.</summary>
internal sealed class ProgressHistory
{
    private readonly HashSet<TopicPartition> _delivering = [];
    private Dictionary<TopicPartition, ShareProgress> _previous = [];
    private long _ownEvents;

    /// <summary>The partitions whose oldest unfinished job is still the same.</summary>
    public IReadOnlyList<ShareProgress> Standing { get; private set; } = [];

    /// <summary>The partitions from which the broker delivers no new job, because their window is full.</summary>
    public IReadOnlyList<ShareProgress> Blocked { get; private set; } = [];

    /// <summary>True if the group has finished more offsets than this member can account for.</summary>
    public bool OthersAdvance { get; private set; }

    public void OnNewJob(TopicPartition partition) => _delivering.Add(partition);

    /// <summary>Counts a delivery, a call or a release. Each can finish an offset: a job, or a transaction's marker.
    /// </summary>
    public void OnOwnEvent() => _ownEvents++;

    /// <param name="hasRoom">True if the worker has a free slot.</param>
    public void Update(IReadOnlyList<ShareProgress> progress, int window, bool hasRoom)
    {
        // A worker that is busy, also with other partitions, can go without a job from this one for a long time. Then
        // only a window of finished jobs counts as full.
        bool isStarved = hasRoom && _delivering.Count == 0;
        ShareProgress[] known = [.. progress.Where(it => _previous.ContainsKey(it.Partition))];
        Standing = [.. known.Where(it => it.Start < it.End && it.Start == _previous[it.Partition].Start)];
        Blocked =
        [
            .. Standing.Where(it => it.End - it.Start > window && !_delivering.Contains(it.Partition)
                && (isStarved || it.Finished >= 0.9 * window)),
        ];
        OthersAdvance = known.Sum(it => it.FinishedSince(_previous[it.Partition])) > _ownEvents;
        (_previous, _ownEvents) = (progress.ToDictionary(it => it.Partition), 0);
        _delivering.Clear();
    }
}
