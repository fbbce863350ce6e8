using System.Globalization;
using System.Net.Security;
using KRaftSharp.Protocol.Connections;

namespace KRaftSharp.Protocol.Security;

/// <summary>Creates HTTP clients for an identity provider, with limits for time and size. Thread-safe.</summary>
public sealed class OAuthHttp
{
    private const int DefaultTimeoutMs = 10_000;
    private const int MaxResponseBytes = 1024 * 1024;

    private readonly SslClientAuthenticationOptions _tls;
    private readonly TimeSpan _connectTimeout;
    private readonly TimeSpan _readTimeout;

    /// <param name="options">JAAS options. As in Kafka, their ssl keys apply to the identity provider.</param>
    /// <exception cref="SecurityConfigException">A store or a number is invalid.</exception>
    public OAuthHttp(Func<string, string?> config, IReadOnlyDictionary<string, string> options)
    {
        _connectTimeout = Limit("sasl.login.connect.timeout.ms");
        _readTimeout = Limit("sasl.login.read.timeout.ms");
        var trusted = KeyStores.LoadTrust(key => options.GetValueOrDefault(key));
        _tls = new SslClientAuthenticationOptions
        {
            CertificateChainPolicy = CertificateTrust.PolicyOf(trusted),
            ClientCertificateContext = KeyStores.LoadIdentity(key => options.GetValueOrDefault(key)) is { } own
                ? SslStreamCertificateContext.Create(own.Certificate, own.Chain, offline: true)
                : null,
            RemoteCertificateValidationCallback = (_, _, chain, errors) =>
                (errors & ~SslPolicyErrors.RemoteCertificateChainErrors) == 0
                && CertificateTrust.IsTrusted(chain, trusted),
        };

        TimeSpan Limit(string key) => TimeSpan.FromMilliseconds(
            Number(config, key, 0) is >= 1 and var ms ? Math.Min(ms, int.MaxValue / 2) : DefaultTimeoutMs);
    }

    /// <summary>Reads a URL, also in Java's form file:/path.</summary>
    /// <exception cref="SecurityConfigException">It is missing or has another scheme.</exception>
    public static Uri UrlOf(Func<string, string?> config, string key)
    {
        string text = config(key) ?? "";
        text = text.Split(':', 2) is ["file", ['/', not '/', ..] path] ? $"file://{path}" : text;
        return Uri.TryCreate(text, UriKind.Absolute, out Uri? url) && url.Scheme is "file" or "http" or "https"
            ? url
            : throw new SecurityConfigException($"{key} must be an https, http or file URL");
    }

    /// <summary>Returns the cause of a failed request.</summary>
    public static string Describe(Exception error) =>
        error is HttpRequestException { HttpRequestError: HttpRequestError.SecureConnectionError }
            ? "the TLS handshake failed; check the host name, and the JAAS option ssl.truststore.location"
            : error.Message;

    public HttpClient NewClient() => new(
        new SocketsHttpHandler { ConnectTimeout = _connectTimeout, SslOptions = _tls, Proxy = new TunnelProxy() })
    {
        Timeout = _connectTimeout + _readTimeout,
        MaxResponseContentBufferSize = MaxResponseBytes,
    };

    internal static double Number(Func<string, string?> config, string key, double otherwise) => config(key) switch
    {
        null => otherwise,
        var text when double.TryParse(text, CultureInfo.InvariantCulture, out double number) && number >= 0 =>
            Math.Min(number, int.MaxValue),
        _ => throw new SecurityConfigException($"{key} must be a number, at least 0"),
    };
}
