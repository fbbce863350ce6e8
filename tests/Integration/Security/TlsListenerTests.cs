using System.Security.Authentication;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Records;
using KRaftSharp.Protocol.Security;
using KRaftSharp.Server.Hosting;
using KRaftSharp.Testing;

namespace KRaftSharp.Tests.Integration.Security;

[Trait("Category", "Slow")]
public sealed class TlsListenerTests : IDisposable
{
    private const string Location = "listener.name.ssl.ssl.keystore.location";

    private readonly DirectoryInfo _files = Directory.CreateTempSubdirectory("kraftsharp-tls-");

    public void Dispose() => _files.Delete(recursive: true);

    [Theory]
    [InlineData("required", true, null)]
    [InlineData("requested", false, "User:ANONYMOUS")]
    public async Task ClientCertificate_UnderATrustedRootOrIntermediate_GivesThePrincipal(
        string clientAuth, bool trustsRoot, string? withoutCertificate)
    {
        X509Certificate2 root = Issue("CN=root", isAuthority: true);
        X509Certificate2 middle = Issue("CN=middle", root, isAuthority: true);
        X509Certificate2 twin = Issue("CN=middle", Issue("CN=root", isAuthority: true), isAuthority: true);
        X509Certificate2 dora = Issue("CN=Dora,OU=A", middle);
        await using SecureNode node = await SecureNode.StartAsync($"""
            ssl.client.auth={clientAuth}
            ssl.principal.mapping.rules=RULE:^CN=(.*?),OU=A$/$1/L
            listener.name.ssl.ssl.truststore.location={Write("trust", trustsRoot ? root : middle)}
            """);
        Assert.Equal("User:dora", await node.PrincipalAsync(node.ConnectAsync("SSL", dora, middle)));
        Assert.Equal("User:dora", node.Server.Security.CheckCertificate(dora, [middle])?.Principal);
        Assert.Equal(withoutCertificate, await node.PrincipalAsync(node.ConnectAsync("SSL")));
        X509Certificate2[][] rejected =
        [
            [Issue("CN=Dora,OU=A")],
            [Issue("CN=Dora,OU=A", twin), twin],
            [Issue("CN=Dora,OU=A", twin), middle],
            [Issue("CN=Dora,OU=A", middle, days: -1), middle],
            [Issue("CN=admin,OU=A", dora), dora, middle],
            [Issue("CN=Dora,OU=B", middle), middle],
        ];
        foreach (X509Certificate2[] chain in rejected)
        {
            Assert.Null(await node.PrincipalAsync(node.ConnectAsync("SSL", chain)));
            Assert.Null(node.Server.Security.CheckCertificate(chain[0], [.. chain[1..]])?.Principal);
        }
    }

    [Fact]
    public async Task KeyStore_ChangedFileOrDynamicConfig_ReplacesTheCertificateOnlyIfValid()
    {
        (X509Certificate2 second, X509Certificate2 third) = (Issue("CN=node"), Issue("CN=node"));
        string file = Write("key", Issue("CN=node"));
        await using SecureNode node = await SecureNode.StartAsync($"{Location}={file}");
        using RawConnection old = await node.ConnectAsync("SSL");
        using RawConnection admin = await node.LogInAsync();

        Write("key", second);
        await Wait.UntilAsync(() => ShowsAsync(second));
        File.WriteAllText(file, "half a file");
        node.Server.Security.Renewal.Reload();
        Assert.Contains("ssl.allow.dn.changes", await AlterAsync(Location, Write("other", Issue("CN=other"))));
        Assert.Contains("no private key", await AlterAsync(Location, file));
        Assert.Contains("could not connect to each other",
            await AlterAsync("listener.name.sasl_ssl.ssl.truststore.location", Write("third", third)));
        Assert.True(await ShowsAsync(second));

        Assert.Null(await AlterAsync(Location, Write("third", third)));
        await Wait.UntilAsync(() => ShowsAsync(third));
        Assert.True(await SecureNode.IsServedAsync(old));

        async Task<bool> ShowsAsync(X509Certificate2 expected)
        {
            using RawConnection connection = await node.ConnectAsync("SSL");
            return connection.Tls!.RemoteCertificate!.GetRawCertData().SequenceEqual(expected.RawData);
        }

        async Task<string?> AlterAsync(string key, string value)
        {
            IncrementalAlterConfigsRequest request = new()
            {
                Resources =
                    [new() { ResourceType = 4, ResourceName = "1", Configs = [new() { Name = key, Value = value }] }],
            };
            var result = (await admin.CallAsync<IncrementalAlterConfigsResponse>(request, 1)).Responses[0];
            return result.ErrorCode == ErrorCode.None ? null : result.ErrorMessage;
        }
    }

