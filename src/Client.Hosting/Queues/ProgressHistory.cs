namespace KRaftSharp.Client.Hosting;

/// <summary>Compares the progress of a share group with that at the previous check, and with the work of one member.
/// Not thread-safe.</summary>
internal sealed class ProgressHistory
{
    private readonly HashSet<TopicPartition> _delivering = [];
    private Dictionary<TopicPartition, ShareProgress> _previous = [];
    private ShareProgress[] _blocked = [];

    // The most offsets that this member's own work can have finished since the previous check.
    private long _ownOffsets;

    /// <summary>The partitions whose oldest unfinished job is still the same.</summary>
    public IReadOnlyList<ShareProgress> Standing { get; private set; } = [];

    /// <summary>The partitions from which the broker delivers no new job, because their window is full.</summary>
    public IReadOnlyList<ShareProgress> Blocked => _blocked;

    /// <summary>True if the group has finished more offsets than this member can account for.</summary>
    public bool OthersAdvance { get; private set; }

    /// <summary>Returns the least number of finished offsets behind a job; zero unless its partition is blocked.
    /// </summary>
    public long FinishedBehind(Job job) =>
        Array.Find(_blocked, it => it.Partition == job.Record.TopicPartition) is { } blocked
            ? blocked.Finished - (job.Record.Offset - blocked.Start)
            : 0;

    /// <param name="isFirstDelivery">True if the broker may have finished a transaction's marker behind the job.
    /// </param>
    public void OnNewJob(TopicPartition partition, bool isFirstDelivery)
    {
        _delivering.Add(partition);
        _ownOffsets += isFirstDelivery ? 1 : 0;
    }

    public void OnFinished() => _ownOffsets++;

    /// <param name="hasRoom">True if the worker has a free slot.</param>
    public void Update(IReadOnlyList<ShareProgress> progress, int window, bool hasRoom)
    {
        // A worker that is busy, also with other partitions, can go without a job from this one for a long time. Then
        // only a window of finished jobs counts as full.
        bool isStarved = hasRoom && _delivering.Count == 0;
        ShareProgress[] known = [.. progress.Where(it => _previous.ContainsKey(it.Partition))];
        Standing = [.. known.Where(it => it.Start + it.Finished < it.End && it.Start == _previous[it.Partition].Start)];
        _blocked =
        [
            .. Standing.Where(it => it.End - it.Start > window && !_delivering.Contains(it.Partition)
                && (isStarved || it.Finished >= 0.9 * window)),
        ];
        OthersAdvance = known.Sum(it => it.FinishedSince(_previous[it.Partition])) > _ownOffsets;
        (_previous, _ownOffsets) = (progress.ToDictionary(it => it.Partition), 0);
        _delivering.Clear();
    }
}
