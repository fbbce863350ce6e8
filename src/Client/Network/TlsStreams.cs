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
    public static async Task<SslStream> OpenAsync(
        Socket socket, string host, TlsOptions options, CancellationToken cancellation)
    {
        SslStream stream = new(new NetworkStream(socket, ownsSocket: false));
        string? rejection = null;
        try
        {
            SslClientAuthenticationOptions handshake = OptionsOf(host, options);
            handshake.RemoteCertificateValidationCallback = options.Validate ?? ((_, certificate, chain, errors) =>
                (rejection = Check(host, options, certificate as X509Certificate2, chain, errors)) is null);
            await stream.AuthenticateAsClientAsync(handshake, cancellation);
            return stream;
        }
        catch (AuthenticationException error) when (options.Validate is null)
        {
            await stream.DisposeAsync();
            throw new AuthenticationException(rejection ?? $"{error.GetBaseException().Message}; check that the port "
                + "is a TLS listener, that client and broker share one of ssl.enabled.protocols and ssl.cipher.suites, "
                + "and that the client has a certificate if the broker requires one");
        }
        catch (IOException error)
        {
            await stream.DisposeAsync();
            throw new IOException(
                "the connection was closed during the TLS handshake; if the listener is plaintext, set "
                + "security.protocol to PLAINTEXT or SASL_PLAINTEXT", error);
        }
        catch
        {
            await stream.DisposeAsync();
            throw;
        }
    }

    private static SslClientAuthenticationOptions OptionsOf(string host, TlsOptions options)
    {
        SslClientAuthenticationOptions result = new()
        {
            TargetHost = host,
            EnabledSslProtocols = options.Protocols,
            CipherSuitesPolicy = options.CipherSuites,
            CertificateChainPolicy =
                options.TrustedCertificates is { } trusted ? CertificateTrust.PolicyOf(trusted) : null,
        };

        if (options.ClientCertificate is { } certificate)
        {
            result.ClientCertificateContext = SslStreamCertificateContext.Create(
                certificate, options.ClientCertificateChain, offline: true);
        }

        return result;
    }

    /// <summary>Returns null for a valid certificate, otherwise the error and the change that fixes it.</summary>
    private static string? Check(
        string host, TlsOptions options, X509Certificate2? certificate, X509Chain? chain, SslPolicyErrors errors)
    {
        if (certificate is null || chain is null)
        {
            return "the broker sent no certificate; set ssl.keystore.location on the broker";
        }

        if (errors.HasFlag(SslPolicyErrors.RemoteCertificateChainErrors)
            && (options.TrustedCertificates is null || !CertificateTrust.IsTrusted(chain, options.TrustedCertificates)))
        {
            X509ChainStatusFlags status = CertificateTrust.ErrorsOf(chain);
            if (status.HasFlag(X509ChainStatusFlags.NotTimeValid))
            {
                return $"the broker's certificate (valid until {certificate.NotAfter.ToUniversalTime():u}) or its "
                    + "issuer has expired or is not valid yet; renew it on the broker, or correct the client's clock";
            }

            return status.HasFlag(X509ChainStatusFlags.NotValidForUsage)
                ? "the broker's certificate is not for servers; give the broker one with the usage serverAuth"
                : $"the broker's certificate is not trusted ({status}); add its issuer {certificate.Issuer} to the "
                    + "client's ssl.truststore.location or ssl.ca.location";
        }

        if (!options.VerifyHostName || !errors.HasFlag(SslPolicyErrors.RemoteCertificateNameMismatch))
        {
            return null;
        }

        IEnumerable<string> names = certificate.Extensions.OfType<X509SubjectAlternativeNameExtension>()
            .SelectMany(one => one.EnumerateDnsNames().Concat(one.EnumerateIPAddresses().Select(ip => $"{ip}")));
        return $"the broker's certificate is for {string.Join(", ", names.DefaultIfEmpty(certificate.Subject))}, not "
            + $"for {host}; use such a name in bootstrap.servers and the broker's advertised.listeners, or give the "
            + $"broker a certificate for {host}";
    }
}
