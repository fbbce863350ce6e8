using System.Formats.Asn1;
using System.Net;
using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using KRaftSharp.Broker.Config;
using KRaftSharp.Protocol.Security;

namespace KRaftSharp.Broker.Security.Tls;

/// <summary>One version of a key store and a trust store. Immutable.</summary>
internal sealed class TlsStores
{
    private const string AlternativeNamesOid = "2.5.29.17";

    private static readonly string[] Keys =
    [
        "ssl.keystore.location", "ssl.keystore.password", "ssl.keystore.key", "ssl.keystore.certificate.chain",
        "ssl.key.password", "ssl.truststore.location", "ssl.truststore.password", "ssl.truststore.certificates",
        "ssl.keystore.type", "ssl.truststore.type",
    ];

    private readonly X509Certificate2[] _byExpiry = [];

    /// <param name="trial">Null if the node does not serve with these stores.</param>
    /// <param name="namesAuthorities">True to send the names of the trusted authorities, by which a client chooses its
    /// certificate.</param>
    /// <exception cref="SecurityConfigException">No key can complete a handshake.</exception>
    public TlsStores(
        string fingerprint, IReadOnlyList<TlsIdentity> keys, X509Certificate2Collection? trusted, TrialHandshake? trial,
        bool namesAuthorities)
    {
        (Fingerprint, Trusted, KeyCount) = (fingerprint, trusted, keys.Count);
        if (keys.Count == 0)
        {
            return;
        }

        SslCertificateTrust? names = trusted is null || !namesAuthorities || OperatingSystem.IsWindows()
            ? null
            : SslCertificateTrust.CreateForX509Collection(trusted, sendTrustInHandshake: true);
        (Identity, Context) = ChooseServerKey(TlsIdentity.Rank(keys, CertificateUsage.Server), names, trial);
        ClientIdentity = TlsIdentity.Rank([Identity, .. keys.Except([Identity])], CertificateUsage.Client, trusted)[0];
        ClientContext = ClientIdentity == Identity ? Context : ClientIdentity.NewContext();
        _byExpiry = [.. ChainOf(Identity).Concat(ChainOf(ClientIdentity)).OrderBy(static one => one.NotAfter)];
    }

    public string Fingerprint { get; }

    public int KeyCount { get; }

    /// <summary>The key with which the node serves.</summary>
    public TlsIdentity? Identity { get; }

    /// <summary>The key with which the node connects to others.</summary>
    public TlsIdentity? ClientIdentity { get; }

    /// <summary>The certificate that ends first, among the node's own and their issuers. Null without a key.</summary>
    public X509Certificate2? FirstToExpire => _byExpiry.FirstOrDefault();

    /// <summary>Says which certificate has expired or is not valid yet. Null if there is none.</summary>
    public string? DateFault => _byExpiry.Select(CertificateUsage.CheckDates).OfType<string>().FirstOrDefault();

    /// <summary>True if a certificate is not valid yet by the real clock, which the TLS library uses.</summary>
    public bool StartsLater =>
        _byExpiry.Any(static one => one.NotBefore.ToUniversalTime() > TimeProvider.System.GetUtcNow().UtcDateTime);

    /// <summary>Says why the certificate with which the node serves is not meant for servers, or null.</summary>
    public string? ServerUsageFault =>
        Identity is { } own ? CertificateUsage.CheckOwn(own.Certificate, CertificateUsage.Server) : null;

    /// <summary>Null for the authorities of the system.</summary>
    public X509Certificate2Collection? Trusted { get; }

    public SslStreamCertificateContext? Context { get; }

    public SslStreamCertificateContext? ClientContext { get; }

    /// <exception cref="SecurityConfigException">A store cannot be read, or cannot complete a handshake.</exception>
    public static TlsStores Load(ListenerConfig config, TrialHandshake? trial)
    {
        CheckKeys(config, "ssl.keystore.type", KeyStores.KeyStoreLocation, "ssl.keystore.password", "ssl.keystore.key");
        CheckKeys(
            config, "ssl.truststore.type", KeyStores.TrustStoreLocation, "ssl.truststore.password",
            "ssl.truststore.certificates");
        config.Require(
            string.IsNullOrEmpty(config.GetString("ssl.key.password"))
                || config.GetString("ssl.keystore.key") is not { Length: > 0 } pem || pem.Contains("ENCRYPTED"),
            "ssl.key.password", "ssl.keystore.key is not encrypted");
        string fingerprint = FingerprintOf(config);
        IReadOnlyList<TlsIdentity> keys = KeyStores.LoadKeys(config.GetString);
        X509Certificate2Collection? trusted = KeyStores.LoadTrust(config.GetString);
        try
        {
            return new TlsStores(fingerprint, keys, trusted, trial, namesAuthorities: true);
        }
        catch (SecurityConfigException error)
        {
            string source = config.GetString(KeyStores.KeyStoreLocation) is { Length: > 0 } path
                ? $"{KeyStores.KeyStoreLocation} {path}"
                : "ssl.keystore.key";
            throw new SecurityConfigException($"{source}: {error.Message}", error);
        }
    }

    /// <summary>Returns the config with the current values of the stores' static settings. Such a setting can name a
    /// variable, such as the content of a file, which is read again here.</summary>
    /// <exception cref="NodeConfigException">The file of a key or a certificate cannot be read.</exception>
    public static ListenerConfig Reread(ListenerConfig config)
    {
        Dictionary<string, string> values = config.Dynamic?.ToDictionary() ?? [];
        foreach (string name in Keys.Select(config.NameOf).Where(name => !values.ContainsKey(name)))
        {
            try
            {
                if (config.Node.Readers?.GetValueOrDefault(name) is { } read)
                {
                    values[name] = read();
                }
            }
            catch (NodeConfigException) when (name.EndsWith(".password", StringComparison.Ordinal))
            {
                // Some operators remove the file of a password after the start.
            }
        }

        return config with { Dynamic = values };
    }

