using System.Collections.Concurrent;
using KRaftSharp.Backup.Format;
using KRaftSharp.Backup.Running;

namespace KRaftSharp.Backup.Archive;

/// <summary>The data files that a plan counts on. An index that names them proves nothing, so it asks the store for
/// the first byte of each, which also shows its size and whether it may be read.</summary>
internal sealed class NeededFiles
{
    private readonly Dictionary<string, DataFile> _files = [];
    private readonly HashSet<string> _indexes = [];

    public void Add(IndexView view)
    {
        _indexes.Add(view.Key);
        Array.ForEach(view.Index.Files, file => _files[view.KeyOf(file)] = file with { Pieces = [] });
    }

    /// <summary>True for a data file, and for an index that was added.</summary>
    public bool Contains(string key) => _files.ContainsKey(key) || _indexes.Contains(key);

    /// <summary>Returns the files that are missing, archived or damaged, by their keys.</summary>
    /// <param name="readsAll">True for the number of a point whose files are read whole, for their checksums.</param>
    public async Task<List<DamagedFileException>> FindDamageAsync(
        BackupArchive archive, Predicate<int> readsAll, CancellationToken cancellation)
    {
        ConcurrentQueue<DamagedFileException> found = [];
        ReadBuffers buffers = new(archive.Services);
        await TaskGroup.ForEachAsync(
            [.. _files.Keys], FilesAhead.Width,
            async (key, token) =>
            {
                try
                {
                    await (readsAll(BackupKeys.NumberOf(BackupKeys.RunOf(key)!))
                        ? ReadAsync(key, _files[key], token)
                        : archive.ReadAsync(key, _files[key].Size, 0, new byte[1], token));
                }
                catch (DamagedFileException damage)
                {
                    found.Enqueue(damage);
                }
            },
            cancellation);
        return [.. found.OrderBy(damage => damage.Key, StringComparer.Ordinal)];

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
}
