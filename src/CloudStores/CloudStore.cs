using System.Net.Http.Headers;
using System.Runtime.CompilerServices;
using KRaftSharp.Log.Remote;
using KRaftSharp.Log.Remote.Stores;

namespace KRaftSharp.CloudStores;

/// <summary>An object store in an S3 bucket or an Azure container. It adds what both need, such as time limits, paging
/// and the translation of errors, to the requests of an <c>ICloudApi</c>.</summary>
internal sealed class CloudStore : IObjectStore
{
    private const int MinBytesPerMs = 256;
    private const int ParallelDeletions = 16;
    private const int ComparedBytes = 4 << 20;

    private const string SlowListHint =
        "; if only lists are slow and the bucket has versioning, let a lifecycle rule remove its delete markers";

    // S3 documents that joining the parts of an upload can take several minutes. A shorter limit would end each attempt
    // in the same way, so the object would never be stored.
    private static readonly TimeSpan JoinTime = TimeSpan.FromMinutes(10);

    private readonly string _prefix;
    private readonly ICloudApi _api;
    private readonly PartWriter _parts;

    public CloudStore(StoreAddress address, ICloudApi api)
    {
        (_prefix, _api, Name) = (address.Prefix, api, address.ToString());
        _parts = new PartWriter(api, address.PartBytes);
    }

    public string Name { get; }

    /// <summary>The time that a request may go without progress. A request gets extra time in proportion to its bytes,
    /// because they can wait in a buffer or a proxy, where their progress is not visible.</summary>
    public TimeSpan RequestTimeout { get; init; } = TimeSpan.FromSeconds(20);

    public TimeProvider Time { get; init; } = TimeProvider.System;

    public Task WriteAsync(string key, IObjectContent content, CancellationToken cancellation) => WriteOrFindAsync(
        key, content,
        async () =>
        {
            await _parts.WriteAsync(
                _prefix + key, content, (bytes, send, token) => RequestAsync("write", key, bytes, send, token),
                (bytes, send, token) => RequestAsync("write", key, bytes, send, token, JoinTime), cancellation);
            return true;
        },
        cancellation);

    public async Task<bool> TryCreateAsync(string key, ReadOnlyMemory<byte> bytes, CancellationToken cancellation)
    {
        // The object is read first, because some S3-compatible stores ignore the condition "only if absent", and would
        // replace it.
        try
        {
            await ReadAsync(key, 0, new byte[1], cancellation);
            return false;
        }
        catch (ObjectStoreException error) when (error.Error == ObjectStoreError.Missing)
        {
            return await WriteOrFindAsync(key, new BytesContent(bytes), PutNewAsync, cancellation);
        }

        Task<bool> PutNewAsync() => RequestAsync(
            "write", key, bytes.Length,
            limit => _api.TryPutNewAsync(_prefix + key, new BodyStream(bytes.ToArray(), limit), limit.Token),
            cancellation);
    }

    public Task<ObjectRead> ReadAsync(string key, long position, Memory<byte> buffer, CancellationToken cancellation) =>
        RequestAsync("read", key, buffer.Length, limit => FillAsync(key, position, buffer, limit), cancellation);

    public async IAsyncEnumerable<ObjectEntry> ListAsync(
        string prefix, [EnumeratorCancellation] CancellationToken cancellation)
    {
        string? token = null;
        do
        {
            (ObjectEntry[] page, token) = await RequestAsync(
                "list", prefix, 0, limit => _api.ListAsync(_prefix + prefix, token, limit), cancellation);
            foreach (ObjectEntry entry in page)
            {
                yield return entry with { Key = entry.Key[_prefix.Length..] };
            }
        }
        while (!string.IsNullOrEmpty(token));
    }

    // One request for each key: the request for many needs a checksum that several compatible stores refuse.
    public Task DeleteAsync(IReadOnlyList<string> keys, CancellationToken cancellation) => Parallel.ForEachAsync(
        keys, new ParallelOptions { MaxDegreeOfParallelism = ParallelDeletions, CancellationToken = cancellation },
        async (key, stopped) =>
        {
            try
            {
                await RequestAsync("delete", key, 0, limit => _api.DeleteAsync(_prefix + key, limit.Token), stopped);
            }
            catch (ObjectStoreException error) when (error.Error == ObjectStoreError.Missing)
            {
                // The object is already gone, which is what the caller wants.
            }
        });

