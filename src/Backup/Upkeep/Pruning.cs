using System.Text;
using KRaftSharp.Backup.Archive;
using KRaftSharp.Backup.Format;
using KRaftSharp.Backup.Running;
using KRaftSharp.Log.Remote;
using KRaftSharp.Operations;

namespace KRaftSharp.Backup.Upkeep;

/// <summary>A topic that no point has after a prune.</summary>
/// <param name="LastTime">The time of its last point.</param>
/// <param name="IsReplaced">True if a point that stays has a newer topic of this name.</param>
internal sealed record PrunedTopic(string Name, long LastTime, bool IsReplaced);

/// <summary>Removes the old restore points of a backup, the data that only they need, and the files of runs that have
/// died.</summary>
/// <remarks>
/// <para>A file cannot be deleted by its age. If point 1 has saved the offsets 0 to 999 and the log still starts at 0,
/// the newest point needs that file too. So a prune follows the indexes of all points that stay, and removes only the
/// files that none of them reaches. The newest point that has any topics always stays. So does a point with records
/// that the cluster has lost, until a user accepts that loss.</para>
/// <para>It first writes a mark that hides the removed points. So after a kill no point is visible that lacks its
/// files, and the next prune finishes the work. See docs/internals/backup-format.md.</para>
/// </remarks>
internal sealed class Pruning
{
    /// <summary>The time without a new file after which a run on another machine counts as dead.</summary>
    private static readonly TimeSpan MaxSilence = TimeSpan.FromDays(1);

    private readonly BackupArchive _archive;
    private readonly PointList _points;
    private readonly List<PointSummary> _missingSummaries = [];
    private readonly List<ObjectEntry> _unneeded = [];
    private readonly List<IGrouping<string, ObjectEntry>> _deadRuns = [];
    private readonly HashSet<(string Name, string Id)> _keptTopics = [];
    private readonly Dictionary<(string Name, string Id), PrunedTopic> _endedTopics = [];
    private readonly NeededFiles _keptFiles = new();
    private readonly IndexWalk _newest;
    private readonly int _lastRemoved;

    private Pruning(BackupArchive archive, PointList points, List<PointSummary> removed)
    {
        (_archive, _points, Removed, _newest) = (archive, points, removed, new IndexWalk(archive));
        _lastRemoved = removed.Count > 0 ? removed[^1].Number : points.Numbers.DefaultIfEmpty(1).Min() - 1;
    }

    public IReadOnlyList<PointSummary> Removed { get; }

    /// <summary>The topics whose last point is removed.</summary>
    public IEnumerable<PrunedTopic> EndedTopics => _endedTopics.Values.OrderBy(one => one.Name, StringComparer.Ordinal);

    /// <summary>The point that is old enough to be removed, but stays because all later points are empty. Null if there
    /// is no such point.</summary>
    public PointSummary? Spared { get; private init; }

    /// <summary>The losses of the cluster because of which points stay that are old enough to be removed.</summary>
    public VanishedRecords[] Holds { get; private init; } = [];

    public int Kept => _points.Numbers.Count(number => number > _lastRemoved);

    /// <summary>The size of the data files and indexes to remove.</summary>
    public long Bytes => _unneeded.Concat(_deadRuns.SelectMany(run => run)).Sum(file => file.Size);

    /// <summary>Finds what to remove, and changes nothing.</summary>
    /// <exception cref="BackupException">A point that stays cannot be read or restored.</exception>
    public static async Task<Pruning> PlanAsync(BackupArchive archive, long beforeMs, CancellationToken cancellation)
    {
        PointList points = await archive.ListPointsAsync(cancellation);
        List<PointSummary> summaries = await points.ReadSummariesAsync(archive, cancellation);
        PointSummary? last = summaries.FindLast(one => one.Topics > 0) ?? summaries.LastOrDefault();
        List<PointSummary> old = [.. summaries.TakeWhile(one => one.Time < beforeMs && one != last)];
        VanishedRecords[] holds = old.Count == 0 ? [] : Array.FindAll(
            await LossHistory.ReadAsync(
                archive, points, await archive.ReadPointAsync(points.Numbers[^1], cancellation), cancellation),
            one => one.HoldsPoint && one.Point >= points.Numbers[0] && one.Point <= old[^1].Number);

        // A prune can remove only the oldest points, so all points after a held one stay too.
        old.RemoveAll(one => Array.Exists(holds, hold => hold.Point <= one.Number));
        Pruning plan = new(archive, points, old)
        {
            Holds = holds,
            Spared = last?.Time < beforeMs && last != summaries[^1] ? last : null,
        };
        await plan.FindNeededAsync(cancellation);
        await (plan.Removed.Count > 0 ? plan.CheckKeptAsync(cancellation) : Task.CompletedTask);
        await plan.FindEndedTopicsAsync(cancellation);
        List<ObjectEntry> others = await archive.ListAsync(
            BackupKeys.Data, file => !plan._keptFiles.Contains(file.Key) && BackupKeys.RunOf(file.Key) is not null,
            cancellation);
        foreach (IGrouping<string, ObjectEntry> run in others.GroupBy(file => BackupKeys.RunOf(file.Key)!))
        {
            // If a restore point with this run's number exists or has existed, the run has either finished or can never
            // finish. So its files that no point needs can be removed.
            if (BackupKeys.NumberOf(run.Key) < points.Next)
            {
                plan._unneeded.AddRange(run);
            }
            else if (await plan.IsDeadAsync(run, cancellation))
            {
                plan._deadRuns.Add(run);
            }
        }

        return plan;
    }

