using System.Text;
using Azure;
using Azure.Core.Pipeline;
using Azure.Storage;
using Azure.Storage.Blobs;
using Azure.Storage.Blobs.Models;
using Azure.Storage.Blobs.Specialized;
using KRaftSharp.Log.Remote;
using KRaftSharp.Log.Remote.Stores;

namespace KRaftSharp.CloudStores;

/// <summary>The requests of Azure Blob Storage. Azure itself removes the blocks of cut-off uploads.</summary>
internal sealed class AzureApi(StoreAddress address) : ICloudApi
{
    private readonly BlobContainerClient _container = Connect(address);

    /// <inheritdoc cref="S3Api.PageSize"/>
    public int? PageSize { get; init; }

    public Task PutAsync(string key, Stream body, CancellationToken cancellation) =>
        Blob(key).UploadAsync(body, new BlobUploadOptions(), cancellation);

    public async Task<bool> TryPutNewAsync(string key, Stream body, CancellationToken cancellation)
    {
        try
        {
            BlobUploadOptions options = new() { Conditions = new BlobRequestConditions { IfNoneMatch = ETag.All } };
            await Blob(key).UploadAsync(body, options, cancellation);
            return true;
        }
        catch (RequestFailedException error) when (error.ErrorCode is "BlobAlreadyExists" or "ConditionNotMet")
        {
            return false;
        }
    }

    public Task<string> BeginAsync(string key, CancellationToken cancellation) =>
        Task.FromResult($"{Guid.NewGuid():N}");

    public async Task<string> PutPartAsync(
        string key, string upload, int index, Stream body, CancellationToken cancellation)
    {
        // All block ids of a blob must have one length.
        string id = Convert.ToBase64String(Encoding.ASCII.GetBytes($"{upload}{index:x4}"));
        await Blob(key).StageBlockAsync(id, body, new BlockBlobStageBlockOptions(), cancellation);
        return id;
    }

    public Task CommitAsync(string key, string upload, string[] parts, CancellationToken cancellation) =>
        Blob(key).CommitBlockListAsync(parts, new CommitBlockListOptions(), cancellation);

    public Task AbortAsync(string key, string upload, CancellationToken cancellation) => Task.CompletedTask;

    public async Task<RangeBody?> GetAsync(string key, long position, int count, CancellationToken cancellation)
    {
        try
        {
            BlobDownloadStreamingResult body = await Blob(key).DownloadStreamingAsync(
                new BlobDownloadOptions { Range = new HttpRange(position, count) }, cancellation);
            return new RangeBody(body.Content, body.Details.ContentLength, body.Details.ContentRange, body);
        }
        catch (RequestFailedException error) when (error.Status == 416)
        {
            return null;
        }
    }

    public async Task<(ObjectEntry[] Entries, string? Next)> ListAsync(
        string prefix, string? token, CancellationToken cancellation)
    {
        await foreach (Page<BlobItem> page in _container
            .GetBlobsAsync(new GetBlobsOptions { Prefix = prefix }, cancellation).AsPages(token, PageSize))
        {
            return ([.. page.Values.Select(EntryOf)], page.ContinuationToken);
        }

        return ([], null);
    }

    public Task<string?> AbortOldAsync(
        string prefix, DateTimeOffset before, string? token, CancellationToken cancellation) =>
        Task.FromResult<string?>(null);

    public Task DeleteAsync(string key, CancellationToken cancellation) =>
        Blob(key).DeleteAsync(DeleteSnapshotsOption.IncludeSnapshots, cancellationToken: cancellation);

    // The exception's own text lists the headers and the body.
    public (ObjectStoreError Error, string Detail)? Explain(Exception error) =>
        error is RequestFailedException { Status: > 0 } rejected
            ? (ErrorOf(rejected), $"HTTP {rejected.Status} {rejected.ErrorCode}")
            : null;

    public void Dispose()
    {
    }

    private static ObjectStoreError ErrorOf(RequestFailedException error) => (error.ErrorCode, error.Status) switch
    {
        ("BlobNotFound", _) => ObjectStoreError.Missing,
        ("ContainerNotFound" or "ResourceNotFound" or "ContainerBeingDeleted" or "InvalidResourceName", _) =>
            ObjectStoreError.NoStore,
        ("InvalidAuthenticationInfo", _) or (_, 401 or 403) => ObjectStoreError.Denied,
        (_, 507) => ObjectStoreError.Full,
        _ => ObjectStoreError.Unavailable,
    };

    private static ObjectEntry EntryOf(BlobItem blob) =>
        new(blob.Name, blob.Properties.ContentLength ?? 0, blob.Properties.LastModified ?? DateTimeOffset.MaxValue)
        {
            IsArchived = blob.Properties.AccessTier == AccessTier.Archive,
        };

    /// <exception cref="FormatException">The login is incomplete or malformed.</exception>
    private static BlobContainerClient Connect(StoreAddress address)
    {
        // An older version of the API, which emulators know too.
        BlobClientOptions options = new(BlobClientOptions.ServiceVersion.V2024_11_04)
        {
            Retry = { MaxRetries = 2, Delay = TimeSpan.FromMilliseconds(200) },
            Diagnostics = { IsLoggingEnabled = false, IsDistributedTracingEnabled = false },
            Transport = new HttpClientTransport(StoreConnections.Client),
        };
        StoreLogin login = address.Login is { ConnectionString: null, Secret: null, SasToken: null }
            ? LoginOfVariables(address)
            : address.Login;
        string? account = address.Account ?? Variables.Get("AZURE_STORAGE_ACCOUNT");
        string? server = address.Endpoint ?? (account is null ? null : $"https://{account}.blob.core.windows.net");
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

        throw new FormatException($"{address} needs a login: set AZURE_STORAGE_CONNECTION_STRING, or "
            + "AZURE_STORAGE_ACCOUNT with AZURE_STORAGE_KEY or AZURE_STORAGE_SAS_TOKEN. Managed identities are not "
            + "supported");

        Uri Url() => new($"{server}/{address.Root}");
    }

    // A connection string names a server of its own, so it yields to an address that names one.
    private static StoreLogin LoginOfVariables(StoreAddress address) => new()
    {
        ConnectionString = address is { Endpoint: null, Account: null }
            ? Variables.Get("AZURE_STORAGE_CONNECTION_STRING")
            : null,
        Secret = Variables.Get("AZURE_STORAGE_KEY"),
        SasToken = Variables.Get("AZURE_STORAGE_SAS_TOKEN"),
    };

    private BlockBlobClient Blob(string key) => _container.GetBlockBlobClient(key);
}
