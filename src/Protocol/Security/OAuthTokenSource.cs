using System.Buffers.Text;
using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;

namespace KRaftSharp.Protocol.Security;

/// <summary>Gets access tokens from an OAuth token endpoint (KIP-768), or from a file: URL. Thread-safe.</summary>
public sealed class OAuthTokenSource
{
    public const string UrlKey = "sasl.oauthbearer.token.endpoint.url";

    private static readonly TimeSpan MaxRefreshWait = TimeSpan.FromSeconds(1);

    private readonly Lock _lock = new();
    private readonly TimeProvider _time;
    private readonly Uri _endpoint;
    private readonly OAuthHttp? _http;
    private readonly OAuthGrant? _grant;
    private readonly (long FirstMs, long TotalMs) _backoff;
    private readonly (double Factor, double Jitter, double MinSeconds, double BufferSeconds) _refresh;
    private volatile CachedToken? _cached;
    private volatile string? _latestError;
    private volatile bool _wasFileRead;
    private Task<ProviderError?>? _request;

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
            _backoff = (
                (long)Login("sasl.login.retry.backoff.ms", 100),
                (long)Login("sasl.login.retry.backoff.max.ms", 10_000));
            _refresh = (
                Login("sasl.login.refresh.window.factor", 0.8), Login("sasl.login.refresh.window.jitter", 0.05),
                Login("sasl.login.refresh.min.period.seconds", 60), Login("sasl.login.refresh.buffer.seconds", 300));
        }

        double Login(string key, double otherwise) => OAuthHttp.Number(config, key, otherwise);
    }

    /// <summary>The latest error of the endpoint, while no token is valid. It explains a timeout.</summary>
    public string? LatestError => ValidToken() is null ? _latestError : null;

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

    /// <summary>Returns the cached token, or a new one if sasl.login.refresh.* says that a refresh is due. If the
    /// request for the new token is slow or fails, the cached token is returned as long as it is valid.</summary>
    /// <exception cref="SaslException">The provider rejects the request.</exception>
    /// <exception cref="TokenUnavailableException">The provider has failed for sasl.login.retry.backoff.max.ms.
    /// </exception>
    public async ValueTask<string> GetAsync(CancellationToken cancellation)
    {
        if (_endpoint.IsFile)
        {
            return ReadFile();
        }

        if (_cached is { } fresh && _time.GetUtcNow() < fresh.RefreshAt)
        {
            return fresh.Value;
        }

        // The request outlives a caller with a short timeout, so that the next attempt finds the token.
        Task<ProviderError?> request = SharedRequest();
        if (ValidToken() is not null)
        {
            await ((Task)request).WaitAsync(MaxRefreshWait, _time, cancellation)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (ValidToken() is { } valid)
            {
                return valid;
            }
        }

        return await request.WaitAsync(cancellation) is { } error ? throw ExceptionOf(error) : _cached!.Value;
    }

    private static string MessageOf(ProviderError error) => $"{UrlKey} returned no token: {error.Text}";

    private static Exception ExceptionOf(ProviderError error) =>
        error.IsFinal ? new SaslException(MessageOf(error)) : new TokenUnavailableException(MessageOf(error));

    private string? ValidToken() => _cached is { } token && _time.GetUtcNow() < token.ExpiresAt ? token.Value : null;

    private string ReadFile()
    {
        try
        {
            string token = KeyStores.ReadText(_endpoint.LocalPath);
            _wasFileRead = true;
            return token;
        }
        catch (SecurityConfigException error)
        {
            // Once the file has been read, count an error as transient: the program that renews the file can leave it
            // empty or missing for a moment.
            throw ExceptionOf(new ProviderError(error.Message, IsFinal: !_wasFileRead));
        }
    }

    private Task<ProviderError?> SharedRequest()
    {
        lock (_lock)
        {
            return _request = _request is { IsCompleted: false } ? _request : RequestWithRetriesAsync();
        }
    }

    // While the cached token is valid, callers use it instead of waiting for retries.
    private async Task<ProviderError?> RequestWithRetriesAsync()
    {
        ProviderBackoff backoff = new(_backoff.FirstMs, _backoff.TotalMs, _time);
        ProviderError? error;
        do
        {
            error = await RequestAsync();
            _latestError = error is null ? null : MessageOf(error);
        }
        while (error is { IsFinal: false } && ValidToken() is null && await backoff.WaitAsync());

        return error;
    }

    private double RefreshAfter(double lifetimeSeconds)
    {
        double jitter = _refresh.Jitter * RandomNumberGenerator.GetInt32(1000) / 1000;
        double seconds = lifetimeSeconds * Math.Min(1, _refresh.Factor + jitter);
        double latest = lifetimeSeconds - _refresh.BufferSeconds;
        return _refresh.MinSeconds <= latest ? Math.Clamp(seconds, _refresh.MinSeconds, latest) : seconds;
    }

    private async Task<ProviderError?> RequestAsync()
    {
        DateTimeOffset now = _time.GetUtcNow();
        try
        {
            using HttpRequestMessage request = _grant!.NewRequest(_endpoint, now);
            (string body, ProviderError? error) = await _http!.SendAsync(request, _grant.Secrets);
            return error ?? Store(ProviderJson.MembersOf(body), now);
        }
        catch (SecurityConfigException error)
        {
            return new ProviderError(error.Message); // the files of the assertion were valid at the start
        }
    }

    private ProviderError? Store(Dictionary<string, string> response, DateTimeOffset now)
    {
        if (IssuedToken.Read(response, now) is not { } token)
        {
            return ProviderError.OfMissingToken(response, _grant!.Secrets);
        }

        double seconds = token.LifetimeSeconds ?? _refresh.MinSeconds;
        _cached = new CachedToken(token.Value, now.AddSeconds(RefreshAfter(seconds)), now.AddSeconds(seconds));
        return null;
    }

    private sealed record CachedToken(string Value, DateTimeOffset RefreshAt, DateTimeOffset ExpiresAt);
}
