using System.Net.Http.Headers;
using System.Text.Json.Nodes;
using KRaftSharp.Server.Admin.Http;
using KRaftSharp.Server.Admin.Peers;
using KRaftSharp.Testing;
using KRaftSharp.Tests.Integration.Security;

namespace KRaftSharp.Tests.Integration.Admin;

public sealed class PeerCallTests
{
    // Nodes on several machines have this situation when all use the same loopback address.
    [Fact]
    public async Task Call_AddressLeadsToAnotherNode_IsNeitherServedNorForwarded()
    {
        string address = $"http://127.0.0.1:{TestServer.FreePort()}";
        await using TestServer first = await TestServer.StartAsync(("kraftsharp.admin.listeners", address));
        await using TestServer second =
            await TestServer.StartBrokerAsync(2, first, ("kraftsharp.admin.advertised.listener", address));
        using HttpClient http = new(new SocketsHttpHandler { UseProxy = false }) { BaseAddress = first.AdminAddress };
        long joinedAt = second.MetadataOffset;
        await Wait.UntilAsync(() => first.MetadataOffset >= joinedAt);

        JsonNode other = JsonNode.Parse(await http.GetStringAsync("/v1/connections"))![1]!;
        Assert.Contains("broker 2 does not respond", (string?)other["error"]);
        using HttpResponseMessage fence = await http.PostAsync("/v1/brokers/2:fence?force=true", null);
        Assert.Contains("leads to node 1", await fence.Content.ReadAsStringAsync());
    }

    [Fact]
    public async Task Call_OverHttpToAnotherMachine_CarriesASignatureForThatCallOnly()
    {
        await using SecureNode node = await SecureNode.StartAsync(
            "kraftsharp.admin.listeners=http://127.0.0.1:0\nkraftsharp.admin.tokens=admin:secret");
        AdminOptions options = AdminOptions.From(node.Server.Node.Config);
        PeerSignatures signatures = new(options.Tokens, TimeProvider.System);
        using PeerClient peer = new(options, node.Server.Security, signatures);
        using HttpClient http = new(new SocketsHttpHandler { UseProxy = false });
        Uri url = new($"{node.Server.AdminAddresses[0]}/v1/brokers/1:fence?force=true&dry_run=true&x=%2F%20ä");

        using HttpResponseMessage call = await peer.SendAsync(HttpMethod.Post, 1, url, isSameHost: false, default);

        AuthenticationHeaderValue sent = call.EnsureSuccessStatusCode().RequestMessage!.Headers.Authorization!;
        Assert.DoesNotContain("secret", $"{sent}");
        AuthenticationHeaderValue[] invalid =
        [
            sent, signatures.Sign("other", 1, HttpMethod.Post, url), signatures.Sign("secret", 2, HttpMethod.Post, url),
            signatures.Sign("secret", 1, HttpMethod.Get, url), new(sent.Scheme, "1..."),
            signatures.Sign("secret", 1, HttpMethod.Post, new Uri(url, "?dry_run=false")),
            new PeerSignatures(options.Tokens, new Earlier()).Sign("secret", 1, HttpMethod.Post, url),
        ];
        http.DefaultRequestHeaders.Add(AdminDispatcher.NodeHeader, "1");
        foreach (AuthenticationHeaderValue header in invalid)
        {
            http.DefaultRequestHeaders.Authorization = header;
            Assert.Equal(401, (int)(await http.PostAsync(url, null)).StatusCode);
        }
    }

    private sealed class Earlier : TimeProvider
    {
        public override DateTimeOffset GetUtcNow() => base.GetUtcNow().AddMinutes(-6);
    }
}
