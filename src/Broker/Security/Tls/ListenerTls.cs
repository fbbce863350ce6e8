using System.Formats.Asn1;
using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using KRaftSharp.Broker.Config;
using KRaftSharp.Broker.Security.Principals;
using KRaftSharp.Protocol.Security;

namespace KRaftSharp.Broker.Security.Tls;

/// <summary>The TLS of one listener, as its server and as a client of other nodes. Thread-safe.</summary>
internal sealed class ListenerTls : IRenewedTls
{
    private const string ClientAuth = "ssl.client.auth";
    private const string CipherSuites = "ssl.cipher.suites";
    private const string MappingRules = "ssl.principal.mapping.rules";

    private readonly bool _verifiesHost;
    private readonly bool _allowsOtherSubject;
    private readonly bool _allowsFewerNames;
    private readonly SslProtocols _protocols;
    private readonly SslProtocols _clientProtocols;
    private readonly CipherSuitesPolicy? _ciphers;
    private readonly NameRules _rules;
    private readonly IReadOnlyDictionary<string, string>? _dynamicAtStart;
    private volatile TlsStores? _fileStoresForConnecting;
    private bool _hasConnectFailed;
    private volatile bool _isAskedByPeers;

    /// <param name="dynamic">The dynamic configs that the node had when it stopped.</param>
    /// <exception cref="NodeConfigException">A key or a store is invalid.</exception>
    public ListenerTls(ListenerConfig config, IReadOnlyDictionary<string, string>? dynamic = null)
    {
        Config = config;

        // KIP-684: only the prefixed key applies to SASL_SSL.
        bool isIgnored = config.UsesSasl && config.NameOf(ClientAuth) == ClientAuth;
        string? clientAuth = isIgnored ? "none" : config.GetString(ClientAuth);
        AsksForCertificates = clientAuth != "none";
        _isAskedByPeers = AsksForCertificates; // until a handshake shows it
        RequiresCertificates = clientAuth == "required";
        _verifiesHost = config.GetString("ssl.endpoint.identification.algorithm") is not "";
        _allowsOtherSubject = config.GetBool("ssl.allow.dn.changes");
        _allowsFewerNames = config.GetBool("ssl.allow.san.changes");
        SslProtocols enabled = ProtocolsOf(config);
        _ciphers = CiphersOf(config);
        _protocols = TlsSuites.Narrow(enabled, _ciphers) ?? throw config.Invalid(CipherSuites, TlsSuites.NoneUsable);
        _clientProtocols = config.GetString("ssl.protocol") == "TLSv1.2" && _protocols.HasFlag(SslProtocols.Tls12)
            ? SslProtocols.Tls12
            : _protocols;
        try
        {
            ListenerConfig source = AsksForCertificates && !config.UsesSasl ? config : config with { OnRead = null };
            _rules = NameRules.ForCertificates(source.GetString(MappingRules)!);
        }
        catch (SecurityConfigException error)
        {
            throw config.Invalid(MappingRules, error.Message);
        }

        (Stores, StartWarning) = LoadAtStart(config with { Dynamic = dynamic });
        _dynamicAtStart = StartWarning is null ? dynamic : null;
    }

    public ListenerConfig Config { get; }

    public string Name => Config.Name;

    public TlsStores Stores { get; set; }

    /// <summary>Says why the listener has started with the stores of the file in place of its dynamic ones, or null.
    /// </summary>
    public string? StartWarning { get; }

    /// <summary>The dynamic configs with whose stores the listener has started.</summary>
    public string[] DynamicKeysAtStart => TlsStores.DynamicKeysOf(Config with { Dynamic = _dynamicAtStart });

    public bool AsksForCertificates { get; }

    public bool RequiresCertificates { get; }

    /// <summary>Tells whether the authorizer lets a principal act as a node.</summary>
    public Func<string, bool> MayActAsNode { private get; set; } = static _ => true;

    private bool IsBetweenNodes => Name == Config.Node.InterBrokerListener || Config.Node.IsControllerListener(Name);

    /// <summary>False if this node uses the listener only as a client, as a node that is only a broker uses the
    /// controller listener.</summary>
    public bool Serves => Config.Node.Listeners.Any(one => one.Name == Config.Name);

