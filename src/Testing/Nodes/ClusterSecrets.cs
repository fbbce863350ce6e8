using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using KRaftSharp.Client;
using KRaftSharp.Client.Security;
using KRaftSharp.Quorum.Raft;
using KRaftSharp.Server.Hosting;

namespace KRaftSharp.Testing.Nodes;

/// <summary>The certificates, passwords and node configs of a secure test cluster.</summary>
internal sealed class ClusterSecrets
{
    private const string Modules = "org.apache.kafka.common.security";
    private static readonly string[] ScramNames = ["SCRAM-SHA-256", "SCRAM-SHA-512"];

    public ClusterSecrets()
    {
        (string certificate, string key) = Authority.Issue("node", ["127.0.0.1", "localhost"], days: 365);
        string password = NewPassword();
        Properties = new Dictionary<string, string>
        {
            ["listener.security.protocol.map"] = "SASL_SSL:SASL_SSL,CONTROLLER:SSL",
            ["inter.broker.listener.name"] = "SASL_SSL",
            ["sasl.enabled.mechanisms"] = "PLAIN,SCRAM-SHA-256,SCRAM-SHA-512",
            ["sasl.mechanism.inter.broker.protocol"] = "PLAIN",
            ["listener.name.sasl_ssl.plain.sasl.jaas.config"] = $"{Modules}.plain.PlainLoginModule required "
                + $"username='node' password='{password}' user_node='{password}' user_admin='{Admin.Password}';",
            ["listener.name.sasl_ssl.scram-sha-256.sasl.jaas.config"] = $"{Modules}.scram.ScramLoginModule required;",
            ["listener.name.sasl_ssl.scram-sha-512.sasl.jaas.config"] = $"{Modules}.scram.ScramLoginModule required;",
            ["listener.name.controller.ssl.client.auth"] = "required",
            ["ssl.principal.mapping.rules"] = "RULE:^CN=([^,]+)$/$1/,DEFAULT",
            ["ssl.keystore.type"] = "PEM",
            ["ssl.keystore.key"] = key,
            ["ssl.keystore.certificate.chain"] = certificate,
            ["ssl.truststore.type"] = "PEM",
            ["ssl.truststore.certificates"] = Authority.CertificatePem,
            ["authorizer.class.name"] = "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
            ["super.users"] = "User:node;User:admin",
            ["delegation.token.secret.key"] = NewPassword(),
        };
        Records = [.. ScramNames.Select(name => ScramArgument.Parse($"{name}=[name=admin,password={Admin.Password}]"))];
    }

    public LocalAuthority Authority { get; } = LocalAuthority.Create();

    public SaslOptions Admin { get; } = NewUser("admin");

    public IReadOnlyDictionary<string, string> Properties { get; }

    /// <summary>The bootstrap records that create the admin user.</summary>
    public IReadOnlyList<VersionedRecord> Records { get; }

    public static SaslOptions NewUser(string name) =>
        new() { Mechanism = SaslMechanism.ScramSha512, UserName = name, Password = NewPassword() };

    /// <summary>Fills in the security options that a client has not set.</summary>
    public T Complete<T>(T options)
        where T : ClientOptions => options with
        {
            SecurityProtocol = options.SecurityProtocol == SecurityProtocol.Plaintext
                ? SecurityProtocol.SaslSsl
                : options.SecurityProtocol,
            Sasl = options.Sasl ?? Admin,
            Tls = options.Tls with
            {
                TrustedCertificates = options.Tls.TrustedCertificates
                    ?? [X509Certificate2.CreateFromPem(Authority.CertificatePem)],
            },
        };

    private static string NewPassword() => RandomNumberGenerator.GetHexString(32);
}
