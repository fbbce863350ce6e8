using System.Net.Security;
using System.Security.Cryptography.X509Certificates;

namespace KRaftSharp.Protocol.Security;

/// <summary>The TLS of HTTP clients that take Kafka's stores.</summary>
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
            RemoteCertificateValidationCallback = (stream, certificate, chain, errors) =>
                certificate is X509Certificate2 server && chain is not null
                && CertificateTrust.Check(server, chain, trusted, CertificateUsage.Server) is null
                && HostNames.Match((stream as SslStream)?.TargetHostName ?? "", server, errors, trusted),
        };
}
