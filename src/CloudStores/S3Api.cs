using System.Diagnostics.CodeAnalysis;
using System.Net;
using System.Security.Cryptography;
using Amazon.S3;
using Amazon.S3.Model;
using KRaftSharp.Log.Remote;
using KRaftSharp.Log.Remote.Stores;

namespace KRaftSharp.CloudStores;

/// <summary>The requests of S3, in the plain forms that compatible stores know too.</summary>
internal sealed class S3Api(StoreAddress address) : ICloudApi
{
    private const string Binary = "application/octet-stream";

    // The size of a page of unfinished uploads. It is small enough that all uploads of a page can be aborted within the
    // time limit of one request.
    private const int UploadsPerPage = 50;
    private const int ParallelHeads = 16;

    // The first request creates the client, because creating it can block. If that fails, the next request tries again.
    private readonly Lazy<AmazonS3Client> _client =
        new(() => AwsClients.NewS3(address), LazyThreadSafetyMode.PublicationOnly);

    /// <summary>The objects in a page of a list; null for the server's limit.</summary>
    public int? PageSize { get; init; }

    private AmazonS3Client Client => _client.Value;

    private string Bucket => address.Root;

    private S3StorageClass? StorageClass => address.StorageClass is { } name ? S3StorageClass.FindValue(name) : null;

    private ServerSideEncryptionMethod? Encryption =>
        address.Encryption is { } name ? ServerSideEncryptionMethod.FindValue(name) : null;

    public Task PutAsync(string key, Stream body, CancellationToken cancellation) =>
        PutAsync(key, body, condition: null, cancellation);

    public async Task<bool> TryPutNewAsync(string key, Stream body, CancellationToken cancellation)
    {
        try
        {
            await PutAsync(key, body, condition: "*", cancellation);
        }
        catch (AmazonS3Exception error) when (error.StatusCode == HttpStatusCode.PreconditionFailed)
        {
            return false;
        }
        catch (AmazonS3Exception error) when (error.StatusCode == HttpStatusCode.NotImplemented)
        {
            body.Position = 0;
            await PutAsync(key, body, condition: null, cancellation);
        }

        return true;
    }

    public async Task<string> BeginAsync(string key, CancellationToken cancellation)
    {
        InitiateMultipartUploadRequest request = new()
        {
            BucketName = Bucket,
            Key = key,
            ContentType = Binary,
            StorageClass = StorageClass,
            ServerSideEncryptionMethod = Encryption,
            ServerSideEncryptionKeyManagementServiceKeyId = address.KmsKey,
        };
        return (await Client.InitiateMultipartUploadAsync(request, cancellation)).UploadId;
    }

    public async Task<string> PutPartAsync(
        string key, string upload, int index, Stream body, CancellationToken cancellation)
    {
        UploadPartRequest request = new()
        {
            BucketName = Bucket,
            Key = key,
            UploadId = upload,
            PartNumber = index + 1,
            InputStream = body,
            MD5Digest = ChecksumOf(body),
            UseChunkEncoding = false,
        };
        return (await Client.UploadPartAsync(request, cancellation)).ETag;
    }

    public Task CommitAsync(string key, string upload, string[] parts, CancellationToken cancellation) =>
        Client.CompleteMultipartUploadAsync(
            new CompleteMultipartUploadRequest
            {
                BucketName = Bucket,
                Key = key,
                UploadId = upload,
                PartETags = [.. parts.Select((tag, index) => new PartETag(index + 1, tag))],
            },
            cancellation);

    public async Task AbortAsync(string key, string upload, CancellationToken cancellation)
    {
        try
        {
            await Client.AbortMultipartUploadAsync(Bucket, key, upload, cancellation);
        }
        catch (AmazonS3Exception error) when (error.ErrorCode == "NoSuchUpload")
        {
            // The upload is already gone, for example because another node has aborted it.
        }
    }

    public async Task<RangeBody?> GetAsync(string key, long position, int count, CancellationToken cancellation)
    {
        try
        {
            return await OpenAsync(key, position, count, cancellation);
        }
        catch (AmazonS3Exception error) when (error.ErrorCode == "AccessDenied")
        {
            // If the login may list only its own prefix, Ceph also responds with AccessDenied for a missing object. A
            // listing shows whether the object exists.
            ListObjectsV2Response page = await Client.ListObjectsV2Async(
                new ListObjectsV2Request { BucketName = Bucket, Prefix = key, MaxKeys = 1 }, cancellation);
            bool isMissing = page.S3Objects is [var first, ..] ? first.Key != key : page.IsTruncated != true;

            // If the object is listed, it may have been written after the refusal, so the read is tried once more.
            return isMissing
                ? throw new ObjectStoreException(ObjectStoreError.Missing, "it is not listed")
                : await OpenAsync(key, position, count, cancellation);
        }
    }

