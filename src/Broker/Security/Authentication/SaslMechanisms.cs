using KRaftSharp.Broker.Config;
using KRaftSharp.Broker.Security.Principals;
using KRaftSharp.Log.Conditions;
using KRaftSharp.Protocol.Security;
using KRaftSharp.Quorum.Metadata;
using Microsoft.Extensions.Logging;

namespace KRaftSharp.Broker.Security.Authentication;

/// <summary>Creates the server and client sides of a node's SASL mechanisms from its config.</summary>
internal sealed partial class SaslMechanisms(
    JaasEntries jaas, Func<MetadataImage> image, TimeProvider time, ILogger logger, ConditionBoard conditions)
    : IDisposable
{
    private const string ValidatorClass = "sasl.server.callback.handler.class";
    private const string LoginClass = "sasl.login.callback.handler.class";
    private const string UnsignedValidator =
        "org.apache.kafka.common.security.oauthbearer.internals.unsecured.OAuthBearerUnsecuredValidatorCallbackHandler";

    private readonly List<JwksCache> _keySets = [];
    private string? _keyTab;
    private string? _clientPrincipal;

    /// <inheritdoc cref="ScramUsers.Remembered"/>
    public ScramImage RememberedUsers { get; init; } = ScramImage.Empty;

    /// <summary>True to only check Kerberos' files. Using them would change the logins of the whole process.</summary>
    public bool IsTrial { get; init; }

    /// <summary>The JAAS options without effect, each with its listener and mechanism.</summary>
    public SortedSet<string> UnusedOptions { get; } = new(StringComparer.Ordinal);

    /// <summary>The checks of user and password, for each enabled mechanism that has passwords. Checks with
    /// the same source have the same users.</summary>
    public List<(string Listener, string Source, IPasswords Users)> PasswordChecks { get; } = [];

    /// <summary>The users of PLAIN, for each listener that enables it.</summary>
    public List<PlainServer> PlainServers { get; } = [];

    /// <summary>The listeners that accept no token, because their identity provider has given no keys yet.</summary>
    public string[] ListenersWithoutKeys =>
        [.. _keySets.Select(static keys => keys.ListenerWithoutKeys).OfType<string>()];

    /// <inheritdoc cref="JwksCache.RequireFile"/>
    public void RequireKeyFiles() => _keySets.ForEach(static keys => keys.RequireFile());

    /// <summary>Begins to load the keys of identity providers.</summary>
    public void Start() => _keySets.ForEach(static keys => keys.Start());

    public void Dispose() => _keySets.ForEach(static keys => keys.Dispose());

    /// <summary>Names the other service without which a login with this config fails, or returns null.</summary>
    public static string? ProviderOf(ListenerConfig config) => config.Mechanism switch
    {
        MechanismNames.Gssapi => "the Kerberos KDC",
        MechanismNames.OAuthBearer when (config.GetString(OAuthTokenSource.UrlKey)
            ?? config.GetString(JwksCache.UrlKey)) is not null => "the identity provider",
        _ => null,
    };

    /// <exception cref="NodeConfigException">The config of a mechanism is invalid.</exception>
    public List<EnabledMechanism> Enable(ListenerConfig listener) =>
    [
        .. from name in listener.GetList("sasl.enabled.mechanisms").Distinct()
           let config = listener with { Mechanism = name }
           select new EnabledMechanism(name, config.GetLong("connections.max.reauth.ms"), Create(config, Servers))
           {
               AcceptsUnsignedTokens = name == MechanismNames.OAuthBearer && IsUnsigned(config),
           },
    ];

    /// <summary>Returns a function that creates this node's client for a host.</summary>
    /// <exception cref="NodeConfigException">The node has no credentials for the mechanism.</exception>
    public Func<string, ISaslClient> ClientsOf(ListenerConfig config) => Create(config, Clients);

    private T Create<T>(ListenerConfig config, Func<ListenerConfig, JaasEntry, T> create)
    {
        try
        {
            JaasEntry entry = jaas.Find(config);
            UnusedOptions.UnionWith(JaasEntries.UnusedOptions(entry, config.Mechanism!)
                .Select(name => $"{name} for {config.Mechanism} on listener {config.Name}"));
            return create(config, entry);
        }
        catch (SecurityConfigException error)
        {
            throw new NodeConfigException(
                $"Invalid configuration of {config.Mechanism} on listener {config.Name}: {error.Message}", error);
        }
    }

    private Func<ISaslServer> Servers(ListenerConfig config, JaasEntry entry)
    {
        switch (config.Mechanism)
        {
            case MechanismNames.Plain:
                PlainServer plain = new(entry);
                PlainServers.Add(plain);
                PasswordChecks.Add((config.Name, config.MechanismPrefix, plain));
                return () => plain;
            case MechanismNames.OAuthBearer:
                JwtValidator validator = new(config, entry, KeySetOf(config, entry), time);
                return () => new OAuthBearerServer(validator);
            case MechanismNames.Gssapi:
                UseKeyTab(entry, Kerberos.UseServerKeyTab);
                NameRules rules = NameRules.ForKerberos(
                    config.GetString("sasl.kerberos.principal.to.local.rules")!, Kerberos.DefaultRealm());
                return () => new GssapiServer(rules);
            default:
                string? secret = config.Node.Properties.GetValueOrDefault("delegation.token.secret.key");
                ScramUsers users = new(ScramAlgorithm.Find(config.Mechanism!)!, image, secret)
                {
                    Remembered = config.Node.IsControllerListener(config.Name) ? RememberedUsers : ScramImage.Empty,
                };
                PasswordChecks.Add((config.Name, users.Algorithm.Name, users));
                return () => new ScramServer(users, ScramAlgorithm.NewNonce());
        }
    }

    private static bool IsUnsigned(ListenerConfig config) => KeyThatNeedsSignatures(config) is null;

    /// <summary>Returns the full name of the config that rules out unsigned tokens, or null. Any config that points to
    /// a real identity provider rules them out, even a JWKS URL under a misspelled name.</summary>
    private static string? KeyThatNeedsSignatures(ListenerConfig config)
    {
        if (config.GetString(ValidatorClass) is { } handler)
        {
            return handler.Contains("Unsecured", StringComparison.Ordinal) ? null : config.NameOf(ValidatorClass);
        }

        if (Array.Find([JwksCache.UrlKey, JwtValidator.Issuer], key => config.GetString(key) is not null) is { } set)
        {
            return config.NameOf(set);
        }

        return config.GetList(JwtValidator.Audience).Count > 0
            ? config.NameOf(JwtValidator.Audience)
            : config.Node.Properties.Keys.FirstOrDefault(key => ReasonIfMisplaced(config, key) is not null)
                ?? config.Node.UnknownKeys.FirstOrDefault(
                    key => key.Contains("jwk", StringComparison.OrdinalIgnoreCase));
    }

    private static string? ReasonIfMisplaced(ListenerConfig config, string key) =>
        key.Contains("jwk", StringComparison.OrdinalIgnoreCase)
            ? IgnoredKeys.ReasonFor(config.Node, key) ?? SecurityConfigRules.ReasonFor(config.Node, key)
            : null;

    // Only for a config that does not need signatures, whose validator can only be the one for unsigned tokens. Kafka's
    // own example for such tokens has no validator, but the JAAS option unsecuredLoginStringClaim_sub.
    private static bool AsksForUnsigned(ListenerConfig config, JaasEntry entry) =>
        config.GetString(ValidatorClass) is not null
        || entry.Options.Keys.Any(option => option.StartsWith("unsecured", StringComparison.Ordinal));

    private JwksCache? KeySetOf(ListenerConfig config, JaasEntry entry)
    {
        string? cause = KeyThatNeedsSignatures(config);
        if (cause is null && AsksForUnsigned(config, entry))
        {
            LogUnsigned(logger, config.Name);
            return null;
        }

        if (config.GetString(JwksCache.UrlKey) is null)
        {
            string sign = cause is null ? "" : $", although {cause} asks for signed tokens";
            string misplaced = ReasonIfMisplaced(config, cause ?? "") is { } reason ? $" ({reason})" : "";
            throw new SecurityConfigException(
                $"the listener has no JWKS to check tokens against{sign}{misplaced}. Set {JwksCache.UrlKey}. To let "
                + "every client log in as any user with an unsigned token, as in a test, set "
                + $"{config.MechanismPrefix}{ValidatorClass}={UnsignedValidator}");
        }

        _keySets.Add(new JwksCache(config, ForProvider(config, entry, JwksCache.UrlKey), time, conditions));
        return _keySets[^1];
    }

    private Func<string, ISaslClient> Clients(ListenerConfig config, JaasEntry entry)
    {
        if (config.Mechanism == MechanismNames.OAuthBearer)
        {
            Func<CancellationToken, ValueTask<string>> tokens = TokensOf(config, entry);
            IReadOnlyDictionary<string, string> extensions = entry.Options
                .Where(one => one.Key.Split('_', 2) is ["extension" or "unsecuredLoginExtension", _])
                .ToDictionary(one => one.Key.Split('_', 2)[1], one => one.Value);
            return _ => new OAuthBearerClient(async cancellation => (await tokens(cancellation), extensions));
        }

        if (config.Mechanism == MechanismNames.Gssapi)
        {
            string service = config.GetString("sasl.kerberos.service.name") ?? Required(entry, "serviceName");
            string principal = entry.Options.GetValueOrDefault("principal", "*");
            config.Require((_clientPrincipal ??= principal) == principal, JaasEntries.Key,
                "a node authenticates to brokers and controllers as one principal, "
                + $"not {_clientPrincipal} and {principal}");
            if (JaasEntries.KeyTabOf(entry) is null && entry.Options.TryGetValue("ticketCache", out string? cache))
            {
                UseFile(cache, Kerberos.UseTicketCache);
            }

            UseKeyTab(entry, Kerberos.UseClientKeyTab);
            return host => new GssapiClient(service, host);
        }

        (string user, string password) = (Required(entry, "username"), Required(entry, "password"));
        ScramAlgorithm? scram = ScramAlgorithm.Find(config.Mechanism!);
        return _ => scram is null ? new PlainClient(user, password) : new ScramClient(scram, user, password);
    }

    private Func<CancellationToken, ValueTask<string>> TokensOf(ListenerConfig config, JaasEntry entry)
    {
        const string Url = OAuthTokenSource.UrlKey;
        if (config.GetString(LoginClass)?.Contains("Unsecured", StringComparison.Ordinal)
            ?? config.GetString(Url) is null)
        {
            string claim = entry.Options.GetValueOrDefault("unsecuredLoginPrincipalClaimName", "sub");
            Required(entry, $"unsecuredLoginStringClaim_{claim}");
            OAuthTokenSource.Unsecured(entry.Options, time.GetUtcNow()); // reports invalid options at the start
            return _ => new(OAuthTokenSource.Unsecured(entry.Options, time.GetUtcNow()));
        }

        config.Require(config.GetString(Url) is not null, LoginClass,
            $"this handler needs a token endpoint. Set {Url}, or remove the setting to send unsigned tokens in a test");
        return new OAuthTokenSource(config.GetString, ForProvider(config, entry, Url).Options, time).GetAsync;
    }

    /// <summary>Applies the Java properties that concern an identity provider: allowed URLs and trust store.</summary>
    private JaasEntry ForProvider(ListenerConfig config, JaasEntry entry, string urlKey)
    {
        const string Allowed = "org.apache.kafka.sasl.oauthbearer.allowed.urls";
        config.Require(jaas.JavaProperty(Allowed)?.Split(',').Any(url => url == config.GetString(urlKey)) != false,
            urlKey, $"it is not in -D{Allowed} of KAFKA_OPTS");
        Dictionary<string, string> options = new(entry.Options);
        if (jaas.JavaProperty("javax.net.ssl.trustStore") is { } store
            && !options.Keys.Any(key => key.StartsWith("ssl.truststore.", StringComparison.Ordinal)))
        {
            options[KeyStores.TrustStoreLocation] = store;
            options["ssl.truststore.password"] = jaas.JavaProperty("javax.net.ssl.trustStorePassword") ?? "";
        }

        return entry with { Options = options };
    }

    private void UseKeyTab(JaasEntry entry, Action<string, string?> use)
    {
        if (jaas.JavaProperty("java.security.krb5.conf") is { } file)
        {
            UseFile(file, Kerberos.UseConfigFile);
        }

        if (JaasEntries.KeyTabOf(entry) is { } path)
        {
            _keyTab = (_keyTab ?? path) == path ? path : throw new SecurityConfigException(
                $"a node can use only one keyTab; merge {_keyTab} and {path} with ktutil");
            (IsTrial ? Kerberos.CheckFile : use)(path, entry.Options.GetValueOrDefault("principal"));
        }
    }

    private void UseFile(string path, Action<string> use) =>
        (IsTrial ? static one => Kerberos.CheckFile(one, principal: null) : use)(path);

    private static string Required(JaasEntry entry, string option) => entry.Options.GetValueOrDefault(option)
        ?? throw new SecurityConfigException($"the JAAS entry needs the option {option} to connect to other nodes");

    [LoggerMessage(4764, LogLevel.Warning,
        "INSECURE: listener {Listener} accepts unsigned OAUTHBEARER tokens, so any client can authenticate as "
        + "any user. Set sasl.oauthbearer.jwks.endpoint.url")]
    private static partial void LogUnsigned(ILogger logger, string listener);
}
