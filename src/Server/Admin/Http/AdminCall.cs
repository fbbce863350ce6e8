using System.Globalization;
using System.Text.Json.Serialization.Metadata;
using KRaftSharp.Server.Admin.Budget;
using KRaftSharp.Server.Admin.Fields;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Extensions.Logging;

namespace KRaftSharp.Server.Admin.Http;

/// <summary>One HTTP request, with validated access to its parameters.</summary>
/// <param name="kind">The route, or another name for requests of similar cost.</param>
internal sealed class AdminCall(
    HttpContext http, AdminCaller caller, int maxBodyBytes, HttpBudget budget, string kind, ILogger logger)
    : IDisposable
{
    public const int MaxInlineBodyBytes = 64 * 1024;

    // The request's URL is in memory three times: as raw text, as a path and as decoded parameters. Each copy takes two
    // bytes for each character.
    private const int BytesPerTargetCharacter = 6;

    private ResponseBuffer? _output;

    public RequestBudget Budget { get; } = new(budget, new WorkKey(OwnerOf(http, caller), kind), http.RequestAborted);

    public HttpContext Http => http;

    public CancellationToken Aborted => http.RequestAborted;

    public AdminCaller Caller => caller;

    public int MaxBodyBytes => maxBodyBytes;

    /// <summary>Returns false if the caller's login has ended since the headers arrived.</summary>
    public Func<AdminCall, ValueTask<bool>>? IsLoggedIn { get; init; }

    /// <summary>The query parameters that the route knows.</summary>
    public IReadOnlyList<AdminQuery> Parameters { get; init; } = [];

    /// <summary>The warnings about the last object of a stream, if the response's headers were already sent.</summary>
    public string? LateWarning { get; set; }

    /// <summary>True when the request must be validated but not applied.</summary>
    /// <exception cref="AdminHttpException">The flag is misspelt. Ignoring it would make the change.</exception>
    public bool IsDryRun => http.Request.QueryString.Value?.TrimStart('?').Split('&').FirstOrDefault(IsNearDryRun)
        is { } slip
        ? throw AdminHttpException.BadRequest($"Write dry_run=true, not {slip}. Nothing was changed")
        : Flag("dry_run") || Flag("validate_only");

    /// <summary>Gives the request a line in the log output. Call it once, before the change starts.</summary>
    public void LogAsChange() => new ChangeLine(http, caller, logger).WriteWithResponse();

    /// <summary>Takes one place of a limit, such as that of open streams, until the request ends. The place counts
    /// against the share of the user, or of the caller's address if there is no user.</summary>
    /// <exception cref="AdminHttpException">The caller's share is used up.</exception>
    public void Hold(FairLimit limit) => http.Response.RegisterForDispose(limit.TryTake(Budget.Key.Owner)
        ?? throw new AdminHttpException(503, AdminHttpException.LimitCode, limit.ExplainTo(Budget.Key.Owner)));

    /// <summary>Checks the caller's share of the CPU time, and leases the memory of the request line.</summary>
    /// <exception cref="BudgetException">One of them is not available.</exception>
    public void Admit()
    {
        budget.ShortTurns.Admit(Budget.Key);
        if (http.Request.ContentLength > MaxInlineBodyBytes)
        {
            budget.LongTurns.Admit(Budget.LongKey);
        }

        Budget.Memory.Add(
            BytesPerTargetCharacter * http.Features.GetRequiredFeature<IHttpRequestFeature>().RawTarget.Length);
    }

    /// <summary>Creates the buffer for the response's body, which lasts until the request ends. Call it once.</summary>
    /// <param name="isExempt">True if the response must not be rejected for its size.</param>
    public ResponseBuffer NewOutput(bool isExempt = false) => _output = new ResponseBuffer(Budget.NewLease(isExempt));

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
    /// <exception cref="BudgetException">There is no memory for the body and the objects that it becomes.</exception>
    public async ValueTask<T> ReadAsync<T>(JsonTypeInfo<T> type) =>
        await ParseAsync(await ReadBytesAsync(), type, Budget.Memory);

    /// <summary>Checks and parses JSON of this request, and leases the memory for the result.</summary>
    public async ValueTask<T> ParseAsync<T>(ReadOnlyMemory<byte> json, JsonTypeInfo<T> type, MemoryLease memory)
    {
        memory.Add(JsonBody.MemoryFor(json.Span));
        await this.CheckAsync(json.Length, this.Url(), check => check.OfBody(json, AdminShapes.Of(type)));
        return json.Length <= MaxInlineBodyBytes
            ? JsonBody.Parse(json.Span, type)
            : await Budget.RunAsync(() => JsonBody.Parse(json.Span, type));
    }

    /// <summary>Reads the body, up to the size limit.</summary>
    public async ValueTask<byte[]> ReadBytesAsync(int? maxBytes = null)
    {
        (long? declared, int limit) = (http.Request.ContentLength, maxBytes ?? maxBodyBytes);
        (byte[] bytes, int length) = ([], 0);
        while ((declared ?? length) <= limit)
        {
            if (length == bytes.Length && length != declared)
            {
                int size = (int)(declared ?? Math.Min(limit + 1L, Math.Max(1024, 2L * length)));
                Budget.Memory.Add(size - length);
                Array.Resize(ref bytes, size);
                if (size > MaxInlineBodyBytes)
                {
                    budget.ShortTurns.Charge(Budget.Key, size);
                }
            }

            Memory<byte> piece = bytes.AsMemory(length, Math.Min(HttpTransfers.PieceBytes, bytes.Length - length));
            int read = await http.WatchAsync(
                http.Request.Body.ReadAtLeastAsync(piece, piece.Length, throwOnEndOfStream: false, Aborted));
            length += read;
            if (read == 0)
            {
                Array.Resize(ref bytes, length);

                // Check the login again, because a sender can delay the end of a body until after its user was removed.
                return IsLoggedIn is null || await IsLoggedIn(this)
                    ? bytes
                    : throw new AdminHttpException(401, 40101, "The session has ended");
            }
        }

        throw new AdminHttpException(413, 41301, $"The body is larger than {limit} bytes");
    }

    /// <summary>Returns an absolute link to a path, with the scheme and host of the request.</summary>
    public string Link(string path) => $"{http.Request.Scheme}://{http.Request.Host}{path}";

    public void Dispose()
    {
        _output?.Dispose();
        Budget.Dispose();
    }

    private static bool IsNearDryRun(string parameter) => parameter.Split('=') is [var name, .. var values]
        && string.Concat(name.Where(char.IsAsciiLetter)).ToLowerInvariant() is "dryrun" or "validateonly"
        && (values.Length == 0 || name.ToLowerInvariant() is not ("dry_run" or "validate_only"));

    private static object OwnerOf(HttpContext http, AdminCaller caller) =>
        caller.User?.Principal is { } user and not AdminCaller.Anonymous ? user : UserLogins.AddressOf(http);
}
