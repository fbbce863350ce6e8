using System.Net;
using Amazon.Runtime;
using Amazon.S3;
using Amazon.S3.Model;
using KRaftSharp.Log.Remote;
using KRaftSharp.Log.Remote.Stores;

namespace KRaftSharp.CloudStores;

/// <summary>The requests of S3, in the plain forms that compatible stores know too.</summary>
internal sealed class S3Api(StoreAddress address) : ICloudApi
{
    private const string Binary = "application/octet-stream";

    // Few enough to abort them in the time of one request.
    private const int UploadsPerPage = 50;

    // A failure is not kept: a role can become available later.
    private readonly Lazy<AmazonS3Client> _client =
        new(() => AwsClients.NewS3(address), LazyThreadSafetyMode.PublicationOnly);

    /// <summary>The objects in a page of a list; null for the server's limit.</summary>
    public int? PageSize { get; init; }

    private AmazonS3Client Client => _client.Value;

    private string Bucket => address.Root;

    private S3StorageClass? StorageClass => address.StorageClass is { } name ? S3StorageClass.FindValue(name) : null;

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
            // Another node was first.
        }
    }

    public async Task<RangeBody?> GetAsync(string key, long position, int count, CancellationToken cancellation)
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

    public async Task<(ObjectEntry[] Entries, string? Next)> ListAsync(
        string prefix, string? token, CancellationToken cancellation)
    {
        ListObjectsV2Request request = new()
        {
            BucketName = Bucket,
            Prefix = prefix,
            ContinuationToken = token,
            MaxKeys = PageSize,
        };
        ListObjectsV2Response page = await Client.ListObjectsV2Async(request, cancellation);
        return ([.. (page.S3Objects ?? []).Select(EntryOf)], page.NextContinuationToken);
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

    public (ObjectStoreError Error, string Detail)? Explain(Exception error) => error switch
    {
        AmazonServiceException { StatusCode: not 0 } rejected =>
            (ErrorOf(rejected), $"HTTP {(int)rejected.StatusCode} {rejected.ErrorCode}: {rejected.Message}"),
        AmazonClientException when error.GetBaseException() is AmazonServiceException { StatusCode: not 0 } role =>
            (ObjectStoreError.Denied, $"the role: {role.ErrorCode}: {role.Message}"),
        AmazonClientException when error.Message.Contains("credentials", StringComparison.OrdinalIgnoreCase) =>
            (ObjectStoreError.Denied,
                $"set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, a profile or a role. {error.Message}"),
        _ => null,
    };

    public void Dispose()
    {
        if (_client.IsValueCreated)
        {
            Client.Dispose();
        }
    }

    private static ObjectStoreError ErrorOf(AmazonServiceException error) => (error.ErrorCode, error.StatusCode) switch
    {
        ("NoSuchKey", _) => ObjectStoreError.Missing,
        ("NoSuchBucket" or "PermanentRedirect" or "InvalidBucketName", _) => ObjectStoreError.NoStore,
        ("QuotaExceeded" or "XMinioAdminBucketQuotaExceeded", _) or (_, HttpStatusCode.InsufficientStorage) =>
            ObjectStoreError.Full,
        ("ExpiredToken" or "InvalidToken" or "AuthorizationHeaderMalformed", _)
            or (_, HttpStatusCode.Unauthorized or HttpStatusCode.Forbidden) => ObjectStoreError.Denied,
        _ => ObjectStoreError.Unavailable,
    };

    private static ObjectEntry EntryOf(S3Object one) => new(one.Key, one.Size ?? 0, TimeOf(one.LastModified))
    {
        IsArchived = one.StorageClass?.Value is "GLACIER" or "DEEP_ARCHIVE",
    };

    // An unknown time is the latest, so that nothing is deleted for its age.
    private static DateTimeOffset TimeOf(DateTime? time) =>
        time is { } known ? known.ToUniversalTime() : DateTimeOffset.MaxValue;

    private Task<PutObjectResponse> PutAsync(string key, Stream body, string? condition, CancellationToken cancellation)
    {
        PutObjectRequest request = new()
        {
            BucketName = Bucket,
            Key = key,
            InputStream = body,
            ContentType = Binary,
            StorageClass = StorageClass,
            IfNoneMatch = condition,
            AutoCloseStream = false,
            UseChunkEncoding = false,
        };
        return Client.PutObjectAsync(request, cancellation);
    }
}
