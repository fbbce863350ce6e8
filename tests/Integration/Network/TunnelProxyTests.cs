using KRaftSharp.Client.SchemaRegistry;
using KRaftSharp.Protocol.Connections;
using KRaftSharp.Protocol.Security;
using KRaftSharp.Tests.Integration.Admin;

namespace KRaftSharp.Tests.Integration.Network;

public sealed class TunnelProxyTests
{
    [Theory]
    [InlineData("https://login.example", true)]
    [InlineData("http://login.example", false)]
    [InlineData("https://localhost", false)]
    [InlineData("https://[::1]", false)]
    public void IsBypassed_ByAddress_AsksTheEnvironmentOnlyForRemoteHttps(string origin, bool isAsked)
    {
        int port = ProxySpy.WatchFreePort();

        Assert.True(new TunnelProxy().IsBypassed(new Uri($"{origin}:{port}")));
        Assert.Equal(isAsked, ProxySpy.WasQueriedFor(port));
    }

    [Fact]
    public async Task OAuthRequest_ToLoopback_UsesNoProxy()
    {
        int port = ProxySpy.WatchFreePort();
        using HttpRequestMessage request = new(HttpMethod.Get, $"http://127.0.0.1:{port}/keys");

        var (_, error) = await new OAuthHttp(static _ => null, new Dictionary<string, string>()).SendAsync(request, []);

        Assert.False(error!.IsFinal);
        Assert.False(ProxySpy.WasQueriedFor(port));
    }

    [Fact]
    public async Task RegistryRequest_ToLoopback_UsesNoProxy()
    {
        int port = ProxySpy.WatchFreePort();
        using SchemaRegistryClient registry = new($"http://127.0.0.1:{port}");

        await Assert.ThrowsAsync<SchemaRegistryException>(() => registry.ListVersionsAsync("orders"));

        Assert.False(ProxySpy.WasQueriedFor(port));
    }
}
