using KRaftSharp.Log.Remote;

namespace KRaftSharp.Tiering.Ownership;

/// <summary>Compares the progress that a store shows with that of the broker's catalog.</summary>
/// <remarks>Uploads do not change the metadata, so <see cref="StoreTenure"/> needs a second sign of a cluster that was
/// started from older disks. The progress is the number of records in the catalog. Each upload and each deletion raises
/// it, and a cluster that does not own its store adds none. If the store shows 120 and the whole catalog has 100
/// records, this cluster does not know all that the owner has done.</remarks>
/// <param name="read">Returns the number of records that the broker has read.</param>
/// <param name="catchUp">Completes when it has read all that were written before the call.</param>
internal sealed class CatalogProgress(Func<long> read, Func<Task> catchUp)
{
    private Task _reading = Task.CompletedTask;
    private long _caughtUpFor = -1;

    /// <summary>The number of the catalog's records that this broker has read. Any thread.</summary>
    public long Current => read();

    /// <summary>Returns null until the broker has read the catalog to its end. It does not wait for that, because an
    /// owner must renew its token also while the catalog is offline. One call at a time.</summary>
    public bool? IsBehind(long stored)
    {
        bool hasCaughtUp = Interlocked.Read(ref _caughtUpFor) == stored;
        if (Current >= stored)
        {
            return false;
        }

        if (!hasCaughtUp && _reading.IsCompleted)
        {
            _reading = CatchUpAsync(stored);
        }

        return hasCaughtUp ? true : null;
    }

    private async Task CatchUpAsync(long stored)
    {
        try
        {
            await catchUp();
            Interlocked.Exchange(ref _caughtUpFor, stored);
        }
        catch (Exception error) when (error is ObjectStoreException or OperationCanceledException)
        {
            // The catalog reports its own failures, and the next round tries again.
        }
    }
}
