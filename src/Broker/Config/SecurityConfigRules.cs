using KRaftSharp.Protocol.Security;
using KRaftSharp.Quorum.Configs;

namespace KRaftSharp.Broker.Config;

/// <summary>Finds the TLS and SASL keys that cannot work on a node, or have no effect on it.</summary>
internal static class SecurityConfigRules
{
    private const string Jaas = "sasl.jaas.config";
    private const string Enabled = "sasl.enabled.mechanisms";
    private const string ClientAuth = "ssl.client.auth";
    private const string Package = "org.apache.kafka.common.security.";

    private static readonly string[] Mechanisms =
    [
        MechanismNames.Plain, ScramAlgorithm.Sha256.Name, ScramAlgorithm.Sha512.Name, MechanismNames.OAuthBearer,
        MechanismNames.Gssapi,
    ];

    // Kafka's classes whose behavior is built in, by the key that names them.
    private static readonly Dictionary<string, string[]> Classes = new()
    {
        ["ssl.engine.factory.class"] = ["ssl.DefaultSslEngineFactory"],
        ["sasl.login.class"] = [],
        ["sasl.client.callback.handler.class"] = [],
        ["sasl.server.callback.handler.class"] =
        [
            "plain.internals.PlainServerCallbackHandler", "oauthbearer.OAuthBearerValidatorCallbackHandler",
            "oauthbearer.secured.OAuthBearerValidatorCallbackHandler",
            "oauthbearer.internals.unsecured.OAuthBearerUnsecuredValidatorCallbackHandler",
        ],
        ["sasl.login.callback.handler.class"] =
        [
            "oauthbearer.OAuthBearerLoginCallbackHandler", "oauthbearer.secured.OAuthBearerLoginCallbackHandler",
            "oauthbearer.internals.unsecured.OAuthBearerUnsecuredLoginCallbackHandler",
        ],
        ["sasl.oauthbearer.jwt.validator.class"] =
            ["oauthbearer.DefaultJwtValidator", "oauthbearer.BrokerJwtValidator"],
        ["sasl.oauthbearer.jwt.retriever.class"] =
        [
            "oauthbearer.DefaultJwtRetriever", "oauthbearer.ClientCredentialsJwtRetriever",
            "oauthbearer.FileJwtRetriever", "oauthbearer.JwtBearerJwtRetriever",
        ],
    };

    public static void Check(NodeConfig config)
    {
        CheckAuthorizer(config);
        foreach (ListenerConfig listener in ListenerConfig.UsedBy(config).Where(one => one.UsesTls || one.UsesSasl))
        {
            CheckClasses(listener);
            if (!listener.UsesSasl)
            {
                continue;
            }

            bool isOpened = config.Listeners.Any(one => one.Name == listener.Name);
            IReadOnlyList<string> enabled = isOpened ? listener.GetList(Enabled) : Mechanisms;
            listener.Require(enabled.Count > 0 && enabled.All(Mechanisms.Contains), Enabled,
                $"it must list one or more of {string.Join(", ", Mechanisms)}");
            string? key = listener.Name switch
            {
                var name when name == config.ControllerListenerNames[0] => "sasl.mechanism.controller.protocol",
                var name when name == config.InterBrokerListener => "sasl.mechanism.inter.broker.protocol",
                _ => null,
            };
            config.Require(key is null || enabled.Contains(config.GetString(key)), key!,
                $"it must be one of {Enabled} of listener {listener.Name} ({string.Join(", ", enabled)})");
            foreach (string mechanism in enabled)
            {
                CheckClasses(listener with { Mechanism = mechanism });
            }
        }
    }

    /// <summary>True for a key of TLS or SASL, without prefixes.</summary>
    public static bool IsSecurityKey(string key) =>
        (BrokerConfigs.All.TryGet(key, out _) || key == OwnConfigs.EncodeClientSecret)
        && (key.Split('.')[0] is "ssl" or "sasl" || key == "connections.max.reauth.ms");

