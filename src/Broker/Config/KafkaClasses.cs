namespace KRaftSharp.Broker.Config;

/// <summary>The classes of Apache Kafka 4.4.0 that a key of the type class can name.</summary>
/// <remarks>Kafka loads such a class even if it does not use it, so a misspelled name refuses its start.</remarks>
internal static class KafkaClasses
{
    private const string SecurityPackage = "org.apache.kafka.common.security.";
    private const string TopologyPlugin = "org.apache.kafka.server.streams.InMemoryTopologyDescriptionPlugin";

    private static readonly string[] Security =
    [
        "authenticator.AbstractLogin$DefaultLoginCallbackHandler", "authenticator.DefaultKafkaPrincipalBuilder",
        "authenticator.DefaultLogin", "authenticator.SaslClientCallbackHandler",
        "authenticator.SaslServerCallbackHandler", "kerberos.KerberosClientCallbackHandler", "kerberos.KerberosLogin",
        "oauthbearer.BrokerJwtValidator", "oauthbearer.ClientCredentialsJwtRetriever", "oauthbearer.ClientJwtValidator",
        "oauthbearer.DefaultJwtRetriever", "oauthbearer.DefaultJwtValidator", "oauthbearer.FileJwtRetriever",
        "oauthbearer.JwtBearerJwtRetriever", "oauthbearer.OAuthBearerLoginCallbackHandler",
        "oauthbearer.OAuthBearerValidatorCallbackHandler", "oauthbearer.internals.OAuthBearerRefreshingLogin",
        "oauthbearer.internals.OAuthBearerSaslClientCallbackHandler",
        "oauthbearer.internals.unsecured.OAuthBearerUnsecuredLoginCallbackHandler",
        "oauthbearer.internals.unsecured.OAuthBearerUnsecuredValidatorCallbackHandler",
        "plain.internals.PlainServerCallbackHandler", "scram.internals.ScramServerCallbackHandler",
        "ssl.CommonNameLoggingSslEngineFactory", "ssl.DefaultSslEngineFactory",
    ];

    public static bool Contains(string name) => name == TopologyPlugin
        || (name.StartsWith(SecurityPackage, StringComparison.Ordinal)
            && Security.Contains(name[SecurityPackage.Length..]));
}
