using System.Collections.Concurrent;
using KRaftSharp.CloudStores;
using KRaftSharp.Log.Remote;
using KRaftSharp.Log.Remote.Stores;
using static KRaftSharp.Tests.Integration.Stores.StoreContract;

namespace KRaftSharp.Tests.Integration.Stores;

/// <summary>The drivers of S3 and Azure against mocks, for the rules that SeaweedFS and Azurite lack.</summary>
public sealed class CloudRulesTests
{
    private const string S3 = "s3://history?region=us-east-1";
    private const string Azure = "azure://history?account=shop";

    private readonly ConcurrentQueue<string> _seen = new();

    [Theory]
    [InlineData(S3, 507, "XMinioStorageFull", ObjectStoreError.Full)]
    [InlineData(S3, 403, "QuotaExceeded", ObjectStoreError.Full)]
    [InlineData(S3, 400, "ExpiredToken", ObjectStoreError.Denied)]
    [InlineData(S3, 403, "InvalidObjectState", ObjectStoreError.Archived)]
    [InlineData(S3, 400, "KMS.DisabledException", ObjectStoreError.Rejected)]
    [InlineData(S3, 409, "OperationAborted", ObjectStoreError.Unavailable)]
    [InlineData(S3, 404, "NotFromAStore", ObjectStoreError.Unavailable)]
    [InlineData(S3, 200, "A body that ignores the range", ObjectStoreError.Unavailable)]
    [InlineData(Azure, 409, "BlobArchived", ObjectStoreError.Archived)]
    [InlineData(Azure, 409, "BlobImmutableDueToPolicy", ObjectStoreError.Locked)]
    [InlineData(Azure, 400, "AccountRequiresHttps", ObjectStoreError.Rejected)]
    [InlineData(Azure, 403, "KeyBasedAuthenticationNotPermitted", ObjectStoreError.Denied)]
    public async Task Read_ErrorOfTheStore_GetsItsCause(string url, int status, string code, ObjectStoreError cause)
    {
        using HttpMock mock = new((_, _) => (status, HttpMock.Error(code)));
        mock.Headers["Content-Type"] = "application/xml";
        using IObjectStore store = CloudDrivers.Open(AddressOf(mock, url));

        await FailsAsync(cause, () => ReadAsync(store, "a"));
    }

    [Fact]
    public async Task Read_BucketOfAnotherRegion_NamesThatRegion()
    {
        using HttpMock mock = new((_, _) => (301, HttpMock.Error("PermanentRedirect")));
        mock.Headers["x-amz-bucket-region"] = "eu-north-1";
        using IObjectStore store = CloudDrivers.Open(AddressOf(mock, S3));

        Assert.Contains("region eu-north-1", await FailsAsync(ObjectStoreError.Rejected, () => ReadAsync(store, "a")));
    }

    [Fact]
    public async Task Read_Denied_IsAMissingObjectOnlyIfTheListLacksIt()
    {
        using HttpMock mock = new((request, _) => request.Query["prefix"].ToString() is "a" or "ab"
            ? (200, "<ListBucketResult><Contents><Key>ab</Key></Contents></ListBucketResult>")
            : (403, HttpMock.Error("AccessDenied")));
        using IObjectStore store = CloudDrivers.Open(AddressOf(mock, S3));

        await FailsAsync(ObjectStoreError.Missing, () => ReadAsync(store, "a"));
        await FailsAsync(ObjectStoreError.Denied, () => ReadAsync(store, "ab"));
        await FailsAsync(ObjectStoreError.Denied, () => ReadAsync(store, "outside"));
    }

    [Fact]
    public async Task Write_WholeAndInParts_SendsChecksumsAndTheOptionsOfTheUrl()
    {
        const string Checksum = "kAFQmDzST7DWlj99KOF/cg==", Options = "STANDARD_IA aws:kms alias/shop";
        const string Encryption = "x-amz-server-side-encryption";
        string[] names = ["Content-MD5", "x-amz-storage-class", Encryption, $"{Encryption}-aws-kms-key-id"];
        using HttpMock mock = new((request, _) =>
        {
            _seen.Enqueue(string.Join(' ', names.SelectMany(name => request.Headers[name])));
            return (200, "<Result><UploadId>1</UploadId></Result>");
        });
        mock.Headers["ETag"] = "\"0-1\"";
        using IObjectStore store = CloudDrivers.Open(
            AddressOf(mock, $"{S3}&storage-class=standard_ia&kms-key=alias/shop") with { PartBytes = 3 });

        await store.WriteAsync("a", new BytesContent("abc"u8.ToArray()), default);
        await store.WriteAsync("a", new BytesContent("abcabc"u8.ToArray()), default);

        Assert.Equal([$"{Checksum} {Options}", Options, Checksum, Checksum], _seen.SkipLast(1));
    }

