namespace KRaftSharp.Log.Remote;

/// <summary>A failure of an <see cref="IObjectStore"/>. Its text names the store, the object and the cause.</summary>
/// <remarks>It is not an <see cref="IOException"/>, so that no handler takes a local disk offline for it.</remarks>
public sealed class ObjectStoreException(ObjectStoreError error, string message, Exception? inner = null)
    : Exception(message, inner)
{
    public ObjectStoreError Error => error;
}
