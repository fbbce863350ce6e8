using KRaftSharp.Backup.Format;
using KRaftSharp.Backup.Running;
using KRaftSharp.Log.Remote;

namespace KRaftSharp.Backup.Archive;

/// <summary>Reads small files of a backup (restore points, summaries or indexes) ahead of their use.</summary>
/// <remarks>A year of hourly points has 8,760 indexes, and one round trip for each would take minutes. So when the
/// caller asks for a file that is not loaded, this class reads up to 64 of the next ones side by side. A read throws
/// <see cref="DamagedFileException"/> only for its own file.</remarks>
internal sealed class FilesAhead
{
    /// <summary>The number of small files that a command reads side by side.</summary>
    public const int Width = 64;

    private const int FirstWidth = 8;
    private const int MaxBytes = 16 << 20;

    private readonly BackupArchive _archive;
    private readonly string[] _keys;
    private readonly Dictionary<string, int> _positions;
    private byte[]?[] _files = [];
    private int _first;

    /// <param name="keys">The files in the order of their use. The caller can skip some, and read others.</param>
    public FilesAhead(BackupArchive archive, IEnumerable<string> keys)
    {
        (_archive, _keys) = (archive, [.. keys.Distinct()]);
        _positions = _keys.Index().ToDictionary(one => one.Item, one => one.Index);
    }

    public async Task<BackupPoint> ReadPointAsync(int number, CancellationToken cancellation) =>
        BackupFiles.ReadPoint(number, await ReadAsync(BackupKeys.Point(number), cancellation));

    public async Task<PointSummary> ReadSummaryAsync(int number, CancellationToken cancellation) =>
        BackupFiles.ReadSummary(number, await ReadAsync(BackupKeys.Summary(number), cancellation));

    public async Task<IndexView> ReadIndexAsync(string key, CancellationToken cancellation) =>
        new(key, BackupFiles.ReadIndex(key, await ReadAsync(key, cancellation)));

    private async Task<byte[]> ReadAsync(string key, CancellationToken cancellation)
    {
        if (!_positions.TryGetValue(key, out int position))
        {
            return await _archive.ReadAllAsync(key, cancellation);
        }

        if (position < _first || position >= _first + _files.Length)
        {
            int width = Math.Clamp(MaxBytes / (_files.Max(file => file?.Length) + 1) ?? FirstWidth, 1, Width);
            (_first, _files) = (position, new byte[]?[Math.Min(width, _keys.Length - position)]);
            await TaskGroup.ForEachAsync([.. Enumerable.Range(0, _files.Length)], width, FillAsync, cancellation);
        }

        return _files[position - _first] ?? await _archive.ReadAllAsync(key, cancellation);
    }

    private async Task FillAsync(int slot, CancellationToken cancellation)
    {
        try
        {
            _files[slot] = await _archive.TryReadAllAsync(_keys[_first + slot], cancellation);
        }
        catch (Exception error) when (
            error is DamagedFileException or ObjectStoreException { Error: ObjectStoreError.Denied })
        {
            // The caller may never ask for this file. If it does, the file is read again, and that read throws.
        }
    }
}
