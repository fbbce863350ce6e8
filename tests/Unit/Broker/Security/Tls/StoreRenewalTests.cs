using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Reflection;
using System.Security.Cryptography.X509Certificates;
using KRaftSharp.Broker.Config;
using KRaftSharp.Broker.Peers.Sockets;
using KRaftSharp.Broker.Security;
using KRaftSharp.Broker.Security.Tls;
using KRaftSharp.Log.Conditions;
using KRaftSharp.Protocol.Security;
using KRaftSharp.Quorum;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Tests.Unit.Broker.Config;
using KRaftSharp.Tests.Unit.Protocol.Security;
using KRaftSharp.Tests.Unit.Reference;
using Microsoft.Extensions.Logging.Abstractions;
using static KRaftSharp.Tests.Unit.Protocol.Security.TestCertificate;

namespace KRaftSharp.Tests.Unit.Broker.Security.Tls;

/// <summary>No holder of stores, in any role of a node, gives up a working certificate for one that fails.</summary>
public sealed class StoreRenewalTests : IDisposable
{
    private const string Asks = "ssl.client.auth=required";
    private const string OfBrokers = "CLIENT://h:1,BROKERS://h:2";

    private static readonly Dictionary<string, string> Roles = new()
    {
        ["combined"] = $"listeners={OfBrokers},CONTROLLER://h:3~{Asks}",
        ["controller"] = $"process.roles=controller~listeners=CONTROLLER://h:3~{Asks}",

        // Nothing in this file says that the other nodes ask for certificates.
        ["broker"] = $"process.roles=broker~node.id=5~listeners={OfBrokers}",
    };

    private readonly X509Certificate2 _root = Authority("CN=Root");
    private readonly DirectoryInfo _files = Directory.CreateDirectory(Portable.NewPathOnThisDrive());
    private readonly ManualTime _time = new();
    private readonly ConditionBoard _board;

    public StoreRenewalTests()
    {
        _board = ConditionLog.NewBoard(_time, NullLogger.Instance);
        File.WriteAllText(PathOf("ca"), Pem(_root));
        Write("keys", Good);
    }

    public static MatrixTheoryData<string, string> Renewals { get; } = new(
        Roles.Keys,
        [
            "none", "expired", "no serverAuth", "no clientAuth", "no digitalSignature", "other CA", "other host",
            "other principal",
        ]);

    private TestCertificate Good => new("CN=node", _root) { Host = "h" };

    public void Dispose() => _files.Delete(recursive: true);

    [Theory]
    [MemberData(nameof(Renewals))]
    public async Task Renewal_OfEachHolder_IsRefusedWhereItWouldFail(string role, string fault)
    {
        using NodeSecurity security = await StartAsync(Roles[role], peers: Asks);
        IRenewedTls[] holders = HoldersOf(security);
        string[] refusing = [.. holders.Where(one => WouldFail(role, fault, security, one)).Select(one => one.Name)];
        TlsStores[] before = [.. holders.Select(one => one.Stores)];
        TestCertificate renewed = Renewed(fault);

        // A new kind of holder needs its settings in NewNode.
        Assert.Equivalent(
            typeof(IRenewedTls).Assembly.GetTypes().Where(one => one.IsClass && one.IsAssignableTo(typeof(IRenewedTls)))
                .Select(one => one.Name),
            holders.Select(one => one.GetType().Name).Distinct(), strict: true);

        Write("dynamic", renewed);
        foreach (ListenerTls listener in holders.OfType<ListenerTls>())
        {
            string key = $"{listener.Config.Prefix}ssl.keystore.location";
            string? error = security.Renewal.Check(new Dictionary<string, string> { [key] = PathOf("dynamic") }, [key]);
            Assert.True(refusing.Contains(listener.Name) == error is not null, $"{listener.Name}: {error}");
        }

        Write("keys", renewed);
        _time.Advance(8000);
        Assert.Equal(refusing, holders.Where(one => before.Contains(one.Stores)).Select(one => one.Name));
        Assert.Equivalent(refusing, Refusals(), strict: true);

        Write("keys", Good);
        _time.Advance(2000);
        Assert.Empty(Refusals());
    }

