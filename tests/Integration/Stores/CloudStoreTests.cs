using KRaftSharp.CloudStores;
using KRaftSharp.Log.Remote;
using KRaftSharp.Log.Remote.Stores;
using static KRaftSharp.Tests.Integration.Stores.StoreContract;

namespace KRaftSharp.Tests.Integration.Stores;

/// <summary>The drivers of S3 and Azure against real servers.</summary>
public sealed class CloudStoreTests
{
    [S3Fact]
    public async Task Contract_SeaweedFs_Holds()
    {
        await using StoreServer server = await StoreServer.StartS3Async();

        await CheckAsync(server, listed: 1010, new StoreLogin { KeyId = server.Address.Login.KeyId, Secret = "wrong" });
    }

    [AzureFact]
    public async Task Contract_Azurite_Holds()
    {
        await using StoreServer server = await StoreServer.StartAzureAsync();

        await CheckAsync(server, listed: 12, new StoreLogin { Secret = "d3Jvbmc=" });
    }

    [Theory]
    [InlineData(507, "XMinioStorageFull", ObjectStoreError.Full)]
    [InlineData(403, "QuotaExceeded", ObjectStoreError.Full)]
    [InlineData(400, "ExpiredToken", ObjectStoreError.Denied)]
    [InlineData(404, "NotFromAStore", ObjectStoreError.Unavailable)]
    [InlineData(200, "A body that ignores the range", ObjectStoreError.Unavailable)]
    public async Task Read_ResponseOfACompatibleStore_GetsItsCause(int status, string code, ObjectStoreError cause)
    {
        using HttpMock mock = new((_, _) => (status, HttpMock.Error(code)));
        using IObjectStore store = CloudDrivers.Open(AddressOf(mock));

        await FailsAsync(cause, () => store.ReadAsync("a", 1, new byte[1], default));
    }

    [Fact]
    public async Task Calls_ServerStaysSilent_EndAtTheirLimit()
    {
        using HttpMock mock = new((_, _) => null);
        StoreAddress address = AddressOf(mock);
        using CloudStore store = new(address, new S3Api(address)) { RequestTimeout = TimeSpan.FromMilliseconds(50) };

        await FailsAlwaysAsync(ObjectStoreError.Unavailable, store);
    }

    private static StoreAddress AddressOf(HttpMock mock)
    {
        Environment.SetEnvironmentVariable("AWS_EC2_METADATA_DISABLED", "true");
        StoreLogin login = new() { KeyId = "id", Secret = "secret" };
        return new(StoreKind.S3, "history") { Endpoint = mock.Url, Region = "us-east-1", Login = login };
    }

    private static async Task CheckAsync(StoreServer server, int listed, StoreLogin wrongLogin)
    {
        StoreAddress address = server.Address with { Prefix = "a/b/", PartBytes = PartBytes };
        using IObjectStore store = CloudDrivers.Open(address);
        using IObjectStore whole = CloudDrivers.Open(server.Address);
        using IObjectStore refused = CloudDrivers.Open(address with { Login = wrongLogin });
        using IObjectStore absent = CloudDrivers.Open(address with { Root = "absent" });
        await whole.WriteAsync("a/beside", new BytesContent(Bytes(1)), default);

        // SeaweedFS allows 255 characters between two slashes.
        await new StoreContract(store) { TopicLength = address.Kind == StoreKind.S3 ? 227 : 249 }.CheckAsync(listed);
        await FailsAlwaysAsync(ObjectStoreError.Denied, refused);
        await FailsAsync(ObjectStoreError.NoStore, () => absent.ReadAsync("a", 0, new byte[1], default));
        await store.WriteAsync("c", new BytesContent(Bytes(1)), default);
        Assert.Equal(["a/b/c", "a/beside"], await whole.ListAsync("", default).Select(one => one.Key).ToListAsync());

        await server.DisposeAsync();
        Assert.Contains(
            "127.0.0.1", await FailsAsync(ObjectStoreError.Unavailable, () => store.DeleteAsync(["c"], default)));
    }
}