    public TlsStores Prepare(IReadOnlyDictionary<string, string>? dynamic)
    {
        ListenerConfig config = TlsStores.Reread(Config with { Dynamic = dynamic ?? _dynamicAtStart });
        TlsStores current = Stores;
        return TlsStores.FingerprintOf(config) == current.Fingerprint ? current : Load(config, current);
    }

    public void OnConnectFailed() => Volatile.Write(ref _hasConnectFailed, true);

    /// <summary>The dynamic stores in the node's copy of the metadata can be outdated, for example if the CA was
    /// replaced while the node was down. The node could then never fetch newer ones, whatever its file says. So until
    /// it has current metadata, it connects with the dynamic stores and those of the file in turn, as long as
    /// connections fail. Call this every few seconds.</summary>
    public void ChooseStoresForConnecting(bool hasCurrentMetadata)
    {
        if (hasCurrentMetadata)
        {
            _fileStoresForConnecting = null;
        }
        else if (Interlocked.Exchange(ref _hasConnectFailed, false) && DynamicKeysAtStart.Length > 0)
        {
            _fileStoresForConnecting = _fileStoresForConnecting is null ? TryLoad(Config).Stores : null;
        }
    }

    /// <summary>Returns the principal of a trusted certificate, or null if no mapping rule matches.</summary>
    public string? PrincipalOf(X509Certificate2 certificate) =>
        _rules.Map(DistinguishedNames.Format(certificate.SubjectName)) is { } user ? $"User:{user}" : null;

    public Task AcceptAsync(SslStream stream)
    {
        TlsStores stores = Stores;
        return HandshakeAsync(
            validate => stream.AuthenticateAsServerAsync(new SslServerAuthenticationOptions
            {
                ServerCertificateContext = stores.Context,
                EnabledSslProtocols = _protocols,
                CipherSuitesPolicy = _ciphers,
                ClientCertificateRequired = AsksForCertificates,
                AllowTlsResume = !AsksForCertificates, // a resumed session lacks the client's intermediates
                CertificateChainPolicy = AsksForCertificates ? CertificateTrust.PolicyOf(stores.Trusted) : null,
                RemoteCertificateValidationCallback = validate,
            }),
            (certificate, chain, _) => certificate switch
            {
                null when RequiresCertificates =>
                    $"the client sent no trusted certificate, and {ClientAuth} is required",
                null => null,
                _ => CertificateTrust.Check(certificate, chain!, stores.Trusted, CertificateUsage.Client),
            });
    }

    public async Task ConnectAsync(SslStream stream, string host, CancellationToken cancellation)
    {
        TlsStores stores = _fileStoresForConnecting ?? Stores;
        await HandshakeAsync(
            validate => stream.AuthenticateAsClientAsync(
                new SslClientAuthenticationOptions
                {
                    TargetHost = host,
                    ClientCertificateContext = stores.ClientContext,
                    EnabledSslProtocols = _clientProtocols,
                    CipherSuitesPolicy = _ciphers,
                    AllowRenegotiation = false,
                    AllowTlsResume = false,
                    CertificateChainPolicy = CertificateTrust.PolicyOf(stores.Trusted),
                    RemoteCertificateValidationCallback = validate,
                },
                cancellation),
            (certificate, chain, errors) => certificate switch
            {
                null => "the peer sent no certificate",
                _ when _verifiesHost && !HostNames.Match(host, certificate, errors, stores.Trusted) =>
                    $"the certificate of {certificate.Owner()} is not valid for {host}; add that name to its "
                    + "subject alternative names, or advertise one of them",
                _ => CertificateTrust.Check(certificate, chain!, stores.Trusted, CertificateUsage.Server),
            });
        _isAskedByPeers = stream.IsMutuallyAuthenticated;
    }

    /// <summary>Returns the reason why a peer with this config would reject the certificate, or null.</summary>
    public string? FindRejection() => FindRejection(Stores);

    // The names by which clients reach a listener are unknown, so there ssl.allow.san.changes alone decides.
    public string?[] Judge(TlsStores stores) =>
    [
        stores.DateFault, Serves ? stores.ServerUsageFault : null,
        .. IsBetweenNodes ? JudgeLogin(stores).Concat(JudgeServer(stores)) : [],
    ];

    private string? FindRejection(TlsStores stores) => Array.Find(JudgeServer(stores), static one => one is not null);

