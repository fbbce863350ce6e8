using System.Security.Cryptography;
using System.Text;
using KRaftSharp.Backup.Format;
using KRaftSharp.Client;
using KRaftSharp.Log.Remote;

namespace KRaftSharp.Backup.Archive;

/// <summary>The check of the files on which a new point builds. Stores expire and archive objects, and people clean up
/// folders.</summary>
internal sealed class EarlierFiles
{
    private readonly Dictionary<TopicPartition, (long End, DamagedFileException Cause)> _broken = [];
    private readonly SortedDictionary<string, ObjectEntry> _listed = new(StringComparer.Ordinal);

    private EarlierFiles(List<ObjectEntry> listing) => listing.ForEach(file => _listed[file.Key] = file);

    /// <param name="previous">The point that the new one continues, or null.</param>
    public static async Task<EarlierFiles> CheckAsync(
        BackupArchive archive, BackupPoint? previous, CancellationToken cancellation)
    {
        if (previous is null)
        {
            return new EarlierFiles([]);
        }

        List<ObjectEntry> listing = await archive.ListAsync(BackupKeys.Data, cancellation);
        EarlierFiles files = new(listing);
        IndexWalk walk = new(archive, listing);
        walk.Add(previous);

        // While the older files are as the previous run saw them, its check holds, and their indexes need no read.
        int oldest = previous.Listing == files.ChecksumBefore(previous.Number) ? previous.Number : 0;
        while (walk.NextKey is { } key && BackupKeys.NumberOf(BackupKeys.RunOf(key)!) >= oldest)
        {
            Dictionary<TopicPartition, long> ends = walk.NextEnds();
            if (await files.CheckIndexAsync(walk, key, cancellation) is { } damage)
            {
                ends.ToList().ForEach(one => files.Break(one.Key, one.Value, damage));
            }
        }

        return files;
    }

    /// <summary>Returns a file without which a partition cannot be restored from an offset on, or null.</summary>
    public DamagedFileException? FindDamage(TopicPartition partition, long start) =>
        _broken.TryGetValue(partition, out var broken) && broken.End > start ? broken.Cause : null;

    /// <summary>Returns the <see cref="BackupPoint.Listing"/> for the point with this number.</summary>
    public string ChecksumBefore(int number)
    {
        using IncrementalHash hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        string end = BackupKeys.RunsOf(number);
        foreach (ObjectEntry file in _listed.Values.TakeWhile(one => string.CompareOrdinal(one.Key, end) < 0))
        {
            string line = $"{file.Key} {file.Size} {file.WrittenAt.UtcTicks} {file.IsArchived}\n";
            hash.AppendData(Encoding.UTF8.GetBytes(line));
        }

        return Convert.ToHexStringLower(hash.GetHashAndReset());
    }

    /// <summary>Checks the data files of the walk's next index. Returns the damage of the index itself.</summary>
    private async Task<DamagedFileException?> CheckIndexAsync(
        IndexWalk walk, string key, CancellationToken cancellation)
    {
        if (CheckListed(key, size: null) is { } unreadable)
        {
            walk.Skip();
            return unreadable;
        }

        try
        {
            IndexView view = (await walk.NextAsync(0, cancellation))!;
            foreach (DataFile file in view.Index.Files)
            {
                if (CheckListed(view.KeyOf(file), file.Size) is { } damage)
                {
                    Array.ForEach(file.Pieces, piece => Break(view.PartitionOf(piece), piece.Contents.To, damage));
                }
            }

            return null;
        }
        catch (DamagedFileException damage)
        {
            return damage;
        }
    }

    private DamagedFileException? CheckListed(string key, long? size) =>
        _listed.TryGetValue(key, out ObjectEntry file) switch
        {
            false => DamagedFileException.Missing(key),
            true when file.IsArchived => DamagedFileException.Archived(key),
            true when size is not null && file.Size != size => DamagedFileException.Corrupt(key, "its size is wrong"),
            true => null,
        };

    private void Break(TopicPartition partition, long end, DamagedFileException cause)
    {
        if (FindDamage(partition, end) is null)
        {
            _broken[partition] = (end, cause);
        }
    }
}
