using System.Text.Json;
using KRaftSharp.Quorum.Configs;
using KRaftSharp.Server.Admin.Json;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;

namespace KRaftSharp.Server.Admin.Http;

/// <summary>Authenticates and authorizes each request, runs its route, and writes the response.</summary>
internal sealed class AdminDispatcher(AdminGuard guard, int nodeId, ILogger logger)
{
    /// <summary>The header with the id of the node that another node's call is meant for.</summary>
    public const string NodeHeader = "KRaftSharp-Node";

    private readonly FairLimit _bodies = AdminCall.NewBodyLimit(guard.Options.MaxBodyBytes);

    /// <summary>Wraps a route for ASP.NET Core, so that authorization always applies to the matched route.</summary>
    public RequestDelegate For(AdminRoute route) => http => RunAsync(route, http);

    public static Task NotFoundAsync(HttpContext http) =>
        RejectAsync(http, AdminHttpException.NotFound($"No route matches {http.Request.Method} {http.Request.Path}"));

    /// <summary>Responds with 405 when the path exists but does not support the method.</summary>
    public static Task NotAllowedAsync(HttpContext http, string allowed)
    {
        http.Response.OnStarting(() =>
        {
            http.Response.Headers.Allow = allowed;
            return Task.CompletedTask;
        });
        return RejectAsync(http, new AdminHttpException(
            405, 405, $"{http.Request.Path} supports {allowed}, not {http.Request.Method}"));
    }

    private async Task RunAsync(AdminRoute route, HttpContext http)
    {
        try
        {
            guard.CheckOrigin(http, route.IsChange);
            AdminCaller caller =
                route.Role == AdminRole.None ? AdminCaller.Unknown : await guard.AuthenticateAsync(http);
            if (caller.Role < route.Role)
            {
                throw caller.Role == AdminRole.None
                    ? new AdminHttpException(401, 40101, guard.Options.HasUsers
                        ? "A login is required: a user of the cluster (curl -u), a client certificate or an admin token"
                        : "A valid token is required: Authorization: Bearer ...")
                    : new AdminHttpException(
                        403, 40301, $"The role {route.Role} is required, but the token has {caller.Role}");
            }

            CheckNode(http.Request);
            AdminCall call = new(http, caller, guard.Options.MaxBodyBytes, _bodies, logger)
            {
                IsLoggedIn = guard.IsLoggedInAsync,
            };
            route.Right.Check(call);
            using IDisposable scope = caller.Enter();
            http.Response.Headers.CacheControl = "no-store";
            // Only the registry knows which of its requests are changes.
            if (route.IsChange && route.Role != AdminRole.None && route.Right != Right.OfRegistry && !call.IsDryRun)
            {
                call.LogAsChange();
            }

            await WriteAsync(http, await route.Handle(call));
        }
        catch (AdminHttpException problem)
        {
            // A Basic challenge would open the browser's own dialog over the console's login form.
            bool isBrowser = http.Request.Headers.ContainsKey("Sec-Fetch-Mode");
            await RejectAsync(http, problem, guard.Options.HasUsers && UserLogins.IsPrivate(http) && !isBrowser);
        }
        catch (OperationCanceledException) when (http.RequestAborted.IsCancellationRequested)
        {
            if (!http.Response.HasStarted)
            {
                http.Response.StatusCode = StatusCodes.Status499ClientClosedRequest; // for the line of a change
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
            await RejectAsync(http, new AdminHttpException(500, 50002, "Internal error. See the node's log output"));
        }
    }

    // A loopback or shared address can lead to the wrong node, which would forward the call again without end.
    private void CheckNode(HttpRequest request)
    {
        if (request.Headers[NodeHeader] is [{ } meant] && meant != $"{nodeId}")
        {
            throw new AdminHttpException(502, 50201, $"The admin address of node {meant} leads to node {nodeId}. "
                + $"Call node {meant} directly, or give it its own address in {OwnConfigs.AdminAdvertised}");
        }
    }

    private static async Task WriteAsync(HttpContext http, AdminResponse response)
    {
        if (response.Status == 0)
        {
            return;
        }

        http.Response.StatusCode = response.Status;
        if (response.Location is { } location)
        {
            http.Response.Headers.Location = location;
        }

        if (response.Body is { } body)
        {
            http.Response.ContentType = "application/json";
            await JsonSerializer.SerializeAsync(http.Response.Body, body, response.Type!, http.RequestAborted);
        }
    }

    private static async Task RejectAsync(HttpContext http, AdminHttpException error, bool offersBasic = false)
    {
        if (http.Response.HasStarted)
        {
            http.Abort();
            return;
        }

        http.Response.Clear();
        if (error.Status == 401)
        {
            http.Response.Headers.WWWAuthenticate = offersBasic ? "Basic realm=\"kafka\", Bearer" : "Bearer";
        }

        await WriteAsync(http, AdminResponse.Of(
            error.Status, new ErrorBody(error.Code, error.Message), AdminJson.Default.ErrorBody));
    }
}
