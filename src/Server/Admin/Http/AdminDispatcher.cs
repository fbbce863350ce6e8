using System.Text.Encodings.Web;
using System.Text.Json;
using KRaftSharp.Broker.Events;
using KRaftSharp.Quorum.Configs;
using KRaftSharp.Server.Admin.Budget;
using KRaftSharp.Server.Admin.Json;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;

namespace KRaftSharp.Server.Admin.Http;

/// <summary>Authenticates and authorizes each request, runs its route, and writes the response.</summary>
/// <param name="tryClaim">Returns false for the id of a request that some node has had before.</param>
internal sealed class AdminDispatcher(
    AdminGuard guard, HttpBudget budget, int nodeId, EventLog events, Func<Guid, Task<bool>> tryClaim, ILogger logger)
{
    /// <summary>The header with the id of the node that another node's call is meant for.</summary>
    public const string NodeHeader = "KRaftSharp-Node";

    /// <summary>The header with a UUID by which a copy of a change is recognized.</summary>
    public const string RequestIdHeader = "KRaftSharp-Request-Id";

    /// <summary>Wraps a route for ASP.NET Core, so that authorization always applies to the matched route.</summary>
    public RequestDelegate For(AdminRoute route)
    {
        string kind = $"{route.Method} {route.Path}";
        return http => RunAsync(route, kind, http);
    }

    public static Task NotFoundAsync(HttpContext http, IEnumerable<AdminRoute> routes) => RejectAsync(
        http, AdminHttpException.NotFound(
            $"No route matches {http.Request.Method} {http.Request.Path}.{Hint(http.Request, routes)}"));

    /// <summary>Responds with 405 when the path exists but does not support the method.</summary>
    public static Task NotAllowedAsync(HttpContext http, string allowed, IEnumerable<AdminRoute> routes)
    {
        http.Response.OnStarting(() =>
        {
            http.Response.Headers.Allow = allowed;
            return Task.CompletedTask;
        });
        return RejectAsync(http, new AdminHttpException(
            405, 405,
            $"{http.Request.Path} supports {allowed}, not {http.Request.Method}.{Hint(http.Request, routes)}"));
    }

    private static string Hint(HttpRequest request, IEnumerable<AdminRoute> routes) =>
        RouteHints.Question(request.Method, request.Path.Value!, routes.Select(route => (route.Method, route.Path)))
        + " GET /openapi/v1.json lists the routes of /v1 and /v3, and GET /v3/clusters has the cluster's id";

    private async Task RunAsync(AdminRoute route, string kind, HttpContext http)
    {
        try
        {
            using AdminCall call = new(
                http, await AuthenticateAsync(route, http), guard.Options.MaxBodyBytes, budget, kind, logger)
            {
                IsLoggedIn = guard.IsLoggedInAsync,
                Parameters = route.Query,
            };
            await ServeAndTellAsync(route, call);
        }
        catch (BudgetException error)
        {
            await RejectAsync(http, AdminHttpException.Of(error, budget));
        }
        catch (AdminHttpException problem)
        {
            if (problem.Status == StatusCodes.Status401Unauthorized)
            {
                HttpChange.TellFailedLogin(http, route, events);
            }

            // A Basic challenge would open the browser's own dialog over the console's login form.
            bool isBrowser = http.Request.Headers.ContainsKey("Sec-Fetch-Mode");
            await RejectAsync(http, problem, guard.Options.HasUsers && UserLogins.IsPrivate(http) && !isBrowser);
        }
        catch (OperationCanceledException) when (http.RequestAborted.IsCancellationRequested)
        {
            if (!http.Response.HasStarted)
            {
                // The client has gone, but the request's line in the server log (ChangeLine) shows this status.
                http.Response.StatusCode = StatusCodes.Status499ClientClosedRequest;
            }
        }
        catch (BadHttpRequestException error) when (error.StatusCode == StatusCodes.Status408RequestTimeout)
        {
            await RejectAsync(http, new AdminHttpException(408, 40801, "Timed out reading the request body"));
        }
        catch (Exception error) when (error is IOException or BadHttpRequestException)
        {
            await RejectAsync(http, AdminHttpException.BadRequest("The request's body could not be read"));
        }
        catch (Exception error) when (error is not Protocol.Primitives.InvariantViolationException)
        {
            AdminLogMessages.Failed(logger, route.Method, http.Request.Path, error);
            await RejectAsync(http, new AdminHttpException(500, 50002, "Internal error. See the node's server log"));
        }
    }

    private async ValueTask<AdminCaller> AuthenticateAsync(AdminRoute route, HttpContext http)
    {
        guard.CheckOrigin(http, route.IsChange);
        AdminCaller caller = route.Role == AdminRole.None ? AdminCaller.Unknown : await guard.AuthenticateAsync(http);
        return caller.Role == AdminRole.None && route.Role != AdminRole.None
            ? throw guard.Unauthenticated(http)
            : caller;
    }

    private async Task ServeAndTellAsync(AdminRoute route, AdminCall call)
    {
        HttpChange? change = HttpChange.Enter(route, call, events);
        try
        {
            await ServeAsync(route, call);
            change?.End(null);
        }
        catch (AdminHttpException refusal)
        {
            change?.End(refusal);
            throw;
        }
    }

    private async Task ServeAsync(AdminRoute route, AdminCall call)
    {
        HttpContext http = call.Http;
        if (call.Caller.Role < route.Role)
        {
            throw new AdminHttpException(
                403, 40301, $"The role {route.Role} is required, but the token has {call.Caller.Role}");
        }

        CheckNode(http.Request);
        call.Admit();
        route.Right.Check(call);
        using IDisposable scope = call.Caller.Enter(call.Aborted);
        http.Response.Headers.CacheControl = "no-store";

        // Log each change. The registry logs its own, because only it knows which of its requests change something.
        if (route.IsChange && route.Role != AdminRole.None && route.Right != Right.OfRegistry && !call.IsDryRun)
        {
            call.LogAsChange();
        }

        if (route.Right != Right.OfRegistry)
        {
            await call.CheckUnreadAsync(route);
        }

        if (route.IsChange && route.Role != AdminRole.None && !call.IsDryRun)
        {
            await RejectCopyAsync(http.Request);
        }

        AdminResponse response = await (route.IsListing
            ? budget.ShortTurns.StartAsync(call.Budget.Key, () => PrintAsync(route, call), call.Aborted)
            : PrintAsync(route, call));
        if (response.Status == 0)
        {
            return;
        }

        http.Response.StatusCode = response.Status;
        http.Response.Headers.Location = response.Location;
        if (response.Output is { } output)
        {
            http.Response.ContentType ??= "application/json";
            http.Response.ContentLength = response.Head.Length + output.Length + response.Tail.Length;
            await http.SendAsync(response.Head);
            await http.SendAsync(output);
            await http.SendAsync(response.Tail);
        }
    }

    /// <summary>Runs a route and prints its response, so that only leased bytes wait for a slow reader.</summary>
    private async Task<AdminResponse> PrintAsync(AdminRoute route, AdminCall call)
    {
        AdminResponse response = await route.Handle(call);
        if (response.Body is not { } body)
        {
            return response;
        }

        // The response to a change is never rejected for its size, because the change has already been made.
        ResponseBuffer output = call.NewOutput(isExempt: route.IsChange);
        try
        {
            using Utf8JsonWriter json = new(output);
            JsonSerializer.Serialize(json, body, response.Type!);
            return response with { Body = null, Output = output };
        }
        finally
        {
            if (output.Length > HttpTransfers.PieceBytes)
            {
                budget.ShortTurns.Charge(call.Budget.Key, output.Length + (TurnMeter.PerSentByte * output.Length));
            }
        }
    }

    // The error is that of a change in doubt, because the result of the first request is not kept.
    private async Task RejectCopyAsync(HttpRequest request)
    {
        if (!request.Headers.TryGetValue(RequestIdHeader, out var text))
        {
            return;
        }

        if (!Guid.TryParse(text.ToString(), out Guid id))
        {
            throw AdminHttpException.BadRequest($"The header {RequestIdHeader} must be a UUID");
        }

        if (!await tryClaim(id))
        {
            throw AdminHttpException.Of(
                Protocol.ErrorCode.NetworkException,
                "The request was sent again after its response was lost, and the node has ignored the copy");
        }
    }

    // Rejects a call that another node has meant for a third one. A loopback or shared admin address can lead to the
    // wrong node, which would otherwise forward the call again without end.
    private void CheckNode(HttpRequest request)
    {
        if (request.Headers[NodeHeader] is [{ } meant] && meant != $"{nodeId}")
        {
            throw new AdminHttpException(502, 50201, $"The admin address of node {meant} leads to node {nodeId}. "
                + $"Call node {meant} directly, or give it its own address in {OwnConfigs.AdminAdvertised}");
        }
    }

    private static async Task RejectAsync(HttpContext http, AdminHttpException error, bool offersBasic = false)
    {
        if (http.Response.HasStarted)
        {
            http.Abort();
            return;
        }

        var warnings = http.Response.Headers.Warning; // an ignored field may be the cause of the error
        var cookies = http.Response.Headers.SetCookie; // a logout that has failed still deletes the cookie
        http.Response.Clear();
        http.Response.Headers.Warning = warnings;
        http.Response.Headers.SetCookie = cookies;
        if (error.Status == 401)
        {
            http.Response.Headers.WWWAuthenticate = offersBasic ? "Basic realm=\"kafka\", Bearer" : "Bearer";
        }

        (http.Response.StatusCode, http.Response.ContentType) = (error.Status, "application/json");
        http.Response.Headers.RetryAfter = error.Code == AdminHttpException.LimitCode ? "1" : null;

        // People read errors in curl's output, where the default encoder would escape the quotes around each name.
        http.Response.Headers.XContentTypeOptions = "nosniff";
        JsonWriterOptions readable = new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };
        using (Utf8JsonWriter json = new(http.Response.BodyWriter, readable))
        {
            JsonSerializer.Serialize(json, new ErrorBody(error.Code, error.Message), AdminJson.Default.ErrorBody);
        }

        await http.Response.BodyWriter.FlushAsync(http.RequestAborted);
        await (error.IsOverLimit ? http.ThrottleAsync() : Task.CompletedTask);
    }
}
