using System.Text;
using Azure;
using Azure.Identity;
using Azure.Storage.Blobs;
using Azure.Storage.Blobs.Models;
using Azure.Storage.Blobs.Specialized;
using KRaftSharp.Log.Remote;
using KRaftSharp.Log.Remote.Stores;

namespace KRaftSharp.CloudStores;

/// <summary>The requests of Azure Blob Storage. Azure itself removes the blocks of cut-off uploads.</summary>
internal sealed class AzureApi(StoreAddress address) : ICloudApi
{
    // The size of a page in the search for empty folders. It is small enough that all folders of a page can be deleted
    // within the time limit of one request.
    private const int FoldersPerPage = 200;

    private readonly BlobContainerClient _container = AzureClients.Connect(address);
    private volatile bool _hasFolders;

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

    public async Task<(ObjectEntry[] Entries, string? Next)> ListAsync(string prefix, string? token, RequestLimit limit)
    {
        Page<BlobItem> page = await ReadPageAsync(prefix, token, PageSize, limit.Token);
        if (page.Values.Any(IsFolder))
        {
            _hasFolders = true;
        }

        return ([.. page.Values.Where(blob => !IsFolder(blob)).Select(EntryOf)], page.ContinuationToken);
    }

    public async Task<string?> AbortOldAsync(
        string prefix, DateTimeOffset before, string? token, CancellationToken cancellation)
    {
        if (!_hasFolders)
        {
            return null;
        }

        Page<BlobItem> page = await ReadPageAsync(prefix, token, FoldersPerPage, cancellation);
        await Task.WhenAll(
            from folder in page.Values
            where IsFolder(folder) && folder.Properties.LastModified <= before
            let inside = folder.Name + "/"
            where !page.Values.Any(blob => blob.Name.StartsWith(inside, StringComparison.Ordinal))
            select DeleteIfEmptyAsync(folder.Name, cancellation));
        return page.ContinuationToken;
    }

    public Task DeleteAsync(string key, CancellationToken cancellation) =>
        Blob(key).DeleteAsync(DeleteSnapshotsOption.IncludeSnapshots, cancellationToken: cancellation);

    // The detail has only the status and the code, because the exception's own text also lists the headers and the body
    // of the response.
    public (ObjectStoreError Error, string Detail)? Explain(Exception error) => error switch
    {
        RequestFailedException { Status: > 0 } rejected =>
            (ErrorOf(rejected), $"HTTP {rejected.Status} {rejected.ErrorCode}"),
        AuthenticationFailedException => AzureIdentity.Explain(error),
        _ => null,
    };

    public void Dispose()
    {
    }

    private static ObjectStoreError ErrorOf(RequestFailedException error) => error.ErrorCode switch
    {
        "BlobNotFound" => ObjectStoreError.Missing,
        "ContainerNotFound" or "ResourceNotFound" or "ContainerBeingDeleted" or "InvalidResourceName" =>
            ObjectStoreError.NoStore,
        "InvalidAuthenticationInfo" => ObjectStoreError.Denied,
        "BlobArchived" or "BlobBeingRehydrated" => ObjectStoreError.Archived,
        "BlobImmutableDueToPolicy" or "BlobImmutableDueToLegalHold" => ObjectStoreError.Locked,

        // Another write to the same blob has discarded the uploaded blocks, so a new attempt can succeed.
        "InvalidBlockList" => ObjectStoreError.Unavailable,
        _ => Failures.OfStatus(error.Status),
    };

    private static ObjectEntry EntryOf(BlobItem blob) =>
        new(blob.Name, blob.Properties.ContentLength ?? 0, blob.Properties.LastModified ?? DateTimeOffset.MaxValue)
        {
            IsArchived = blob.Properties.AccessTier == AccessTier.Archive,
        };

    // If the account has a hierarchical namespace, a listing includes its folders, as blobs with this metadata.
    private static bool IsFolder(BlobItem blob) =>
        blob.Metadata.TryGetValue("hdi_isfolder", out string? flag) && flag is "true" or "True";

    private async Task<Page<BlobItem>> ReadPageAsync(
        string prefix, string? token, int? size, CancellationToken cancellation)
    {
        GetBlobsOptions options = new() { Prefix = prefix, Traits = BlobTraits.Metadata };
        return await _container.GetBlobsAsync(options, cancellation).AsPages(token, size).FirstAsync(cancellation);
    }

    private async Task DeleteIfEmptyAsync(string folder, CancellationToken cancellation)
    {
        try
        {
            await Blob(folder).DeleteIfExistsAsync(cancellationToken: cancellation);
        }
        catch (RequestFailedException error) when (error.Status is 400 or 409)
        {
            // The folder stays. It has files on another page of the listing, or the account does not allow its
            // deletion.
        }
    }

    private BlockBlobClient Blob(string key) => _container.GetBlockBlobClient(key);
}
