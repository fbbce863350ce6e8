using System.Net;
using System.Net.Http.Headers;
using System.Text;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Connections;
using KRaftSharp.Schemas.Text;

namespace KRaftSharp.Client.SchemaRegistry;

/// <summary>Sends HTTP requests to the registry, with retries and failover between its URLs.</summary>
internal sealed class RegistryConnection(SchemaRegistryOptions options) : IDisposable
{
    private const string MediaType = "application/vnd.schemaregistry.v1+json";
    private const string WarningHeader = "KRaftSharp-Warning";
    private const int Rounds = 6;
    private const int FirstBackoffMs = 50;

    private readonly Uri[] _urls = Array.ConvertAll(options.Urls.Split(',', StringSplitOptions.TrimEntries), ParseUrl);

    private readonly HttpClient _http = new(new SocketsHttpHandler
    {
        SslOptions = options.Tls ?? new(),
        Proxy = new TunnelProxy(),
        PooledConnectionLifetime = TimeSpan.FromMinutes(5),
    })
    { Timeout = Timeout.InfiniteTimeSpan };

    private volatile int _preferred;
    private int _throttledCount;

    /// <summary>The number of requests that the registry has refused for its rate limit.</summary>
    public int ThrottledCount => Volatile.Read(ref _throttledCount);

    /// <summary>Receives each warning that a KRaftSharp node has put into the headers of a response.</summary>
    public Action<string>? OnWarning { get; set; }

    /// <param name="field">A field that the response must have. Without it, the JSON comes from a server that is no
    /// schema registry.</param>
    public async Task<T> SendAsync<T>(
        HttpMethod method, string path, JsonMap? body, CancellationToken cancellation, string? field = null)
        where T : class
    {
        (long start, int first) = (TimeProvider.System.GetTimestamp(), _preferred);
        (TimeSpan asked, bool isThrottled) = (TimeSpan.Zero, false);
        for (int attempt = 0; ; attempt++)
        {
            int index = (first + attempt) % _urls.Length;
            using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
            limit.CancelAfter(TimeSpan.FromTicks(Math.Clamp(Left().Ticks, 0, options.Timeout.Ticks / _urls.Length)));
            SchemaRegistryException error;
            try
            {
                (int status, object? json, TimeSpan wait) =
                    await CallAsync(_urls[index], method, path, body, limit.Token).ConfigureAwait(false);
                if (status == 200 && json is T result && (field is null || (json as JsonMap)?.Get(field) is not null))
                {
                    _preferred = index;
                    return result;
                }

                error = ErrorOf(_urls[index], status, json as JsonMap, wait);
                bool hasOtherUrl = error.IsTransient && attempt + 1 < _urls.Length;
                if (!ErrorJudge.CanPass(status, HttpService.Plain) && !hasOtherUrl)
                {
                    throw error;
                }

                (asked, isThrottled) = (wait > asked ? wait : asked, isThrottled || error.IsThrottled);
                Interlocked.Add(ref _throttledCount, error.IsThrottled ? 1 : 0);
            }
            catch (Exception cause) when (cause is HttpRequestException or OperationCanceledException)
            {
                cancellation.ThrowIfCancellationRequested();
                string reason = limit.IsCancellationRequested ? "timed out" : cause.GetBaseException().Message;
                error = new SchemaRegistryException(
                    0, $"schema registry {_urls[index].Authority}: {reason}", new HttpRequestException(reason, cause));
            }

            (int round, int position) = Math.DivRem(attempt + 1, _urls.Length);
            TimeSpan backoff = position == 0 ? BackoffAfter(round, asked) : TimeSpan.Zero;

            // A registry at its rate limit is up, so the limit on the rounds does not apply to it. Only the timeout
            // ends such a call.
            if ((position == 0 && round >= Rounds && !isThrottled) || Left() <= backoff)
            {
                throw error;
            }

            (asked, isThrottled) = position == 0 ? (TimeSpan.Zero, false) : (asked, isThrottled);
            await Task.Delay(backoff, cancellation).ConfigureAwait(false);
        }

        TimeSpan Left() => options.Timeout - TimeProvider.System.GetElapsedTime(start);
    }

    public void Dispose() => _http.Dispose();

