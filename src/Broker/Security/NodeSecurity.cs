using System.Collections.Concurrent;
using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using KRaftSharp.Broker.Config;
using KRaftSharp.Broker.Network;
using KRaftSharp.Broker.Network.Logins;
using KRaftSharp.Broker.Peers.Sockets;
using KRaftSharp.Broker.Security.Authentication;
using KRaftSharp.Broker.Security.Tls;
using KRaftSharp.Log.Conditions;
using KRaftSharp.Protocol.Security;
using KRaftSharp.Quorum.Configs;
using KRaftSharp.Quorum.Metadata;
using Microsoft.Extensions.Logging;

namespace KRaftSharp.Broker.Security;

/// <summary>The TLS and SASL of all listeners of a node, and of its connections to other nodes. Thread-safe.</summary>
/// <remarks>A node is both server and client. Each listener that is not plaintext gets a
/// <see cref="ListenerSecurity"/>. The node's own connections get a <see cref="PeerSecurity"/>, one for the controllers
/// and one for the brokers. All of them are built from the config at the start, so a wrong keystore or JAAS entry stops
/// the node with a message, and not at the first login. See "Authentication" in docs/internals/broker.md.</remarks>
internal sealed class NodeSecurity : IDisposable
{
    private const string ControllerMechanism = "sasl.mechanism.controller.protocol";
    private const string BrokerMechanism = "sasl.mechanism.inter.broker.protocol";

    private readonly Dictionary<string, ListenerTls> _tls = [];
    private readonly Dictionary<string, IListenerSecurity> _listeners = [];
    private readonly List<ListenerTls> _certificateLogins;
    private readonly ConcurrentDictionary<string, bool> _readKeys = [];
    private readonly SaslMechanisms _sasl;
    private readonly JaasEntries _jaas;
    private readonly IReadOnlyDictionary<string, string> _dynamic;
    private readonly NodeConfig _config;
    private readonly TimeProvider _time;
    private readonly ConditionBoard _conditions;
    private readonly (string User, string Password)? _controllerPassword;
    private readonly Lock _httpsLock = new();
    private HttpsTls? _https;
    private ITimer? _renewalTimer;

    /// <param name="javaOptions">The value of KAFKA_OPTS.</param>
    /// <param name="remembered">The dynamic configs and the users that the node had when it stopped.</param>
    /// <param name="isTrial">True if the object only checks a config, beside the one that the process uses.</param>
    /// <exception cref="NodeConfigException">A key, a store or a JAAS entry is invalid.</exception>
    public NodeSecurity(
        NodeConfig config, Func<MetadataImage> image, string? javaOptions, TimeProvider time, ILogger logger,
        ConditionBoard conditions, MetadataImage? remembered = null, bool isTrial = false)
    {
        (_config, _time, _conditions, _jaas) = (config, time, conditions, new(javaOptions));
        remembered ??= MetadataImage.Empty;
        _dynamic = remembered.Configs.For(ConfigResource.Broker(config.NodeId));
        _sasl = new SaslMechanisms(_jaas, image, time, logger, conditions)
        {
            RememberedUsers = remembered.Scram,
            IsTrial = isTrial,
        };
        foreach (ListenerConfig listener in config.Listeners.Select(one => ConfigOf(one.Name)))
        {
            if (listener.UsesTls || listener.UsesSasl)
            {
                _listeners[listener.Name] =
                    new ListenerSecurity(listener, TlsOf(listener), listener.UsesSasl ? _sasl.Enable(listener) : null);
            }
        }

        _certificateLogins = [.. _tls.Values.Where(one => one.AsksForCertificates)];
        _certificateLogins.ForEach(RequireTruststore);
        ToControllers = PeerOf(config.ControllerListenerNames[0], ControllerMechanism);
        ToBrokers = config.IsBroker ? PeerOf(config.InterBrokerListener, BrokerMechanism) : FromControllerToBrokers();
        Renewal = new StoreRenewal(_tls.Values, config.NodeId, logger, conditions)
        {
            Expiry = new CertificateExpiry(config.GetLong(OwnConfigs.CertificateWarning), time, conditions),
            StartedAt = remembered.Provenance,
        };
        BrokerLogin =
            ToBrokers is PeerSecurity ? PasswordOf(LoginAt(config.InterBrokerListener, BrokerMechanism)) : null;
        _controllerPassword = PasswordOf(ControllerLogin);
    }