    private string?[] JudgeServer(TlsStores stores)
    {
        if (!Serves || stores.Identity?.Certificate is not { } certificate)
        {
            return [null, null, null];
        }

        // Only a controller listener is checked against its own truststore here. The truststore of a listener for
        // clients need not contain the issuer of the node's own certificate.
        return
        [
            FindMissingName(certificate, stores.Trusted), CertificateUsage.CheckDates(certificate),
            Config.Node.IsControllerListener(Name) ? CheckOwnTrust(stores) : null,
        ];
    }

    // Judges the certificate with which this node logs in to other nodes. The file of a node that is only a broker need
    // not say that the controllers ask for one, so there the last handshake decides. The issuer is not judged,
    // because the peers can trust a CA for logins that this node's truststore lacks.
    private string?[] JudgeLogin(TlsStores stores)
    {
        bool isAsked = _isAskedByPeers || (Serves && AsksForCertificates);
        if (!isAsked || stores.ClientIdentity is not { } own)
        {
            return [null, null];
        }

        return
        [
            CertificateUsage.Check(own.Certificate, CertificateUsage.Client),
            Config.UsesSasl ? null : CheckPrincipal(own.Certificate),
        ];
    }

    private string? CheckPrincipal(X509Certificate2 certificate) => PrincipalOf(certificate) switch
    {
        null => $"no rule of {MappingRules} matches {certificate.Subject}",
        var principal when !MayActAsNode(principal) => $"{principal} lacks CLUSTER_ACTION on the cluster; first add "
            + "it to super.users, and restart all nodes with the previous certificate",
        _ => null,
    };

    private string? FindMissingName(X509Certificate2 certificate, X509Certificate2Collection? trusted)
    {
        // Nodes reach a static voter under its name in the list, whatever it advertises.
        NodeConfig node = Config.Node;
        IEnumerable<string> hosts = Name == node.ControllerListenerNames[0] && node.Voters.Count > 0
            ? node.Voters.Where(one => one.NodeId == node.NodeId).Select(static one => one.Host)
            : node.AdvertisedListeners.Where(one => one.Name == Name && !one.IsWildcard).Select(static one => one.Host);
        return _verifiesHost && hosts.FirstOrDefault(one => !HasName(certificate, one, trusted)) is { } host
            ? $"the certificate {HostNames.DescribeMismatch(host, certificate)}; add that name to it"
            : null;
    }

    private static bool HasName(X509Certificate2 certificate, string host, X509Certificate2Collection? trusted)
    {
        try
        {
            return HostNames.Match(host, certificate, SslPolicyErrors.RemoteCertificateNameMismatch, trusted)
                || certificate.MatchesHostname(host);
        }
        catch (Exception error) when (error is ArgumentException or CryptographicException)
        {
            return false;
        }
    }

    // SslStream reports only that the callback rejected a certificate. This method adds the reason.
    private static async Task HandshakeAsync(
        Func<RemoteCertificateValidationCallback, Task> run,
        Func<X509Certificate2?, X509Chain?, SslPolicyErrors, string?> check)
    {
        string? reason = null;
        try
        {
            await run((_, certificate, chain, errors) =>
                (reason = check((X509Certificate2?)certificate, chain, errors)) is null);
        }
        catch (AuthenticationException) when (reason is not null)
        {
            throw new AuthenticationException(reason);
        }
    }

    /// <summary>Prefers the dynamic stores, as a running node does. But the operator of a stopped node can change only
    /// its file, so the file's stores take over if the dynamic ones are invalid, or peers would reject them.</summary>
    private (TlsStores Stores, string? Warning) LoadAtStart(ListenerConfig withDynamic)
    {
        string keys = string.Join(", ", TlsStores.DynamicKeysOf(withDynamic));
        if (keys.Length == 0)
        {
            return (Load(Config, null), null);
        }

        (TlsStores? dynamic, string? dynamicFault) = TryLoad(withDynamic);
        if (dynamicFault is null)
        {
            return (dynamic!, null);
        }

        (TlsStores? file, string? fileFault) = TryLoad(Config);
        if (dynamic is not null && fileFault is not null)
        {
            return (dynamic, null);
        }

        string cause = $"its dynamic settings ({keys}) cannot be used: {dynamicFault}";
        return file is not null
            ? (file, $"listener {Name} starts with the keystore and truststore of the file, because {cause}")
            : throw new NodeConfigException(
                $"Listener {Name} has no usable stores: {cause}. Those of the file fail too: {fileFault}");
    }

