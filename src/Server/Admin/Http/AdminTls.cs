using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using KRaftSharp.Broker.Config;
using KRaftSharp.Broker.Security.Tls;
using KRaftSharp.Protocol.Security;
using KRaftSharp.Quorum.Configs;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Http;

namespace KRaftSharp.Server.Admin.Http;

/// <summary>The certificates of the admin endpoint: its own with its chain, and the authorities of its clients.
/// </summary>
internal sealed class AdminTls
{
    private const string AdminItem = "kraftsharp.admin";
    private readonly X509Certificate2Collection _authorities = [];
    private readonly SslStreamCertificateContext? _context;
    private readonly AdminOptions _options;

    /// <exception cref="NodeConfigException">A file cannot be read or holds no certificate.</exception>
    public AdminTls(AdminOptions options)
    {
        _options = options;
        if (options is { CertificateFile: { } file, KeyFile: { } key })
        {
            Certificate = Read(
                OwnConfigs.AdminCertificateFile, file, path => X509Certificate2.CreateFromPemFile(path, key));
            X509Certificate2Collection chain = Read(OwnConfigs.AdminCertificateFile, file, ReadAll);
            _context = SslStreamCertificateContext.Create(Certificate, [.. chain.Skip(1)], offline: true);
        }

        if (options.ClientCaFile is { } authorities)
        {
            _authorities = Read(OwnConfigs.AdminClientCaFile, authorities, ReadAll);
        }
    }

    public X509Certificate2? Certificate { get; }

    /// <summary>True when the client's certificate is from the endpoint's own authority.</summary>
    public static bool HasAdminCertificate(HttpContext http) =>
        http.Features.Get<IConnectionItemsFeature>()?.Items.ContainsKey(AdminItem) == true;

    /// <summary>Creates the options for one accepted connection.</summary>
    /// <param name="connection">The items of the connection, which receive the client's identity.</param>
    public SslServerAuthenticationOptions CreateServerOptions(IDictionary<object, object?> connection, UserLogins users)
    {
        bool asks = _authorities.Count > 0 || users.Security.HasClientCertificates;
        return new SslServerAuthenticationOptions
        {
            ServerCertificateContext = _context ?? users.Security.ServerCertificate,
            ClientCertificateRequired = asks,
            AllowTlsResume = !asks, // a resumed session lacks the client's intermediates
            CertificateChainPolicy = CertificateTrust.PolicyOf(_authorities),
            RemoteCertificateValidationCallback = (_, certificate, chain, _) =>
                (certificate is X509Certificate2 client ? Identify(client, chain) : !asks || _options.Tokens.Count > 0)
                || _options.HasUsers, // the client may still log in with a password
        };

        // The cluster's authority comes first, so that naming it for both does not make every user an admin.
        bool Identify(X509Certificate2 client, X509Chain? chain) => users.AcceptCertificate(connection, client, chain)
            || (IsTrusted(client, chain) && connection.TryAdd(AdminItem, null));
    }

    /// <summary>Creates the options for calls to other nodes. A node presents its own certificate, and accepts one for
    /// the peer's name from an authority of the system, of the clients or of the inter-broker listener.</summary>
    public SslClientAuthenticationOptions CreateClientOptions(TlsStores? broker) => new()
    {
        ClientCertificateContext = _authorities.Count > 0 ? _context ?? broker?.Context : broker?.Context ?? _context,
        RemoteCertificateValidationCallback = (_, certificate, chain, errors) => errors == SslPolicyErrors.None
            || (errors == SslPolicyErrors.RemoteCertificateChainErrors && certificate is X509Certificate2 peer
                && (IsTrusted(peer, chain) || (broker is not null
                    && broker.Check(peer, chain!.ChainPolicy.ExtraStore, TlsStores.ServerUsage) is null))),
    };

    /// <param name="presented">The chain of the handshake, with the intermediates that the peer sent.</param>
    private bool IsTrusted(X509Certificate2 certificate, X509Chain? presented)
    {
        using X509Chain chain = new() { ChainPolicy = CertificateTrust.PolicyOf(_authorities) };
        chain.ChainPolicy.ExtraStore.AddRange(presented?.ChainPolicy.ExtraStore ?? []);
        return _authorities.Count > 0 && chain.Build(certificate);
    }

    private static X509Certificate2Collection ReadAll(string path)
    {
        X509Certificate2Collection certificates = [];
        certificates.ImportFromPemFile(path);
        return certificates.Count > 0 ? certificates : throw new CryptographicException("it holds no PEM certificate");
    }

    private static T Read<T>(string key, string path, Func<string, T> read)
    {
        try
        {
            return read(path);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or CryptographicException
            or ArgumentException)
        {
            throw new NodeConfigException($"Invalid value {path} for configuration {key}: {error.Message}", error);
        }
    }
}
