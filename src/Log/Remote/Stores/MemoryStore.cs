using System.Runtime.CompilerServices;

namespace KRaftSharp.Log.Remote.Stores;

/// <summary>A store in memory, for the test cluster and the simulator. Every call completes at once.</summary>
/// <remarks>Several nodes can share it: disposing it changes nothing.</remarks>
internal sealed class MemoryStore(TimeProvider time) : IObjectStore
{
    private readonly Lock _gate = new();
    private readonly SortedDictionary<string, (byte[] Bytes, DateTimeOffset WrittenAt)> _objects =
        new(StringComparer.Ordinal);

    public string Name => "memory";

    /// <summary>All objects, in the order of their keys.</summary>
    public IReadOnlyList<ObjectEntry> Entries
    {
        get
        {
            lock (_gate)
            {
                return
                [
                    .. _objects.Select(one => new ObjectEntry(one.Key, one.Value.Bytes.Length, one.Value.WrittenAt)),
                ];
            }
        }
    }

    /// <summary>The bytes of an object, or null. Setting null deletes it.</summary>
    public byte[]? this[string key]
    {
        get
        {
            lock (_gate)
            {
                return _objects.GetValueOrDefault(key).Bytes;
            }
        }
        set => Put(key, value, time.GetUtcNow());
    }

    /// <param name="bytes">Null deletes the object.</param>
    public void Put(string key, byte[]? bytes, DateTimeOffset writtenAt)
    {
        lock (_gate)
        {
            _objects.Remove(key);
            if (bytes is not null)
            {
                _objects.Add(key, (bytes, writtenAt));
            }
        }
    }

    public Task WriteAsync(string key, IObjectContent content, CancellationToken cancellation) =>
        CompleteAsync(
            () =>
            {
                byte[] bytes = new byte[content.Length];
                content.Read(0, bytes);
                return this[key] = bytes;
            },
            cancellation);

    public Task<bool> TryCreateAsync(string key, ReadOnlyMemory<byte> bytes, CancellationToken cancellation) =>
        CompleteAsync(
            () =>
            {
                DateTimeOffset now = time.GetUtcNow();
                lock (_gate)
                {
                    return _objects.TryAdd(key, (bytes.ToArray(), now));
                }
            },
            cancellation);

    public Task<ObjectRead> ReadAsync(string key, long position, Memory<byte> buffer, CancellationToken cancellation) =>
        CompleteAsync(
            () =>
            {
                byte[] bytes = this[key] ?? throw StoreErrors.Of(ObjectStoreError.Missing, this, "read", key);
                int count = (int)Math.Clamp(bytes.Length - position, 0, buffer.Length);
                bytes.AsSpan((int)Math.Min(position, bytes.Length), count).CopyTo(buffer.Span);
                return new ObjectRead(count, bytes.Length);
            },
            cancellation);

    public async IAsyncEnumerable<ObjectEntry> ListAsync(
        string prefix, [EnumeratorCancellation] CancellationToken cancellation)
    {
        foreach (ObjectEntry entry in await CompleteAsync(() => Entries, cancellation))
        {
            if (entry.Key.StartsWith(prefix, StringComparison.Ordinal))
            {
                yield return entry;
            }
        }
    }

    public Task DeleteAsync(IReadOnlyList<string> keys, CancellationToken cancellation) =>
        CompleteAsync(
            () =>
            {
                lock (_gate)
                {
                    return keys.Count(_objects.Remove);
                }
            },
            cancellation);

    public Task AbortWritesAsync(string prefix, DateTimeOffset before, CancellationToken cancellation) =>
        Task.CompletedTask;

    public void Dispose()
    {
    }

    // Async, so that a failure is in the task, as with every other store.
    private static async Task<T> CompleteAsync<T>(Func<T> call, CancellationToken cancellation)
    {
        await Task.CompletedTask;
        cancellation.ThrowIfCancellationRequested();
        return call();
    }
}
