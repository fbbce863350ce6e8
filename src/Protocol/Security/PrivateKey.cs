using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace KRaftSharp.Protocol.Security;

/// <summary>A private key as a store holds it, before its certificate is known.</summary>
/// <param name="label">The label that it would have in PEM.</param>
internal sealed class PrivateKey(string label, byte[] bytes)
{
    public const string Plain = "PRIVATE KEY";
    public const string Encrypted = "ENCRYPTED PRIVATE KEY";

    private static ReadOnlySpan<byte> ScryptOid => [0x06, 0x09, 0x2B, 0x06, 0x01, 0x04, 0x01, 0xDA, 0x47, 0x04, 0x0B];

    /// <summary>Returns the name of a certificate's key algorithm if .NET cannot use it for TLS, or null.</summary>
    public static string? UnusableAlgorithm(X509Certificate2 certificate) => certificate.GetKeyAlgorithm() switch
    {
        "1.3.101.112" => "Ed25519",
        "1.3.101.113" => "Ed448",
        "1.2.840.10040.4.1" => "DSA",
        CertificateSignatures.RsaPss => "RSA-PSS",
        _ => null,
    };

    /// <summary>Joins the key with its certificate.</summary>
    /// <exception cref="CryptographicException">None matches, or the key cannot be read.</exception>
    public TlsIdentity Pair(X509Certificate2Collection certificates, string? password)
    {
        if (label == Encrypted && password is null)
        {
            throw new CryptographicException(PemStore.NoPassword);
        }

        string key = PemEncoding.WriteString(label, bytes);
        foreach (X509Certificate2 candidate in certificates.Where(one => UnusableAlgorithm(one) is null))
        {
            X509Certificate2 leaf;
            try
            {
                leaf = label == Encrypted
                    ? X509Certificate2.CreateFromEncryptedPem(candidate.ExportCertificatePem(), key, password)
                    : X509Certificate2.CreateFromPem(candidate.ExportCertificatePem(), key);
            }
            catch (Exception error) when (error is CryptographicException or ArgumentException)
            {
                continue; // the key belongs to another certificate
            }

            return new TlsIdentity(
                OperatingSystem.IsWindows() ? Store(leaf) : leaf,
                [.. certificates.Where(one => !ReferenceEquals(one, candidate))]);
        }

        throw new CryptographicException(DescribeMismatch(certificates));
    }

    // Windows cannot use an ephemeral key for TLS.
    private static X509Certificate2 Store(X509Certificate2 leaf)
    {
        try
        {
            return X509CertificateLoader.LoadPkcs12(leaf.Export(X509ContentType.Pkcs12), null);
        }
        catch (CryptographicException error)
        {
            throw new CryptographicException(
                $"Windows cannot store the key of {leaf.Subject} ({error.Message}); it needs the user's profile, "
                + "which IIS loads only with 'Load User Profile'",
                error);
        }
    }

    private string DescribeMismatch(X509Certificate2Collection certificates)
    {
        // Look only at certificates that have issued no other one here, because an issuer's algorithm does not matter.
        if (certificates.FirstOrDefault(one => UnusableAlgorithm(one) is not null
            && !certificates.Any(other => other.Issuer == one.Subject && other.Subject != one.Subject)) is { } unusable)
        {
            return $"the key of {unusable.Subject} is {UnusableAlgorithm(unusable)}, which .NET cannot use for TLS; "
                + "issue a certificate for an ECDSA or a plain RSA key";
        }

        return label switch
        {
            _ when certificates.Count == 0 => "there is a private key, but no certificate",
            Encrypted when bytes.AsSpan().IndexOf(ScryptOid) >= 0 =>
                $".NET cannot read a key that is encrypted with scrypt; {PemStore.Conversion}",
            Encrypted => "no certificate matches the private key, or ssl.key.password is wrong",
            _ => "no certificate matches the private key",
        };
    }
}
