using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using KRaftSharp.Client.Security;
using KRaftSharp.Protocol.Security;

namespace KRaftSharp.Client.Network;

/// <summary>Opens a TLS stream on a connected socket.</summary>
internal static class TlsStreams
{
    /// <exception cref="AuthenticationException">The TLS handshake failed.</exception>
    /// <exception cref="IOException">The connection was closed, or a new one is needed.</exception>
    public static async Task<SslStream> OpenAsync(
        Socket socket, string host, TlsOptions options, CancellationToken cancellation)
    {
        SslStream stream = new(new NetworkStream(socket, ownsSocket: false));
        string? rejection = null;
        bool needsNewConnection = false;
        try
        {
            SslClientAuthenticationOptions handshake = OptionsOf(host, options, () => needsNewConnection = true);
            handshake.RemoteCertificateValidationCallback = options.Validate ?? ((_, certificate, chain, errors) =>
                (rejection = Check(host, options, certificate as X509Certificate2, chain, errors)) is null);
            await stream.AuthenticateAsClientAsync(handshake, cancellation).NoContext();
            return needsNewConnection ? throw new IOException() : stream;
        }
        catch (Exception error) when (error is AuthenticationException or IOException && needsNewConnection)
        {
            await stream.DisposeAsync().NoContext();
            throw new IOException("the broker asks for a key of ssl.keystore.location that needs a new connection");
        }
        catch (AuthenticationException error) when (options.Validate is null)
        {
            await stream.DisposeAsync().NoContext();
            throw new AuthenticationException(rejection ?? Describe(error, options));
        }
        catch (IOException error)
        {
            await stream.DisposeAsync().NoContext();
            throw new IOException(
                "the connection was closed during the TLS handshake; if the listener is plaintext, set "
                + "security.protocol to PLAINTEXT or SASL_PLAINTEXT", error);
        }
        catch
        {
            await stream.DisposeAsync().NoContext();
            throw;
        }
    }

    private static SslClientAuthenticationOptions OptionsOf(string host, TlsOptions options, Action onPinned)
    {
        SslClientAuthenticationOptions result = new()
        {
            TargetHost = host,
            EnabledSslProtocols = TlsSuites.Narrow(options.Protocols, options.CipherSuites)
                ?? throw new AuthenticationException($"ssl.cipher.suites: {TlsSuites.NoneUsable}"),
            CipherSuitesPolicy = options.CipherSuites,
            CertificateChainPolicy =
                options.TrustedCertificates is { } trusted ? CertificateTrust.PolicyOf(trusted) : null,
        };

        if (options.Choice is { Pinned: null } keys)
        {
            // .NET also calls this callback before the broker has sent its certificate and the authorities that it
            // accepts. Choose no certificate in that call.
            result.LocalCertificateSelectionCallback = (_, _, _, broker, authorities) =>
                broker is null && authorities.Length == 0 ? null! : Choose(keys, authorities)!;
        }
        else
        {
            result.ClientCertificateContext = OwnKey(options)?.NewContext();
        }

        return result;

        X509Certificate2? Choose(ClientKeys choice, string[] authorities)
        {
            X509Certificate2? chosen = choice.Choose(authorities);
            if (chosen is null)
            {
                onPinned();
            }

            return chosen;
        }
    }

    private static TlsIdentity? OwnKey(TlsOptions options) =>
        options.Choice?.Pinned ?? (options.Keys is [var first, ..] ? first : null);

    private static string Describe(AuthenticationException error, TlsOptions options)
    {
        string cause = error.GetBaseException().Message;

        // OpenSSL says "too weak" or "too small" when it refuses the client's own key.
        return cause.Contains(" too ", StringComparison.Ordinal) && OwnKey(options)?.FindWeakness() is { } weakness
            ? weakness
            : $"{cause}; check that the port is a TLS listener, that client and broker share one of "
                + "ssl.enabled.protocols and ssl.cipher.suites, and that the client has a certificate if the broker "
                + "requires one" + (OperatingSystem.IsMacOS() ? "; on macOS, the broker must allow TLSv1.2" : "");
    }

    /// <summary>Returns null for a valid certificate, otherwise the error and the change that fixes it.</summary>
    private static string? Check(
        string host, TlsOptions options, X509Certificate2? certificate, X509Chain? chain, SslPolicyErrors errors)
    {
        if (certificate is null || chain is null)
        {
            return "the broker sent no certificate; set ssl.keystore.location on the broker";
        }

        X509Certificate2Collection? trusted = options.TrustedCertificates;
        if (errors.HasFlag(SslPolicyErrors.RemoteCertificateChainErrors)
            && CertificateTrust.Check(certificate, chain, trusted, CertificateUsage.Server) is { } reason)
        {
            return $"the client rejects the broker: {reason}. The truststore is the client's "
                + "ssl.truststore.location or ssl.ca.location";
        }

        if (!options.VerifyHostName || HostNames.Match(host, certificate, errors, trusted))
        {
            return null;
        }

        return $"the broker's certificate {HostNames.DescribeMismatch(host, certificate)}; use such a name in "
            + $"bootstrap.servers and the broker's advertised.listeners, or give the broker a certificate for {host}";
    }
}
