using System.Globalization;
using System.Text;
using System.Text.Json.Serialization.Metadata;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.WebUtilities;
using Microsoft.Extensions.Logging;

namespace KRaftSharp.Server.Admin.Http;

/// <summary>One HTTP request, with validated access to its parameters.</summary>
internal sealed class AdminCall(
    HttpContext http, AdminCaller caller, int maxBodyBytes, FairLimit bodies, ILogger logger)
{
    private const int ChunkBytes = 16 * 1024;
    private const int DefaultPageSize = 1000;
    private const int MaxPageSize = 10_000;

    public HttpContext Http => http;

    public CancellationToken Aborted => http.RequestAborted;

    public AdminCaller Caller => caller;

    public int MaxBodyBytes => maxBodyBytes;

    /// <summary>Returns false if the caller's login has ended since the headers arrived.</summary>
    public Func<AdminCall, ValueTask<bool>>? IsLoggedIn { get; init; }

    /// <summary>True when the request must be validated but not applied.</summary>
    public bool IsDryRun => Flag("dry_run") || Flag("validate_only");

    /// <summary>Creates the limit for all request bodies of an endpoint.</summary>
    public static FairLimit NewBodyLimit(int maxBodyBytes) =>
        new(Math.Max(128L << 20, 4L * maxBodyBytes), "bytes of request bodies");

    /// <summary>Gives the request a line in the log output. Call it once, before the change starts.</summary>
    public void LogAsChange() => new ChangeLine(http, caller, logger).WriteWithResponse();

    /// <summary>Holds a part of a limit until the request ends, for the user or else for the address.</summary>
    /// <exception cref="AdminHttpException">The caller's share is used up.</exception>
    public void Hold(FairLimit limit, long amount = 1)
    {
        object owner = caller.User?.Principal is { } user and not AdminCaller.Anonymous
            ? user
            : UserLogins.AddressOf(http);
        http.Response.RegisterForDispose(limit.TryTake(owner, amount)
            ?? throw new AdminHttpException(503, 50302, $"{owner} has reached its share of the limit of {limit}"));
    }

    /// <summary>Returns a decoded path parameter.</summary>
    public string Route(string name) => Uri.UnescapeDataString((string)http.Request.RouteValues[name]!);

    public int RouteInt(string name) =>
        int.TryParse(Route(name), NumberStyles.None, CultureInfo.InvariantCulture, out int value)
            ? value
            : throw new AdminHttpException(404, 404, $"{name} must be a number, not {Route(name)}");

    /// <summary>Returns a query parameter, or null if it is missing or empty.</summary>
    public string? Query(string name) =>
        http.Request.Query.TryGetValue(name, out var values) && values[^1] is { Length: > 0 } value ? value : null;

    public bool Flag(string name) => Query(name) switch
    {
        null or "false" => false,
        "true" => true,
        var other => throw AdminHttpException.BadRequest($"{name} must be true or false, not {other}"),
    };

    public long QueryLong(string name, long fallback, long min = 0, long max = long.MaxValue)
    {
        if (Query(name) is not { } text)
        {
            return fallback;
        }

        return long.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out long value)
            && value >= min && value <= max
            ? value
            : throw AdminHttpException.BadRequest($"{name} must be a number from {min} to {max}, not {text}");
    }

    /// <summary>Reads the body as JSON.</summary>
    /// <exception cref="AdminHttpException">The body is malformed, has another shape, or is too large.</exception>
    public async ValueTask<T> ReadAsync<T>(JsonTypeInfo<T> type) => JsonBody.Parse(await ReadBytesAsync(), type);

    /// <summary>Reads the body, up to the size limit.</summary>
    public async ValueTask<byte[]> ReadBytesAsync(int? maxBytes = null)
    {
        (long? declared, int limit) = (http.Request.ContentLength, maxBytes ?? maxBodyBytes);
        using MemoryStream bytes = new();
        byte[] chunk = new byte[Math.Min(ChunkBytes, Math.Min(declared ?? limit, limit) + 1)];
        for (int read = chunk.Length; (declared ?? bytes.Length) <= limit; bytes.Write(chunk, 0, read))
        {
            if (read < chunk.Length)
            {
                // A sender can delay the end of a body until after its user is removed.
                return IsLoggedIn is null || await IsLoggedIn(this)
                    ? bytes.ToArray()
                    : throw new AdminHttpException(401, 40101, "The login has ended");
            }

            read = await http.Request.Body.ReadAtLeastAsync(chunk, chunk.Length, throwOnEndOfStream: false, Aborted);
            Hold(bodies, read);
        }

        throw new AdminHttpException(413, 41301, $"The body is larger than {limit} bytes");
    }

    /// <summary>Returns an absolute link to a path, with the scheme and host of the request.</summary>
    public string Link(string path) => $"{http.Request.Scheme}://{http.Request.Host}{path}";

    /// <summary>Returns the requested page of items, in ordinal key order, and the link to the next page.</summary>
    public (IReadOnlyList<T> Page, string? Next) Page<T>(IEnumerable<T> items, Func<T, string> key)
    {
        int size = (int)QueryLong("page_size", DefaultPageSize, 1, MaxPageSize);
        string? after = Query("page_token") is { } token ? DecodeToken(token) : null;
        List<T> page = [.. items
            .OrderBy(key, StringComparer.Ordinal)
            .SkipWhile(item => after is not null && string.CompareOrdinal(key(item), after) <= 0)
            .Take(size + 1)];
        if (page.Count <= size)
        {
            return (page, null);
        }

        page.RemoveAt(size);
        string next = WebEncoders.Base64UrlEncode(Encoding.UTF8.GetBytes(key(page[^1])));
        return (page, Link($"{http.Request.Path}?page_size={size}&page_token={next}"));
    }

    private static string DecodeToken(string token)
    {
        try
        {
            return Encoding.UTF8.GetString(WebEncoders.Base64UrlDecode(token));
        }
        catch (FormatException)
        {
            throw AdminHttpException.BadRequest("Invalid page_token. Use the link in metadata.next");
        }
    }
}
