using KRaftSharp.Broker.Config;
using KRaftSharp.Protocol.Properties;

namespace KRaftSharp.Server.Configuration;

/// <summary>Makes the TLS keys from the variables and the certificate folders of the bitnami/kafka image.</summary>
/// <param name="readers">Receives the entries for <see cref="NodeConfig.Readers"/>.</param>
internal sealed class BitnamiTls(
    GivenKeys given, BitnamiVariables variables, IConfigSources sources, Dictionary<string, Func<string>> readers)
{
    private const string ClientAuth = "ssl.client.auth";

    private string? Password => variables["certificate.password"];

    /// <summary>Adds the keys that are missing.</summary>
    /// <exception cref="NodeConfigException">A store is missing.</exception>
    public void AddKeys()
    {
        string[] listeners = [.. given.Used.Where(given.UsesTls)];
        if (listeners.Length == 0)
        {
            return;
        }

        bool isPem = (variables["tls.type"] ?? "JKS").ToUpperInvariant() switch
        {
            "PEM" => true,
            "JKS" => false,
            var other => throw new NodeConfigException($"KAFKA_TLS_TYPE is {other}. Write JKS or PEM."),
        };
        AddKeyStore(isPem);
        AddTrustStore(isPem);
        foreach (string listener in listeners)
        {
            if (variables[$"tls.{BitnamiVariables.Dotted(listener)}.client.auth"] is { } own)
            {
                given.Properties.TryAdd(GivenKeys.PrefixOf(listener) + ClientAuth, own);
            }
        }

        // Unlike Kafka, Bitnami's image requires client certificates by default. A SASL_SSL listener does not read this
        // key, so the default is added only if another TLS listener exists.
        bool isRead = listeners.Any(listener => !given.UsesSasl(listener));
        Add(ClientAuth, variables["tls.client.auth"] ?? (isRead ? "required" : null));
    }

    private void AddKeyStore(bool isPem)
    {
        if (!given.HasAnywhere("ssl.keystore.location", "ssl.keystore.key"))
        {
            if (isPem)
            {
                Add("ssl.keystore.type", "PEM");
                AddFile("ssl.keystore.certificate.chain", "kafka.keystore.pem");
                AddFile("ssl.keystore.key", "kafka.keystore.key");
            }
            else
            {
                Add("ssl.keystore.location", Find("kafka.keystore.jks"));
            }
        }

        AddPassword("ssl.keystore.location", "ssl.keystore.type", "ssl.keystore.password");
        if (given["ssl.keystore.key"]?.Contains("ENCRYPTED", StringComparison.Ordinal) != false)
        {
            Add("ssl.key.password", Password);
        }
    }

    // Without a trust store, a listener would accept the clients of every public authority.
    private void AddTrustStore(bool isPem)
    {
        if (!given.HasAnywhere("ssl.truststore.location", "ssl.truststore.certificates"))
        {
            Add("ssl.truststore.type", isPem ? "PEM" : null);
            Add("ssl.truststore.location",
                variables["tls.truststore.file"] ?? Find(isPem ? "kafka.truststore.pem" : "kafka.truststore.jks"));
        }

        AddPassword("ssl.truststore.location", "ssl.truststore.type", "ssl.truststore.password");
    }

    private void AddPassword(string location, string type, string password)
    {
        if (given[location] is not null && given[type]?.ToUpperInvariant() != "PEM")
        {
            Add(password, Password);
        }
    }

    private void Add(string key, string? value)
    {
        if (value is not null)
        {
            given.Properties.TryAdd(key, value);
        }
    }

    private void AddFile(string key, string name)
    {
        if (given.Properties.TryAdd(key, Read(name)))
        {
            readers[key] = () => Read(name);
        }
    }

    private string Read(string name) => BitnamiVariables.ReadFile(sources, Find(name), "KAFKA_TLS_TYPE");

    private string Find(string name) =>
        variables.CertificateFolders.Select(folder => $"{folder}/{name}").FirstOrDefault(sources.IsFile)
        ?? throw new NodeConfigException($"A listener uses TLS, but {name} is missing. Mount it in "
            + $"{string.Join(" or ", variables.CertificateFolders)}, or name the file with KAFKA_CFG_SSL_ variables.");
}
