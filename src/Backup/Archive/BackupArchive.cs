using KRaftSharp.Backup.Format;
using KRaftSharp.Backup.Running;
using KRaftSharp.Log.Remote;
using KRaftSharp.Protocol.Records;

namespace KRaftSharp.Backup.Archive;

/// <summary>Reads and writes the files of one backup in an object store. A call that fails with a transient error is
/// retried for a while. Thread-safe.</summary>
/// <remarks><see cref="BackupPoint"/> explains these files. A read throws <see cref="DamagedFileException"/> for a file
/// that is missing or damaged.</remarks>
internal sealed class BackupArchive(IObjectStore store, BackupServices services)
{
    private const int FirstReadBytes = 16 * 1024;
    private const int FirstRetryMs = 10_000;
    private const int KeysPerDeletion = 1000;
    private const int KeysPerPage = 1000;

    private readonly Retries _retries = new(services, Math.Min(FirstRetryMs, services.RetryMs));
    private long _responses;

    public string Name => store.Name;

    /// <summary>The store itself, whose calls are not repeated.</summary>
    public IObjectStore Store => store;

    public BackupServices Services => services;

    /// <summary>A counter that rises while the store lists, reads or deletes files. <c>StallWatch</c> reads it to see
    /// that a command still makes progress.</summary>
    public long Responses => Volatile.Read(ref _responses);

    public Task<List<ObjectEntry>> ListAsync(string prefix, CancellationToken cancellation) =>
        ListAsync(prefix, static _ => true, cancellation);

    public Task<List<ObjectEntry>> ListAsync(
        string prefix, Predicate<ObjectEntry> keeps, CancellationToken cancellation) => FoldAsync(
        prefix, static () => new List<ObjectEntry>(), (kept, file) => kept.AddRange(keeps(file) ? [file] : []),
        cancellation);

    /// <summary>Passes each listed file to a function that builds a result, so that a listing of millions of files need
    /// not be held in memory.</summary>
    /// <param name="begin">Makes an empty result for each attempt.</param>
    public Task<T> FoldAsync<T>(
        string prefix, Func<T> begin, Action<T, ObjectEntry> add, CancellationToken cancellation) => _retries.RunAsync(
        async () =>
        {
            T result = begin();
            await foreach (ObjectEntry entry in store.ListAsync(prefix, cancellation))
            {
                add(result, entry);
                if (Interlocked.Increment(ref _responses) % KeysPerPage == 0)
                {
                    services.BeforeFile();
                }
            }

            return result;
        },
        cancellation);

    public async Task<PointList> ListPointsAsync(CancellationToken cancellation) =>
        new((await ListAsync(BackupKeys.Points, cancellation)).Select(entry => entry.Key));

    public async Task<BackupPoint> ReadPointAsync(int number, CancellationToken cancellation) =>
        BackupFiles.ReadPoint(number, await ReadAllAsync(BackupKeys.Point(number), cancellation));

    public async Task<PointSummary> ReadSummaryAsync(int number, CancellationToken cancellation) =>
        BackupFiles.ReadSummary(number, await ReadAllAsync(BackupKeys.Summary(number), cancellation));

    public async Task<BackupIndex> ReadIndexAsync(string key, CancellationToken cancellation) =>
        BackupFiles.ReadIndex(key, await ReadAllAsync(key, cancellation));

    /// <summary>Fills a buffer with a part of a data file.</summary>
    /// <param name="size">The size that the file must have.</param>
    public async Task ReadAsync(
        string key, int size, int position, Memory<byte> buffer, CancellationToken cancellation)
    {
        ObjectRead read = await TryReadAsync(key, position, buffer, cancellation)
            ?? throw DamagedFileException.Missing(key);
        DamagedFileException.ThrowUnless(read.Count == buffer.Length && read.Size == size, key, "its size is wrong");
    }

