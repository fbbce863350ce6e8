using System.Runtime.CompilerServices;

namespace KRaftSharp.Log.Remote.Stores;

/// <summary>A store that passes every call to another one through a single method. A list is a call for each page.
/// </summary>
public abstract class StoreWrapper(IObjectStore inner) : IObjectStore
{
    private const int PageSize = 1000;

    public string Name => inner.Name;

    public virtual Task WriteAsync(string key, IObjectContent content, CancellationToken cancellation) => RunAsync(
        StoreCall.Write, key, content.Length, () => inner.WriteAsync(key, content, cancellation));

    public Task<bool> TryCreateAsync(string key, ReadOnlyMemory<byte> bytes, CancellationToken cancellation) =>
        CallAsync(StoreCall.Create, key, bytes.Length, () => inner.TryCreateAsync(key, bytes, cancellation));

    public Task<ObjectRead> ReadAsync(string key, long position, Memory<byte> buffer, CancellationToken cancellation) =>
        CallAsync(StoreCall.Read, key, buffer.Length, () => inner.ReadAsync(key, position, buffer, cancellation));

    public async IAsyncEnumerable<ObjectEntry> ListAsync(
        string prefix, [EnumeratorCancellation] CancellationToken cancellation)
    {
        await using IAsyncEnumerator<ObjectEntry> entries =
            inner.ListAsync(prefix, cancellation).GetAsyncEnumerator(cancellation);
        List<ObjectEntry> page = [];
        for (bool hasMore = true; hasMore; page.Clear())
        {
            hasMore = await CallAsync(StoreCall.List, prefix, PageSize, FillAsync);
            foreach (ObjectEntry entry in page)
            {
                yield return entry;
            }
        }

        async Task<bool> FillAsync()
        {
            while (page.Count < PageSize && await entries.MoveNextAsync())
            {
                page.Add(entries.Current);
            }

            return page.Count == PageSize;
        }
    }

    public Task DeleteAsync(IReadOnlyList<string> keys, CancellationToken cancellation) => RunAsync(
        StoreCall.Delete, keys is [var first, ..] ? first : "", keys.Count,
        () => inner.DeleteAsync(keys, cancellation));

    public Task AbortWritesAsync(string prefix, DateTimeOffset before, CancellationToken cancellation) =>
        RunAsync(StoreCall.Abort, prefix, 0, () => inner.AbortWritesAsync(prefix, before, cancellation));

    public void Dispose()
    {
        inner.Dispose();
        GC.SuppressFinalize(this);
    }

    /// <param name="key">The object, the first of several, or the prefix.</param>
    /// <param name="size">The bytes of a write or a read; the number of keys of a list or a deletion.</param>
    protected abstract Task<T> CallAsync<T>(StoreCall call, string key, long size, Func<Task<T>> run);

    private Task<bool> RunAsync(StoreCall call, string key, long size, Func<Task> run) => CallAsync(
        call, key, size,
        async () =>
        {
            await run();
            return true;
        });
}
