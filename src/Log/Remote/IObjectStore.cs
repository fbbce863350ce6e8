namespace KRaftSharp.Log.Remote;

/// <summary>A place for whole objects outside the node: a folder, a bucket or a container.</summary>
/// <remarks>Thread-safe, and no call blocks its caller. A key is relative to the store's URL and uses forward slashes.
/// A finished write is durable and visible to every later read and list, whole or not at all. A failure is an
/// <see cref="ObjectStoreException"/>, and a write or a deletion that failed may still have happened.</remarks>
public interface IObjectStore : IDisposable
{
    /// <summary>The store's URL for messages, without secrets.</summary>
    string Name { get; }

    /// <summary>Creates or replaces an object. It is safe to repeat: where a lock forbids replacing the object, the
    /// write succeeds if it finds its own bytes.</summary>
    Task WriteAsync(string key, IObjectContent content, CancellationToken cancellation);

    /// <summary>Creates a small object only if there is none with this key.</summary>
    /// <returns>False if there is one. It can be the caller's own, from a call whose response was lost.</returns>
    Task<bool> TryCreateAsync(string key, ReadOnlyMemory<byte> bytes, CancellationToken cancellation);

    /// <summary>Fills a buffer from a position on, or reads to the end of the object, with one request.</summary>
    Task<ObjectRead> ReadAsync(string key, long position, Memory<byte> buffer, CancellationToken cancellation);

    /// <summary>Lists the objects whose keys begin with a text, in no fixed order.</summary>
    IAsyncEnumerable<ObjectEntry> ListAsync(string prefix, CancellationToken cancellation);

    /// <summary>Deletes objects. A missing one is no error.</summary>
    Task DeleteAsync(IReadOnlyList<string> keys, CancellationToken cancellation);

    /// <summary>Removes unlisted leftovers from before a time, such as the parts of cut-off writes.</summary>
    Task AbortWritesAsync(string prefix, DateTimeOffset before, CancellationToken cancellation);
}