    /// <summary>Reads a data file into the front of a buffer, and checks its checksum.</summary>
    public async Task ReadWholeAsync(string key, DataFile file, byte[] buffer, CancellationToken cancellation)
    {
        await ReadAsync(key, file.Size, 0, buffer.AsMemory(0, file.Size), cancellation);
        DamagedFileException.ThrowUnless(
            Crc32C.Compute(buffer.AsSpan(0, file.Size)) == file.Checksum, key, "its checksum is wrong");
    }

    /// <summary>Returns null if the file is missing.</summary>
    public async Task<byte[]?> TryReadAllAsync(string key, CancellationToken cancellation)
    {
        byte[] bytes = new byte[FirstReadBytes];
        ObjectRead? read = await TryReadAsync(key, 0, bytes, cancellation);
        if (read is { Count: FirstReadBytes, Size: > FirstReadBytes and var size })
        {
            DamagedFileException.ThrowUnless(size <= SealedFile.MaxBytes, key, "its size is wrong");
            bytes = new byte[size];
            read = await TryReadAsync(key, 0, bytes, cancellation);
        }

        return read is { Count: var count } ? bytes[..count] : null;
    }

    public Task WriteAsync(string key, ReadOnlyMemory<byte> bytes, CancellationToken cancellation) =>
        _retries.RunAsync(() => store.WriteAsync(key, new BytesContent(bytes), cancellation), cancellation);

    public Task WriteSummaryAsync(PointSummary summary, CancellationToken cancellation) => WriteAsync(
        BackupKeys.Summary(summary.Number), SealedFile.Write(summary, BackupJson.Default.PointSummary), cancellation);

    /// <summary>Creates a file unless it exists. Returns true if it has these bytes afterwards, which includes the case
    /// that an earlier attempt has created it and only the response was lost.</summary>
    public async Task<bool> TryCreateAsync(string key, byte[] bytes, CancellationToken cancellation) =>
        await _retries.RunAsync(() => store.TryCreateAsync(key, bytes, cancellation), cancellation)
        || (await TryReadAllAsync(key, cancellation) is { } found && found.AsSpan().SequenceEqual(bytes));

    public async Task DeleteAsync(IReadOnlyList<string> keys, CancellationToken cancellation)
    {
        foreach (string[] some in keys.Chunk(KeysPerDeletion))
        {
            await _retries.RunAsync(() => store.DeleteAsync(some, cancellation), cancellation);
            Interlocked.Increment(ref _responses);
        }
    }

    /// <inheritdoc cref="IObjectStore.AbortWritesAsync"/>
    public Task AbortWritesAsync(string prefix, DateTimeOffset before, CancellationToken cancellation) =>
        _retries.RunAsync(() => store.AbortWritesAsync(prefix, before, cancellation), cancellation);

    public BackupException NoPoint() => new(
        $"{Name} has no restore point", "check the URL; 'kraftsharp backup create' adds one");

    public async Task<byte[]> ReadAllAsync(string key, CancellationToken cancellation) =>
        await TryReadAllAsync(key, cancellation) ?? throw DamagedFileException.Missing(key);

    private Task<ObjectRead?> TryReadAsync(
        string key, long position, Memory<byte> buffer, CancellationToken cancellation) =>
        _retries.RunAsync<ObjectRead?>(
            async () =>
            {
                try
                {
                    ObjectRead read = await store.ReadAsync(key, position, buffer, cancellation);
                    Interlocked.Increment(ref _responses);
                    return read;
                }
                catch (ObjectStoreException error) when (error.Error == ObjectStoreError.Missing)
                {
                    return null;
                }
                catch (ObjectStoreException error) when (error.Error == ObjectStoreError.Damaged)
                {
                    throw DamagedFileException.Corrupt(key, "the store's own checksum is wrong");
                }
                catch (ObjectStoreException error) when (error.Error == ObjectStoreError.Archived)
                {
                    throw DamagedFileException.Archived(key);
                }
            },
            cancellation);
}
