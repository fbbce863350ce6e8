using KRaftSharp.Server.Admin.Fields;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace KRaftSharp.Server.Admin.Http;

/// <summary>Connects a request to the <see cref="FieldCheck"/>, and sends the warnings with the response.</summary>
internal static class RequestFields
{
    private const int MaxWarningLength = 200;

    // Every route that changes something accepts these parameters. FieldCheck has its own rule for dry runs. And if
    // force is misspelt, the guard that needs it rejects the request anyway.
    private static readonly string[] Common = ["dry_run", "validate_only", "force"];

    /// <summary>Checks the parts of a request that the route's handler does not read.</summary>
    /// <exception cref="AdminHttpException">The request would do something else than it says.</exception>
    public static async ValueTask CheckUnreadAsync(this AdminCall call, AdminRoute route)
    {
        bool hasStrayBody = route.Body is null
            && call.Http.Features.Get<IHttpRequestBodyDetectionFeature>()?.CanHaveBody == true;
        if (!route.IsChange || route.Role == AdminRole.None)
        {
            call.Http.Warn(hasStrayBody ? [FieldCheck.StrayBody] : []);
            return;
        }

        string[] unknown = [.. call.Http.Request.Query.Keys.Except(
            route.Query.Select(one => one.Name).Concat(Common), StringComparer.OrdinalIgnoreCase)];
        if (unknown.Length > 0)
        {
            await call.CheckAsync(call.Http.Request.QueryString.Value!.Length, call.Url(),
                check => check.OfQuery(unknown, AdminShapes.Of(route.Body)));
        }

        if (hasStrayBody)
        {
            byte[] body = await call.ReadBytesAsync();
            await call.CheckAsync(body.Length, call.Url(), check => check.OfBody(body, BodyShape.None));
        }
    }

    // A response that is sent back as a body has the field topic_id, which is then no misplaced parameter.
    public static RequestUrl Url(this AdminCall call) => new(
        [
            .. call.Parameters.Select(one => one.Name).Except([.. Common, AdminQuery.TopicId.Name])
                .Select(name => new FieldName(name)),
        ],
        call.Query,
        [.. call.Http.Request.RouteValues.Keys.Select(call.Route)])
    {
        IsDryRun = call.IsDryRun,
        Path = call.Http.Request.Path.Value!,
        Target = call.Http.Request.RouteValues.Keys.LastOrDefault(),
    };

    /// <summary>Runs a check, in a turn of the caller if the input is large.</summary>
    /// <exception cref="AdminHttpException">The request would do something else than it says.</exception>
    public static async ValueTask CheckAsync(
        this AdminCall call, int bytes, RequestUrl url, Func<FieldCheck, IReadOnlyList<string>> run)
    {
        try
        {
            FieldCheck check = new(url);
            IReadOnlyList<string> warnings =
                bytes <= AdminCall.MaxInlineBodyBytes ? run(check) : await call.Budget.RunAsync(() => run(check));
            if (call.Http.Response.HasStarted)
            {
                call.LateWarning = warnings.Count > 0 ? string.Join(". ", warnings) : null;
            }
            else
            {
                call.Http.Warn(warnings);
            }
        }
        catch (FieldException error)
        {
            throw AdminHttpException.BadRequest(error.Message);
        }
    }

    /// <summary>Adds a Warning header (RFC 7234) for each text. A text can quote a name that the caller has sent, so it
    /// is shortened, and characters that a header cannot hold are replaced.</summary>
    public static void Warn(this HttpContext http, IEnumerable<string> warnings)
    {
        foreach (string warning in warnings)
        {
            IEnumerable<char> safe = warning.Take(MaxWarningLength)
                .Select(letter => letter is < ' ' or > '~' or '"' or '\\' ? '?' : letter);
            http.Response.Headers.Append("Warning", $"299 - \"{string.Concat(safe)}\"");
        }
    }
}
