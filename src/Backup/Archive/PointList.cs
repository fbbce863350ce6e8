using KRaftSharp.Backup.Format;
using KRaftSharp.Backup.Running;
using KRaftSharp.Log.Remote;

namespace KRaftSharp.Backup.Archive;

/// <summary>The restore points of a backup, as the names of its files show them.</summary>
/// <remarks>Each point has two files: the <see cref="BackupPoint"/> and a copy of its summary. A prune first writes a
/// mark such as <c>0000000007.pruned</c>, which hides the points up to 7 while it deletes them.</remarks>
internal sealed class PointList
{
    public PointList(IEnumerable<string> keys)
    {
        Keys = keys.Where(key => BackupKeys.PointOf(key) > 0).ToHashSet();
        int pruned = Keys.Where(key => key == BackupKeys.Pruned(BackupKeys.PointOf(key)))
            .Select(BackupKeys.PointOf).DefaultIfEmpty().Max();
        Numbers = [.. Keys.Select(BackupKeys.PointOf).Where(number => number > pruned).Distinct().Order()];
        Next = Keys.Select(BackupKeys.PointOf).DefaultIfEmpty().Max() + 1;
    }

    /// <summary>The files of all points, also those that a prune has left behind.</summary>
    public IReadOnlySet<string> Keys { get; }

    /// <summary>The points that have at least one of their two files, oldest first.</summary>
    public IReadOnlyList<int> Numbers { get; }

    /// <summary>The number for a new point.</summary>
    public int Next { get; }

    /// <summary>Returns the summaries, oldest first. A point with two damaged files is left out with a warning.
    /// </summary>
    public async Task<List<PointSummary>> ReadSummariesAsync(BackupArchive archive, CancellationToken cancellation)
    {
        var found = new PointSummary?[Numbers.Count];
        await TaskGroup.ForEachAsync(
            [.. Enumerable.Range(0, found.Length)], FilesAhead.Width,
            async (i, token) => found[i] = await TryReadSummaryAsync(archive, Numbers[i], token), cancellation);
        return [.. found.OfType<PointSummary>()];
    }

    /// <summary>Returns the last point at or before a time, or else the first point. Returns null if none can be read.
    /// </summary>
    public async Task<PointSummary?> FindAsync(BackupArchive archive, long timeMs, CancellationToken cancellation)
    {
        List<int> left = [.. Numbers];
        PointSummary? before = null, after = null;
        while (left.Count > 0)
        {
            int middle = left.Count / 2;
            PointSummary? found = await TryReadSummaryAsync(archive, left[middle], cancellation);
            if (found is null)
            {
                left.RemoveAt(middle);
            }
            else if (found.Time <= timeMs)
            {
                (before, left) = (found, left[(middle + 1)..]);
            }
            else
            {
                (after, left) = (found, left[..middle]);
            }
        }

        return before ?? after;
    }

    /// <summary>Reads the restore points with these numbers in order, and passes each to the handler. It warns of each
    /// point that cannot be read, and continues with the next.</summary>
    /// <returns>True if all were read.</returns>
    public static async Task<bool> ReadEachAsync(
        BackupArchive archive, IReadOnlyList<int> numbers, Action<BackupPoint> handle, CancellationToken cancellation)
    {
        FilesAhead files = new(archive, numbers.Select(BackupKeys.Point));
        bool isComplete = true;
        foreach (int number in numbers)
        {
            try
            {
                handle(await files.ReadPointAsync(number, cancellation));
            }
            catch (Exception error) when (
                error is DamagedFileException or ObjectStoreException { Error: ObjectStoreError.Denied })
            {
                archive.Services.Warn($"{error.Message}; the topics of this restore point are unknown");
                isComplete = false;
            }
        }

        return isComplete;
    }

    private static async Task<PointSummary?> TryReadSummaryAsync(
        BackupArchive archive, int number, CancellationToken cancellation)
    {
        try
        {
            return await archive.ReadSummaryAsync(number, cancellation);
        }
        catch (DamagedFileException)
        {
            // The point's own file has the summary too.
        }

        try
        {
            return (await archive.ReadPointAsync(number, cancellation)).Summary;
        }
        catch (DamagedFileException error)
        {
            archive.Services.Warn(error.Message);
            return null;
        }
    }
}
