using System.Globalization;
using System.Net.Security;
using System.Security.Authentication;
using KRaftSharp.Protocol.Connections;
using KRaftSharp.Protocol.Primitives;

namespace KRaftSharp.Protocol.Security;

/// <summary>Sends requests to an identity provider, with limits for time and size. Thread-safe.</summary>
public sealed class OAuthHttp
{
    private const int DefaultTimeoutMs = 10_000;
    private const int MaxResponseBytes = 16 * 1024 * 1024;

    private static readonly string Version = typeof(OAuthHttp).Assembly.GetName().Version?.ToString(3) ?? "0";

    private readonly SslClientAuthenticationOptions _tls;
    private readonly TimeSpan _connectTimeout;
    private readonly TimeSpan _readTimeout;

    /// <param name="options">JAAS options. As in Kafka, their ssl keys apply to the identity provider.</param>
    /// <exception cref="SecurityConfigException">A store or a number is invalid.</exception>
    public OAuthHttp(Func<string, string?> config, IReadOnlyDictionary<string, string> options)
    {
        _connectTimeout = Limit("sasl.login.connect.timeout.ms");
        _readTimeout = Limit("sasl.login.read.timeout.ms");
        _tls = HttpsClients.OptionsOf(
            KeyStores.LoadKeys(key => options.GetValueOrDefault(key)),
            KeyStores.LoadTrust(key => options.GetValueOrDefault(key)));

        TimeSpan Limit(string key) => TimeSpan.FromMilliseconds(
            Number(config, key, 0) is >= 1 and var ms ? Math.Min(ms, int.MaxValue / 2) : DefaultTimeoutMs);
    }

    /// <summary>Reads a URL, also in Java's form file:/path.</summary>
    /// <exception cref="SecurityConfigException">It is missing or has another scheme.</exception>
    public static Uri UrlOf(Func<string, string?> config, string key)
    {
        string text = config(key) ?? throw new SecurityConfigException($"{key} is not set");
        text = text.Split(':', 2) is ["file", ['/', not '/', ..] path] ? $"file://{path}" : text;
        return Uri.TryCreate(text, UriKind.Absolute, out Uri? url) && url.Scheme is "file" or "http" or "https"
            ? url
            : throw new SecurityConfigException($"{key} must be an https, http or file URL");
    }

    /// <summary>Makes one attempt. Returns the body of a successful response, or the error.</summary>
    /// <param name="secrets">Texts of the request that no error may show.</param>
    public async Task<(string Body, ProviderError? Error)> SendAsync(HttpRequestMessage request, string[] secrets)
    {
        // Web firewalls block requests without a User-Agent.
        request.Headers.UserAgent.Add(new("KRaftSharp", Version));
        try
        {
            using HttpClient http = NewClient();
            using HttpResponseMessage response = await http.SendAsync(request);

            // JSON is always UTF-8, and some servers name a character set that .NET does not know.
            string body = ByteOrderMark.Decode(await response.Content.ReadAsByteArrayAsync());
            if (response.IsSuccessStatusCode)
            {
                return (body, null);
            }

            string text = body.Length > 0 ? body : response.Headers.WwwAuthenticate.ToString();
            return ("", ProviderError.OfStatus((int)response.StatusCode, text, secrets));
        }
        catch (Exception error) when (error is HttpRequestException or OperationCanceledException or IOException
            or InvalidOperationException or NotSupportedException)
        {
            return ("", ProviderError.Of(error) with { Text = Describe(error) });
        }
    }

    private static string Describe(Exception error) => error switch
    {
        OperationCanceledException => "no response within sasl.login.connect.timeout.ms and sasl.login.read.timeout.ms",
        { InnerException: AuthenticationException } =>
            "the TLS handshake failed; check the host name, and the JAAS option ssl.truststore.location",
        { InnerException: IOException cause } => cause.Message,
        _ => error.Message,
    };

    private HttpClient NewClient() => new(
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