    /// <summary>True for a key of TLS or SASL, with any prefix, that is read only at the start. Those are all except
    /// the keys of the key store and the trust store.</summary>
    public static bool IsStatic(string name) => WithoutPrefixes(name) is var key && IsSecurityKey(key)
        && key.Split('.')[1] is not ("key" or "keystore" or "truststore");

    /// <summary>Returns the TLS and SASL keys that are set but were never read, unless another warning already names
    /// them. Keys that name a class are left out, because <c>Check</c> validates those.</summary>
    public static IEnumerable<string> Unread(NodeConfig config, Func<string, bool> wasRead) =>
        from name in config.Properties.Keys
        where IsSecurityKey(WithoutPrefixes(name)) && !wasRead(name) && name.Split('.')[^1] != "class"
        where (IgnoredKeys.ReasonFor(config, name) ?? ReasonFor(config, name)) is null
        select name;

    /// <summary>Removes a prefix such as "scram-sha-256.".</summary>
    public static string WithoutMechanism(string key) => key.Split('.', 2) is [var first, var rest]
        && Mechanisms.Contains(first, StringComparer.OrdinalIgnoreCase) ? rest : key;

    /// <summary>Returns the reason why a TLS or SASL key has no effect on this node, or null.</summary>
    public static string? ReasonFor(NodeConfig config, string name)
    {
        ListenerConfig[] used = [.. ListenerConfig.UsedBy(config)];
        ListenerConfig? own = used.Where(one => name.StartsWith(one.Prefix, StringComparison.Ordinal))
            .MaxBy(one => one.Prefix.Length);
        string rest = name[(own?.Prefix.Length ?? 0)..];
        string key = WithoutMechanism(rest);
        bool isTls = key.StartsWith("ssl.", StringComparison.Ordinal);
        string layer = isTls ? "TLS" : "SASL";
        return rest switch
        {
            _ when !IsSecurityKey(key) => null,
            _ when !used.Any(Uses) => $"no listener uses {layer}",
            _ when own is not null && !Uses(own) => $"listener {own.Name} does not use {layer}",
            _ when rest.Any(char.IsUpper) => $"write {name.ToLowerInvariant()}",
            Jaas => $"write {own?.Prefix ?? "listener.name.<listener>."}<mechanism>.{Jaas}",
            _ when isTls && rest != key => $"write {own?.Prefix}{key}",
            ClientAuth when own is null && !used.Any(one => one.Protocol == "SSL") =>
                $"a SASL_SSL listener reads only listener.name.<listener>.{ClientAuth}",
            _ => null,
        };

        bool Uses(ListenerConfig listener) => isTls ? listener.UsesTls : listener.UsesSasl;
    }

    private static string WithoutPrefixes(string name) =>
        name.Split('.', 4) is ["listener", "name", _, var rest] ? WithoutMechanism(rest) : name;

    // A file that names super users, or denies what no ACL allows, expects ACLs to restrict the other users.
    private static void CheckAuthorizer(NodeConfig config)
    {
        string? sign = Array.Find(
            [OwnConfigs.SuperUsers, OwnConfigs.AllowWithoutAcl],
            key => config.Properties.GetValueOrDefault(key) is { Length: > 0 });
        if (sign is not null && !config.IsSet(AuthorizerOptions.ClassKey) && !config.GetBool(OwnConfigs.AllowWithoutAcl)
            && config.Listeners.Any(listener => new ListenerConfig(config, listener.Name).HasLogins))
        {
            throw new NodeConfigException($"{sign} is set, but without an authorizer every user may do everything. "
                + $"Set {AuthorizerOptions.ClassKey}={AuthorizerOptions.StandardClass}, or remove {sign}.");
        }
    }

    private static void CheckClasses(ListenerConfig listener)
    {
        foreach ((string key, string[] known) in Classes)
        {
            string? name = listener.GetString(key);
            listener.Require(name is null || known.Any(one => Package + one == name), key,
                $"{name} is not built in, and Java plugins cannot be loaded");
        }
    }
}
