using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using KRaftSharp.Broker.Config;
using KRaftSharp.Broker.Security;
using KRaftSharp.Broker.Security.Tls;
using KRaftSharp.Client.Admin;
using KRaftSharp.Client.Network;
using KRaftSharp.Client.Security;
using KRaftSharp.Log;
using KRaftSharp.Log.Conditions;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Properties;
using KRaftSharp.Protocol.Security;
using KRaftSharp.Quorum;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Server.Configuration;
using KRaftSharp.Tests.Unit.Broker.Config;
using KRaftSharp.Tests.Unit.Protocol.Security;
using Microsoft.Extensions.Logging.Abstractions;
using static KRaftSharp.Tests.Unit.Protocol.Security.TestCertificate;

namespace KRaftSharp.Tests.Unit.Broker.Security.Tls;

/// <summary>Handshakes between a listener and the client, and the renewal of stores.</summary>
public sealed class ListenerTlsTests : IDisposable
{
    private const string Listener = "listeners=PLAINTEXT://h:1,CONTROLLER://h:29793,S://h:3"
        + "~listener.security.protocol.map=PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,S:SSL~";

    private const string Ecdsa12 = "ssl.cipher.suites=TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384";
    private const string DynamicStore = "listener.name.s.ssl.keystore.location";
    private const string Required = "ssl.client.auth=required";

    private readonly X509Certificate2 _root = Authority("CN=Root");
    private readonly DirectoryInfo _files = Directory.CreateDirectory(Portable.NewPathOnThisDrive());

    public void Dispose() => _files.Delete(recursive: true);

    [Theory]
    [InlineData(Ecdsa12, "", SslProtocols.Tls12)]
    [InlineData("", Ecdsa12 + "~ssl.enabled.protocols=TLSv1.2,TLSv1.3", SslProtocols.Tls12)]
    [InlineData("", Ecdsa12, SslProtocols.Tls12)]
    [InlineData("ssl.cipher.suites=TLS_AES_128_GCM_SHA256", "", SslProtocols.Tls13)]
    public async Task Handshake_SuitesOfOneProtocol_UsesThatProtocol(string node, string client, SslProtocols used)
    {
        Require.CipherSuites();
        if (used == SslProtocols.Tls13)
        {
            Require.Tls13();
        }

        ListenerTls listener = NewListener($"{Keys(Leaf("CN=localhost", _root))}~{node}");
        Assert.Equal(used, (await ConnectAsync(listener, NewClient($"{Trust(_root)}~{client}"))).Protocol);
    }

    [Theory]
    [InlineData("ssl.cipher.suites=TLS_DHE_RSA_WITH_AES_256_GCM_SHA384", "add TLS_ECDHE_RSA_WITH")]
    [InlineData(Ecdsa12, "no suite of ssl.cipher.suites works with the RSA key")]
    [InlineData(Ecdsa12 + "~ssl.enabled.protocols=TLSv1.3", "belongs to a protocol of ssl.enabled.protocols")]
    [Trait("Category", "Slow")]
    public void Start_SuitesThatServeNoClient_IsRefused(string lines, string cause)
    {
        Require.CipherSuites();
        string keys = Keys(new TestCertificate("CN=localhost") { HasRsaKey = true }.Create());
        Assert.Contains(cause, Assert.Throws<NodeConfigException>(() => NewListener($"{keys}~{lines}")).Message);
    }

    /// <summary>The security level of the system's OpenSSL decides between the two results.</summary>
    [Theory]
    [InlineData("sha1.pem", "CN=localhost is signed with SHA-1")]
    [InlineData("rsa-1024.pem", "CN=localhost has an RSA key of 1024 bits")]
    public async Task Start_WeakCertificate_ServesOrNamesTheCause(string file, string cause)
    {
        ListenerTls? listener = null;
        string keys = $"ssl.keystore.location={KeyStoresTests.PathOf(file)}";
        if (Record.Exception(() => listener = NewListener(keys)) is { } error)
        {
            Assert.Contains(cause, Assert.IsType<NodeConfigException>(error).Message);
            Assert.Contains("ssl.keystore.location", error.Message);
            return;
        }

        await ConnectAsync(listener!, NewClient("enable.ssl.certificate.verification=false"));
    }

