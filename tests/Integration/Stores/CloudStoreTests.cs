using KRaftSharp.CloudStores;
using KRaftSharp.Log.Remote;
using KRaftSharp.Log.Remote.Stores;
using static KRaftSharp.Tests.Integration.Stores.StoreContract;

namespace KRaftSharp.Tests.Integration.Stores;

/// <summary>The drivers of S3 and Azure against real servers.</summary>
[Trait("Category", "Slow")]
public sealed class CloudStoreTests
{
    [Fact]
    public async Task Contract_SeaweedFs_Holds()
    {
        Require.All(StoreServer.MissingS3);
        await using StoreServer server = await StoreServer.StartS3Async();
        using S3Api api = new(server.Address) { PageSize = 5 };
        await CheckAbortAsync(server.Address, api);

        await CheckAsync(server, api, new StoreLogin { KeyId = server.Address.Login.KeyId, Secret = "wrong" });
    }

    [Fact]
    public async Task Contract_Azurite_Holds()
    {
        Require.All(StoreServer.MissingAzure);
        await using StoreServer server = await StoreServer.StartAzureAsync();
        using AzureApi api = new(server.Address) { PageSize = 5 };

        await CheckAsync(server, api, new StoreLogin { Secret = "d3Jvbmc=" });
    }

    /// <summary>Cuts off two uploads. Only the one with the prefix is removed, and not while it is young.</summary>
    private static async Task CheckAbortAsync(StoreAddress address, S3Api api)
    {
        CloudStore store = new(address, api);
        (string cut, string other) = (await api.BeginAsync("t/0/a", default), await api.BeginAsync("t/1/a", default));

        await store.AbortWritesAsync("t/0/", DateTimeOffset.UtcNow.AddHours(-1), default);
        await ContinueAsync("t/0/a", cut);
        await store.AbortWritesAsync("t/0/", DateTimeOffset.MaxValue, default);

        await ContinueAsync("t/1/a", other);
        await Assert.ThrowsAnyAsync<Amazon.S3.AmazonS3Exception>(() => ContinueAsync("t/0/a", cut));

        Task ContinueAsync(string key, string upload) =>
            api.PutPartAsync(key, upload, 0, new MemoryStream(Bytes(1)), default);
    }

    private static async Task CheckAsync(StoreServer server, ICloudApi api, StoreLogin wrongLogin)
    {
        StoreAddress address = server.Address with { Prefix = "a/b/", PartBytes = PartBytes };
        CloudStore store = new(address, api);
        using IObjectStore whole = CloudDrivers.Open(server.Address);
        using IObjectStore refused = CloudDrivers.Open(address with { Login = wrongLogin });
        using IObjectStore absent = CloudDrivers.Open(address with { Root = "absent" });
        await whole.WriteAsync("a/beside", new BytesContent(Bytes(1)), default);

        // SeaweedFS allows 255 characters between two slashes.
        await new StoreContract(store) { TopicLength = address.Kind == StoreKind.S3 ? 227 : 249 }.CheckAsync(12);
        await FailsAlwaysAsync(ObjectStoreError.Denied, refused);
        await FailsAsync(ObjectStoreError.NoStore, () => absent.ReadAsync("a", 0, new byte[1], default));
        await store.WriteAsync("c", new BytesContent(Bytes(1)), default);
        Assert.Equal(["a/b/c", "a/beside"], await whole.ListAsync("", default).Select(one => one.Key).ToListAsync());

        await server.DisposeAsync();
        Assert.Contains(
            "127.0.0.1", await FailsAsync(ObjectStoreError.Unavailable, () => store.DeleteAsync(["c"], default)));
    }
}