    public async Task ApplyAsync(CancellationToken cancellation)
    {
        // A run that was killed after it wrote its point can have left no summary. That is no damage while its claim
        // exists, but the claim is removed below. So the summary is written first.
        foreach (PointSummary summary in _missingSummaries)
        {
            await _archive.WriteSummaryAsync(summary, cancellation);
        }

        await RemovePointsAsync(cancellation);
        foreach (string run in _unneeded.Select(file => BackupKeys.RunOf(file.Key)!)
            .Where((run, i) => _unneeded[i].Key == BackupKeys.Started(run)))
        {
            await _archive.AbortWritesAsync(BackupKeys.FolderOf(run), DateTimeOffset.MaxValue, cancellation);
        }

        HashSet<string> locked = await DeleteUnlockedAsync(_unneeded.ConvertAll(file => file.Key), cancellation);
        foreach (IGrouping<string, ObjectEntry> run in _deadRuns.ToArray())
        {
            if (await MeetsLockAsync(RunClaim.TryRemoveAsync(_archive, run.Key, cancellation)))
            {
                locked.UnionWith(run.Select(file => file.Key));
                _deadRuns.Remove(run);
            }
        }

        _unneeded.RemoveAll(file => locked.Contains(file.Key));
        if (locked.Count(key => !BackupKeys.IsMark(key)) is > 0 and var count)
        {
            _archive.Services.Warn(
                $"the store still locks {Amounts.Of(count, "file")} that no restore point needs; a later prune removes "
                + "them");
        }

        foreach (string folder in (string[])[BackupKeys.Points, BackupKeys.Data])
        {
            await _archive.AbortWritesAsync(folder, _archive.Services.Time.GetUtcNow() - MaxSilence, cancellation);
        }
    }

    private static async Task<bool> MeetsLockAsync(Task deletion)
    {
        try
        {
            await deletion;
            return false;
        }
        catch (ObjectStoreException error) when (error.Error == ObjectStoreError.Locked)
        {
            return true;
        }
    }

    private async Task RemovePointsAsync(CancellationToken cancellation)
    {
        string mark = BackupKeys.Pruned(_lastRemoved);
        string[] files = [.. _points.Keys.Where(key => BackupKeys.PointOf(key) <= _lastRemoved)];
        List<string> marks = [.. files.Where(BackupKeys.IsMark)];
        string[] points = [.. files.Except(marks)];
        if (points.Length > 0 && !marks.Contains(mark))
        {
            // A trial deletion must reveal a missing right or a lock before the mark hides any point. In a store that
            // locks young files, the last removed point's run could not delete its file "started", which is as old as
            // that point. In any other store, it is enough to delete a name that no file has.
            string? started = _unneeded.Select(file => file.Key).FirstOrDefault(
                key => BackupKeys.RunOf(key) is { } run && BackupKeys.NumberOf(run) == _lastRemoved
                    && key == BackupKeys.Started(run));
            await _archive.DeleteAsync([started ?? BackupKeys.Pruned(0)], cancellation);
            await _archive.WriteAsync(mark, "pruned\n"u8.ToArray(), cancellation);
            marks.Add(mark);
        }

        await _archive.DeleteAsync(points, cancellation);
        await DeleteUnlockedAsync(marks, cancellation);
    }