    /// <summary>Null for plaintext.</summary>
    public IPeerSecurity? ToControllers { get; }

    /// <summary>Null for plaintext.</summary>
    public IPeerSecurity? ToBrokers { get; }

    /// <summary>This node's PLAIN or SCRAM login at the inter-broker listener, if it has one.</summary>
    public (string User, string Password)? BrokerLogin { get; }

    /// <summary>The external service without which this node cannot log in at the controllers, such as "the Kerberos
    /// KDC". Null if it needs none.</summary>
    public string? LoginProvider =>
        ControllerLogin is { UsesSasl: true } login ? SaslMechanisms.ProviderOf(login) : null;

    /// <summary>The principal with which this controller reaches the others. Null if a token or a ticket decides it.
    /// </summary>
    public string? ControllerPrincipal => PrincipalOf(ControllerLogin, _controllerPassword);

    /// <summary>The principal with which this broker reaches the others. Null if a token or a ticket decides it.
    /// </summary>
    public string? BrokerPrincipal => PrincipalOf(LoginAt(_config.InterBrokerListener, BrokerMechanism), BrokerLogin);

    /// <summary>The current stores of the inter-broker listener; null without TLS.</summary>
    public TlsStores? BrokerStores => _tls.GetValueOrDefault(_config.InterBrokerListener)?.Stores;

    public StoreRenewal Renewal { get; }

    /// <inheritdoc cref="SaslMechanisms.ListenersWithoutKeys"/>
    public string[] ListenersWithoutKeys => _sasl.ListenersWithoutKeys;

    public bool HasClientCertificates => _certificateLogins.Exists(tls => ServesUsers(_config, tls.Config.Name));

    /// <summary>The current certificate of the first TLS listener.</summary>
    public SslStreamCertificateContext? ServerCertificate => _tls.Values.FirstOrDefault()?.Stores.Context;

    private ListenerConfig ControllerLogin => LoginAt(_config.ControllerListenerNames[0], ControllerMechanism);

    /// <summary>True if the users of a listener may log in over HTTP. A broker's controller listener is for nodes.
    /// </summary>
    public static bool ServesUsers(NodeConfig config, string listener) =>
        !config.IsBroker || !config.IsControllerListener(listener);

    /// <summary>Returns null for a plaintext listener.</summary>
    public IListenerSecurity? Of(string listener) => _listeners.GetValueOrDefault(listener);

    /// <summary>Returns the current stores of <c>kraftsharp.admin.tls.*</c>, or null without such files. The first call
    /// reads them, so a node that does not use them need not have them.</summary>
    /// <exception cref="NodeConfigException">A file is invalid.</exception>
    public TlsStores? HttpsStores()
    {
        lock (_httpsLock)
        {
            if (_https is null && HttpsTls.IsConfigured(_config))
            {
                Renewal.Add(_https = new HttpsTls(_config));
            }

            return _https?.Stores;
        }
    }

    /// <summary>Returns one line for each valid but risky part of the config.</summary>
    public IEnumerable<string> Warnings()
    {
        foreach (string key in SecurityConfigRules.Unread(_config, name => _readKeys.GetValueOrDefault(name)))
        {
            yield return $"configuration {key} has no effect: no listener, mechanism or client of this node uses it";
        }

        foreach (string option in _sasl.UnusedOptions)
        {
            yield return $"the JAAS option {option} has no effect";
        }

        foreach (ListenerConfig listener in _tls.Values.Select(one => one.Config).Where(one => one.UsesSasl
            && one.NameOf("ssl.client.auth") == "ssl.client.auth" && _config.GetString("ssl.client.auth") != "none"))
        {
            yield return $"listener {listener.Name} asks for no client certificate: with SASL_SSL that needs "
                + $"{listener.Prefix}ssl.client.auth";
        }

        foreach (string warning in _tls.Values.Select(one => one.StartWarning).OfType<string>())
        {
            yield return warning;
        }

        foreach (ListenerTls tls in _tls.Values.Where(one => one.Serves && one.Stores.ServerUsageFault is not null))
        {
            yield return $"Java clients and browsers cannot connect to listener {tls.Name}: "
                + tls.Stores.ServerUsageFault;
        }

        foreach (ListenerTls tls in _tls.Values.Where(one => one.Stores.KeyCount > 1))
        {
            yield return $"the keystore of listener {tls.Name} holds {tls.Stores.KeyCount} keys: the node serves with "
                + $"{tls.Stores.Identity!.Certificate.Subject}, and connects with "
                + tls.Stores.ClientIdentity!.Certificate.Subject;
        }

        if (_config.IsController && _config.Voters.Count != 1 && ControllerLogin.UsesSasl
            && ScramAlgorithm.Find(ControllerLogin.Mechanism!) is not null && _sasl.RememberedUsers.Credentials.IsEmpty)
        {
            yield return $"{ControllerMechanism} is SCRAM, whose users a new controller learns only from a leader: "
                + "several new controllers cannot elect their first one. Format one with --standalone, and add the "
                + "others as voters";
        }
    }

