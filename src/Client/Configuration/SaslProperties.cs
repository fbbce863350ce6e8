using System.Text;
using System.Text.RegularExpressions;
using KRaftSharp.Client.Security;
using KRaftSharp.Protocol.Security;

namespace KRaftSharp.Client.Configuration;

/// <summary>Reads <c>sasl.*</c>, in the spellings of Kafka's Java client and of librdkafka.</summary>
internal static partial class SaslProperties
{
    private const string TokenUrl = "sasl.oauthbearer.token.endpoint.url";
    private const string Extension = "extension_";
    private const string Claim = "unsecuredLoginStringClaim_";

    /// <param name="isUsed">False if the protocol has no SASL. The result is null then.</param>
    public static SaslOptions? Read(PropertyReader reader, bool isUsed)
    {
        string name = reader.Text("sasl.mechanism") ?? "GSSAPI";
        (string? text, string? service) = (reader.Text("sasl.jaas.config"), reader.Text("sasl.kerberos.service.name"));
        (string? user, string? password) = (reader.Text("sasl.username"), reader.Text("sasl.password"));
        if (!isUsed)
        {
            return null;
        }

        if (name.Equals(IamLogin.Mechanism, StringComparison.OrdinalIgnoreCase)
            || (name.Equals(MechanismNames.OAuthBearer, StringComparison.OrdinalIgnoreCase)
                && IamLogin.IsHandler(reader.Text("sasl.login.callback.handler.class"))))
        {
            return IamLogin.Read(reader, ReadEntry(text, mayUseFile: true));
        }

        SaslMechanism mechanism = SaslClients.Find(name.ToUpperInvariant()) ?? throw new KafkaConfigException(
            "sasl.mechanism", name, "String must be one of: PLAIN, SCRAM-SHA-256, SCRAM-SHA-512, OAUTHBEARER, GSSAPI");
        JaasEntry entry = ReadEntry(text, mayUseFile: user is null);
        IReadOnlyDictionary<string, string> jaas = entry.Options;
        if (!reader.Has("sasl.mechanism") && service is null && !reader.Has("sasl.kerberos.keytab")
            && !entry.Module.EndsWith("Krb5LoginModule", StringComparison.Ordinal))
        {
            throw new KafkaConfigException(
                "sasl.mechanism is not set, and its default GSSAPI is not configured. Set it to PLAIN, SCRAM-SHA-256, "
                + "SCRAM-SHA-512, OAUTHBEARER or GSSAPI.");
        }

        if (mechanism == SaslMechanism.Gssapi && JavaProperty("java.security.krb5.conf") is { } kerberosConfig)
        {
            Kerberos.UseConfigFile(kerberosConfig);
        }

        if (mechanism == SaslMechanism.Gssapi
            && jaas.GetValueOrDefault("useKeyTab", "true").Equals("true", StringComparison.OrdinalIgnoreCase)
            && (jaas.GetValueOrDefault("keyTab") ?? reader.Text("sasl.kerberos.keytab")) is { Length: > 0 } keyTab)
        {
            Kerberos.UseClientKeyTab(
                keyTab, jaas.GetValueOrDefault("principal") ?? reader.Text("sasl.kerberos.principal"));
        }
        else if (mechanism == SaslMechanism.Gssapi && jaas.TryGetValue("ticketCache", out string? cache))
        {
            Kerberos.UseTicketCache(cache.Split(':', 2) is ["FILE", var path] ? path : cache);
        }

        SaslOptions options = new()
        {
            Mechanism = mechanism,
            UserName = jaas.GetValueOrDefault("username", user ?? ""),
            Password = jaas.GetValueOrDefault("password", password ?? ""),
            IsDelegationToken = "true".Equals(jaas.GetValueOrDefault("tokenauth"), StringComparison.OrdinalIgnoreCase),
            KerberosServiceName = jaas.GetValueOrDefault("serviceName", service ?? "kafka"),
        };
        return mechanism == SaslMechanism.OAuthBearer ? WithTokens(options, reader, jaas) : options;
    }

