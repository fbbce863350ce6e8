using System.Buffers.Binary;
using System.Formats.Asn1;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;

namespace KRaftSharp.Protocol.Security;

/// <summary>Reads Java's JKS and JCEKS formats, which prescribe SHA-1, MD5 and Triple DES.</summary>
internal static class JavaKeyStore
{
    public const int MaxIterations = 5_000_000;
    public const string WrongKeyPassword = "the key password (ssl.key.password) is wrong";

    private const string Conversion = "convert the file with keytool -importkeystore -deststoretype PKCS12";
    private const int DigestBytes = 20;
    private const int KeyTag = 1;
    private const int CertificateTag = 2;
    private const string KeyProtectorOid = "1.3.6.1.4.1.42.2.17.1.1";
    private const string JceksProtectorOid = "1.3.6.1.4.1.42.2.19.1";

    /// <summary>Returns the entries. The key is null for a trusted certificate.</summary>
    /// <param name="password">Null skips the integrity check, as in Java.</param>
    public static List<(byte[]? Key, X509Certificate2Collection Chain)> Read(ReadOnlySpan<byte> store, string? password)
    {
        ReadOnlySpan<byte> rest = Take(ref store, store.Length - DigestBytes);
        if (password is not null && !store.SequenceEqual(Digest(password, [.. "Mighty Aphrodite"u8, .. rest])))
        {
            throw new CryptographicException("the store password is wrong, or the file is corrupt");
        }

        Take(ref rest, sizeof(int));
        bool hasTypes = ReadInt(ref rest) >= 2;
        List<(byte[]?, X509Certificate2Collection)> entries = [];
        for (int left = ReadInt(ref rest); left > 0; left--)
        {
            int tag = ReadInt(ref rest);
            SkipText(ref rest);
            Take(ref rest, sizeof(long));
            byte[]? key = tag switch
            {
                KeyTag => Take(ref rest, ReadInt(ref rest)).ToArray(),
                CertificateTag => null,
                _ => throw new CryptographicException($"an entry is a secret key or of an unknown type; {Conversion}"),
            };
            X509Certificate2Collection chain = [];
            for (int count = key is null ? 1 : ReadInt(ref rest); count > 0; count--)
            {
                if (hasTypes)
                {
                    SkipText(ref rest);
                }

                chain.Add(X509CertificateLoader.LoadCertificate(Take(ref rest, ReadInt(ref rest))));
            }

            entries.Add((key, chain));
        }

        return entries;
    }

    /// <summary>Returns one function for each key of the store. A function reads its key, or throws the reason why it
    /// cannot.</summary>
    public static IEnumerable<Func<TlsIdentity>> Keys(byte[] store, string? storePassword, string? keyPassword)
    {
        string password = storePassword ?? throw new CryptographicException("ssl.keystore.password is not set");
        string secret = string.IsNullOrEmpty(keyPassword) ? password : keyPassword;
        return Read(store, password).Where(entry => entry.Key is not null).Select(entry => new Func<TlsIdentity>(
            () => new PrivateKey(PrivateKey.Plain, DecryptKey(entry.Key!, secret)).Pair(entry.Chain, null)));
    }

    /// <summary>Decrypts the key of an entry to PKCS#8.</summary>
    private static byte[] DecryptKey(byte[] key, string password)
    {
        AsnReader info = new AsnReader(key, AsnEncodingRules.BER).ReadSequence();
        AsnReader algorithm = info.ReadSequence();
        return algorithm.ReadObjectIdentifier() switch
        {
            KeyProtectorOid => DecryptJks(info.ReadOctetString(), password),
            JceksProtectorOid => DecryptJceks(info.ReadOctetString(), algorithm.ReadSequence(), password),
            _ => throw new CryptographicException($"the key has an unknown encryption; {Conversion}"),
        };
    }

    // Each half of the salt gives 16 bytes. Together they are the key and the initialization vector.
    private static byte[] DecryptJceks(byte[] encrypted, AsnReader parameters, string password)
    {
        if (parameters.ReadOctetString() is not { Length: 8 } salt || !parameters.TryReadInt32(out int iterations)
            || iterations is < 1 or > MaxIterations)
        {
            throw new CryptographicException("the parameters of the key encryption are invalid");
        }

        byte[] secret = Encoding.ASCII.GetBytes(password);
        byte[] derived = [.. Stretch(salt[..4]), .. Stretch(salt[4..])];
#pragma warning disable CA5350 // The format prescribes the cipher.
        using var cipher = TripleDES.Create();
#pragma warning restore CA5350
        try
        {
            cipher.Key = derived[..24];
            return cipher.DecryptCbc(encrypted, derived.AsSpan(24));
        }
        catch (CryptographicException error)
        {
            throw new CryptographicException(WrongKeyPassword, error);
        }

        byte[] Stretch(byte[] half) => Enumerable.Range(0, iterations).Aggregate(
            half, (hash, _) => CryptographicOperations.HashData(HashAlgorithmName.MD5, [.. hash, .. secret]));
    }

    private static byte[] DecryptJks(ReadOnlySpan<byte> rest, string password)
    {
        byte[] stream = Take(ref rest, DigestBytes).ToArray();
        byte[] plain = Take(ref rest, rest.Length - DigestBytes).ToArray();
        for (int i = 0; i < plain.Length; i++)
        {
            stream = i % DigestBytes == 0 ? Digest(password, stream) : stream;
            plain[i] ^= stream[i % DigestBytes];
        }

        return rest.SequenceEqual(Digest(password, plain))
            ? plain
            : throw new CryptographicException(WrongKeyPassword);
    }

    private static byte[] Digest(string password, ReadOnlySpan<byte> bytes) => CryptographicOperations.HashData(
        HashAlgorithmName.SHA1, [.. Encoding.BigEndianUnicode.GetBytes(password), .. bytes]);

    private static int ReadInt(ref ReadOnlySpan<byte> rest) =>
        BinaryPrimitives.ReadInt32BigEndian(Take(ref rest, sizeof(int)));

    private static void SkipText(ref ReadOnlySpan<byte> rest) =>
        Take(ref rest, BinaryPrimitives.ReadUInt16BigEndian(Take(ref rest, sizeof(ushort))));

    private static ReadOnlySpan<byte> Take(scoped ref ReadOnlySpan<byte> rest, int count)
    {
        if ((uint)count > (uint)rest.Length)
        {
            throw new CryptographicException("the file is truncated");
        }

        ReadOnlySpan<byte> taken = rest[..count];
        rest = rest[count..];
        return taken;
    }
}