    /// <summary>Returns the reasons why peers would reject the certificates of listeners.</summary>
    public IEnumerable<string> RejectedCertificates() =>
        from tls in _tls.Values
        let reason = tls.FindRejection()
        where reason is not null
        select $"Connections to listener {tls.Name} would fail: {reason}";

    /// <summary>Returns the reasons why a peer with this config and image would reject this node's own password. Open
    /// connections outlast a new password, so nothing else shows that before a restart.</summary>
    public IEnumerable<(string Listener, string Reason)> RejectedLogins(MetadataImage image)
    {
        ListenerConfig broker = LoginAt(_config.InterBrokerListener, BrokerMechanism);
        foreach (ListenerConfig login in _config.IsBroker ? new[] { ControllerLogin, broker } : [ControllerLogin])
        {
            IPasswords? users = ScramAlgorithm.Find(login.Mechanism!) switch
            {
                null => _sasl.PasswordChecks.Find(check => check.Source == login.MechanismPrefix).Users,

                // A single broker connects to no other, so its SCRAM user need not exist yet.
                _ when login == broker && image.Cluster.Brokers.Count < 2 => null,
                var scram => new ScramUsers(scram, () => image, tokenSecret: null),
            };
            if (users is not null && (login == broker ? BrokerLogin : _controllerPassword) is var (user, password)
                && !users.Accepts(user, password))
            {
                yield return (
                    login.Name,
                    $"The node could not log in at listener {login.Name}: there is no {login.Mechanism} user "
                    + $"{user} with the password of this node's JAAS entry. Correct the entry or the user");
            }
        }
    }

    /// <summary>Makes the listeners between nodes refuse a renewed certificate whose principal may not act as a node.
    /// </summary>
    public void CheckPrincipalsWith(Func<string, bool> mayActAsNode)
    {
        foreach (ListenerTls tls in _tls.Values)
        {
            tls.MayActAsNode = mayActAsNode;
        }
    }

    /// <inheritdoc cref="JwksCache.RequireFile"/>
    public void RequireKeyFiles() => _sasl.RequireKeyFiles();

    /// <exception cref="NodeConfigException">A JWKS file has no keys.</exception>
    public void Start()
    {
        RequireKeyFiles();
        Renewal.LogDynamicStores();
        if (_tls.Count > 0 || HttpsTls.IsConfigured(_config))
        {
            Renewal.Reload();
            _renewalTimer =
                _time.CreateTimer(_ => Renewal.Reload(), null, StoreRenewal.Interval, StoreRenewal.Interval);
        }

        _sasl.Start();
    }

    public IEnumerable<string> PlainUsers => _sasl.PlainServers.SelectMany(plain => plain.Users).Distinct();

    public bool AcceptsPasswords(TrustedCertificate? certificate) => PasswordChecks(certificate).Any();

    /// <summary>Returns the principal if PLAIN or SCRAM on a listener would accept the password from a client with
    /// this certificate. Takes milliseconds.</summary>
    public string? CheckPassword(string user, string password, TrustedCertificate? certificate = null) =>
        PasswordChecks(certificate).Any(users => users.Accepts(user, password)) ? $"User:{user}" : null;

    /// <summary>Returns a secret text that changes with each password which <see cref="CheckPassword"/> accepts for a
    /// user. Empty if there is none.</summary>
    public string SecretsOf(string user, TrustedCertificate? certificate) => string.Join(
        ',', PasswordChecks(certificate).Select(users => users.SecretOf(user)).OfType<byte[]>()
            .Select(secret => Convert.ToHexString(secret)).Distinct().Order(StringComparer.Ordinal));