    public async Task<(ObjectEntry[] Entries, string? Next)> ListAsync(string prefix, string? token, RequestLimit limit)
    {
        ListObjectsV2Request request = new()
        {
            BucketName = Bucket,
            Prefix = prefix,
            ContinuationToken = token,
            MaxKeys = PageSize,
        };
        ListObjectsV2Response page = await Client.ListObjectsV2Async(request, limit.Token);
        List<S3Object> objects = page.S3Objects ?? [];
        ObjectEntry[] entries = [.. objects.Select(EntryOf)];
        ArchiveTiers tiers = new(Client.Config.ServiceURL, TimeProvider.System.GetUtcNow());
        await Parallel.ForEachAsync(
            Enumerable.Range(0, entries.Length)
                .Where(at => tiers.CanHold(objects[at].StorageClass?.Value, entries[at])),
            new ParallelOptions { MaxDegreeOfParallelism = ParallelHeads, CancellationToken = limit.Token },
            async (at, stopped) =>
            {
                entries[at] = entries[at] with { IsArchived = await IsInArchiveTierAsync(entries[at].Key, stopped) };
                limit.Renew();
            });
        return (entries, page.NextContinuationToken);
    }

    public async Task<string?> AbortOldAsync(
        string prefix, DateTimeOffset before, string? token, CancellationToken cancellation)
    {
        string[]? markers = token?.Split('\n');
        ListMultipartUploadsRequest request = new()
        {
            BucketName = Bucket,
            Prefix = prefix,
            KeyMarker = markers?[0],
            UploadIdMarker = markers?[1],
            MaxUploads = UploadsPerPage,
        };
        try
        {
            ListMultipartUploadsResponse page = await Client.ListMultipartUploadsAsync(request, cancellation);
            await Task.WhenAll(
                from upload in page.MultipartUploads ?? []
                where upload.Key.StartsWith(prefix, StringComparison.Ordinal) && TimeOf(upload.Initiated) <= before
                select AbortAsync(upload.Key, upload.UploadId, cancellation));
            string next = $"{page.NextKeyMarker}\n{page.NextUploadIdMarker}";
            return page.IsTruncated == true && next != token ? next : null;
        }
        catch (AmazonS3Exception error) when (
            error.StatusCode == HttpStatusCode.NotImplemented || error.ErrorCode == "NoSuchUpload")
        {
            // The server of rclone gives this code for a bucket that has never had an upload in parts.
            return null;
        }
    }

    public Task DeleteAsync(string key, CancellationToken cancellation) =>
        Client.DeleteObjectAsync(Bucket, key, cancellation);

    public (ObjectStoreError Error, string Detail)? Explain(Exception error) => AwsErrors.OfStore(error);

    public void Dispose()
    {
        if (_client.IsValueCreated)
        {
            Client.Dispose();
        }
    }

    // Each upload gets a Content-MD5, because a bucket with Object Lock takes no upload without a checksum.
    [SuppressMessage("Security", "CA5351", Justification = "The header Content-MD5 only detects damage.")]
    private static string ChecksumOf(Stream body)
    {
        byte[] hash = MD5.HashData(body);
        body.Position = 0;
        return Convert.ToBase64String(hash);
    }

    private static ObjectEntry EntryOf(S3Object one) => new(one.Key, one.Size ?? 0, TimeOf(one.LastModified))
    {
        IsArchived = StoreUrl.IsArchive(one.StorageClass?.Value),
    };

    // An unknown time counts as the latest possible one, so that such an object or upload is never deleted for its age.
    private static DateTimeOffset TimeOf(DateTime? time) =>
        time is { } known ? known.ToUniversalTime() : DateTimeOffset.MaxValue;

    // This uses a HEAD request. Unlike a read, that does not move the object back to the most expensive tier.
    private async Task<bool> IsInArchiveTierAsync(string key, CancellationToken cancellation)
    {
        try
        {
            return (await Client.GetObjectMetadataAsync(Bucket, key, cancellation)).ArchiveStatus?.Value is [_, ..];
        }
        catch (AmazonS3Exception error) when (error.StatusCode is HttpStatusCode.NotFound or HttpStatusCode.Forbidden)
        {
            // It was deleted after the list, or the login cannot read it anyway.
            return false;
        }
    }

    private async Task<RangeBody?> OpenAsync(string key, long position, int count, CancellationToken cancellation)
    {
        try
        {
            ByteRange range = new(position, position + count - 1);
            GetObjectResponse response = await Client.GetObjectAsync(
                new GetObjectRequest { BucketName = Bucket, Key = key, ByteRange = range }, cancellation);
            return new RangeBody(response.ResponseStream, response.ContentLength, response.ContentRange, response);
        }
        catch (AmazonS3Exception error) when (error.StatusCode == HttpStatusCode.RequestedRangeNotSatisfiable)
        {
            return null;
        }
    }

    private Task<PutObjectResponse> PutAsync(string key, Stream body, string? condition, CancellationToken cancellation)
    {
        PutObjectRequest request = new()
        {
            BucketName = Bucket,
            Key = key,
            InputStream = body,
            MD5Digest = ChecksumOf(body),
            ContentType = Binary,
            StorageClass = StorageClass,
            ServerSideEncryptionMethod = Encryption,
            ServerSideEncryptionKeyManagementServiceKeyId = address.KmsKey,
            IfNoneMatch = condition,
            AutoCloseStream = false,
            UseChunkEncoding = false,
        };
        return Client.PutObjectAsync(request, cancellation);
    }
}
