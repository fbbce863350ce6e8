using System.Formats.Asn1;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using System.Text.RegularExpressions;

namespace KRaftSharp.Protocol.Security;

/// <summary>Reads key stores and trust stores in JKS, JCEKS, PKCS12 and PEM. As in Java, the content decides the
/// format. All methods throw <see cref="SecurityConfigException"/> for a store that cannot be read.</summary>
public static partial class KeyStores
{
    public const string KeyStoreLocation = "ssl.keystore.location";
    public const string TrustStoreLocation = "ssl.truststore.location";

    private const int MaxFileBytes = 16 * 1024 * 1024;

    // The default limit of 200 certificates is too low for a copy of Java's cacerts.
    private static readonly Pkcs12LoaderLimits Limits = new() { MaxCertificates = 10_000 };

    /// <summary>Loads the key store that Kafka's keys describe. Returns null if there is none.</summary>
    public static TlsIdentity? LoadIdentity(Func<string, string?> config)
    {
        (string? key, string? chain) = (config("ssl.keystore.key"), config("ssl.keystore.certificate.chain"));
        (string? path, string? password) = (config(KeyStoreLocation), config("ssl.keystore.password"));
        string? keyPassword = config("ssl.key.password");
        Func<TlsIdentity>? inline =
            string.IsNullOrEmpty(key + chain) ? null : () => PemIdentity($"{chain}\n{key}", keyPassword);
        return Load(KeyStoreLocation, path, "ssl.keystore.key", inline, FromFile);

        TlsIdentity FromFile(byte[] store) => ReadIdentity(store, password, keyPassword);
    }

    /// <summary>Loads the trust store that Kafka's keys describe. Returns null if there is none.</summary>
    public static X509Certificate2Collection? LoadTrust(Func<string, string?> config)
    {
        (string? path, string? password) = (config(TrustStoreLocation), config("ssl.truststore.password"));
        byte[] pem = Encoding.UTF8.GetBytes(config("ssl.truststore.certificates") ?? "");
        Func<X509Certificate2Collection>? inline = pem.Length == 0 ? null : () => ReadTrust(pem, null);
        return Load(TrustStoreLocation, path, "ssl.truststore.certificates", inline, file => ReadTrust(file, password));
    }

    /// <summary>Returns the first private key of a store, with its certificates.</summary>
    public static TlsIdentity ReadIdentity(byte[] store, string? storePassword, string? keyPassword) =>
        Guarded("", () =>
        {
            if (IsJks(store))
            {
                string password = storePassword ?? throw new CryptographicException("ssl.keystore.password is not set");
                (byte[]? key, var chain) = JavaKeyStore.Read(store, password).Find(entry => entry.Key is not null);
                byte[] plain = JavaKeyStore.DecryptKey(
                    key ?? throw NoKey(), string.IsNullOrEmpty(keyPassword) ? password : keyPassword);
                return WithKey(chain, PemEncoding.WriteString("PRIVATE KEY", plain), null);
            }

            if (!IsDer(store))
            {
                return PemIdentity(Encoding.UTF8.GetString(store), keyPassword);
            }

            X509Certificate2Collection all = ReadPkcs12(store, storePassword);

            // The loader returns the certificates in reverse order.
            X509Certificate2 leaf = all.LastOrDefault(one => one.HasPrivateKey) ?? throw NoKey();
            return new TlsIdentity(leaf, [.. all.Where(one => !one.Equals(leaf))]);
        });

    /// <summary>Returns the certificates of a store.</summary>
    public static X509Certificate2Collection ReadTrust(byte[] store, string? password) => Guarded("", () =>
    {
        X509Certificate2Collection all = store switch
        {
            _ when IsJks(store) =>
                [.. JavaKeyStore.Read(store, password is "" ? null : password).SelectMany(one => one.Chain.Take(1))],
            _ when IsDer(store) => ReadPkcs12(store, password),
            _ => PemCertificates(Encoding.UTF8.GetString(store)),
        };
        return all.Count > 0 ? all : throw new CryptographicException("it holds no certificate in JKS, PKCS12 or PEM");
    });

    /// <summary>Reads a small regular file. Devices and pipes, which could block, have length 0 and are
    /// rejected.</summary>
    public static byte[] ReadFile(string path) => Guarded("", () =>
        new FileInfo(Properties.ProcessSources.Instance.RealPath(path) ?? path).Length is > 0 and <= MaxFileBytes
            ? File.ReadAllBytes(path)
            : throw new IOException($"the file is empty or larger than {MaxFileBytes} bytes"));

