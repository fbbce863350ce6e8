using KRaftSharp.Log.Remote;
using KRaftSharp.Log.Remote.Stores;

namespace KRaftSharp.Tests.Unit.Broker;

/// <summary>A view of a store in which some objects can be neither read nor listed.</summary>
internal sealed class PartialStore(IObjectStore inner, Func<string, bool> isHidden) : IObjectStore
{
    public string Name => inner.Name;

    public Task WriteAsync(string key, IObjectContent content, CancellationToken cancellation) =>
        inner.WriteAsync(key, content, cancellation);

    public Task<bool> TryCreateAsync(string key, ReadOnlyMemory<byte> bytes, CancellationToken cancellation) =>
        inner.TryCreateAsync(key, bytes, cancellation);

    public Task<ObjectRead> ReadAsync(string key, long position, Memory<byte> buffer, CancellationToken cancellation) =>
        isHidden(key)
            ? Task.FromException<ObjectRead>(StoreErrors.Of(ObjectStoreError.Missing, this, "read", key))
            : inner.ReadAsync(key, position, buffer, cancellation);

    public IAsyncEnumerable<ObjectEntry> ListAsync(string prefix, CancellationToken cancellation) =>
        inner.ListAsync(prefix, cancellation).Where(entry => !isHidden(entry.Key));

    public Task DeleteAsync(IReadOnlyList<string> keys, CancellationToken cancellation) =>
        inner.DeleteAsync(keys, cancellation);

    public Task AbortWritesAsync(string prefix, DateTimeOffset before, CancellationToken cancellation) =>
        inner.AbortWritesAsync(prefix, before, cancellation);

    public void Dispose() => inner.Dispose();
}