    [Fact]
    public void Prepare_KeyThatFitsNoSuite_IsRejected()
    {
        Require.CipherSuites();
        ListenerTls listener = NewListener($"{Keys(Leaf("CN=localhost"))}~{Ecdsa12}");
        X509Certificate2 rsa = new TestCertificate("CN=localhost") { HasRsaKey = true }.Create();
        File.WriteAllText(listener.Config.GetString(KeyStores.KeyStoreLocation)!, KeyPem(rsa) + Pem(rsa));

        Assert.Contains("no client could connect", Assert.Throws<NodeConfigException>(
            () => listener.Prepare(new Dictionary<string, string>())).Message);
    }

    [Fact]
    public async Task Handshake_ChainsAndNamesThatOnlyJavaAccepts_Succeeds()
    {
        X509Certificate2 fresh = Authority("CN=Root");
        X509Certificate2 node = new TestCertificate("CN=node", fresh) { Host = "*.kafka-headless" }.Create();
        X509Certificate2 middle =
            new TestCertificate("CN=Middle", fresh) { IsAuthority = true, Usage = CertificateUsage.Server }.Create();
        X509Certificate2 app = new TestCertificate("CN=app", middle) { Usage = "2.5.29.37.0" }.Create();
        ListenerTls listener = NewListener($"{Keys(node)}~{Trust(_root, fresh)}~{Required}");
        TlsOptions client = NewClient($"{Store(KeyPem(app) + Pem(app, middle))}~{Trust(_root, fresh)}");

        Assert.Equal("CN=app", (await ConnectAsync(listener, client, "kafka-0.kafka-headless")).Client);
        await Assert.ThrowsAsync<AuthenticationException>(() => ConnectAsync(listener, client, "kafka-0.other"));
    }

    [Theory]
    [InlineData("TLSv1.2", false)]
    [InlineData("TLSv1.3", false)]
    [InlineData("TLSv1.2", true)]
    [InlineData("TLSv1.3", true)]
    public async Task Client_TwoKeys_PresentsTheOneWhoseAuthorityTheBrokerNames(string protocol, bool hasMiddle)
    {
        Require.NamedAuthorities();
        if (protocol == "TLSv1.3")
        {
            Require.Tls13();
        }

        X509Certificate2 clients = Authority("CN=Clients");
        X509Certificate2 issuer = hasMiddle ? Authority("CN=Middle", clients) : clients;
        (X509Certificate2 first, X509Certificate2 second) = (Leaf("CN=first", _root), Leaf("CN=second", issuer));
        ListenerTls listener = NewListener(
            $"{Keys(Leaf("CN=localhost", _root))}~{Trust(clients)}~{Required}~ssl.enabled.protocols={protocol}");
        TlsOptions client =
            NewClient($"{Store(KeyPem(first) + KeyPem(second) + Pem(first, second, issuer))}~{Trust(_root)}");

        if (hasMiddle)
        {
            await Assert.ThrowsAsync<IOException>(() => ConnectAsync(listener, client));
        }

        Assert.Equal("CN=second", (await ConnectAsync(listener, client)).Client);
    }

    [Fact]
    public void Node_SeveralKeys_ChoosesByUsageDatesAndSuites_AndSaysSo()
    {
        Require.CipherSuites();
        TestCertificate server = new("CN=server") { Usage = CertificateUsage.Server };
        string keys = Keys(
            new TestCertificate("CN=client") { Usage = CertificateUsage.Client }.Create(),
            (server with { Subject = "CN=expired", HasExpired = true }).Create(),
            (server with { Subject = "CN=rsa", HasRsaKey = true }).Create(),
            server.Create());
        using NodeSecurity security = NewNode($"{Listener}{keys}~{Ecdsa12}", new ManualTime());

        Assert.EndsWith(
            "holds 4 keys: the node serves with CN=server, and connects with CN=client",
            Assert.Single(security.Warnings()));
    }

