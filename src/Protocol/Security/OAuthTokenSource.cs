using System.Buffers.Text;
using System.Globalization;
using System.Net;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace KRaftSharp.Protocol.Security;

/// <summary>Gets access tokens from an OAuth token endpoint (KIP-768), or from a file: URL. Thread-safe.</summary>
public sealed class OAuthTokenSource
{
    public const string UrlKey = "sasl.oauthbearer.token.endpoint.url";

    private readonly Lock _lock = new();
    private readonly TimeProvider _time;
    private readonly Uri _endpoint;
    private readonly OAuthHttp? _http;
    private readonly OAuthGrant? _grant;
    private readonly (double FirstMs, double TotalMs) _backoff;
    private readonly (double Factor, double Jitter, double MinSeconds, double BufferSeconds) _refresh;
    private volatile CachedToken? _cached;
    private Task<string>? _request;

    /// <param name="config">Returns the value of one of Kafka's keys, or null.</param>
    /// <param name="options">The options of the JAAS entry.</param>
    /// <exception cref="SecurityConfigException">A key is missing or invalid.</exception>
    public OAuthTokenSource(
        Func<string, string?> config, IReadOnlyDictionary<string, string> options, TimeProvider time)
    {
        (_endpoint, _time) = (OAuthHttp.UrlOf(config, UrlKey), time);
        if (!_endpoint.IsFile)
        {
            (_http, _grant) = (new OAuthHttp(config, options), new OAuthGrant(config, options));
            _backoff = (Math.Max(1, Login("retry.backoff.ms", 100)), Login("retry.backoff.max.ms", 0));
            _refresh = (Login("refresh.window.factor", 0.8), Login("refresh.window.jitter", 0.05),
                Login("refresh.min.period.seconds", 60), Login("refresh.buffer.seconds", 300));
        }

        double Login(string key, double otherwise) => OAuthHttp.Number(config, "sasl.login." + key, otherwise);
    }

    /// <summary>Creates the unsigned token that Kafka's unsecuredLogin options describe. For tests only.</summary>
    /// <exception cref="SecurityConfigException">A number is malformed.</exception>
    public static string Unsecured(IReadOnlyDictionary<string, string> options, DateTimeOffset now)
    {
        JsonObject claims = [];
        foreach ((string key, string value) in options)
        {
            switch (key.Split('_', 2))
            {
                case ["unsecuredLoginStringClaim", var name]:
                    claims[name] = value;
                    break;
                case ["unsecuredLoginNumberClaim", var name]:
                    claims[name] = Number(value);
                    break;
                case ["unsecuredLoginListClaim", var name] when value is [var separator, .. var items]:
                    claims[name] = new JsonArray([.. items.Split(separator).Select(item => (JsonNode?)item)]);
                    break;
            }
        }

        double seconds = now.ToUnixTimeMilliseconds() / 1000.0;
        claims["iat"] = Math.Floor(seconds);
        claims["exp"] = seconds + Number(options.GetValueOrDefault("unsecuredLoginLifetimeSeconds", "3600"));
        string header = Base64Url.EncodeToString("{\"alg\":\"none\"}"u8);
        return $"{header}.{Base64Url.EncodeToString(Encoding.UTF8.GetBytes(claims.ToJsonString()))}.";

        static double Number(string text) =>
            double.TryParse(text, CultureInfo.InvariantCulture, out double number) && double.IsFinite(number)
                ? number
                : throw new SecurityConfigException($"the unsecuredLogin value {text} is not a number");
    }

    /// <summary>Returns the cached token, or a new one if sasl.login.refresh.* says that it is due.</summary>
    /// <exception cref="SaslException">No valid token is available.</exception>
    public async ValueTask<string> GetAsync(CancellationToken cancellation)
    {
        CachedToken? cached = _cached;
        try
        {
            if (_endpoint.IsFile)
            {
                return KeyStores.ReadText(_endpoint.LocalPath);
            }

            // The request outlives a caller with a short timeout, so that the next attempt finds the token.
            return _time.GetUtcNow() < cached?.RefreshAt ? cached.Value : await SharedRequest().WaitAsync(cancellation);
        }
        catch (Exception error) when (!cancellation.IsCancellationRequested
            && error is HttpRequestException or JsonException or InvalidOperationException or NotSupportedException
                or OperationCanceledException or SecurityConfigException or ArgumentException)
        {
            return _time.GetUtcNow() < cached?.ExpiresAt
                ? cached.Value
                : throw new SaslException($"{UrlKey} returned no token: {OAuthHttp.Describe(error)}");
        }
    }

    private Task<string> SharedRequest()
    {
        lock (_lock)
        {
            return _request = _request is { IsCompleted: false } ? _request : RequestWithRetriesAsync();
        }
    }

    // While the cached token is valid, callers use it instead of waiting for retries.
    private async Task<string> RequestWithRetriesAsync()
    {
        long start = _time.GetTimestamp();
        for (double backoffMs = _backoff.FirstMs; ; backoffMs *= 2)
        {
            try
            {
                return await RequestAsync();
            }
            catch (HttpRequestException error) when (
                error.StatusCode is null or HttpStatusCode.TooManyRequests or >= HttpStatusCode.InternalServerError
                && (_cached is null || _time.GetUtcNow() >= _cached.ExpiresAt)
                && _time.GetElapsedTime(start).TotalMilliseconds + backoffMs <= _backoff.TotalMs)
            {
                await Task.Delay(TimeSpan.FromMilliseconds(backoffMs), _time);
            }
        }
    }

    private double RefreshAfter(int lifetimeSeconds)
    {
        double jitter = _refresh.Jitter * RandomNumberGenerator.GetInt32(1000) / 1000;
        double seconds = lifetimeSeconds * Math.Min(1, _refresh.Factor + jitter);
        double latest = lifetimeSeconds - _refresh.BufferSeconds;
        return _refresh.MinSeconds <= latest ? Math.Clamp(seconds, _refresh.MinSeconds, latest) : seconds;
    }

    private async Task<string> RequestAsync()
    {
        DateTimeOffset now = _time.GetUtcNow();
        using HttpClient http = _http!.NewClient();
        using HttpRequestMessage request = _grant!.NewRequest(_endpoint, now);
        using HttpResponseMessage response = await http.SendAsync(request);
        JsonNode? body = JsonNode.Parse(await response.EnsureSuccessStatusCode().Content.ReadAsStringAsync());
        string token = (string?)body?["access_token"] ?? throw new JsonException("the response has no access_token");
        int seconds = int.TryParse(body!["expires_in"]?.ToString(), CultureInfo.InvariantCulture, out int n) ? n : 0;
        _cached = new CachedToken(token, now.AddSeconds(RefreshAfter(seconds)), now.AddSeconds(seconds));
        return token;
    }

    private sealed record CachedToken(string Value, DateTimeOffset RefreshAt, DateTimeOffset ExpiresAt);
}
