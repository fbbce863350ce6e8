using KRaftSharp.Log.Remote.Stores;

namespace KRaftSharp.Tiering.Stores;

/// <summary>Reads the place of a store, and the way to it, from the keys of Aiven's plugin.</summary>
internal static class PluginAddress
{
    public const string BackendKey = "storage.backend.class";

    // The limit for one part of a multipart upload, because each part is held in memory as a whole.
    private const int MaxPartBytes = 256 << 20;

    /// <summary>Returns the bucket, container or folder, or null if the keys name no kind of store.</summary>
    public static StoreAddress? PlaceOf(PluginKeys keys)
    {
        return keys.Text(BackendKey)?.Split('.')[^1] switch
        {
            null => null,
            "S3Storage" => Place("storage.s3.bucket.name", name => new(StoreKind.S3, StoreUrl.RootOf(name))),
            "AzureBlobStorage" =>
                Place("storage.azure.container.name", name => new(StoreKind.Azure, StoreUrl.RootOf(name))),
            "FileSystemStorage" => Place("storage.root", StoreUrl.FolderAt),
            "GcsStorage" => throw keys.Error(BackendKey, "names Google Cloud Storage, which is not supported"),
            _ => throw keys.Invalid(BackendKey, "Aiven's S3Storage, AzureBlobStorage or FileSystemStorage"),
        };

        StoreAddress Place(string key, Func<string, StoreAddress> parse) =>
            keys.Parsed(key, parse) ?? throw keys.Error(key, "must be set");
    }

    /// <summary>Adds the endpoint, the login and the options that the keys give for this kind of store.</summary>
    public static StoreAddress Complete(StoreAddress address, PluginKeys keys) => address.Kind switch
    {
        StoreKind.S3 => CompleteS3(address, keys),
        StoreKind.Azure => CompleteAzure(address, keys),
        _ => address,
    };

    private static StoreAddress CompleteS3(StoreAddress address, PluginKeys keys)
    {
        const string Style = "storage.s3.path.style.access.enabled";
        return address with
        {
            Endpoint = Single(address.Endpoint, keys, "storage.s3.endpoint.url", StoreUrl.EndpointOf),
            Region = Single(address.Region, keys, "storage.s3.region", StoreUrl.LabelOf),
            UsesPathStyle = Single(address.UsesPathStyle, keys.Flag(Style), keys, Style),
            StorageClass = Single(address.StorageClass, keys, "storage.s3.storage.class", StoreUrl.StorageClassOf),
            PartBytes = keys.Number("storage.s3.multipart.upload.part.size", 5 << 20, MaxPartBytes)
                ?? address.PartBytes,
            Login = S3LoginOf(keys),
        };
    }

    private static StoreLogin S3LoginOf(PluginKeys keys)
    {
        const string Id = "storage.aws.access.key.id", Secret = "storage.aws.secret.access.key";
        const string KeyFile = "storage.aws.credentials.file";
        (string? token, string? file) = (keys.Text("storage.aws.session.token"), keys.Text(KeyFile));
        if ((keys.Text(Id) ?? keys.Text(Secret) ?? token) is not null)
        {
            return file is null
                ? new StoreLogin { KeyId = keys.Required(Id), Secret = keys.Required(Secret), SessionToken = token }
                : throw keys.Error(KeyFile, "and the keys in these settings are two sets of credentials; set only one");
        }

        return new StoreLogin { KeyFile = file };
    }

    private static StoreAddress CompleteAzure(StoreAddress address, PluginKeys keys)
    {
        const string Connection = "storage.azure.connection.string";
        if (keys.Text(Connection) is { } connection)
        {
            return address is { Endpoint: null, Account: null }
                ? address with { Login = new StoreLogin { ConnectionString = connection } }
                : throw keys.Error(Connection, "names the account and the endpoint; remove them from the URL");
        }

        return address with
        {
            Endpoint = Single(address.Endpoint, keys, "storage.azure.endpoint.url", StoreUrl.EndpointOf),
            Account = Single(address.Account, keys, "storage.azure.account.name", StoreUrl.LabelOf),
            Login = keys.Text("storage.azure.account.key") is { } key
                ? new StoreLogin { Secret = key }
                : new StoreLogin { SasToken = keys.Text("storage.azure.sas.token") },
            PartBytes = keys.Number("storage.azure.upload.block.size", 100 << 10, MaxPartBytes) ?? address.PartBytes,
        };
    }

    private static string? Single(string? ofUrl, PluginKeys keys, string key, Func<string, string> parse) =>
        Single(ofUrl, keys.Parsed(key, parse), keys, key);

    private static T Single<T>(T ofUrl, T ofKey, PluginKeys keys, string key) =>
        ofUrl is null || ofKey is null || ofUrl.Equals(ofKey)
            ? ofKey ?? ofUrl
            : throw keys.Error(key, "differs from the URL's; set only one");
}