    [Fact]
    public void HttpsFiles_Replaced_AreUsedOnceTheyAgree()
    {
        (X509Certificate2 first, X509Certificate2 second) = (Leaf("CN=first"), Leaf("CN=second"));
        (string chain, string key, string authorities) = (Write(Pem(first)), Write(KeyPem(first)), Write(Pem(_root)));
        ManualTime time = new();
        using NodeSecurity security = NewNode(
            $"kraftsharp.admin.tls.certificate.file={chain}~kraftsharp.admin.tls.key.file={key}"
            + $"~kraftsharp.admin.tls.client.ca.file={authorities}", time);
        security.Start();
        TlsStores before = security.HttpsStores()!;

        File.WriteAllText(key, KeyPem(second));
        time.Advance((long)StoreRenewal.Interval.TotalMilliseconds);
        Assert.Same(before, security.HttpsStores());

        File.WriteAllText(chain, Pem(second));
        File.WriteAllText(authorities, Pem(Authority("CN=New")));
        time.Advance((long)StoreRenewal.Interval.TotalMilliseconds);
        Assert.Equal("CN=second", security.HttpsStores()!.Context!.TargetCertificate.Subject);
        Assert.Equal("CN=New", Assert.Single(security.HttpsStores()!.Trusted!).Subject);
    }

    [Theory]
    [InlineData("")]
    [InlineData("listener.name.s.")]
    public void ProviderFiles_Replaced_AreUsedOnceTheyAgree(string prefix)
    {
        (X509Certificate2 first, X509Certificate2 second) = (Leaf("CN=kafka"), Leaf("CN=kafka"));
        (string chain, string key) = (Write(Pem(first)), Write(KeyPem(first)));
        NodeInput input = new(ProcessSources.Instance);
        input.Add(new(TestConfigs.Parse(Listener + Keys(first)).Properties)
        {
            ["ssl.keystore.location"] = "",
            ["config.providers"] = "dir",
            ["config.providers.dir.class"] = "org.apache.kafka.common.config.provider.DirectoryConfigProvider",
            [$"{prefix}ssl.keystore.certificate.chain"] = Variable(chain),
            [$"{prefix}ssl.keystore.key"] = Variable(key),
        });
        ListenerTls listener = new(new(input.Complete(null).Config, "S"));
        Assert.Same(listener.Stores, Prepare());

        File.Delete(key);
        Assert.Contains("no longer finds a value", Assert.Throws<NodeConfigException>(Prepare).Message);
        File.WriteAllText(key, KeyPem(second));
        Assert.Throws<NodeConfigException>(Prepare);
        File.WriteAllText(chain, Pem(second));
        Assert.Equal(second.Thumbprint, Prepare().Identity!.Certificate.Thumbprint);

        TlsStores Prepare() => listener.Prepare(new Dictionary<string, string>());

        string Variable(string file) => $"${{dir:{Portable.WithoutDrive(_files.FullName)}:{Path.GetFileName(file)}}}";
    }

    [Theory]
    [InlineData("CN=other", "the subject changes from CN=kafka to CN=other")]
    [InlineData("CN=kafka", "lacks a subject alternative name (DNS:kafka.test, IP:192.0.2.1)")]
    public void Renewal_HasOtherNames_IsAConditionUntilTheFileIsRight(string subject, string cause)
    {
        SubjectAlternativeNameBuilder names = new();
        names.AddDnsName("kafka.test");
        names.AddIpAddress(IPAddress.Parse("192.0.2.1"));
        TestCertificate right = new("CN=kafka") { Extension = names.Build() };
        string file = Write(KeyAndPem(right.Create()));
        ManualTime time = new();
        ConditionBoard board = ConditionLog.NewBoard(time, NullLogger.Instance);
        using NodeSecurity security =
            NewNode($"{Listener}ssl.keystore.type=PEM~ssl.keystore.location={file}", time, board);
        security.Start();

        File.WriteAllText(file, KeyAndPem(Leaf(subject)));
        time.Advance(4000);
        Assert.Empty(board.Read());
        time.Advance(6000);
        Assert.Contains(cause, Assert.Single(board.Read()).Cause);

        File.WriteAllText(file, KeyAndPem(right.Create()));
        time.Advance(2000);
        Assert.Empty(board.Read());

        static string KeyAndPem(X509Certificate2 certificate) => KeyPem(certificate) + Pem(certificate);
    }