    [Fact]
    public async Task Start_WithACertificateThatCannotSign_NamesTheCause()
    {
        Write("keys", Renewed("no digitalSignature"));

        using NodeSecurity security = await StartAsync(Roles["broker"], peers: "");

        string[] warnings = [.. security.Warnings().Where(one => one.Contains("digitalSignature"))];
        Assert.Contains(warnings, one => one.Contains("listener CLIENT"));
        Assert.DoesNotContain(warnings, one => one.Contains("listener CONTROLLER"));
    }

    [Fact]
    public async Task Health_StartedWithACertificateThatCannotSign_ShowsItUntilItIsReplaced()
    {
        Write("keys", Renewed("no digitalSignature"));
        using NodeSecurity security = await StartAsync(Roles["broker"], peers: "");
        _time.Advance(8000);
        Assert.Contains("CLIENT", Rejections());
        Assert.DoesNotContain("CONTROLLER", Rejections());

        Write("keys", Good);
        _time.Advance(120_000);

        Assert.Empty(Rejections());

        IEnumerable<string> Rejections() =>
            _board.Read().Where(one => one.Code == "certificate-rejected").Select(one => one.Subject);
    }

    [Fact]
    public void Renewal_WithoutTheCrossCertificateOfTheRoot_IsTaken()
    {
        X509Certificate2 middle = Authority("CN=Middle", _root);
        WriteWith(Pem(middle, Authority(_root.Subject, Authority("CN=Older root"))));
        using NodeSecurity security = new(
            NewNode(Roles["broker"]), () => MetadataImage.Empty, null, _time, NullLogger.Instance, _board);
        security.Start();

        WriteWith(Pem(middle));
        _time.Advance(8000);

        Assert.Empty(Refusals());

        void WriteWith(string chain)
        {
            Write("keys", Good with { Issuer = middle });
            File.AppendAllText(PathOf("keys"), chain);
        }
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Renewal_OfTheSameIntermediateCa_NeedsItsCertificate(bool hasChain)
    {
        X509Certificate2 middle = Authority("CN=Middle", _root);
        WriteWith(Pem(middle));
        using NodeSecurity security = new(
            NewNode(Roles["broker"]), () => MetadataImage.Empty, null, _time, NullLogger.Instance, _board);
        security.HttpsStores();
        security.Start();

        WriteWith(hasChain ? Pem(middle) : "");
        _time.Advance(8000);

        Assert.Equal(!hasChain, Refusals().Contains("CLIENT"));
        Assert.Equal(!hasChain, Refusals().Contains("https"));

        void WriteWith(string chain)
        {
            Write("keys", Good with { Issuer = middle });
            File.AppendAllText(PathOf("keys"), chain);
            File.AppendAllText(PathOf("keys.crt"), chain);
        }
    }

    [Fact]
    public async Task Renewal_OnlyForServersWhereNobodyAsksForCertificates_IsTaken()
    {
        using NodeSecurity security = await StartAsync(Roles["broker"], peers: "");
        TlsStores[] before = [.. HoldersOf(security).Select(one => one.Stores)];

        Write("keys", Renewed("no clientAuth"));
        _time.Advance(2000);

        Assert.DoesNotContain(HoldersOf(security), one => before.Contains(one.Stores));
    }

    [Fact]
    public void Renewal_BeforeAControllersFirstConnectionToABroker_IsJudgedByItsFile()
    {
        using NodeSecurity security = new(
            NewNode(Roles["controller"]), () => MetadataImage.Empty, null, _time, NullLogger.Instance, _board);
        security.Start();

        Write("keys", Renewed("no clientAuth"));
        _time.Advance(8000);

        Assert.Contains("BROKERS", Refusals());
    }

    [Fact]
    public async Task DynamicKeystore_ThatIsNotValidYet_IsAcceptedButNotServed()
    {
        using NodeSecurity security = await StartAsync(Roles["combined"], peers: Asks);
        TlsStores[] before = [.. HoldersOf(security).Select(one => one.Stores)];
        string[] keys =
            ["listener.name.client.ssl.keystore.location", "listener.name.controller.ssl.keystore.location"];

        Write("keys", Good with { StartsLater = true });
        _time.Advance(2000);

        Assert.Null(security.Renewal.Check(keys.ToDictionary(key => key, _ => PathOf("keys")), keys));
        Assert.Equal(before, HoldersOf(security).Select(one => one.Stores));
    }

    [Fact]
    public async Task Renewal_OfBothStoresWithANewAuthority_IsTaken()
    {
        using NodeSecurity security = await StartAsync(Roles["combined"], peers: Asks);
        TlsStores[] before = [.. HoldersOf(security).Select(one => one.Stores)];
        X509Certificate2 fresh = Authority("CN=Fresh");

        File.WriteAllText(PathOf("ca"), Pem(fresh));
        Write("keys", Good with { Issuer = fresh });
        _time.Advance(2000);

        Assert.DoesNotContain(HoldersOf(security), one => before.Contains(one.Stores));
    }

    [Fact]
    public async Task Renewal_CurrentCertificateFailsACheckToo_IsJudgedByTheOtherChecks()
    {
        using NodeSecurity security = await StartAsync(Roles["controller"], peers: Asks);
        security.CheckPrincipalsWith(_ => false);

        Write("keys", Good);
        _time.Advance(8000);
        Assert.Empty(Refusals());

        Write("keys", Renewed("no clientAuth"));
        _time.Advance(8000);
        Assert.Contains("CONTROLLER", Refusals());
    }

    [Theory]
    [InlineData("none", false)]
    [InlineData("no clientAuth", true)]
    [InlineData("expired", true)]
    public async Task Renewal_FromAnAuthorityThatOnlyThePeersTrust_IsJudgedByUsageAndDates(string fault, bool isRefused)
    {
        X509Certificate2 clients = Authority("CN=Clients");
        File.WriteAllText(PathOf("both"), Pem(_root, clients));
        Write("client", Good);
        using NodeSecurity security = await StartAsync(
            $"{Roles["broker"]}~listener.name.controller.ssl.keystore.location={PathOf("client")}",
            peers: $"{Asks}~ssl.truststore.location={PathOf("both")}");

        Write("client", Renewed(fault) with { Issuer = clients });
        _time.Advance(8000);

        Assert.Equal(isRefused ? ["CONTROLLER"] : [], Refusals());
    }

    [Theory]
    [InlineData("ssl.principal.mapping.rules=RULE:^CN=(node)$/$1/", "no rule of ssl.principal.mapping.rules matches")]
    [InlineData("", "first add it to super.users")]
    public async Task Renewal_WithAnotherSubject_SaysWhyTheNodesWouldRejectIt(string lines, string cause)
    {
        using NodeSecurity security = await StartAsync($"{Roles["controller"]}~{lines}", peers: Asks);

        Write("keys", Renewed("other principal"));
        _time.Advance(8000);

        Assert.Contains(_board.Read(), one => one.Subject == "CONTROLLER" && one.Cause.Contains(cause));
    }

    private static bool WouldFail(string role, string fault, NodeSecurity security, IRenewedTls holder)
    {
        bool connects = Peers(security).Any(peer => Members.FieldOf<ListenerTls>(peer) == holder);
        bool listens = Roles[role].Contains($"{holder.Name}://");
        return fault switch
        {
            "expired" => true,
            "no serverAuth" => listens || holder is HttpsTls,
            "no digitalSignature" => listens || connects || holder is HttpsTls,
            "other host" or "other CA" => listens && connects,
            "no clientAuth" or "other principal" => connects,
            _ => false,
        };
    }

    private static IRenewedTls[] HoldersOf(NodeSecurity security) =>
    [
        .. typeof(StoreRenewal).GetFields(BindingFlags.Instance | BindingFlags.NonPublic)
            .Select(field => field.GetValue(security.Renewal)).OfType<IEnumerable<IRenewedTls>>()
            .SelectMany(all => all),
    ];

    private static IPeerSecurity[] Peers(NodeSecurity security) => [security.ToControllers!, security.ToBrokers!];

    private static async Task ShakeHandsAsync(IPeerSecurity client, ListenerTls server)
    {
        using TcpListener port = new(IPAddress.Loopback, 0);
        port.Start();
        using TcpClient socket = new();
        await socket.ConnectAsync((IPEndPoint)port.LocalEndpoint);
        await using SslStream accepted = new(new NetworkStream(await port.AcceptSocketAsync(), ownsSocket: true));
        await using SslStream connected = new(socket.GetStream());
        await Task.WhenAll(server.AcceptAsync(accepted), client.ConnectTlsAsync(connected, "h", default));
    }

    private TestCertificate Renewed(string fault) => fault switch
    {
        "expired" => Good with { HasExpired = true },
        "no serverAuth" => Good with { Usage = CertificateUsage.Client },
        "no clientAuth" => Good with { Usage = CertificateUsage.Server },
        "no digitalSignature" => Good with
        {
            HasRsaKey = true,
            Extension = new X509KeyUsageExtension(X509KeyUsageFlags.KeyEncipherment, critical: false),
        },
        "other CA" => Good with { Issuer = Authority("CN=Other") },
        "other host" => Good with { Host = "other" },
        "other principal" => Good with { Subject = "CN=other" },
        _ => Good,
    };

    /// <summary>Starts a node that has connected to peers with the given settings.</summary>
    private async Task<NodeSecurity> StartAsync(string lines, string peers)
    {
        NodeSecurity security = new(
            NewNode(lines), () => MetadataImage.Empty, null, _time, NullLogger.Instance, _board);
        security.CheckPrincipalsWith(principal => principal is "User:CN=node" or "User:node");
        security.HttpsStores();
        security.Start();
        ListenerTls peer = new(new(NewNode($"listeners={OfBrokers},CONTROLLER://h:3~{peers}"), "CONTROLLER"));
        foreach (IPeerSecurity client in Peers(security))
        {
            await ShakeHandsAsync(client, peer);
        }

        return security;
    }

    private NodeConfig NewNode(string lines) => TestConfigs.Parse(
        "listener.security.protocol.map=CLIENT:SSL,BROKERS:SSL,CONTROLLER:SSL~inter.broker.listener.name=BROKERS"
        + "~controller.quorum.voters=1@h:3~ssl.allow.dn.changes=true~ssl.allow.san.changes=true"
        + $"~ssl.keystore.location={PathOf("keys")}~ssl.truststore.location={PathOf("ca")}"
        + $"~kraftsharp.admin.tls.certificate.file={PathOf("keys.crt")}"
        + $"~kraftsharp.admin.tls.key.file={PathOf("keys.key")}~{lines}");

    private string[] Refusals() =>
        [.. _board.Read().Where(one => one.Code == "tls-renewal-refused").Select(one => one.Subject)];

    private string PathOf(string name) => Path.Combine(_files.FullName, name);

    private void Write(string name, TestCertificate description)
    {
        X509Certificate2 certificate = description.Create();
        File.WriteAllText(PathOf(name), KeyPem(certificate) + Pem(certificate));
        File.WriteAllText(PathOf($"{name}.key"), KeyPem(certificate));
        File.WriteAllText(PathOf($"{name}.crt"), Pem(certificate));
    }
}
