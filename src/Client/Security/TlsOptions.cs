using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using KRaftSharp.Protocol.Security;

namespace KRaftSharp.Client.Security;

/// <summary>The trusted authorities and the certificate of a client.</summary>
public sealed record TlsOptions
{
    /// <summary>The authorities that sign broker certificates. Default: null, for the system's trust store.</summary>
    public X509Certificate2Collection? TrustedCertificates { get; init; }

    /// <summary>The client certificate with its private key, for mutual TLS. Default: none.</summary>
    public X509Certificate2? ClientCertificate { get; init; }

    /// <summary>The intermediate certificates of <see cref="ClientCertificate"/>. Default: none.</summary>
    public X509Certificate2Collection? ClientCertificateChain { get; init; }

    /// <summary><c>ssl.endpoint.identification.algorithm</c> (empty for false): checks that the broker's certificate
    /// matches its host name. Default: true.</summary>
    public bool VerifyHostName { get; init; } = true;

    /// <summary><c>ssl.enabled.protocols</c>: the allowed TLS versions. Default: None, for the system's
    /// choice.</summary>
    public SslProtocols Protocols { get; init; } = SslProtocols.None;

    /// <summary><c>ssl.cipher.suites</c>: the allowed suites. Default: null, for the system's choice.</summary>
    public CipherSuitesPolicy? CipherSuites { get; init; }

    /// <summary>A callback that replaces the built-in certificate validation. Default: none.</summary>
    public RemoteCertificateValidationCallback? Validate { get; init; }

    /// <summary>The keys of a store that has several.</summary>
    internal ClientKeys? StoreKeys { private get; init; }

    /// <summary>Null if there is one key, or the application has replaced the store's certificate.</summary>
    internal ClientKeys? Choice =>
        ReferenceEquals(StoreKeys?.Ranked[0].Certificate, ClientCertificate) ? StoreKeys : null;

    /// <summary>The keys that the client can present, the best first.</summary>
    internal IReadOnlyList<TlsIdentity> Keys =>
        Choice?.Ranked ?? (ClientCertificate is { } own ? [new TlsIdentity(own, ClientCertificateChain ?? [])] : []);
}