    [Theory]
    [InlineData(Azure, 409, "BlobImmutableDueToPolicy", ObjectStoreError.Locked)]
    [InlineData(S3, 403, "RetentionPolicyNotMet", ObjectStoreError.Denied)]
    public async Task Write_ObjectCannotBeReplaced_SucceedsOnlyIfItHasTheseBytes(
        string url, int status, string code, ObjectStoreError cause)
    {
        using HttpMock mock = new((request, _) =>
            request.Method == "GET" ? (200, "abc") : (status, HttpMock.Error(code)));
        mock.Headers["Content-Type"] = "application/xml";
        using IObjectStore store = CloudDrivers.Open(AddressOf(mock, url));

        await store.WriteAsync("a", new BytesContent("abc"u8.ToArray()), default);

        await FailsAsync(cause, () => store.WriteAsync("a", new BytesContent("abd"u8.ToArray()), default));
        await FailsAsync(cause, () => store.WriteAsync("a", new BytesContent("ab"u8.ToArray()), default));
    }

    [Fact]
    public async Task List_IntelligentTiering_AsksOnlyItsObjectsIfTheyAreArchived()
    {
        const string Tiering = "INTELLIGENT_TIERING";
        string list = Entry("plain", "STANDARD") + Entry("cold", Tiering) + Entry("gone", Tiering);
        using HttpMock mock = new((request, _) =>
        {
            _seen.Enqueue($"{request.Method} {request.Path.Value!.TrimEnd('/')}");
            return request.Method == "GET"
                ? (200, $"<ListBucketResult>{list}</ListBucketResult>")
                : (request.Path.Value == "/history/gone" ? 404 : 200, "");
        });
        mock.Headers["x-amz-archive-status"] = "ARCHIVE_ACCESS";
        using IObjectStore store = CloudDrivers.Open(AddressOf(mock, S3));

        List<ObjectEntry> entries = await store.ListAsync("", default).ToListAsync();

        Assert.Equal([false, true, false], entries.Select(entry => entry.IsArchived));
        Assert.Equal(["GET /history", "HEAD /history/cold", "HEAD /history/gone"], _seen.Distinct().Order());

        static string Entry(string key, string storageClass) =>
            $"<Contents><Key>{key}</Key><StorageClass>{storageClass}</StorageClass></Contents>";
    }

    [Theory]
    [InlineData(null, 90, 1_000_000, true)]
    [InlineData(null, 89, 1_000_000, false)]
    [InlineData("https://s3.eu-west-1.amazonaws.com/", 400, 1000, false)]
    [InlineData("https://store.example.com/", 0, 1000, true)]
    public void ArchiveTiers_OfAws_HoldNoYoungOrSmallObject(string? endpoint, int days, int size, bool canHold)
    {
        ArchiveTiers tiers = new(endpoint, DateTimeOffset.UnixEpoch.AddDays(days));

        Assert.Equal(canHold, tiers.CanHold("INTELLIGENT_TIERING", new("a", size, DateTimeOffset.UnixEpoch)));
    }

    [Fact]
    public async Task Calls_KeyFileChanges_UseTheNewKeys()
    {
        using HttpMock mock = new((request, _) =>
        {
            string keyId = request.Headers.Authorization.ToString().Split('=', '/')[1];
            _seen.Enqueue(keyId + request.Headers["x-amz-security-token"]);
            return (204, "");
        });
        string file = Path.GetTempFileName();
        using IObjectStore store = CloudDrivers.Open(AddressOf(mock, S3) with { Login = new() { KeyFile = file } });

        await DeleteAsync("\uFEFFaws.access.key.id = first \r\naws.secret.access.key=s\r\n");
        await DeleteAsync("rsm.config.storage.aws.access.key.id=next\naws.secret.access.key=s\naws.session.token=+t");
        string incomplete = await FailsAsync(ObjectStoreError.Denied, () => DeleteAsync("aws.access.key.id=last"));
        File.Delete(file);

        Assert.Equal(["first", "next+t"], _seen);
        Assert.Contains($"{file} lacks aws.secret.access.key", incomplete);

        async Task DeleteAsync(string keys)
        {
            await File.WriteAllTextAsync(file, keys);
            await store.DeleteAsync(["a"], default);
        }
    }