    // Users of Kafka's tools often name a JAAS file in KAFKA_OPTS instead of setting sasl.jaas.config.
    private static JaasEntry ReadEntry(string? text, bool mayUseFile)
    {
        string? file = text is null && mayUseFile ? JavaProperty("java.security.auth.login.config") : null;
        try
        {
            return file is not null && JaasConfig.ParseFile(Encoding.UTF8.GetString(KeyStores.ReadFile(file)))
                .GetValueOrDefault("KafkaClient") is [var first, ..] ? first : JaasConfig.Parse(text ?? "");
        }
        catch (SecurityConfigException error)
        {
            string source = file is null ? "value for configuration sasl.jaas.config" : $"JAAS file {file}";
            throw new KafkaConfigException($"Invalid {source}: {error.Message}", error);
        }
    }

    private static SaslOptions WithTokens(
        SaslOptions sasl, PropertyReader reader, IReadOnlyDictionary<string, string> jaas)
    {
        Dictionary<string, string> options = new(jaas, StringComparer.Ordinal);
        foreach ((string key, string value) in Pairs(reader, "sasl.oauthbearer.extensions", ','))
        {
            options[Extension + key] = value;
        }

        if (reader.Bool("enable.sasl.oauthbearer.unsecure.jwt", false))
        {
            AddUnsecuredClaims(options, Pairs(reader, "sasl.oauthbearer.config", ' '));
        }

        Dictionary<string, string> extensions = [];
        foreach ((string key, string value) in options)
        {
            if (key.Split('_', 2) is ["extension" or "unsecuredLoginExtension", var name])
            {
                extensions[name] = value;
            }
        }

        bool isOidc = reader.OneOfAnyCase("sasl.oauthbearer.method", "default", "default", "oidc") == "oidc";
        if (isOidc || reader.Has(TokenUrl))
        {
            OAuthTokenSource source = new(reader.Text, jaas, TimeProvider.System);
            return sasl with
            {
                TokenProvider = async cancellation =>
                    new OAuthBearerToken(await source.GetAsync(cancellation).NoContext(), extensions),
                TokenError = () => source.LatestError,
            };
        }

        OAuthTokenSource.Unsecured(options, default); // reports malformed numbers before the first connection
        bool hasClaims = options.Keys.Any(key => key.StartsWith(Claim, StringComparison.Ordinal));
        return hasClaims ? sasl with { TokenProvider = Unsecured } : sasl;

        ValueTask<OAuthBearerToken> Unsecured(CancellationToken cancellation) =>
            new(new OAuthBearerToken(OAuthTokenSource.Unsecured(options, TimeProvider.System.GetUtcNow()), extensions));
    }

    /// <summary>Translates librdkafka's description of an unsigned token to Java's options.</summary>
    private static void AddUnsecuredClaims(Dictionary<string, string> options, Dictionary<string, string> given)
    {
        foreach ((string key, string value) in given)
        {
            options[key switch
            {
                "principal" => Claim + given.GetValueOrDefault("principalClaimName", "sub"),
                "scope" => "unsecuredLoginListClaim_" + given.GetValueOrDefault("scopeClaimName", "scope"),
                "lifeSeconds" => "unsecuredLoginLifetimeSeconds",
                _ => key,
            }] = key == "scope" ? "," + value : value;
        }
    }

    private static Dictionary<string, string> Pairs(PropertyReader reader, string key, char separator)
    {
        Dictionary<string, string> pairs = [];
        foreach (string item in (reader.Text(key) ?? "").Split(separator, StringSplitOptions.RemoveEmptyEntries))
        {
            string[] parts = item.Split('=', 2, StringSplitOptions.TrimEntries);
            pairs[parts[0]] = parts is [_, var value]
                ? value
                : throw new KafkaConfigException(key, item, "Each item must be name=value");
        }

        return pairs;
    }

    private static string? JavaProperty(string name) =>
        JavaOption().Matches(Environment.GetEnvironmentVariable("KAFKA_OPTS") ?? "")
            .LastOrDefault(option => option.Groups[1].Value == name)?.Groups[2].Value;

    [GeneratedRegex("""-D([\w.]+)=+["']?([^\s"']+)""")]
    private static partial Regex JavaOption();
}