    // A certificate that has expired or lacks a name can be loaded, so there can be both stores and a fault.
    private (TlsStores? Stores, string? Fault) TryLoad(ListenerConfig config)
    {
        try
        {
            TlsStores stores = Load(config, null);
            return (stores, stores.DateFault ?? FindRejection(stores));
        }
        catch (NodeConfigException error)
        {
            return (null, error.Message);
        }
    }

    private TlsStores Load(ListenerConfig config, TlsStores? previous)
    {
        try
        {
            TlsStores stores = TlsStores.Load(config, Serves ? new TrialHandshake(_protocols, _ciphers) : null);
            return (Check(stores) ?? CheckChange(previous, stores)) is { } error
                ? throw new SecurityConfigException(error)
                : stores;
        }
        catch (Exception error) when (error
            is SecurityConfigException or CryptographicException or AsnContentException or NotSupportedException)
        {
            throw new NodeConfigException(
                $"Invalid TLS configuration of listener {config.Name}: {error.Message}", error);
        }
    }

    private string? Check(TlsStores stores)
    {
        if (!Serves)
        {
            return null;
        }

        if (stores.Identity is null)
        {
            return "it has no keystore; set ssl.keystore.location, or ssl.keystore.key and "
                + "ssl.keystore.certificate.chain";
        }

        return Config.Name == Config.Node.InterBrokerListener && CheckOwnTrust(stores) is { } error
            ? $"brokers could not connect to each other, because {error}"
            : null;
    }

    private string? CheckOwnTrust(TlsStores stores)
    {
        (TlsIdentity server, TlsIdentity client) = (stores.Identity!, stores.ClientIdentity!);
        return stores.Check(server.Certificate, server.Chain, CertificateUsage.Server)
            ?? (AsksForCertificates ? stores.Check(client.Certificate, client.Chain, CertificateUsage.Client) : null);
    }

    // KIP-978: a new certificate keeps the names that ACLs and clients rely on.
    private string? CheckChange(TlsStores? previous, TlsStores next) =>
        (previous?.Identity?.Certificate, next.Identity?.Certificate) switch
        {
            _ when previous is { Trusted: not null } && next.Trusted is null => "the truststore cannot be removed",
            (null, _) => null,
            (_, null) => "the keystore cannot be removed",
            var (old, fresh) when !_allowsOtherSubject && old.Subject != fresh.Subject =>
                $"the subject changes from {old.Subject} to {fresh.Subject}, and ssl.allow.dn.changes is false",
            var (old, fresh) when !_allowsFewerNames
                && TlsStores.AlternativeNames(old).Except(TlsStores.AlternativeNames(fresh)).ToArray()
                    is [_, ..] missing =>
                $"the new certificate lacks a subject alternative name ({string.Join(", ", missing)}), and "
                + "ssl.allow.san.changes is false",
            _ => null,
        };

    private static SslProtocols ProtocolsOf(ListenerConfig config)
    {
        const string Key = "ssl.enabled.protocols";
        IReadOnlyList<string> names = config.GetList(Key) is { Count: > 0 } listed
            ? listed
            : ["TLSv1.2", config.GetString("ssl.protocol")!];
        SslProtocols protocols = (names.Contains("TLSv1.2") ? SslProtocols.Tls12 : 0)
            | (names.Contains("TLSv1.3") ? SslProtocols.Tls13 : 0);
        config.Require(protocols != 0, Key, "it must contain TLSv1.2 or TLSv1.3");
        return protocols;
    }

    private static CipherSuitesPolicy? CiphersOf(ListenerConfig config)
    {
        List<TlsCipherSuite> suites = [];
        foreach (string name in config.GetList(CipherSuites).Except(["TLS_EMPTY_RENEGOTIATION_INFO_SCSV"]))
        {
            config.Require(Enum.TryParse(name.Replace("SSL_", "TLS_"), out TlsCipherSuite suite), CipherSuites,
                $"{name} is not the IANA name of a cipher suite");
            suites.Add(suite);
        }

        if (OperatingSystem.IsWindows())
        {
            config.Require(suites.Count == 0, CipherSuites, "only the operating system can choose cipher suites here");
            return null;
        }

        return suites.Count == 0 ? null : new CipherSuitesPolicy(suites);
    }
}
