using Azure;
using Azure.Core;
using Azure.Core.Pipeline;
using Azure.Storage;
using Azure.Storage.Blobs;
using KRaftSharp.Log.Remote.Stores;

namespace KRaftSharp.CloudStores;

/// <summary>Creates the clients of Azure's SDK. A setting that the store's address does not give comes from Azure's
/// usual environment variables.</summary>
internal static class AzureClients
{
    /// <exception cref="FormatException">The login is incomplete or malformed.</exception>
    public static BlobContainerClient Connect(StoreAddress address)
    {
        // An older version of the API is used, because emulators know it too.
        BlobClientOptions options = new(BlobClientOptions.ServiceVersion.V2024_11_04)
        {
            // The SDK's network timeout is turned off, because it would cut off a slow upload. CloudStore limits each
            // request instead.
            Retry =
            {
                MaxRetries = 2, Delay = TimeSpan.FromMilliseconds(200), NetworkTimeout = Timeout.InfiniteTimeSpan,
            },
            Diagnostics = { IsLoggingEnabled = false, IsDistributedTracingEnabled = false },
            Transport = new HttpClientTransport(StoreConnections.Client),
        };
        StoreLogin login = HasSecret(address.Login) ? address.Login : LoginOfVariables(address);
        string? account = address.Account ?? Variables.Get("AZURE_STORAGE_ACCOUNT");
        string? server = address.Endpoint ?? (account is null ? null : $"https://{account}.blob.core.windows.net");
        if (!HasSecret(login) && server is not null && AzureIdentity.Find() is TokenCredential identity)
        {
            return Uri.TryCreate(server, UriKind.Absolute, out Uri? url) && url.Scheme == Uri.UriSchemeHttps
                ? new(Url(), identity, options)
                : throw new FormatException($"an identity for {address} needs a valid account or an https:// endpoint");
        }

        try
        {
            BlobContainerClient? client = login switch
            {
                { ConnectionString: { } text } => new(text, address.Root, options),
                { Secret: { } key } when account is not null =>
                    new(Url(), new StorageSharedKeyCredential(account, key), options),
                { SasToken: { } token } when server is not null => new(Url(), new AzureSasCredential(token), options),
                _ => null,
            };
            if (client is not null)
            {
                return client;
            }
        }
        catch (Exception error) when (error is FormatException or ArgumentException)
        {
            throw new FormatException($"the connection string, account or key for {address} is malformed");
        }

        throw new FormatException($"{address} needs credentials: set AZURE_STORAGE_CONNECTION_STRING, or "
            + "AZURE_STORAGE_ACCOUNT with AZURE_STORAGE_KEY, AZURE_STORAGE_SAS_TOKEN or an identity. For the identity "
            + "of a virtual machine, set AZURE_TOKEN_CREDENTIALS=ManagedIdentityCredential");

        Uri Url() => new($"{server}/{address.Root}");
    }

    private static bool HasSecret(StoreLogin login) =>
        (login.ConnectionString ?? login.Secret ?? login.SasToken) is not null;

    // A connection string names a server of its own. So the one in the environment is ignored if the address names an
    // endpoint or an account.
    private static StoreLogin LoginOfVariables(StoreAddress address) => new()
    {
        ConnectionString = address is { Endpoint: null, Account: null }
            ? Variables.Get("AZURE_STORAGE_CONNECTION_STRING")
            : null,
        Secret = Variables.Get("AZURE_STORAGE_KEY"),
        SasToken = Variables.Get("AZURE_STORAGE_SAS_TOKEN"),
    };
}