    [Theory]
    [InlineData(-8, false, null)]
    [InlineData(-6, false, "certificate-expiring: The certificate CN=kafka of listener S expires at")]
    [InlineData(1, false, "certificate-expired: The certificate CN=kafka of listener S has expired at")]
    [InlineData(-7.5, true, "certificate-expiring: The certificate CN=Old of listener S expires at")]
    public void Certificate_OrItsIssuerNearsItsEnd_IsACondition(double days, bool hasOldIssuer, string? found)
    {
        X509Certificate2 old = new TestCertificate("CN=Old") { IsAuthority = true, HasExpired = true }.Create();
        X509Certificate2 own = Leaf("CN=kafka", hasOldIssuer ? old : null);
        DateTimeOffset end = own.NotAfter.ToUniversalTime();
        ManualTime time = new(end.AddDays(days).ToUnixTimeMilliseconds());
        ConditionBoard board = ConditionLog.NewBoard(time, NullLogger.Instance);
        using NodeSecurity security = NewNode($"{Listener}{Keys(own)}~{Trust(old)}", time, board);

        security.Start();

        Assert.Equal(found, board.Read().Select(one => $"{one.Code}: {one.Cause[..^22]}").SingleOrDefault());
        Assert.Equal([("S", hasOldIssuer ? old.NotAfter.ToUniversalTime() : end)], security.Renewal.Ends());
    }

    [Theory]
    [InlineData("valid", "expired", "CN=dynamic")]
    [InlineData("valid", "missing", "CN=dynamic")]
    [InlineData("valid", "valid", "CN=dynamic")]
    [InlineData("expired", "expired", "CN=dynamic")]
    [InlineData("expired", "missing", "CN=dynamic")]
    [InlineData("expired", "valid", "CN=file")]
    [InlineData("other host", "valid", "CN=file")]
    [InlineData("other host", "expired", "CN=dynamic")]
    [InlineData("missing", "valid", "CN=file")]
    [InlineData("missing", "expired", "CN=file")]
    [InlineData("missing", "missing", null)]
    public void Start_WithADynamicKeyStore_TakesTheUsableOne(string dynamic, string file, string? served)
    {
        Dictionary<string, string> values = new() { [DynamicStore] = PathOf("CN=dynamic", dynamic) };
        ListenerConfig config =
            new(TestConfigs.Parse($"{Listener}ssl.keystore.location={PathOf("CN=file", file)}"), "S");
        if (served is null)
        {
            Assert.Contains(
                DynamicStore, Assert.Throws<NodeConfigException>(() => new ListenerTls(config, values)).Message);
            return;
        }

        ListenerTls listener = new(config, values);

        Assert.Equal(served, listener.Stores.Identity!.Certificate.Subject);
        Assert.Equal(served == "CN=file", listener.StartWarning?.Contains(DynamicStore) == true);
        Assert.Same(listener.Stores, listener.Prepare(null));

        string PathOf(string subject, string state)
        {
            string host = state == "other host" ? "other" : "h";
            X509Certificate2 own =
                new TestCertificate(subject) { HasExpired = state == "expired", Host = host }.Create();
            return state == "missing" ? $"{_files.FullName}/missing" : Write(KeyPem(own) + Pem(own));
        }
    }

