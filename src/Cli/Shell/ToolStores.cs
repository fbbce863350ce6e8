using KRaftSharp.CloudStores;
using KRaftSharp.Log.Remote;
using KRaftSharp.Log.Remote.Stores;
using KRaftSharp.Tiering.Stores;

namespace KRaftSharp.Cli;

/// <summary>The stores that the tool and its nodes can open: folders, S3 and Azure.</summary>
internal static class ToolStores
{
    // A lambda, so that the drivers are loaded only when it runs.
    public static StoreFactory Factory { get; } = new(static address => CloudDrivers.Open(address));

    /// <inheritdoc cref="StoreFactory.Open"/>
    public static IObjectStore Open(string urlOrPath, bool createsFolder) =>
        Factory.Open(StoreAddress.Parse(urlOrPath), createsFolder);
}
