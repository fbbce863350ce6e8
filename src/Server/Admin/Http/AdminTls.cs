using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using KRaftSharp.Broker.Security.Tls;
using KRaftSharp.Protocol.Security;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Http;

namespace KRaftSharp.Server.Admin.Http;

/// <summary>The handshakes of the admin endpoint and the schema registry, with the node's current stores.</summary>
internal static class AdminTls
{
    private const string AdminItem = "kraftsharp.admin";

    /// <summary>True when the client's certificate is from the endpoint's own authority.</summary>
    public static bool HasAdminCertificate(HttpContext http) =>
        http.Features.Get<IConnectionItemsFeature>()?.Items.ContainsKey(AdminItem) == true;

    /// <summary>Creates the options for one accepted connection.</summary>
    /// <param name="connection">The items of the connection, which receive the client's identity.</param>
    /// <param name="options">Without a file of client authorities, no certificate is an admin's.</param>
    public static SslServerAuthenticationOptions CreateServerOptions(
        IDictionary<object, object?> connection, AdminOptions options, UserLogins users)
    {
        TlsStores? own = users.Security.HttpsStores();
        X509Certificate2Collection? authorities = options.ClientCaFile is null ? null : own?.Trusted;
        bool asks = authorities is not null || users.Security.HasClientCertificates;
        return new SslServerAuthenticationOptions
        {
            ServerCertificateContext = own?.Context ?? users.Security.ServerCertificate,
            ClientCertificateRequired = asks,
            // A resumed TLS session lacks the client's intermediate certificates, so its certificate cannot be checked.
            AllowTlsResume = !asks,
            CertificateChainPolicy = CertificateTrust.PolicyOf(authorities ?? []),
            RemoteCertificateValidationCallback = (_, certificate, chain, _) =>
                (certificate is X509Certificate2 client ? Identify(client, chain) : !asks || options.Tokens.Count > 0)
                || options.HasUsers, // the client may still log in with a password
        };

        // Try the certificate as that of a cluster user first. If the operator names the same CA for users and for
        // admins, that must not make every user an admin.
        bool Identify(X509Certificate2 client, X509Chain? chain) => users.AcceptCertificate(connection, client, chain)
            || (IsTrusted(client, chain, authorities) && connection.TryAdd(AdminItem, null));
    }

    /// <summary>Creates the options for calls to other nodes. A node presents its own certificate, and accepts one for
    /// the peer's name from an authority of the system, of the clients or of the inter-broker listener.</summary>
    public static SslClientAuthenticationOptions CreateClientOptions(TlsStores? own, TlsStores? broker) => new()
    {
        ClientCertificateContext = own?.Trusted is null
            ? broker?.ClientContext ?? own?.ClientContext
            : own.ClientContext ?? broker?.ClientContext,
        RemoteCertificateValidationCallback = (stream, certificate, chain, errors) => errors == SslPolicyErrors.None
            || (stream is SslStream { TargetHostName: var host } && certificate is X509Certificate2 peer
                && ((IsTrusted(peer, chain, own?.Trusted) && HostNames.Match(host, peer, errors, own?.Trusted))
                    || (broker is not null && HostNames.Match(host, peer, errors, broker.Trusted)
                        && broker.Check(peer, chain!.ChainPolicy.ExtraStore, CertificateUsage.Server) is null))),
    };

    // Kafka's listeners trust a CA of the trust store even after it has expired. Here an expired CA does not count. The
    // certificate's usage is not checked, because nodes call each other with their server certificates.
    private static bool IsTrusted(
        X509Certificate2 certificate, X509Chain? presented, X509Certificate2Collection? authorities) =>
        authorities is not null && CertificateUsage.CheckDates(certificate) is null && CertificateTrust.Check(
            certificate, presented?.ChainPolicy.ExtraStore ?? [],
            [.. authorities.Where(one => CertificateUsage.CheckDates(one) is null)], usage: null) is null;
}
