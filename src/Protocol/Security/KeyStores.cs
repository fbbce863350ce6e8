using System.Formats.Asn1;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using KRaftSharp.Protocol.Primitives;

namespace KRaftSharp.Protocol.Security;

/// <summary>Reads key stores and trust stores in JKS, JCEKS, PKCS12 and PEM. As in Java, the content decides the
/// format. All methods throw <see cref="SecurityConfigException"/> for a store that cannot be read.</summary>
public static class KeyStores
{
    public const string KeyStoreLocation = "ssl.keystore.location";
    public const string TrustStoreLocation = "ssl.truststore.location";

    private const int MaxFileBytes = 16 * 1024 * 1024;

    private const string InlineKey = "ssl.keystore.key";
    private const string InlineTrust = "ssl.truststore.certificates";

    [field: ThreadStatic]
    private static Dictionary<string, byte[]>? NotedFiles { get; set; }

    /// <summary>Loads the keys of the store that Kafka's keys describe. Empty if there is no store.</summary>
    /// <param name="inlineName">The name under which the user gave the PEM key, for errors.</param>
    public static IReadOnlyList<TlsIdentity> LoadKeys(Func<string, string?> config, string inlineName = InlineKey)
    {
        (string? key, string? chain) = (config(InlineKey), config("ssl.keystore.certificate.chain"));
        (string? path, string? password) = (config(KeyStoreLocation), config("ssl.keystore.password"));
        string? keyPassword = config("ssl.key.password");
        Func<IReadOnlyList<TlsIdentity>>? inline =
            string.IsNullOrEmpty(key + chain) ? null : () => ReadPemKeys($"{chain}\n{key}", keyPassword);
        return Load(KeyStoreLocation, path, inlineName, inline, file => ReadKeys(file, password, keyPassword)) ?? [];
    }

    /// <summary>Loads the trust store that Kafka's keys describe. Returns null if there is none.</summary>
    /// <param name="inlineName">The name under which the user gave the PEM certificates, for errors.</param>
    public static X509Certificate2Collection? LoadTrust(Func<string, string?> config, string inlineName = InlineTrust)
    {
        (string? path, string? password) = (config(TrustStoreLocation), config("ssl.truststore.password"));
        byte[] pem = Encoding.UTF8.GetBytes(config(InlineTrust) ?? "");
        Func<X509Certificate2Collection>? inline = pem.Length == 0 ? null : () => ReadTrust(pem, null);
        return Load(TrustStoreLocation, path, inlineName, inline, file => ReadTrust(file, password));
    }

    /// <summary>Returns the usable private keys of a store with their certificates: at least one.</summary>
    public static IReadOnlyList<TlsIdentity> ReadKeys(byte[] store, string? storePassword, string? keyPassword) =>
        Guarded("", () => store switch
        {
            _ when IsJks(store) => Usable(JavaKeyStore.Keys(store, storePassword, keyPassword)),
            _ when IsDer(store) => Usable(Pkcs12Store.Keys(store, storePassword, keyPassword)),
            _ => ReadPemKeys(Encoding.UTF8.GetString(store), keyPassword),
        });

    /// <summary>Returns the certificates of a store.</summary>
    public static X509Certificate2Collection ReadTrust(byte[] store, string? password) => Guarded("", () =>
    {
        X509Certificate2Collection all = store switch
        {
            _ when IsJks(store) =>
                [.. JavaKeyStore.Read(store, password is "" ? null : password).SelectMany(one => one.Chain.Take(1))],
            _ when IsDer(store) => Pkcs12Store.Certificates(store, password),
            _ => PemStore.Certificates(Encoding.UTF8.GetString(store)),
        };
        return all.Count > 0 ? all : throw new CryptographicException("it holds no certificate in JKS, PKCS12 or PEM");
    });

    /// <summary>Reads a small regular file. Devices and pipes, which could block, have length 0 and are
    /// rejected.</summary>
    public static byte[] ReadFile(string path)
    {
        byte[] bytes = Guarded("", () => MemoryFiles.Find(path) ?? ReadFromDisk(path));
        NotedFiles?[path] = bytes;
        return bytes;
    }

    /// <summary>Runs work on this thread, and adds each file that it reads through this class to a table.</summary>
    public static T NoteFiles<T>(Dictionary<string, byte[]> files, Func<T> work)
    {
        NotedFiles = files;
        try
        {
            return work();
        }
        finally
        {
            NotedFiles = null;
        }
    }

    /// <summary>Reads a small text file, without a byte order mark and surrounding blanks.</summary>
    public static string ReadText(string path) => ByteOrderMark.Decode(ReadFile(path)).Trim();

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

    private static byte[] ReadFromDisk(string path) =>
        new FileInfo(Properties.ProcessSources.Instance.RealPath(path) ?? path).Length is > 0 and <= MaxFileBytes
            ? File.ReadAllBytes(path)
            : throw new IOException($"the file is empty or larger than {MaxFileBytes} bytes");

    private static bool IsJks(byte[] store) => store is [0xFE, 0xED, 0xFE, 0xED, ..] or [0xCE, 0xCE, 0xCE, 0xCE, ..];

    private static bool IsDer(byte[] store) => store is [0x30, >= 0x80, ..];

    private static IReadOnlyList<TlsIdentity> ReadPemKeys(string text, string? password) =>
        Usable(PemStore.Keys(text, password));

    // A key that cannot be read matters only if the store has no other.
    private static IReadOnlyList<TlsIdentity> Usable(IEnumerable<Func<TlsIdentity>> keys)
    {
        List<TlsIdentity> usable = [];
        CryptographicException? firstError = null;
        foreach (Func<TlsIdentity> read in keys)
        {
            try
            {
                usable.Add(read());
            }
            catch (CryptographicException error)
            {
                firstError ??= error;
            }
        }

        return usable.Count > 0
            ? [.. usable.DistinctBy(key => key.Certificate.Thumbprint)]
            : throw firstError ?? new CryptographicException("it holds no private key in JKS, PKCS12 or PEM");
    }

    private static T Guarded<T>(string source, Func<T> read)
    {
        try
        {
            return read();
        }
        catch (Exception error) when (error is CryptographicException or AsnContentException or FormatException
            or IOException or UnauthorizedAccessException or ArgumentException or SecurityConfigException
            or PlatformNotSupportedException)
        {
            throw new SecurityConfigException(source + error.Message, error);
        }
    }
}
