namespace KRaftSharp.Client.Hosting;

/// <summary>Compares the progress of a share group with that at the previous check. Not thread-safe.</summary>
internal sealed class ProgressHistory
{
    private readonly HashSet<TopicPartition> _delivering = [];
    private Dictionary<TopicPartition, ShareProgress> _previous = [];

    /// <summary>The partitions whose oldest unfinished job is still the same.</summary>
    public IReadOnlyList<ShareProgress> Standing { get; private set; } = [];

    /// <summary>The partitions from which the broker delivers no new job, because their window is full.</summary>
    public IReadOnlyList<ShareProgress> Blocked { get; private set; } = [];

    public void OnNewJob(TopicPartition partition) => _delivering.Add(partition);

    /// <param name="hasRoom">True if the worker has a free slot.</param>
    public void Update(IReadOnlyList<ShareProgress> progress, int window, bool hasRoom)
    {
        // A worker that is busy, also with other partitions, can go without a job from this one for a long time. Then
        // only a window of finished jobs counts as full.
        bool isStarved = hasRoom && _delivering.Count == 0;
        ShareProgress[] known = [.. progress.Where(it => _previous.ContainsKey(it.Partition))];
        Standing = [.. known.Where(it => it.Start + it.Finished < it.End && it.Start == _previous[it.Partition].Start)];
        Blocked =
        [
            .. Standing.Where(it => it.End - it.Start > window && !_delivering.Contains(it.Partition)
                && (isStarved || it.Finished >= 0.9 * window)),
        ];
        _previous = progress.ToDictionary(it => it.Partition);
        _delivering.Clear();
    }
}
