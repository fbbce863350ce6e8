using KRaftSharp.Log.Remote;
using KRaftSharp.Log.Remote.Layout;
using KRaftSharp.Log.Remote.Stores;
using KRaftSharp.Log.Storage;
using KRaftSharp.Protocol.Primitives;

namespace KRaftSharp.Tiering.Stores;

/// <summary>Opens the store of an address, for tiered storage and for backups.</summary>
/// <param name="openCloud">Opens a bucket or a container. Only the tool has those drivers.</param>
public sealed class StoreFactory(Func<StoreAddress, IObjectStore>? openCloud = null)
{
    private const int MaxFolderThreads = 32;

    /// <summary>Opens a store, and sends nothing yet.</summary>
    /// <param name="createsFolder">True if the first write may create a store's folder.</param>
    /// <exception cref="FormatException">The address lacks a login, or this program lacks the driver.</exception>
    public IObjectStore Open(StoreAddress address, bool createsFolder)
    {
        if (address.Kind != StoreKind.Folder)
        {
            return openCloud?.Invoke(address) ?? throw new FormatException(
                $"only the program kraftsharp has the driver for {address}; use a directory or the store in memory");
        }

        SemaphoreSlim threads = new(MaxFolderThreads);
        return new FolderStore(new DiskStorage(), address.Root, new Prng((ulong)Random.Shared.NextInt64()))
        {
            Name = address.ToString(),
            CreatesRoot = createsFolder,
            CheckVolume = new FolderVolume(address.Root, "/etc/fstab", "/proc/self/mounts").Check,
            IsAnchor = static key => key.EndsWith(OwnObjects.ClusterId, StringComparison.Ordinal),
            Run = (work, cancellation) => RunAsync(threads, work, cancellation),
        };
    }

    // Runs a file operation on a thread of its own. A network folder that hangs must not take the threads of the pool,
    // which serve the producers.
    private static async Task RunAsync(SemaphoreSlim threads, Action work, CancellationToken cancellation)
    {
        // The caller may be a socket thread, which would wait until the new thread runs, and then lose its core to it.
        await Task.Yield();
        await threads.WaitAsync(cancellation);
        try
        {
            await Task.Factory.StartNew(work, cancellation, TaskCreationOptions.LongRunning, TaskScheduler.Default);
        }
        finally
        {
            threads.Release();
        }
    }
}
