using KRaftSharp.Backup.Format;
using KRaftSharp.Client;

namespace KRaftSharp.Backup.Archive;

/// <summary>Checks that the store still has the files on which a new restore point builds.</summary>
/// <remarks>A point adds only the new records, and relies on the files of earlier points for the rest. If a lifecycle
/// rule of the bucket has removed a file of point 3, point 50 would be written without an error and could not be
/// restored. So each run first compares the indexes with a listing of the store, and <c>Coverage.Mend</c> copies the
/// affected partitions again. See docs/internals/backup-format.md.</remarks>
internal sealed class EarlierFiles
{
    private readonly Dictionary<TopicPartition, (long End, DamagedFileException Cause)> _broken = [];

    /// <summary>The <see cref="BackupPoint.Listing"/> of the new point.</summary>
    public string? Checksum { get; private init; }

    /// <param name="previous">The point that the new one continues, or null.</param>
    /// <param name="number">The number of the new point.</param>
    public static async Task<EarlierFiles> CheckAsync(
        BackupArchive archive, BackupPoint? previous, int number, CancellationToken cancellation)
    {
        if (previous is null)
        {
            return new EarlierFiles { Checksum = DataListing.EmptyChecksum };
        }

        // The previous run has checked all files before its own, and has stored a checksum of their listing. If the
        // listing still has that checksum, only the previous run's own files need a check.
        int oldest = previous.Number;
        DataListing listing =
            await DataListing.ReadAsync(archive, [oldest, number], BackupKeys.FolderOf(previous.Run), cancellation);
        if (previous.Listing != listing.ChecksumBefore(oldest))
        {
            (oldest, listing) = (0, await DataListing.ReadAsync(archive, [number], BackupKeys.Data, cancellation));
        }

        EarlierFiles files = new() { Checksum = listing.ChecksumBefore(number) };
        IndexWalk walk = new(archive, listing.ReadableIndexes);
        walk.Add(previous);
        while (walk.NextKey is { } key && BackupKeys.NumberOf(BackupKeys.RunOf(key)!) >= oldest)
        {
            Dictionary<TopicPartition, long> ends = walk.NextEnds();
            if (await files.CheckIndexAsync(walk, listing, cancellation) is { } damage)
            {
                ends.ToList().ForEach(one => files.Break(one.Key, one.Value, damage));
            }
        }

        return files;
    }

    /// <summary>Returns a file without which a partition cannot be restored from an offset on, or null.</summary>
    public DamagedFileException? FindDamage(TopicPartition partition, long start) =>
        _broken.TryGetValue(partition, out var broken) && broken.End > start ? broken.Cause : null;

    /// <summary>Checks the data files of the walk's next index. Returns the damage of the index itself.</summary>
    private async Task<DamagedFileException?> CheckIndexAsync(
        IndexWalk walk, DataListing listing, CancellationToken cancellation)
    {
        if (listing.CheckIndex(walk.NextKey!) is { } unreadable)
        {
            walk.Skip();
            return unreadable;
        }

        try
        {
            IndexView view = (await walk.NextAsync(0, cancellation))!;
            foreach ((DataFile file, DamagedFileException damage) in listing.CheckFiles(view))
            {
                Array.ForEach(file.Pieces, piece => Break(view.PartitionOf(piece), piece.Contents.To, damage));
            }

            return null;
        }
        catch (DamagedFileException damage)
        {
            return damage;
        }
    }

    private void Break(TopicPartition partition, long end, DamagedFileException cause)
    {
        if (FindDamage(partition, end) is null)
        {
            _broken[partition] = (end, cause);
        }
    }
}
