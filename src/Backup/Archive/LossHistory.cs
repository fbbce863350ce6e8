using KRaftSharp.Backup.Format;
using KRaftSharp.Operations.ForeignLogs;

namespace KRaftSharp.Backup.Archive;

/// <summary>Finds the records that the cluster had lost at a restore point, although an earlier point has them.
/// </summary>
/// <remarks>A point has these notes itself, unless a release before 0.7 has written it. Those releases only began a new
/// series for a log that had lost records. So their notes are derived by comparing each point with the one before it.
/// </remarks>
internal sealed class LossHistory
{
    private BackupPoint? _before;

    /// <summary>The notes of the point that was added last.</summary>
    public VanishedRecords[] Found { get; private set; } = [];

    public static async Task<VanishedRecords[]> ReadAsync(
        BackupArchive archive, PointList points, BackupPoint point, CancellationToken cancellation)
    {
        if (point.Vanished is { } stored)
        {
            return stored;
        }

        LossHistory history = new();
        await PointList.ReadEachAsync(
            archive, [.. points.Numbers.Where(number => number < point.Number)], history.Add, cancellation);
        history.Add(point);
        return history.Found;
    }

    /// <summary>Adds the next point, in the order of their numbers.</summary>
    public void Add(BackupPoint next)
    {
        Found = next.Vanished ?? [.. Found, .. _before is null ? [] : Between(_before, next)];
        _before = next;
    }

    private static IEnumerable<VanishedRecords> Between(BackupPoint before, BackupPoint after) =>
        from saved in before.Topics
        join now in after.Topics on (saved.Name, saved.Id) equals (now.Name, now.Id)
        let ranges = saved.Partitions
            .Select((one, index) => RangeOf(index, one, now.Partitions.ElementAtOrDefault(index), now))
            .OfType<VanishedRange>().ToArray()
        where ranges.Length > 0
        select new VanishedRecords(saved.Name, saved.Id, before.Number, before.Time, ranges);

    private static VanishedRange? RangeOf(int index, SavedPartition saved, SavedPartition? now, SavedTopic topic)
    {
        long start = Math.Max(saved.Start, now?.Start ?? 0), end = now?.End ?? 0;
        if (now?.Series == saved.Series || start >= saved.End)
        {
            return null;
        }

        // An intact compacted log also gets a new series, if the cleaner has overtaken its copy. So only a shorter log
        // proves a loss there.
        bool mayBeIntact = end >= saved.End
            && Array.Exists(topic.Configs, config => ForeignLog.MeansCompaction(config.Name, config.Value));
        return mayBeIntact ? null : new(index, Math.Clamp(end, start, saved.End - 1), saved.End);
    }
}
