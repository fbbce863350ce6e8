using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using KRaftSharp.Client.Security;
using KRaftSharp.Protocol.Security;

namespace KRaftSharp.Client.Configuration;

/// <summary>Reads <c>security.protocol</c>, <c>ssl.*</c> and <c>sasl.*</c>.</summary>
internal static class SecurityProperties
{
    public const string CipherSuites = "ssl.cipher.suites";

    // The type keys are accepted without effect: as in Java, the content of a store decides its format.
    private static readonly string[] StoreKeys =
    [
        "ssl.truststore.certificates", "ssl.truststore.location", "ssl.truststore.password", "ssl.truststore.type",
        "ssl.keystore.certificate.chain", "ssl.keystore.key", "ssl.key.password", "ssl.keystore.location",
        "ssl.keystore.password", "ssl.keystore.type",
    ];

    public static T Read<T>(PropertyReader reader, T options)
        where T : ClientOptions
    {
        SecurityProtocol protocol = reader.OneOfAnyCase(
            "security.protocol", "PLAINTEXT", "SASL_SSL", "PLAINTEXT", "SSL", "SASL_PLAINTEXT") switch
        {
            "SSL" => SecurityProtocol.Ssl,
            "SASL_PLAINTEXT" => SecurityProtocol.SaslPlaintext,
            "SASL_SSL" => SecurityProtocol.SaslSsl,
            _ => SecurityProtocol.Plaintext,
        };
        bool isSasl = protocol is SecurityProtocol.SaslPlaintext or SecurityProtocol.SaslSsl;
        try
        {
            TlsOptions tls = Tls(reader, protocol is SecurityProtocol.Ssl or SecurityProtocol.SaslSsl);
            return options with { SecurityProtocol = protocol, Tls = tls, Sasl = SaslProperties.Read(reader, isSasl) };
        }
        catch (SecurityConfigException error)
        {
            throw new KafkaConfigException($"Invalid security configuration: {error.Message}", error);
        }
    }

    private static TlsOptions Tls(PropertyReader reader, bool isUsed)
    {
        string identification = reader.Text("ssl.endpoint.identification.algorithm") ?? "https";
        bool verifiesHost = identification.ToUpperInvariant() is not ("" or "NONE");
        if (verifiesHost && !identification.Equals("https", StringComparison.OrdinalIgnoreCase))
        {
            throw new KafkaConfigException(
                "ssl.endpoint.identification.algorithm", identification, "String must be https or empty");
        }

        Dictionary<string, string?> stores = StoreKeys.ToDictionary(key => key, reader.Text);
        bool verifies = reader.Bool("enable.ssl.certificate.verification", true);
        string trustName = ChooseSource("ssl.truststore.certificates", KeyStores.TrustStoreLocation, "ssl.ca.location");
        ChooseSource("ssl.keystore.certificate.chain", KeyStores.KeyStoreLocation, "ssl.certificate.location");
        string keyName = ChooseSource("ssl.keystore.key", KeyStores.KeyStoreLocation, "ssl.key.location");
        IReadOnlyList<TlsIdentity> keys = isUsed ? KeyStores.LoadKeys(Find, keyName) : [];
        X509Certificate2Collection? trusted = isUsed ? KeyStores.LoadTrust(Find, trustName) : null;
        keys = TlsIdentity.Rank(keys, CertificateUsage.Client, trusted);
        TlsIdentity? best = keys.Count > 0 ? keys[0] : null;
        return new TlsOptions
        {
            Protocols = ReadProtocols(reader),
            CipherSuites = ReadCipherSuites(reader),
            VerifyHostName = verifiesHost,
            TrustedCertificates = trusted,
            ClientCertificate = best?.Certificate,
            ClientCertificateChain = best?.Chain,
            StoreKeys = keys.Count > 1 ? new ClientKeys(keys) : null,
            Validate = verifies ? null : (_, certificate, _, _) => certificate is not null,
        };

        string? Find(string key) => stores.GetValueOrDefault(key);

        // Inline PEM overrides Kafka's store, which overrides librdkafka's file. Returns the name for errors.
        string ChooseSource(string inline, string store, string file)
        {
            if (stores[inline] is { Length: > 0 })
            {
                stores[store] = null;
                return reader.NameOf(inline);
            }

            if (stores[store] is null or "" && reader.Text(file) is { } path && isUsed)
            {
                stores[inline] = ReadPem(file, path);
                return $"{file} {path}";
            }

            return $"{inline} or {file}";
        }
    }

    private static SslProtocols ReadProtocols(PropertyReader reader)
    {
        const string Key = "ssl.enabled.protocols";
        SslProtocols protocols = SslProtocols.None;
        foreach (string name in reader.List(Key).OrderDescending(StringComparer.Ordinal))
        {
            protocols |= name switch
            {
                "TLSv1.3" => SslProtocols.Tls13,
                "TLSv1.2" => SslProtocols.Tls12,
                // Many files still list these beside a current version. Java does not use them either.
                "TLSv1.1" or "TLSv1" when protocols != SslProtocols.None => SslProtocols.None,
                _ => throw new KafkaConfigException(Key, name, "String must be one of: TLSv1.2, TLSv1.3"),
            };
        }

        return protocols;
    }

    /// <summary>Returns null if the setting has no known IANA name, as with librdkafka's OpenSSL cipher strings. Also
    /// returns null on systems other than Linux and macOS.</summary>
    private static CipherSuitesPolicy? ReadCipherSuites(PropertyReader reader)
    {
        List<TlsCipherSuite> suites = [];
        foreach (string name in reader.List(CipherSuites))
        {
            if (name.StartsWith("TLS_", StringComparison.Ordinal) && Enum.TryParse(name, out TlsCipherSuite suite))
            {
                suites.Add(suite);
            }
        }

        return suites.Count > 0 && (OperatingSystem.IsLinux() || OperatingSystem.IsMacOS()) ? new(suites) : null;
    }

    private static string? ReadPem(string key, string path)
    {
        try
        {
            // "probe" and OpenSSL's directory stand for the certificates of the system.
            string? text = path.TrimEnd('/') is "" or "probe" or "/etc/ssl/certs"
                ? null
                : KeyStores.ReadFileOrFolder(path);
            return text?.Contains("-----BEGIN", StringComparison.Ordinal) == false
                ? throw new KafkaConfigException(key, path, "The file must be in PEM format")
                : text;
        }
        catch (Exception error) when (error is SecurityConfigException or IOException or UnauthorizedAccessException)
        {
            throw new KafkaConfigException(key, path, error.Message);
        }
    }
}