    [Fact]
    public void Renewal_HasExpired_DoesNotReplaceAValidCertificate()
    {
        (X509Certificate2 valid, X509Certificate2 old) =
            (Leaf("CN=kafka"), new TestCertificate("CN=kafka") { HasExpired = true }.Create());
        string file = Write(KeyPem(valid) + Pem(valid));
        ManualTime time = new();
        ConditionBoard board = ConditionLog.NewBoard(time, NullLogger.Instance);
        using NodeSecurity security = NewNode($"{Listener}ssl.keystore.location={file}", time, board);
        security.Start();

        File.WriteAllText(file, KeyPem(old) + Pem(old));
        time.Advance(10_000);

        Assert.Equal(valid.Thumbprint, security.ServerCertificate!.TargetCertificate.Thumbprint);
        Assert.Contains("has expired", Assert.Single(board.Read()).Cause);
    }

    [Theory]
    [InlineData(2, 99, false)]
    [InlineData(2, 100, true)]
    [InlineData(3, 99, true)]
    public void Renewal_FirstImageLacksTheDynamicStore_CountsUnlessItIsOlder(int epoch, long end, bool counts)
    {
        (X509Certificate2 ofFile, X509Certificate2 renewed) = (Leaf("CN=kafka"), Leaf("CN=kafka"));
        MetadataDelta delta = new(MetadataImage.Empty);
        delta.Replay(new ConfigRecord
        {
            ResourceType = 4,
            ResourceName = "1",
            Name = DynamicStore,
            Value = Write(KeyPem(renewed) + Pem(renewed)),
        });
        ManualTime time = new();
        using NodeSecurity security = new(
            TestConfigs.Parse(Listener + Keys(ofFile)), () => MetadataImage.Empty, null, time, NullLogger.Instance,
            ConditionLog.NewBoard(time, NullLogger.Instance), delta.Apply(new LogPoint(2, 100), 0));
        security.Start();

        security.Renewal.OnMetadataUpdate(
            new(MetadataImage.Empty), MetadataImage.Empty with { Provenance = new LogPoint(epoch, end) });

        Assert.Equal((counts ? ofFile : renewed).Thumbprint, security.ServerCertificate!.TargetCertificate.Thumbprint);
    }

    private static NodeSecurity NewNode(string lines, TimeProvider time, ConditionBoard? board = null) => new(
        TestConfigs.Parse(lines), () => MetadataImage.Empty, null, time, NullLogger.Instance,
        board ?? ConditionLog.NewBoard(time, NullLogger.Instance));

    private static ListenerTls NewListener(string lines) => new(new(TestConfigs.Parse(Listener + lines), "S"));

    private static TlsOptions NewClient(string lines) =>
        AdminOptions.FromProperties(TestConfigs.Properties($"bootstrap.servers=h:1~security.protocol=SSL~{lines}")).Tls;

    private static async Task<(SslProtocols Protocol, string? Client)> ConnectAsync(
        ListenerTls listener, TlsOptions client, string host = "localhost")
    {
        using TcpListener port = new(IPAddress.Loopback, 0);
        port.Start();
        using Socket socket = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        await socket.ConnectAsync(port.LocalEndpoint);
        Task<(SslProtocols, string?)> served = ServeAsync(await port.AcceptSocketAsync());
        await using SslStream stream = await TlsStreams.OpenAsync(socket, host, client, default);
        return await served;

        async Task<(SslProtocols, string?)> ServeAsync(Socket accepted)
        {
            await using SslStream server = new(new NetworkStream(accepted, ownsSocket: true));
            await listener.AcceptAsync(server);
            return (server.SslProtocol, server.RemoteCertificate?.Subject);
        }
    }

    private string Keys(params X509Certificate2[] own) => Store(string.Concat(own.Select(KeyPem)) + Pem(own));

    private string Store(string text) => $"ssl.keystore.location={Write(text)}";

    private string Trust(params X509Certificate2[] trusted) => $"ssl.truststore.location={Write(Pem(trusted))}";

    private string Write(string text)
    {
        string path = Path.Combine(_files.FullName, $"{_files.GetFiles().Length}.pem");
        File.WriteAllText(path, text);
        return path;
    }
}
