using System.Security.Cryptography;
using KRaftSharp.Cli.Security;

namespace KRaftSharp.Cli.Dev;

/// <summary>The certificates, the passwords and the client files of a secure cluster.</summary>
internal sealed class ClusterSecrets(ClusterFolder folder)
{
    public const string Listener = "SASL_SSL";
    public const string Admin = "admin";
    public const string Alice = "alice";

    private const string Modules = "org.apache.kafka.common.security";
    private const int CertificateDays = 3650;
    private const int PasswordDigits = 24;

    /// <summary>The folder, as it is written into properties files and code.</summary>
    public string ConfigPath => folder.ConfigPath + "/security";

    public string BootstrapServers =>
        string.Join(',', folder.ListNodes().Select(node => node.AddressOf(Listener)).OfType<string>());

    public string PathOf(string name) => Path.Combine(folder.SecurityFolder, name);

    public string PasswordOf(string user) => File.ReadAllText(PathOf($"{user}.password")).TrimEnd();

    public void Create()
    {
        DevException.ThrowIf(
            Path.Exists(folder.SecurityFolder) && !folder.Secure.IsSet,
            $"{folder.SecurityFolder} exists and is not this cluster's: move it away");
        folder.Secure.Set(true);
        folder.HideSecrets();
        try
        {
            CertificatesCommand.Issue(
                folder.SecurityFolder, ["node"], [NodeFiles.Host, "localhost"], CertificateDays, TextWriter.Null);
        }
        catch (CryptographicException error)
        {
            throw new DevException($"cannot create the certificates, which --secure needs: {error.Message}");
        }

        foreach (string name in (string[])["node", "token", Admin, Alice])
        {
            File.WriteAllText(
                PathOf($"{name}.password"), RandomNumberGenerator.GetHexString(PasswordDigits, lowercase: true));
        }
    }

    /// <summary>Returns the security keys of a node. Controllers use certificates, because SCRAM needs a running
    /// quorum.</summary>
    public string NodeProperties() => $"""
        listener.security.protocol.map=SASL_SSL:SASL_SSL,CONTROLLER:SSL
        inter.broker.listener.name=SASL_SSL
        sasl.enabled.mechanisms=PLAIN,SCRAM-SHA-256,SCRAM-SHA-512
        sasl.mechanism.inter.broker.protocol=PLAIN
        listener.name.sasl_ssl.plain.sasl.jaas.config={Modules}.plain.PlainLoginModule required \
          username="node" password="{PasswordOf("node")}" user_node="{PasswordOf("node")}" \
          user_admin="{PasswordOf(Admin)}" user_alice="{PasswordOf(Alice)}";
        listener.name.sasl_ssl.scram-sha-256.sasl.jaas.config={Modules}.scram.ScramLoginModule required;
        listener.name.sasl_ssl.scram-sha-512.sasl.jaas.config={Modules}.scram.ScramLoginModule required;
        listener.name.controller.ssl.client.auth=required
        ssl.principal.mapping.rules=RULE:^CN=([^,]+)$/$1/,DEFAULT
        ssl.keystore.type=PEM
        ssl.keystore.location={ConfigPath}/node.pem
        ssl.truststore.type=PEM
        ssl.truststore.location={ConfigPath}/ca.pem
        authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer
        super.users=User:node;User:admin
        delegation.token.secret.key={PasswordOf("token")}

        """;

    /// <summary>Writes a user's files for Java and for librdkafka. The latter uses PLAIN, because SCRAM needs
    /// librdkafka 2.6.1.</summary>
    public void WriteClientFiles(string user)
    {
        File.WriteAllText(PathOf($"{user}.properties"), $"""
            bootstrap.servers={BootstrapServers}
            security.protocol=SASL_SSL
            sasl.mechanism=SCRAM-SHA-512
            sasl.jaas.config={Modules}.scram.ScramLoginModule required username="{user}" password="{PasswordOf(user)}";
            ssl.truststore.type=PEM
            ssl.truststore.location={ConfigPath}/ca.pem

            """);
        File.WriteAllText(PathOf($"{user}.conf"), $"""
            bootstrap.servers={BootstrapServers}
            security.protocol=sasl_ssl
            sasl.mechanism=PLAIN
            sasl.username={user}
            sasl.password={PasswordOf(user)}
            ssl.ca.location={ConfigPath}/ca.pem

            """);
    }
}