    [Fact]
    public async Task ThreeNodes_AuthorityAndKeysReplacedWhileTheyRun_AcceptABrokerThatKnowsOnlyTheNewOnes()
    {
        (LocalAuthority old, LocalAuthority next) = (LocalAuthority.Create(), LocalAuthority.Create());
        (string trust, string keys) = (Path.Combine(_files.FullName, "trust"), Path.Combine(_files.FullName, "keys"));
        string lines = $"""
            ssl.client.auth=required
            listener.name.controller.ssl.client.auth=required
            ssl.truststore.location={trust}
            ssl.keystore.location={keys}
            broker.session.timeout.ms=60000
            """;
        Trust(old);
        UseKeyOf(old);
        int[] ports = [TestServer.FreePort(), TestServer.FreePort(), TestServer.FreePort()];
        SecureNode[] nodes = await Task.WhenAll(ports.Select((_, i) => SecureNode.StartAsync(lines, i + 1, ports)));
        using RawConnection admin = await nodes[0].LogInAsync();

        foreach (Action step in (Action[])[() => Trust(old, next), () => UseKeyOf(next), () => Trust(next)])
        {
            Array.ForEach(nodes, node => node.Lines.Clear());
            step();
            await Wait.UntilAsync(() => nodes.All(node => node.Lines.Count(line => line.Contains("reloaded")) >= 3));
        }

        SecureNode added = await SecureNode.StartAsync(
            $"{lines}\nprocess.roles=broker\nlisteners=SASL_SSL://127.0.0.1:0", 4, ports);
        CreateTopicsRequest.CreatableTopic topic = new() { Name = "t", NumPartitions = -1, ReplicationFactor = -1 };
        topic.Assignments.Add(new() { BrokerIds = [1, 2, 3, 4] });
        topic.Configs.Add(new() { Name = "min.insync.replicas", Value = "4" });
        await admin.CallAsync<CreateTopicsResponse>(
            new CreateTopicsRequest { TimeoutMs = 20_000, Topics = [topic] }, 7);
        using RecordBatchBuilder builder = new();
        builder.Append(0, null, "renewed"u8.ToArray());
        ProduceRequest produce = RawTopics.ProduceOf("t", builder.Build().ToArray());
        await Wait.UntilAsync(async () => ErrorCode.None
            == (await admin.CallAsync<ProduceResponse>(produce, 9)).Responses[0].PartitionResponses[0].ErrorCode);
        await added.DisposeAsync();
        await Task.WhenAll(nodes.Select(node => node.DisposeAsync().AsTask()));

        void Trust(params LocalAuthority[] authorities) =>
            Replace(trust, string.Join('\n', authorities.Select(one => one.CertificatePem)));

        void UseKeyOf(LocalAuthority authority)
        {
            (string certificate, string key) = authority.Issue("node", ["127.0.0.1"], 1);
            Replace(keys, $"{key}\n{certificate}");
        }

        static void Replace(string path, string text)
        {
            File.WriteAllText($"{path}.new", text);
            File.Move($"{path}.new", path, overwrite: true);
        }
    }

    [Fact]
    public async Task ClientCertificate_MissingInTls12_FailsTheHandshakeWithAnAlert()
    {
        await using SecureNode node =
            await SecureNode.StartAsync("ssl.client.auth=required\nssl.enabled.protocols=TLSv1.2");
        var error = await Assert.ThrowsAsync<AuthenticationException>(() => node.ConnectAsync("SSL"));
        Assert.Contains("certificate unknown", error.GetBaseException().Message);
        Assert.Equal("User:alice", await node.PrincipalAsync(node.LogInAsync(new PlainClient("alice", "pw"))));
        Assert.Contains(node.Lines, line => line.Contains("listener SASL_SSL asks for no client certificate"));
    }

    [Fact]
    public async Task OtherNode_CertificateForAnotherHost_IsRejected()
    {
        await using SecureNode node = await SecureNode.StartAsync();
        using System.Net.Sockets.TcpClient socket = new("127.0.0.1", node.Server.Ports["SSL"]);
        Exception? error = await Record.ExceptionAsync(
            () => node.Server.Security.ToBrokers!.ConnectTlsAsync(new(socket.GetStream()), "other-host", default));
        Assert.Contains("is not valid for other-host", error?.Message);
    }

    // All serial numbers are equal, so only the signatures tell certificates of the same name apart.
    private static X509Certificate2 Issue(
        string name, X509Certificate2? issuer = null, bool isAuthority = false, int days = 1)
    {
        var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        CertificateRequest request = new(name, key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(isAuthority, false, 0, true));
        return request.Create(
            issuer?.SubjectName ?? request.SubjectName,
            X509SignatureGenerator.CreateForECDsa(issuer?.GetECDsaPrivateKey() ?? key),
            DateTimeOffset.UtcNow.AddDays(-2), DateTimeOffset.UtcNow.AddDays(days), [1]).CopyWithPrivateKey(key);
    }

    private string Write(string name, X509Certificate2 certificate)
    {
        string path = Path.Combine(_files.FullName, name);
        File.WriteAllText(
            path, certificate.GetECDsaPrivateKey()!.ExportPkcs8PrivateKeyPem() + certificate.ExportCertificatePem());
        return path;
    }
}
