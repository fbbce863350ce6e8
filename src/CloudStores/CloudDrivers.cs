using KRaftSharp.Log.Remote;
using KRaftSharp.Log.Remote.Stores;

namespace KRaftSharp.CloudStores;

/// <summary>Opens the stores that need their maker's SDK.</summary>
public static class CloudDrivers
{
    /// <summary>Opens a bucket or a container, and sends nothing yet.</summary>
    /// <exception cref="FormatException">The login is incomplete or malformed.</exception>
    public static IObjectStore Open(StoreAddress address) => address.Kind == StoreKind.S3
        ? new CloudStore(address, OpenS3(address))
        : new CloudStore(address, OpenAzure(address));

    // Each API is created in a method of its own, so that a process loads only the SDK that it uses.
    private static ICloudApi OpenS3(StoreAddress address) => new S3Api(address);

    private static ICloudApi OpenAzure(StoreAddress address) => new AzureApi(address);
}