    /// <summary>Deletes files, and returns those that the store has locked. An immutable container locks each file for
    /// some time after it was written, so a mark that this prune has just written can be among them.</summary>
    private async Task<HashSet<string>> DeleteUnlockedAsync(List<string> keys, CancellationToken cancellation)
    {
        bool[] isLocked = new bool[keys.Count];
        if (await MeetsLockAsync(_archive.DeleteAsync(keys, cancellation)))
        {
            await TaskGroup.ForEachAsync(
                [.. Enumerable.Range(0, keys.Count)], FilesAhead.Width,
                async (i, token) => isLocked[i] = await MeetsLockAsync(_archive.DeleteAsync([keys[i]], token)),
                cancellation);
        }

        return [.. keys.Where((_, i) => isLocked[i])];
    }

    /// <summary>Checks the files of the points that stay. It refuses the prune if the newest point of some topic needs
    /// a damaged file. If only older points need that file, it just warns, because the damage would otherwise stop all
    /// pruning until those points are old enough to be removed.</summary>
    private async Task CheckKeptAsync(CancellationToken cancellation)
    {
        // The files that were added after the first removed point, up to the first that stays, are read whole for their
        // checksums. The next prune starts where this one ends, so each file is read only once.
        bool IsAdded(int point) => point > Removed[0].Number && point <= _lastRemoved + 1;
        if (await _keptFiles.FindDamageAsync(_archive, IsAdded, cancellation) is not [var first, ..] damage)
        {
            return;
        }

        NeededFiles newest = new();
        while (await _newest.NextAsync(0, cancellation) is { } view)
        {
            newest.Add(view);
        }

        if (damage.Find(one => newest.Contains(one.Key)) is { } needed)
        {
            throw new BackupException(
                $"{needed.Message}, and the newest restore point of a topic needs it; nothing was removed",
                "take the file from a copy of the backup. Or delete it and run 'kraftsharp backup create', which "
                + "saves its partitions again");
        }

        _archive.Services.Warn($"{first.Message}, so older restore points that stay cannot be restored; "
            + "'kraftsharp backup verify' names all such files");
    }

    private async Task FindEndedTopicsAsync(CancellationToken cancellation)
    {
        HashSet<string> names = [.. _keptTopics.Select(topic => topic.Name)];
        await PointList.ReadEachAsync(_archive, [.. Removed.Select(point => point.Number)], Add, cancellation);

        void Add(BackupPoint point)
        {
            foreach (SavedTopic topic in point.Topics.Where(one => !_keptTopics.Contains((one.Name, one.Id))))
            {
                _endedTopics[(topic.Name, topic.Id)] = new(topic.Name, point.Time, names.Contains(topic.Name));
            }
        }
    }

    private async Task FindNeededAsync(CancellationToken cancellation)
    {
        HashSet<string> names = [];
        IndexWalk walk = new(_archive);
        int[] kept = [.. _points.Numbers.Where(number => number > _lastRemoved).Reverse()];
        FilesAhead files = new(_archive, kept.Select(BackupKeys.Point));
        foreach (int number in kept)
        {
            BackupPoint point = await files.ReadPointAsync(number, cancellation);
            _newest.Add(point with { Topics = Array.FindAll(point.Topics, one => names.Add(one.Name)) });
            _keptTopics.UnionWith(point.Topics.Select(topic => (topic.Name, topic.Id)));
            if (!_points.Keys.Contains(BackupKeys.Summary(number)))
            {
                _missingSummaries.Add(point.Summary);
            }

            walk.Add(point);
            await TakeAsync(number);
        }

        await TakeAsync(0);

        async Task TakeAsync(int minNumber)
        {
            while (await walk.NextAsync(minNumber, cancellation) is { } view)
            {
                _keptFiles.Add(view);
            }
        }
    }

    /// <summary>True if the process of a run has ended, or the run has written nothing for a day.</summary>
    /// <remarks>A run without the file <c>started</c> has finished, and is not dead. Its point is missing and can come
    /// back from a copy, so its files stay.</remarks>
    private async Task<bool> IsDeadAsync(IGrouping<string, ObjectEntry> run, CancellationToken cancellation) =>
        await _archive.TryReadAllAsync(BackupKeys.Started(run.Key), cancellation) is { } process
        && (_archive.Services.HasEnded(Encoding.UTF8.GetString(process).TrimEnd())
            || run.All(file => file.WrittenAt < _archive.Services.Time.GetUtcNow() - MaxSilence));
}
