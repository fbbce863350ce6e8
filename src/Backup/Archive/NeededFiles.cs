using System.Collections.Concurrent;
using KRaftSharp.Backup.Format;
using KRaftSharp.Backup.Running;

namespace KRaftSharp.Backup.Archive;

/// <summary>The data files that a restore will read, or that a prune must keep.</summary>
/// <remarks>That an index names a file does not prove that the store still has it. So <see cref="FindDamageAsync"/>
/// asks for the first byte of each, which also shows its size and whether it may be read.</remarks>
internal sealed class NeededFiles
{
    private const int FilesPerStep = 64 * FilesAhead.Width;

    // The files of each run, sorted by number. A large backup has millions, so they are structs in arrays.
    private readonly Dictionary<string, Entry[]> _files = [];
    private readonly HashSet<string> _indexes = [];

    public void Add(IndexView view)
    {
        _indexes.Add(view.Key);
        string run = BackupKeys.RunOf(view.Key)!;
        _files[run] =
        [
            .. view.Index.Files.Select(file => new Entry(file.Number, file.Size, file.Checksum))
                .Union(_files.GetValueOrDefault(run, [])).Order(),
        ];
    }

    /// <summary>True for a data file, and for an index that was added.</summary>
    public bool Contains(string key) => _indexes.Contains(key)
        || (BackupKeys.RunOf(key) is { } run && BackupKeys.FileOf(run, key) is { } number
            && Array.BinarySearch(_files.GetValueOrDefault(run, []), new Entry(number, 0, 0)) >= 0);

    /// <summary>Returns the files that are missing, archived or damaged, by their keys.</summary>
    /// <param name="readsAll">True for the number of a point whose files are read whole, for their checksums.</param>
    public async Task<List<DamagedFileException>> FindDamageAsync(
        BackupArchive archive, Predicate<int> readsAll, CancellationToken cancellation)
    {
        ConcurrentQueue<DamagedFileException> found = [];
        ReadBuffers buffers = new(archive.Services);
        foreach (var some in _files.SelectMany(run => run.Value, (run, file) => (run.Key, file)).Chunk(FilesPerStep))
        {
            await TaskGroup.ForEachAsync(
                some, FilesAhead.Width, (one, token) => CheckAsync(one.Key, one.file, token), cancellation);
        }

        return [.. found.OrderBy(damage => damage.Key, StringComparer.Ordinal)];

        async Task CheckAsync(string run, Entry file, CancellationToken token)
        {
            string key = BackupKeys.Batches(run, file.Number);
            try
            {
                await (readsAll(BackupKeys.NumberOf(run))
                    ? ReadAsync(key, new(file.Number, file.Size, file.Checksum, []), token)
                    : archive.ReadAsync(key, file.Size, 0, new byte[1], token));
            }
            catch (DamagedFileException damage)
            {
                found.Enqueue(damage);
            }
        }

        async Task ReadAsync(string key, DataFile file, CancellationToken token)
        {
            byte[] buffer = await buffers.RentAsync(file.Size, token);
            try
            {
                await archive.ReadWholeAsync(key, file, buffer, token);
            }
            finally
            {
                buffers.Return(buffer);
            }
        }
    }

    private readonly record struct Entry(int Number, int Size, long Checksum) : IComparable<Entry>
    {
        public int CompareTo(Entry other) => Number.CompareTo(other.Number);
    }
}
