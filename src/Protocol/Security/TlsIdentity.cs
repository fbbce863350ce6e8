using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace KRaftSharp.Protocol.Security;

/// <summary>A certificate with its private key, and the certificates of its store that may be its chain.</summary>
public sealed record TlsIdentity(X509Certificate2 Certificate, X509Certificate2Collection Chain)
{
    private const int MinRsaBits = 2048;

    /// <summary>Orders the keys of a store, the best for a usage first. Equal ones keep the store's order.</summary>
    /// <param name="trusted">A trust store whose authorities the peer probably trusts too, or null.</param>
    public static IReadOnlyList<TlsIdentity> Rank(
        IReadOnlyList<TlsIdentity> keys, string usage, X509Certificate2Collection? trusted = null) => keys.Count < 2
        ? keys
        : [
            .. keys.OrderBy(key => CertificateUsage.CheckOwn(key.Certificate, usage) is not null)
                .ThenBy(key => CertificateUsage.CheckDates(key.Certificate) is not null)
                .ThenBy(key =>
                    trusted is not null && CertificatePaths.Check(key.Certificate, key.Chain, trusted) is not null),
        ];

    /// <param name="authorities">The names that a server sends to its clients.</param>
    public SslStreamCertificateContext NewContext(SslCertificateTrust? authorities = null) =>
        SslStreamCertificateContext.Create(Certificate, Chain, offline: true, authorities);

    /// <summary>Returns the certificate and its issuers by name, without a root.</summary>
    public List<X509Certificate2> Path()
    {
        List<X509Certificate2> path = [Certificate];
        while (path.Count <= Chain.Count && path[^1].Issuer != path[^1].Subject
            && Chain.FirstOrDefault(one => one.Subject == path[^1].Issuer && one.Issuer != one.Subject) is { } issuer)
        {
            path.Add(issuer);
        }

        return path;
    }

    /// <summary>Returns the reason why a current TLS library would reject this key or its chain, or null. Java accepts
    /// such keys, so they can be in a store that has worked with Kafka.</summary>
    public string? FindWeakness() => Path().Select(WeaknessOf).FirstOrDefault(one => one is not null);

    private static string? WeaknessOf(X509Certificate2 certificate)
    {
        using RSA? rsa = certificate.GetRSAPublicKey();
        if (rsa is { KeySize: < MinRsaBits })
        {
            return $"the certificate of {certificate.Owner()} has an RSA key of {rsa.KeySize} bits, which the system's "
                + $"TLS library rejects; issue one with at least {MinRsaBits} bits";
        }

        bool isSha1 = certificate.SignatureAlgorithm.Value
            is CertificateSignatures.RsaWithSha1 or CertificateSignatures.EcdsaWithSha1;
        return isSha1 && certificate.Issuer != certificate.Subject
            ? $"the certificate of {certificate.Owner()} is signed with SHA-1, which the system's TLS library rejects; "
                + "issue it again with SHA-256"
            : null;
    }
}
