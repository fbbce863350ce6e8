using KRaftSharp.Log.Remote;
using KRaftSharp.Log.Remote.Stores;

namespace KRaftSharp.Testing.Nodes;

/// <summary>Wraps the object store of one test node. Calls wait while the node is paused, and fail after it is killed.
/// </summary>
internal sealed class NodeObjects(IObjectStore inner, NodeLifetime life) : StoreWrapper(inner)
{
    protected override async Task<T> CallAsync<T>(StoreCall call, string key, long size, Func<Task<T>> run)
    {
        await life.Running;
        return life.IsDead
            ? throw StoreErrors.Of(ObjectStoreError.Unavailable, this, "reach", key, "the node was killed")
            : await run();
    }
}