    /// <summary>Reads a small text file, without a byte order mark and surrounding blanks.</summary>
    public static string ReadText(string path) => Encoding.UTF8.GetString(ReadFile(path)).TrimStart('\uFEFF').Trim();

    /// <summary>Reads a small text file, or all files of a folder.</summary>
    public static string ReadFileOrFolder(string path) => string.Join(
        '\n',
        (Directory.Exists(path) ? Directory.GetFiles(path) : [path]).Select(ReadFile).Select(Encoding.UTF8.GetString));

    /// <summary>Reads a store from its file or from the config itself. Returns null if neither is set.</summary>
    private static T? Load<T>(string pathKey, string? path, string inlineKey, Func<T>? inline, Func<byte[], T> read)
        where T : class
    {
        if (string.IsNullOrEmpty(path))
        {
            return inline is null ? null : Guarded($"{inlineKey}: ", inline);
        }

        return Guarded($"{pathKey} {path}: ", () => inline is null
            ? read(ReadFile(path))
            : throw new CryptographicException($"{inlineKey} is set too; remove one of them"));
    }

    private static bool IsJks(byte[] store) => store is [0xFE, 0xED, 0xFE, 0xED, ..] or [0xCE, 0xCE, 0xCE, 0xCE, ..];

    private static bool IsDer(byte[] store) => store is [0x30, >= 0x80, ..];

    private static CryptographicException NoKey() => new("it holds no private key in JKS, PKCS12 or PEM");

    private static X509Certificate2Collection ReadPkcs12(byte[] store, string? password) =>
        X509CertificateLoader.LoadPkcs12Collection(store, password, loaderLimits: Limits);

    private static X509Certificate2Collection PemCertificates(string text) =>
        [.. PemBlocks(text, "CERTIFICATE").Select(block => X509CertificateLoader.LoadCertificate(block.Bytes))];

    private static TlsIdentity PemIdentity(string text, string? password)
    {
        (string? label, byte[] bytes) = PemBlocks(text, "PRIVATE KEY").FirstOrDefault();
        string key = PemEncoding.WriteString(label ?? throw NoKey(), bytes);
        return WithKey(PemCertificates(text), key, label == "ENCRYPTED PRIVATE KEY"
            ? password ?? throw new CryptographicException("the key is encrypted, but ssl.key.password is not set")
            : null);
    }

    private static IEnumerable<(string Label, byte[] Bytes)> PemBlocks(string text, string kind) =>
        from match in PemBlock().Matches(text.Replace("\\n", "\n", StringComparison.Ordinal))
        where match.Groups[1].Value.EndsWith(kind, StringComparison.Ordinal)
        select (match.Groups[1].Value, Convert.FromBase64String(match.Groups[2].Value));

    private static TlsIdentity WithKey(X509Certificate2Collection chain, string key, string? password)
    {
        foreach (X509Certificate2 candidate in chain)
        {
            try
            {
                X509Certificate2 leaf = password is null
                    ? X509Certificate2.CreateFromPem(candidate.ExportCertificatePem(), key)
                    : X509Certificate2.CreateFromEncryptedPem(candidate.ExportCertificatePem(), key, password);

                // Windows cannot use an ephemeral key for TLS.
                leaf = OperatingSystem.IsWindows() ? ReadPkcs12(leaf.Export(X509ContentType.Pkcs12), null)[0] : leaf;
                return new TlsIdentity(leaf, [.. chain.Where(one => !ReferenceEquals(one, candidate))]);
            }
            catch (Exception error) when (error is CryptographicException or ArgumentException)
            {
                // The key belongs to another certificate of the chain.
            }
        }

        throw new CryptographicException(
            "no certificate matches the private key" + (password is null ? "" : ", or ssl.key.password is wrong"));
    }

    private static T Guarded<T>(string source, Func<T> read)
    {
        try
        {
            return read();
        }
        catch (Exception error) when (error is CryptographicException or AsnContentException or FormatException
            or IOException or UnauthorizedAccessException or ArgumentException or SecurityConfigException)
        {
            throw new SecurityConfigException(source + error.Message, error);
        }
    }

    // Line continuations in a properties file remove the line breaks that PemEncoding requires.
    [GeneratedRegex(@"-----BEGIN ([A-Z0-9 ]+)-----([A-Za-z0-9+/=\s]*)-----END")]
    private static partial Regex PemBlock();
}
