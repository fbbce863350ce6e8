using System.Diagnostics;
using KRaftSharp.Mirror.Connections;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Properties;
using KRaftSharp.Protocol.Security;
using KRaftSharp.Testing;

namespace KRaftSharp.Tests.Integration.Security;

[Trait("Category", "Slow")]
public sealed class KerberosListenerTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("kraftsharp-kdc-").FullName;
    private Process? _kdc;

    private static string? MissingKerberos =>
        ProgramFolder is null ? "kadmin.local is not installed (Debian's krb5-kdc and krb5-admin-server)" : null;

    private static string? ProgramFolder => $"{Environment.GetEnvironmentVariable("PATH")}:/usr/sbin".Split(':')
        .FirstOrDefault(folder => OperatingSystem.IsLinux() && File.Exists($"{folder}/kadmin.local"));

    public void Dispose()
    {
        _kdc?.Kill();
        Directory.Delete(_folder, recursive: true);
    }

    [Fact]
    public async Task Gssapi_WithKeyTab_AdmitsNodesAndClients()
    {
        Require.All(MissingKerberos);
        int port = TestServer.FreePort();
        File.WriteAllText($"{_folder}/krb5.conf", $$"""
            [libdefaults]
            default_realm = TEST
            dns_canonicalize_hostname = false
            dns_lookup_kdc = false
            [realms]
            TEST = {
              kdc = 127.0.0.1:{{port}}
              kdc_listen = 127.0.0.1:{{port}}
              kdc_tcp_listen = 127.0.0.1:{{port}}
              database_name = {{_folder}}/db
              key_stash_file = {{_folder}}/stash
            }
            """);
        await Start("kdb5_util", "create -s -P master").WaitForExitAsync();
        await Start("kadmin.local", "addprinc -randkey kafka/127.0.0.1").WaitForExitAsync();
        await Start("kadmin.local", "addprinc -randkey other/127.0.0.1").WaitForExitAsync();
        await Start("kadmin.local", "addprinc -randkey first").WaitForExitAsync();
        await Start("kadmin.local", $"ktadd -k {_folder}/keytab first kafka/127.0.0.1").WaitForExitAsync();
        _kdc = Start("krb5kdc", $"-n -P {_folder}/pid");
        await Wait.UntilAsync(() => File.Exists($"{_folder}/pid"));
        Kerberos.UseConfigFile($"{_folder}/krb5.conf");
        string jaas = $"com.sun.security.auth.module.Krb5LoginModule required keyTab=\"{_folder}/keytab\" "
            + "principal=\"kafka/127.0.0.1@TEST\";";
        Assert.Throws<SecurityConfigException>(() => Kerberos.UseClientKeyTab($"{_folder}/keytab", "absent@TEST"));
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
            () => Kerberos.UseClientKeyTab($"{_folder}/keytab", "first@TEST")).Message);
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

    private Process Start(string program, string arguments) =>
        Process.Start(new ProcessStartInfo($"{ProgramFolder}/{program}", arguments)
        {
            Environment = { ["KRB5_CONFIG"] = $"{_folder}/krb5.conf", ["KRB5_KDC_PROFILE"] = $"{_folder}/krb5.conf" },
            RedirectStandardOutput = true,
        })!;
}
