using KRaftSharp.Mirror.Connections;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Properties;
using KRaftSharp.Protocol.Security;

namespace KRaftSharp.Tests.Integration.Security;

[Trait("Category", "Slow")]
public sealed class KerberosListenerTests
{
    [Fact]
    public async Task Gssapi_WithKeyTab_AdmitsNodesAndClients()
    {
        Require.KeyTabs();
        Require.All(TestKdc.Missing);
        using TestKdc kdc = new();
        await kdc.StartAsync();
        Kerberos.UseConfigFile(kdc.ConfigFile);
        string jaas = kdc.JaasEntry;
        Assert.Throws<SecurityConfigException>(() => Kerberos.UseClientKeyTab(kdc.KeyTab, "absent@TEST"));
        await using SecureNode node = await SecureNode.StartAsync($"""
            sasl.enabled.mechanisms=PLAIN,GSSAPI
            sasl.kerberos.service.name=kafka
            super.users=User:admin;User:kafka
            sasl.mechanism.controller.protocol=GSSAPI
            listener.name.controller.sasl.enabled.mechanisms=GSSAPI
            listener.name.controller.gssapi.sasl.jaas.config={jaas}
            listener.name.sasl_ssl.gssapi.sasl.jaas.config={jaas}
            """);
        Assert.Equal("User:kafka", await node.PrincipalAsync(node.LogInAsync(new GssapiClient("kafka", "127.0.0.1"))));
        Assert.Contains("one principal", Assert.Throws<SecurityConfigException>(
            () => Kerberos.UseClientKeyTab(kdc.KeyTab, "first@TEST")).Message);
        Assert.Equal("User:kafka", await node.PrincipalAsync(node.LogInAsync(new GssapiClient("kafka", "127.0.0.1"))));
        SaslException error = await Assert.ThrowsAsync<SaslException>(
            () => node.LogInAsync(new GssapiClient("other", "127.0.0.1")));
        Assert.Contains("invalid credentials with SASL mechanism GSSAPI", error.Message);

        await LogInAsMirrorAsync(node, jaas);

        // A replayed ticket, and truncated or changed copies of it.
        using GssapiClient client = new("kafka", "127.0.0.1");
        byte[] ticket = await client.BeginAsync(default);
        Assert.Equal(ErrorCode.None, await SendAsync(node, ticket));
        for (int seed = 0; seed < 30; seed++)
        {
            Random random = new(seed);
            byte[] token = ticket[..(seed % 2 == 0 ? ticket.Length : random.Next(1, ticket.Length))];
            token[random.Next(token.Length)] ^= (byte)seed;
            Assert.Equal(ErrorCode.SaslAuthenticationFailed, await SendAsync(node, token));
        }

        Assert.Equal(ErrorCode.SaslAuthenticationFailed, await SendAsync(node, []));
    }

    // A mirror brings its key table along, and the node reads it from memory.
    private static async Task LogInAsMirrorAsync(SecureNode node, string jaas)
    {
        SourceLogin login = SourceLogin.Read(
            new Dictionary<string, string>
            {
                ["security.protocol"] = "SASL_SSL",
                ["sasl.jaas.config"] = jaas,
                ["ssl.truststore.location"] = $"{SecureNode.Stores}/trust.jks",
            },
            Assert.Fail);
        await using SourceReader source = new(new SourceOptions(
            $"127.0.0.1:{node.Server.Ports["SASL_SSL"]}", login, providers: null, ProcessSources.Instance));
        Assert.Equal("secure", (await source.DescribeAsync(null, default)).ClusterId);
    }

    private static async Task<ErrorCode> SendAsync(SecureNode node, byte[] token)
    {
        using RawConnection connection = await node.ConnectAsync();
        await connection.CallAsync<SaslHandshakeResponse>(new SaslHandshakeRequest { Mechanism = "GSSAPI" }, 1);
        SaslAuthenticateRequest request = new() { AuthBytes = token };
        return (await connection.CallAsync<SaslAuthenticateResponse>(request, 2)).ErrorCode;
    }
}