    private static TimeSpan BackoffAfter(int round, TimeSpan asked) => TimeSpan.FromMilliseconds(
        Math.Max(FirstBackoffMs << (Math.Min(round, Rounds) - 1), asked.TotalMilliseconds));

    // If Retry-After is a date, it is compared with the response's Date header, because this machine's clock can differ
    // from the server's.
    private static TimeSpan RetryAfter(HttpResponseHeaders headers) => headers.RetryAfter?.Delta
        ?? (headers.RetryAfter?.Date - (headers.Date ?? TimeProvider.System.GetUtcNow())) ?? TimeSpan.Zero;

    private static SchemaRegistryException ErrorOf(Uri url, int status, JsonMap? json, TimeSpan wait)
    {
        int? code = json?.Get("error_code") is JsonNumber ? json.Int("error_code") : null;
        string? message = json?.Get("message") as string;

        // Only a 404 with one of the registry's own codes, such as 40401, means that a subject or a schema is missing.
        // A proxy or another API also responds with 404, but without such a code.
        if (message is not null && (status, code) is (404, > 40400 and < 40500) or (409 or 422, not null))
        {
            return new(code!.Value, message);
        }

        string text = (status, message, code) switch
        {
            (429, _, _) => $"schema registry {url.Authority} is at its rate limit (HTTP 429)"
                + (wait > TimeSpan.Zero ? $", and asks to wait {Math.Ceiling(wait.TotalSeconds)} s" : "")
                + (message is null ? "" : $": {message}"),
            (not (200 or 404), not null, not null) => $"schema registry {url.Authority}: {message}",
            _ => $"{BaseOf(url)} did not respond as a schema registry (HTTP {status}). {message ?? "Check the URL"}",
        };
        return new(code ?? status, text, new HttpRequestException($"HTTP {status}", null, (HttpStatusCode)status));
    }

    // Returns the URL without its user and password.
    private static string BaseOf(Uri url) => $"{url.Scheme}://{url.Authority}{url.AbsolutePath.TrimEnd('/')}";

    private static Uri ParseUrl(string text) =>
        Uri.TryCreate(
            text.Contains("://", StringComparison.Ordinal) ? text : "http://" + text, UriKind.Absolute, out Uri? url)
        && url.Scheme is "http" or "https"
            ? url
            : throw new ArgumentException("a schema registry URL must be http://host:port or https://host:port");

    private async Task<(int Status, object? Json, TimeSpan Wait)> CallAsync(
        Uri url, HttpMethod method, string path, JsonMap? body, CancellationToken cancellation)
    {
        using HttpRequestMessage request = new(method, $"{BaseOf(url)}/{path}");
        request.Headers.Accept.ParseAdd(MediaType);

        // Confluent Cloud tells the guid of a schema only with this header.
        request.Headers.Add("Confluent-Accept-Unknown-Properties", "true");
        request.Content = body is null ? null : new StringContent(JsonText.Print(body), Encoding.UTF8, MediaType);
        string login = options.Credentials is { } user
            ? $"{user.UserName}:{user.Password}"
            : Uri.UnescapeDataString(url.UserInfo);
        if (login.Length > 0)
        {
            request.Headers.Authorization =
                new AuthenticationHeaderValue("Basic", Convert.ToBase64String(Encoding.UTF8.GetBytes(login)));
        }

        using HttpResponseMessage response = await _http.SendAsync(request, cancellation).ConfigureAwait(false);
        byte[] content = await response.Content.ReadAsByteArrayAsync(cancellation).ConfigureAwait(false);
        try
        {
            if (OnWarning is { } warn && response.Headers.TryGetValues(WarningHeader, out IEnumerable<string>? quoted))
            {
                // Each is a JSON string, and a proxy may have joined them with commas.
                ((List<object?>)JsonText.Parse(Encoding.UTF8.GetBytes($"[{string.Join(',', quoted)}]"))!)
                    .OfType<string>().ToList().ForEach(warn);
            }

            return ((int)response.StatusCode, JsonText.Parse(content), RetryAfter(response.Headers));
        }
        catch (FormatException)
        {
            return ((int)response.StatusCode, null, RetryAfter(response.Headers));
        }
    }
}
