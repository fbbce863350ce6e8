using KRaftSharp.Log.Remote;
using KRaftSharp.Log.Remote.Stores;
using KRaftSharp.Protocol;
using KRaftSharp.Tiering.Ownership;

namespace KRaftSharp.Tiering.Tasks;

/// <summary>The store as the tasks of <c>TierManager</c> see it. It passes a write or a deletion only while this
/// cluster owns the store: the prefix has this cluster's ids (<c>PrefixClaim</c>), and no clone of the cluster uses it
/// (<c>StoreTenure</c>). Thread-safe.</summary>
internal sealed class StoreGate(IObjectStore store, PrefixClaim claim, StoreTenure tenure) : StoreWrapper(store)
{
    /// <summary>The reason why the store is another cluster's, or null.</summary>
    public string? Error => claim.Error ?? tenure.Error;

    /// <inheritdoc cref="StoreTenure.Breaks"/>
    public int Breaks => tenure.Breaks;

    /// <summary>Completes if this node may change the store. A task calls it before it changes the catalog.</summary>
    /// <exception cref="ObjectStoreException">The store failed, or is another cluster's.</exception>
    public async Task VerifyAsync()
    {
        await claim.VerifyAsync();
        await tenure.VerifyAsync();
    }

    /// <inheritdoc cref="PrefixClaim.Doubt"/>
    public void Doubt() => claim.Doubt();

    /// <inheritdoc cref="StoreTenure.AnnounceAsync"/>
    public Task AnnounceAsync(Uuid segmentId) => tenure.AnnounceAsync(segmentId);

    /// <summary>Renews the proof that this cluster owns the store. One run at a time, in each round.</summary>
    public Task RenewAsync() => tenure.RenewAsync(claim.VerifyAsync);

    protected override async Task<T> CallAsync<T>(StoreCall call, string key, long size, Func<Task<T>> run)
    {
        if (call is not (StoreCall.Read or StoreCall.List))
        {
            await VerifyAsync();
        }

        if (call == StoreCall.Delete)
        {
            await tenure.ConfirmAsync();
        }

        return await run();
    }
}