    public async Task AbortWritesAsync(string prefix, DateTimeOffset before, CancellationToken cancellation)
    {
        string? token = null;
        do
        {
            token = await RequestAsync(
                "remove the unfinished uploads of", prefix, 0,
                limit => _api.AbortOldAsync(_prefix + prefix, before, token, limit.Token), cancellation);
        }
        while (!string.IsNullOrEmpty(token));
    }

    public void Dispose() => _api.Dispose();

    // A write that got no response, or a timeout, may have happened. The SDK or the caller then repeats it, and a store
    // that never replaces objects refuses the repetition, each product with an error code of its own. So after a
    // refusal, the write counts as done if the stored object has the same bytes.
    private Task<bool> WriteOrFindAsync(
        string key, IObjectContent content, Func<Task<bool>> write, CancellationToken cancellation) => Task.Run(
        async () =>
        {
            try
            {
                return await write();
            }
            catch (ObjectStoreException error) when (
                error.Error is not (ObjectStoreError.Unavailable or ObjectStoreError.NoStore))
            {
                if (!await HoldsAsync(key, content, cancellation))
                {
                    throw;
                }

                return true;
            }
        },
        cancellation);

    private async Task<bool> HoldsAsync(string key, IObjectContent content, CancellationToken cancellation)
    {
        int size = (int)Math.Clamp(content.Length, 1, ComparedBytes);
        (byte[] stored, byte[] own) = (new byte[size], new byte[size]);
        try
        {
            long position = 0;
            do
            {
                ObjectRead read = await ReadAsync(key, position, stored, cancellation);
                if (read.Size != content.Length)
                {
                    return false;
                }

                WorkSlices.Read(content, position, own.AsSpan(0, read.Count));
                if (!own.AsSpan(0, read.Count).SequenceEqual(stored.AsSpan(0, read.Count)))
                {
                    return false;
                }

                position += read.Count;
            }
            while (position < content.Length);

            return true;
        }
        catch (ObjectStoreException error) when (error.Error != ObjectStoreError.Unavailable)
        {
            return false;
        }
    }

    private async Task<ObjectRead> FillAsync(string key, long position, Memory<byte> buffer, RequestLimit limit)
    {
        if (await _api.GetAsync(_prefix + key, position, Math.Max(buffer.Length, 1), limit.Token) is not { } body)
        {
            return default;
        }

        using IDisposable response = body.Owner;
        _ = ContentRangeHeaderValue.TryParse(body.ContentRange, out ContentRangeHeaderValue? range);
        if (body.Length > 0 && (range?.From ?? 0) != position)
        {
            throw new InvalidDataException("the server has ignored the range of the request");
        }

        int count = (int)Math.Min(body.Length, buffer.Length);
        long size = range?.Length ?? (position + body.Length);
        if (count < Math.Min(size - position, buffer.Length))
        {
            throw new InvalidDataException("the server has sent only a part of the range");
        }

        for (Memory<byte> rest = buffer[..count]; !rest.IsEmpty; limit.Renew())
        {
            rest = rest[await body.Content.ReadAtLeastAsync(rest, 1, throwOnEndOfStream: true, limit.Token)..];
        }

        return new ObjectRead(count, size);
    }

    private Task<bool> RequestAsync(
        string action, string key, long bytes, Func<RequestLimit, Task> send, CancellationToken cancellation,
        TimeSpan extraTime = default) =>
        RequestAsync(
            action, key, bytes,
            async limit =>
            {
                await send(limit);
                return true;
            },
            cancellation, extraTime);

    private async Task<T> RequestAsync<T>(
        string action, string key, long bytes, Func<RequestLimit, Task<T>> send, CancellationToken cancellation,
        TimeSpan extraTime = default)
    {
        TimeSpan timeout = RequestTimeout + extraTime + TimeSpan.FromMilliseconds(bytes / MinBytesPerMs);
        using RequestLimit limit = new(timeout, Time, cancellation);
        try
        {
            // The request starts in the thread pool, because an SDK reads files and hashes the body before its first
            // await, which would block the caller's thread.
            return await Task.Run(() => send(limit), limit.Token);
        }
        catch (Exception error)
        {
            cancellation.ThrowIfCancellationRequested();
            string hint = action == "list" ? SlowListHint : "";
            (ObjectStoreError cause, string detail) = limit.Token.IsCancellationRequested
                ? (ObjectStoreError.Unavailable, $"no response in {(int)timeout.TotalSeconds} s{hint}")
                : _api.Explain(error) ?? (ObjectStoreError.Unavailable, Failures.DetailOf(error));
            throw StoreErrors.Of(cause, this, action, key, detail);
        }
    }
}