    /// <summary>Returns null if no listener for users trusts a certificate.</summary>
    public TrustedCertificate? CheckCertificate(X509Certificate2 certificate, X509Certificate2Collection intermediates)
    {
        List<ListenerTls> trusting = _certificateLogins.FindAll(tls => ServesUsers(_config, tls.Config.Name)
            && tls.Stores.Check(certificate, intermediates, CertificateUsage.Client) is null);
        return trusting.Count == 0 ? null : new TrustedCertificate(
            trusting.Where(tls => !tls.Config.UsesSasl).Select(tls => tls.PrincipalOf(certificate))
                .FirstOrDefault(principal => principal is not null),
            [.. trusting.Where(tls => tls.Config.UsesSasl && tls.RequiresCertificates).Select(tls => tls.Config.Name)]);
    }

    public void Dispose()
    {
        _renewalTimer?.Dispose();
        _sasl.Dispose();
    }

    // Without a truststore, a node trusts the system's CAs, from which anybody can get a certificate.
    private static void RequireTruststore(ListenerTls tls) => tls.Config.Require(
        tls.Config.UsesSasl || tls.Stores.Trusted is not null, "ssl.client.auth",
        "without a truststore, a certificate of any public CA could log in. Set ssl.truststore.location to a file "
        + "with the CAs of your clients");

    private string? PrincipalOf(ListenerConfig login, (string User, string Password)? password) => login switch
    {
        { UsesSasl: true } => password is var (user, _) ? $"User:{user}" : null,
        { HasLogins: true, Name: var name } =>
            _tls[name].Stores.ClientIdentity is { } own ? _tls[name].PrincipalOf(own.Certificate) : null,
        _ => $"User:{ConnectionContext.Anonymous}",
    };

    private ListenerConfig LoginAt(string listener, string mechanismKey) =>
        new(_config, listener) { Mechanism = _config.GetString(mechanismKey) };

    private (string User, string Password)? PasswordOf(ListenerConfig login) =>
        login is { UsesSasl: true, Mechanism: not (MechanismNames.Gssapi or MechanismNames.OAuthBearer) }
        && _jaas.Find(login).Options is var options
            ? (options.GetValueOrDefault("username", ""), options.GetValueOrDefault("password", ""))
            : null;

    private IEnumerable<IPasswords> PasswordChecks(TrustedCertificate? certificate) =>
        _sasl.PasswordChecks.Where(check => ServesUsers(_config, check.Listener)
                && (_tls.GetValueOrDefault(check.Listener) is not { RequiresCertificates: true }
                    || certificate?.SaslListeners.Contains(check.Listener) == true))
            .DistinctBy(check => check.Source).Select(check => check.Users);

    private ListenerConfig ConfigOf(string name) => new(_config, name) { OnRead = key => _readKeys[key] = true };

    private ListenerTls? TlsOf(ListenerConfig listener) => listener.UsesTls
        ? _tls.GetValueOrDefault(listener.Name) ?? (_tls[listener.Name] = new ListenerTls(listener, _dynamic))
        : null;

    private PeerSecurity? PeerOf(string name, string mechanismKey)
    {
        ListenerConfig listener = ConfigOf(name);
        _readKeys[mechanismKey] = listener.UsesSasl;
        Func<string, ISaslClient>? clients =
            listener.UsesSasl ? _sasl.ClientsOf(listener with { Mechanism = _config.GetString(mechanismKey) }) : null;
        return listener.UsesTls || listener.UsesSasl ? new(listener, TlsOf(listener), clients, _conditions) : null;
    }

    // Creates the security with which a dedicated controller connects to brokers. Kafka's controllers never connect to
    // brokers, so a controller's config file need not describe the inter-broker listener. If it does not, the
    // controller connects without credentials.
    private IPeerSecurity? FromControllerToBrokers()
    {
        try
        {
            bool isKnown = ToControllers is null || _config.IsSet("inter.broker.listener.name")
                || _config.IsSet("security.inter.broker.protocol");
            return isKnown ? PeerOf(_config.InterBrokerListener, BrokerMechanism) : PeerSecurity.WithoutCredentials;
        }
        catch (NodeConfigException)
        {
            return PeerSecurity.WithoutCredentials;
        }
    }
}