    /// <summary>Returns the names of the dynamic configs that describe the stores of a listener.</summary>
    public static string[] DynamicKeysOf(ListenerConfig config) =>
        [.. Keys.Select(config.NameOf).Where(name => config.Dynamic?.ContainsKey(name) == true)];

    /// <summary>Hashes the keys and the files. File times are unreliable behind links and after copies.</summary>
    public static string FingerprintOf(ListenerConfig config) => Hash(Keys.SelectMany(key =>
    {
        string value = config.GetString(key) ?? "";
        try
        {
            bool isFile = value.Length > 0 && key is KeyStores.KeyStoreLocation or KeyStores.TrustStoreLocation;
            return new[] { Encoding.UTF8.GetBytes(value), isFile ? KeyStores.ReadFile(value) : [] };
        }
        catch (SecurityConfigException error)
        {
            throw config.Invalid(key, error.Message);
        }
    }));

    public static string Hash(IEnumerable<byte[]> parts) =>
        Convert.ToHexString(SHA256.HashData(parts.SelectMany(part => SHA256.HashData(part)).ToArray()));

    public static HashSet<string> AlternativeNames(X509Certificate2 certificate)
    {
        HashSet<string> names = [];
        if (certificate.Extensions[AlternativeNamesOid] is { } extension)
        {
            for (AsnReader all = new AsnReader(extension.RawData, AsnEncodingRules.BER).ReadSequence(); all.HasData;)
            {
                names.Add(TextOf(all.PeekTag(), all.PeekContentBytes().Span));
                all.ReadEncodedValue();
            }
        }

        return names;

        // The tags are those of GeneralName in RFC 5280.
        static string TextOf(Asn1Tag tag, ReadOnlySpan<byte> name) => (tag.TagValue, name.Length) switch
        {
            (2, _) => $"DNS:{Encoding.Latin1.GetString(name)}",
            (7, 4 or 16) => $"IP:{new IPAddress(name)}",
            _ => $"[{tag.TagValue}]:{Convert.ToHexString(name)}",
        };
    }

    /// <summary>Returns the reason why clients that trust only the root CA would reject these stores after the previous
    /// ones, or null. That happens if a renewal writes the certificate without its chain.</summary>
    public string? FindLostIssuer(TlsStores previous) =>
        Identity is { } own && own.Path() is [.., var last]
        && previous.Identity?.Path().Skip(1).Any(sent => sent.Subject == last.Issuer) == true
        && !EndsBelowRoot(own, last.Issuer)
            ? $"the new chain lacks the intermediate CA {last.Issuer}, which clients need; append its certificate"
            : null;

    // A new root CA is first sent as an intermediate, signed by an older root. Its chains later drop that certificate.
    private bool EndsBelowRoot(TlsIdentity own, string issuer) =>
        Trusted?.Any(root => root.Subject == issuer && root.Issuer == issuer) == true
        || CertificateTrust.Check(own.Certificate, own.Chain, trusted: null, usage: null) is null;

    /// <summary>Returns the reason why the trust store rejects a certificate, or null.</summary>
    public string? Check(X509Certificate2 certificate, X509Certificate2Collection intermediates, string usage) =>
        CertificateTrust.Check(certificate, intermediates, Trusted, usage);

    // Returns a key's certificate and its issuers. A store may also hold old and unrelated CAs, so of several issuers
    // with the same name, the one that expires last counts.
    private IEnumerable<X509Certificate2> ChainOf(TlsIdentity key)
    {
        List<X509Certificate2> chain = [key.Certificate];
        while (key.Chain.Concat(Trusted ?? []).Where(one => one.Subject == chain[^1].Issuer)
            .MaxBy(static one => one.NotAfter) is { } issuer && !chain.Exists(one => one.Subject == issuer.Subject))
        {
            chain.Add(issuer);
        }

        return chain;
    }

    // Of several keys, the first that fits the cipher suites serves.
    private static (TlsIdentity, SslStreamCertificateContext) ChooseServerKey(
        IReadOnlyList<TlsIdentity> ranked, SslCertificateTrust? names, TrialHandshake? trial)
    {
        string? firstError = null;
        foreach (TlsIdentity key in ranked.Where((one, index) =>
            index == 0 || CertificateUsage.CheckOwn(one.Certificate, CertificateUsage.Server) is null))
        {
            SslStreamCertificateContext context = key.NewContext(names);
            if (trial?.Check(key, context) is not { } error)
            {
                return (key, context);
            }

            firstError ??= error;
        }

        throw new SecurityConfigException($"no client could connect, because {firstError}");
    }

    // A password for a truststore without a truststore probably means that the key of its location is misspelled. That
    // is an error, because the node would otherwise trust the system's authorities.
    private static void CheckKeys(
        ListenerConfig config, string typeKey, string location, string password, string inline)
    {
        string? type = config.GetString(typeKey)?.ToUpperInvariant();
        bool isTypeSet = config.NameOf(typeKey) != typeKey || config.Node.IsSet(typeKey);
        config.Require(type is "JKS" or "JCEKS" or "PKCS12" or "PEM", typeKey, "it must be JKS, JCEKS, PKCS12 or PEM");
        config.Require(type == "PEM" || !isTypeSet || !Has(inline), typeKey, $"{inline} needs PEM");
        config.Require(!Has(password) || Has(location), password, $"{location} is not set");
        config.Require(!Has(password) || type != "PEM", password, "a PEM store has no password");

        bool Has(string key) => !string.IsNullOrEmpty(config.GetString(key));
    }
}
