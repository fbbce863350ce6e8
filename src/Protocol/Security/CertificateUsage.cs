using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace KRaftSharp.Protocol.Security;

/// <summary>The purposes and the period for which one certificate may be used.</summary>
public static class CertificateUsage
{
    public const string Server = "1.3.6.1.5.5.7.3.1";
    public const string Client = "1.3.6.1.5.5.7.3.2";

    private const string AnyUsage = "2.5.29.37.0";

    /// <summary>Names a certificate in a message. By default, cert-manager leaves the subject empty.</summary>
    public static string Owner(this X509Certificate2 certificate) => certificate.Subject is { Length: > 0 } subject
        ? subject
        : certificate.GetNameInfo(X509NameType.DnsName, forIssuer: false);

    /// <summary>Returns the reason why a certificate is not for <see cref="Server"/> or <see cref="Client"/>, or
    /// null.</summary>
    public static string? Check(X509Certificate2 certificate, string usage) =>
        Check(certificate, usage, mustSign: usage == Client);

    /// <summary>Works like <see cref="Check(X509Certificate2, string)"/>, for a certificate that we show to others. A
    /// server signs with its key too (RFC 8446, 4.4.2.2). Java and Chrome enforce that, and OpenSSL does not.</summary>
    public static string? CheckOwn(X509Certificate2 certificate, string usage) =>
        Check(certificate, usage, mustSign: true);

    private static string? Check(X509Certificate2 certificate, string usage, bool mustSign)
    {
        try
        {
            if (mustSign && certificate.Extensions.OfType<X509KeyUsageExtension>()
                .Any(extension => !extension.KeyUsages.HasFlag(X509KeyUsageFlags.DigitalSignature)))
            {
                return $"the certificate of {certificate.Owner()} lacks the usage digitalSignature; replace it";
            }

            bool allows = certificate.Extensions.OfType<X509EnhancedKeyUsageExtension>().All(extension =>
                extension.EnhancedKeyUsages.Cast<Oid>().Any(oid => oid.Value == usage || oid.Value == AnyUsage));
            string name = usage == Server ? "serverAuth" : "clientAuth";
            return allows ? null : $"the certificate of {certificate.Owner()} lacks the usage {name}; replace it";
        }
        catch (CryptographicException)
        {
            return $"the certificate of {certificate.Owner()} has malformed usages";
        }
    }

    /// <summary>Returns the reason why a certificate is not valid now, or null.</summary>
    public static string? CheckDates(X509Certificate2 certificate)
    {
        // Use the real clock instead of an injected one, because the system's TLS library checks dates by it too.
        DateTime now = TimeProvider.System.GetUtcNow().UtcDateTime;
        (DateTime start, DateTime end) =
            (certificate.NotBefore.ToUniversalTime(), certificate.NotAfter.ToUniversalTime());
        if (now < start)
        {
            return $"the certificate of {certificate.Owner()} is not valid before {start:u}; check the clocks";
        }

        return now > end ? $"the certificate of {certificate.Owner()} has expired at {end:u}; renew it" : null;
    }
}
