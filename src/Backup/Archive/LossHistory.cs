using KRaftSharp.Backup.Format;
using KRaftSharp.Operations.ForeignLogs;

namespace KRaftSharp.Backup.Archive;

/// <summary>Finds the records that the cluster had lost at a restore point, although an earlier point has them.
/// </summary>
/// <remarks>A point has these notes itself, unless a release before 0.7 has written it. Those releases only began a new
/// series for a log that had lost records. So their notes are derived by comparing each topic with the last point
/// that has it.</remarks>
internal sealed class LossHistory
{
    private readonly Dictionary<(string Name, string Id), (PointSummary Point, SavedTopic Topic)> _saved = [];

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
        Found = next.Vanished ?? [.. Found, .. Derive(next)];
        foreach (SavedTopic topic in next.Topics)
        {
            _saved[(topic.Name, topic.Id)] = (next.Summary, topic);
        }
    }

    private static VanishedRange? RangeOf(int index, SavedPartition saved, SavedPartition? now, bool maySeriesEnd)
    {
        long start = Math.Max(saved.Start, now?.Start ?? 0), end = now?.End ?? 0;
        return now?.Series == saved.Series || start >= saved.End || (maySeriesEnd && end >= saved.End)
            ? null
            : new(index, Math.Clamp(end, start, saved.End - 1), saved.End);
    }

    // An intact log also gets a new series if the point before has left its topic out, or if the cleaner has overtaken
    // its copy. In those cases only a shorter log proves a loss.
    private IEnumerable<VanishedRecords> Derive(BackupPoint next) =>
        from now in next.Topics
        where _saved.ContainsKey((now.Name, now.Id))
        let saved = _saved[(now.Name, now.Id)]
        let maySeriesEnd = saved.Point.Number < next.Number - 1
            || Array.Exists(now.Configs, config => ForeignLog.MeansCompaction(config.Name, config.Value))
        let ranges = saved.Topic.Partitions
            .Select((one, index) => RangeOf(index, one, now.Partitions.ElementAtOrDefault(index), maySeriesEnd))
            .OfType<VanishedRange>().ToArray()
        where ranges.Length > 0
        select VanishedRecords.Of(saved.Topic, saved.Point, ranges);
}
