using System.Formats.Asn1;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace KRaftSharp.Protocol.Security;

/// <summary>Verifies the RSA or ECDSA signature of a certificate, which .NET does only within a whole chain.</summary>
internal static class CertificateSignatures
{
    public const string RsaWithSha1 = "1.2.840.113549.1.1.5";
    public const string EcdsaWithSha1 = "1.2.840.10045.4.1";
    public const string RsaPss = "1.2.840.113549.1.1.10";

    private const string EcdsaPrefix = "1.2.840.10045.4.";

    // Java's limit.
    private const int MinRsaBits = 1024;

    /// <summary>Returns false also for an unknown or broken algorithm, such as MD5.</summary>
    public static bool IsSignedBy(X509Certificate2 certificate, X509Certificate2 issuer)
    {
        try
        {
            AsnReader parts = new AsnReader(certificate.RawData, AsnEncodingRules.DER).ReadSequence();
            ReadOnlySpan<byte> content = parts.ReadEncodedValue().Span;
            AsnReader algorithm = parts.ReadSequence();
            byte[] signature = parts.ReadBitString(out _);
            string oid = algorithm.ReadObjectIdentifier();
            if (HashOf(oid == RsaPss ? ReadPssHash(algorithm) : oid) is not { } hash)
            {
                return false;
            }

            if (oid.StartsWith(EcdsaPrefix, StringComparison.Ordinal))
            {
                using ECDsa? ecdsa = issuer.GetECDsaPublicKey();
                return ecdsa?.VerifyData(content, signature, hash, DSASignatureFormat.Rfc3279DerSequence) == true;
            }

            using RSA? rsa = issuer.GetRSAPublicKey();
            return rsa is { KeySize: >= MinRsaBits } && rsa.VerifyData(
                content, signature, hash, oid == RsaPss ? RSASignaturePadding.Pss : RSASignaturePadding.Pkcs1);
        }
        catch (Exception error) when (error is CryptographicException or AsnContentException or NotSupportedException)
        {
            return false;
        }
    }

    private static string ReadPssHash(AsnReader algorithm) => algorithm.ReadSequence()
        .ReadSequence(new Asn1Tag(TagClass.ContextSpecific, 0)).ReadSequence().ReadObjectIdentifier();

    private static HashAlgorithmName? HashOf(string oid) => oid switch
    {
        RsaWithSha1 or EcdsaWithSha1 => HashAlgorithmName.SHA1,
        "1.2.840.113549.1.1.11" or "1.2.840.10045.4.3.2" or "2.16.840.1.101.3.4.2.1" => HashAlgorithmName.SHA256,
        "1.2.840.113549.1.1.12" or "1.2.840.10045.4.3.3" or "2.16.840.1.101.3.4.2.2" => HashAlgorithmName.SHA384,
        "1.2.840.113549.1.1.13" or "1.2.840.10045.4.3.4" or "2.16.840.1.101.3.4.2.3" => HashAlgorithmName.SHA512,
        _ => null,
    };
}
