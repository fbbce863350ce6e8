using System.Text;

namespace KRaftSharp.Log.Remote.Stores;

/// <summary>Tries each kind of call with a small object, so that a wrong address or a missing right shows at once.
/// </summary>
public static class StoreTrial
{
    /// <param name="key">An object that no other caller uses.</param>
    /// <param name="mark">A number that differs between trials, so that an old object cannot pass.</param>
    /// <exception cref="ObjectStoreException">A call has failed, or has given a wrong result.</exception>
    public static async Task RunAsync(IObjectStore store, string key, ulong mark, CancellationToken cancellation)
    {
        byte[] written = Encoding.ASCII.GetBytes($"A trial of KRaftSharp: {mark:x16}\n");
        await store.WriteAsync(key, new BytesContent(written), cancellation);

        // Not from the start, because a server can ignore ranges.
        byte[] read = new byte[written.Length];
        ObjectRead result = await store.ReadAsync(key, 1, read, cancellation);
        if (!read.AsSpan(0, result.Count).SequenceEqual(written.AsSpan(1)))
        {
            throw StoreErrors.Of(ObjectStoreError.Damaged, store, "read", key, "it differs from what was written");
        }

        bool isListed = false;
        await foreach (ObjectEntry entry in store.ListAsync(key, cancellation))
        {
            isListed |= entry.Key == key;
        }

        if (!isListed)
        {
            throw StoreErrors.Of(ObjectStoreError.Missing, store, "list", key, "it was just written");
        }

        await store.DeleteAsync([key], cancellation);
    }
}
