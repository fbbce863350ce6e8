using System.Formats.Asn1;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace KRaftSharp.Protocol.Security;

/// <summary>Reads PKCS12 with Java's limits, and with a password for the keys that differs from the store's.</summary>
internal static class Pkcs12Store
{
    private const string DataOid = "1.2.840.113549.1.7.1";
    private const string EncryptedKeyOid = "1.2.840.113549.1.12.10.1.2";

    private static readonly Asn1Tag Content = new(TagClass.ContextSpecific, 0);

    public static X509Certificate2Collection Certificates(byte[] store, string? password) =>
        Load(store, password, ignoresKeys: true);

    /// <summary>Returns one function for each key of the store. A function reads its key, or throws the reason why it
    /// cannot.</summary>
    public static IEnumerable<Func<TlsIdentity>> Keys(byte[] store, string? password, string? keyPassword)
    {
        if (LoadWithKeys(store, password) is { } all && all.Any(IsUsable))
        {
            // The loader returns the certificates in reverse order.
            return all.Where(IsUsable).Reverse().Select<X509Certificate2, Func<TlsIdentity>>(leaf =>
                () => new TlsIdentity(leaf, [.. all.Where(one => !ReferenceEquals(one, leaf))]));
        }

        X509Certificate2Collection certificates = Certificates(store, password);
        string secret = (string.IsNullOrEmpty(keyPassword) ? password : keyPassword) ?? "";
        return EncryptedKeys(store).Select<byte[], Func<TlsIdentity>>(key =>
            () => new PrivateKey(PrivateKey.Encrypted, key).Pair(certificates, secret));

        static bool IsUsable(X509Certificate2 one) => one.HasPrivateKey && PrivateKey.UnusableAlgorithm(one) is null;
    }

    /// <summary>Returns the keys outside the encrypted parts of a store, where all usual tools put them (RFC 7292).
    /// </summary>
    public static List<byte[]> EncryptedKeys(byte[] store)
    {
        AsnReader pfx = Open(store);
        pfx.ReadInteger();
        List<byte[]> keys = [];
        for (AsnReader? parts = ReadData(pfx); parts is { HasData: true };)
        {
            for (AsnReader? bags = ReadData(parts); bags is { HasData: true };)
            {
                AsnReader bag = bags.ReadSequence();
                if (bag.ReadObjectIdentifier() == EncryptedKeyOid)
                {
                    keys.Add(bag.ReadSequence(Content).ReadEncodedValue().ToArray());
                }
            }
        }

        return keys;
    }

    private static AsnReader? ReadData(AsnReader outer)
    {
        AsnReader info = outer.ReadSequence();
        return info.ReadObjectIdentifier() == DataOid ? Open(info.ReadSequence(Content).ReadOctetString()) : null;
    }

    private static AsnReader Open(byte[] bytes) => new AsnReader(bytes, AsnEncodingRules.BER).ReadSequence();

    // Returns null if the store cannot be loaded with its keys, so that the caller reads them one by one. .NET fails
    // the whole store for one key that it cannot decrypt, does not know, or finds at two certificates.
    private static X509Certificate2Collection? LoadWithKeys(byte[] store, string? password)
    {
        try
        {
            return Load(store, password, ignoresKeys: false);
        }
        catch (CryptographicException error) when (error is not Pkcs12LoadLimitExceededException)
        {
            return null;
        }
    }

    // .NET's defaults are too low for the 600,000 iterations of GnuTLS, and for a copy of Java's cacerts.
    private static X509Certificate2Collection Load(byte[] store, string? password, bool ignoresKeys) =>
        X509CertificateLoader.LoadPkcs12Collection(store, password, loaderLimits: new Pkcs12LoaderLimits
        {
            MacIterationLimit = JavaKeyStore.MaxIterations,
            IndividualKdfIterationLimit = JavaKeyStore.MaxIterations,
            TotalKdfIterationLimit = 10 * JavaKeyStore.MaxIterations,
            MaxCertificates = 10_000,
            IgnorePrivateKeys = ignoresKeys,
        });
}
