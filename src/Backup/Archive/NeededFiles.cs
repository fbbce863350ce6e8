using System.Collections.Concurrent;
using KRaftSharp.Backup.Format;
using KRaftSharp.Backup.Running;

namespace KRaftSharp.Backup.Archive;

/// <summary>The data files that a plan counts on. An index that names them proves nothing, so it asks the store for
/// the first byte of each, which also shows its size and whether it may be read.</summary>
internal sealed class NeededFiles
{
    private readonly Dictionary<string, int> _sizes = [];

    public void Add(IndexView view) => Array.ForEach(view.Index.Files, file => _sizes[view.KeyOf(file)] = file.Size);

    public bool Contains(string key) => _sizes.ContainsKey(key);

    /// <summary>Returns the files that are missing, archived or of another size, by their keys.</summary>
    public async Task<List<DamagedFileException>> FindDamageAsync(BackupArchive archive, CancellationToken cancellation)
    {
        ConcurrentQueue<DamagedFileException> found = [];
        await TaskGroup.ForEachAsync(
            [.. _sizes.Keys], FilesAhead.Width,
            async (key, token) =>
            {
                try
                {
                    await archive.ReadAsync(key, _sizes[key], 0, new byte[1], token);
                }
                catch (DamagedFileException damage)
                {
                    found.Enqueue(damage);
                }
            },
            cancellation);
        return [.. found.OrderBy(damage => damage.Key, StringComparer.Ordinal)];
    }
}
