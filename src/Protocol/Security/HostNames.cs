using System.IO.Enumeration;
using System.Net;
using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace KRaftSharp.Protocol.Security;

/// <summary>Compares a server's certificate with the name under which it was reached.</summary>
public static class HostNames
{
    private const string CommonName = "2.5.4.3";

    /// <summary>True if the handshake found the name. With a trust store, Java's wildcards count too: in any label but
    /// the last, and as a part of a label, such as <c>*.kafka-headless</c> or <c>b*.kafka.test</c>.</summary>
    public static bool Match(
        string host, X509Certificate2 certificate, SslPolicyErrors errors, X509Certificate2Collection? trusted)
    {
        try
        {
            return !errors.HasFlag(SslPolicyErrors.RemoteCertificateNameMismatch)
                || (trusted is not null && !IPAddress.TryParse(host, out _)
                    && NamesOf(certificate).Any(name => Match(host.TrimEnd('.').Split('.'), name.Split('.'))));
        }
        catch (CryptographicException)
        {
            return false;
        }
    }

    /// <summary>Returns the end of a sentence that begins with "the certificate".</summary>
    public static string DescribeMismatch(string host, X509Certificate2 certificate)
    {
        IEnumerable<string> names = certificate.Extensions.OfType<X509SubjectAlternativeNameExtension>()
            .SelectMany(one => one.EnumerateDnsNames().Concat(one.EnumerateIPAddresses().Select(ip => $"{ip}")));
        try
        {
            return $"is for {string.Join(", ", names.DefaultIfEmpty(certificate.Subject))}, not for {host}";
        }
        catch (CryptographicException)
        {
            // OpenSSL writes a name with letters outside ASCII as it is typed, and .NET then reads none of the names.
            return $"has a malformed list of names, and is not for {host}";
        }
    }

    private static bool Match(string[] host, string[] name) =>
        host.Length == name.Length && !name[^1].Contains('*') && host.Zip(name).All(static label =>
            !label.Second.AsSpan().ContainsAny('?', '\\')
            && FileSystemName.MatchesSimpleExpression(label.Second, label.First, ignoreCase: true));

    // The common name counts only without DNS names (RFC 2818).
    private static IEnumerable<string> NamesOf(X509Certificate2 certificate)
    {
        string[] names =
        [
            .. certificate.Extensions.OfType<X509SubjectAlternativeNameExtension>()
                .SelectMany(static one => one.EnumerateDnsNames()),
        ];
        return names.Length > 0 ? names : certificate.SubjectName.EnumerateRelativeDistinguishedNames()
            .Where(static part => !part.HasMultipleElements && part.GetSingleElementType().Value == CommonName)
            .Take(1).Select(static part => part.GetSingleElementValue() ?? "");
    }
}