    [Fact]
    public async Task Calls_HierarchicalNamespace_ListNoFolderAndRemoveTheEmptyOnes()
    {
        const string Folder = "<Metadata><hdi_isfolder>true</hdi_isfolder></Metadata>";
        string blobs = Blob("empty", Folder) + Blob("full", Folder) + Blob("full/a", "");
        using HttpMock mock = new((request, _) =>
        {
            if (request.Method == "GET")
            {
                return (200, $"<EnumerationResults><Blobs>{blobs}</Blobs><NextMarker/></EnumerationResults>");
            }

            _seen.Enqueue($"{request.Method} {request.Path}{request.QueryString}");
            return (202, "");
        });
        using IObjectStore store = CloudDrivers.Open(AddressOf(mock, Azure) with { Endpoint = $"{mock.Url}/shop" });

        Assert.Equal("full/a", Assert.Single(await store.ListAsync("", default).ToListAsync()).Key);
        await store.AbortWritesAsync("", DateTimeOffset.UnixEpoch, default);
        await store.AbortWritesAsync("", DateTimeOffset.MaxValue, default);

        Assert.Equal(["DELETE /shop/history/empty"], _seen);

        static string Blob(string name, string more) => $"<Blob><Name>{name}</Name><Properties><Etag>1</Etag>"
            + $"<Last-Modified>{DateTimeOffset.UnixEpoch.AddDays(1):R}</Last-Modified></Properties>{more}</Blob>";
    }

    [Fact]
    public void AzureCore_InUse_AsksATokenServiceAgainAfterAnOutage() =>
        Assert.True(typeof(global::Azure.Core.TokenCredential).Assembly.GetName().Version >= new Version(1, 65));

    [Fact]
    public async Task Calls_ServerStaysSilent_EndAtTheirLimit()
    {
        using HttpMock mock = new((_, _) => null);
        StoreAddress address = AddressOf(mock, S3);
        using CloudStore store = new(address, new S3Api(address)) { RequestTimeout = TimeSpan.FromMilliseconds(50) };

        await FailsAlwaysAsync(ObjectStoreError.Unavailable, store);
    }

    [Theory]
    [InlineData(9, true)]
    [InlineData(11, false)]
    public async Task Upload_StoreIsSlowToJoinThePartsOrSilent_WaitsTenMinutes(int minutes, bool succeeds)
    {
        LastTimer time = new();
        using HttpMock mock = new((request, _) =>
        {
            if (request.Method != "POST" || request.Query.ContainsKey("uploads"))
            {
                return (200, "<InitiateMultipartUploadResult><UploadId>u</UploadId></InitiateMultipartUploadResult>");
            }

            time.Pass(TimeSpan.FromMinutes(minutes));
            return succeeds ? (200, "<CompleteMultipartUploadResult/>") : null;
        });
        StoreAddress address = AddressOf(mock, S3) with { PartBytes = 16 };
        using CloudStore store = new(address, new S3Api(address)) { Time = time };

        Exception? error =
            await Record.ExceptionAsync(() => store.WriteAsync("a", new BytesContent(Bytes(20)), default));

        Assert.Equal(succeeds ? null : ObjectStoreError.Unavailable, ((ObjectStoreException?)error)?.Error);
    }

    [Fact]
    public async Task Upload_OnASlowLink_EndsOnlyWhenNoBytesMove()
    {
        ManualTime time = new();
        using RequestLimit limit = new(TimeSpan.FromSeconds(20), time, default);
        using BodyStream body = new(new byte[4 * WorkSlices.Bytes], limit);

        while (body.Position < body.Length)
        {
            await body.ReadExactlyAsync(new byte[WorkSlices.Bytes]);
            time.Advance(19_000);
        }

        Assert.False(limit.Token.IsCancellationRequested);
        time.Advance(2000);
        Assert.True(limit.Token.IsCancellationRequested);
    }

    private static Task<ObjectRead> ReadAsync(IObjectStore store, string key) =>
        store.ReadAsync(key, 1, new byte[1], default);

    private static StoreAddress AddressOf(HttpMock mock, string url)
    {
        Environment.SetEnvironmentVariable("AWS_EC2_METADATA_DISABLED", "true");
        return StoreAddress.Parse(url) with { Endpoint = mock.Url, Login = new() { KeyId = "id", Secret = "a2V5" } };
    }

    /// <summary>A clock on which time passes only for the newest timer, which is that of the running request.</summary>
    private sealed class LastTimer : TimeProvider
    {
        private volatile Action<TimeSpan>? _pass;

        public void Pass(TimeSpan time) => _pass!(time);

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            ITimer timer = base.CreateTimer(callback, state, Timeout.InfiniteTimeSpan, period);
            _pass = time =>
            {
                if (time >= dueTime)
                {
                    callback(state);
                }
            };
            return timer;
        }
    }
}
