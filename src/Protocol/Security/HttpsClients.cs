using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;

namespace KRaftSharp.Protocol.Security;

/// <summary>Builds the TLS options of HTTP clients that are configured with Kafka's key stores and trust
/// stores.</summary>
public static class HttpsClients
{
    /// <param name="keys">The keys of the key store. The best one is presented.</param>
    /// <param name="trusted">Null for the authorities of the system.</param>
    public static SslClientAuthenticationOptions OptionsOf(
        IReadOnlyList<TlsIdentity> keys, X509Certificate2Collection? trusted) => new()
        {
            CertificateChainPolicy = CertificateTrust.PolicyOf(trusted),
            ClientCertificateContext =
                TlsIdentity.Rank(keys, CertificateUsage.Client, trusted) is [var own, ..] ? own.NewContext() : null,

            // Throw instead of returning false. For false, .NET's error would only say that the callback has rejected
            // the certificate, and not why.
            RemoteCertificateValidationCallback = (stream, certificate, chain, errors) =>
                Check((stream as SslStream)?.TargetHostName ?? "", certificate, chain, errors, trusted) is { } reason
                    ? throw new AuthenticationException(reason)
                    : true,
        };

    /// <summary>Returns null for a valid certificate.</summary>
    private static string? Check(
        string host, X509Certificate? certificate, X509Chain? chain, SslPolicyErrors errors,
        X509Certificate2Collection? trusted)
    {
        if (certificate is not X509Certificate2 server || chain is null)
        {
            return "the server sent no certificate";
        }

        if (CertificateTrust.Check(server, chain, trusted, CertificateUsage.Server) is { } reason)
        {
            return $"the client rejects the server: {reason}";
        }

        return HostNames.Match(host, server, errors, trusted)
            ? null
            : $"the server's certificate {HostNames.DescribeMismatch(host, server)}";
    }
}
