using System.Net;
using System.Net.Security;
using KRaftSharp.Broker.Node;
using KRaftSharp.Server.Admin.Budget;
using KRaftSharp.Server.Admin.Http;
using KRaftSharp.Server.Admin.Services;
using KRaftSharp.Server.SchemaRegistry;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;

namespace KRaftSharp.Server.Admin.RegistryHttp;

/// <summary>Applies the cluster's logins and ACLs to the requests on the registry's own listeners.</summary>
internal sealed class RegistryEndpoint(
    KafkaNode node, Lazy<AdminServices> services, AdminOptions admin, UserLogins logins, HttpBudget budget,
    ILogger logger)
{
    public HttpBudget Budget => budget;

    // The admin endpoint's own client certificates grant nothing here.
    public SslServerAuthenticationOptions TlsOptions(IDictionary<object, object?> connection) =>
        AdminTls.CreateServerOptions(connection, admin with { ClientCaFile = null }, logins);

    public async Task ServeAsync(HttpContext http)
    {
        AdminCaller? caller = null;
        try
        {
            CheckBrowser(http);
            string principal = logins.IsRequired
                ? await logins.AuthenticateAsync(http) ?? throw new AdminHttpException(401, 401, "Unauthorized")
                : AdminCaller.Anonymous;
            caller = new AdminCaller(http, principal, "", node.Authorizer);
            string kind = HttpMethods.IsGet(http.Request.Method) ? "GET of the registry" : "POST of the registry";
            using AdminCall call = new(http, caller, RegistryExchange.MaxBodyBytes, budget, kind, logger);
            call.Admit();
            await RegistryExchange.RunAsync(call, services.Value, 0);
        }
        catch (Exception) when (http.Response.HasStarted)
        {
            http.Abort();
        }
        catch (Exception rejection) when (rejection is AdminHttpException or BudgetException)
        {
            AdminHttpException error = AdminHttpException.Of(rejection, budget);
            http.Response.Headers.RetryAfter = error.Code == AdminHttpException.LimitCode ? "1" : null;
            bool needsLogin = error.Status == 401;
            http.Response.Headers.WWWAuthenticate = needsLogin ? "Basic realm=\"schema-registry\"" : null;
            string message = error.Status == 403 && caller is not null ? "Forbidden" : error.Message;
            await RegistryExchange.RejectAsync(http, error.Status, needsLogin ? "Unauthorized" : message);
            await (error.IsOverLimit ? http.ThrottleAsync() : Task.CompletedTask);
        }
        catch (OperationCanceledException) when (http.RequestAborted.IsCancellationRequested)
        {
            // The client has gone, but the request's line in the server log (ChangeLine) shows this status.
            http.Response.StatusCode = StatusCodes.Status499ClientClosedRequest;
        }
        catch (Exception error) when (error is not (IOException or OperationCanceledException))
        {
            RegistryLogMessages.Failed(logger, error);
            await RegistryExchange.RejectAsync(http, 500, "Internal error. See the node's server log");
        }
    }

    /// <summary>Keeps web pages of other sites away: cross-origin requests, and DNS rebinding to loopback.</summary>
    private static void CheckBrowser(HttpContext http)
    {
        HttpRequest request = http.Request;
        // Detect a browser by either header. A web page can replace User-Agent, but it cannot remove Origin from a
        // write.
        bool isBrowser = request.Headers.Origin.Count > 0
            || request.Headers.UserAgent.ToString().StartsWith("Mozilla/", StringComparison.Ordinal);
        bool isRebound = isBrowser && !request.IsHttps && IPAddress.IsLoopback(http.Connection.LocalIpAddress!)
            && request.Host.Host != "localhost" && !IPAddress.TryParse(request.Host.Host, out _);
        if (AdminGuard.IsCrossOrigin(request) || isRebound)
        {
            throw new AdminHttpException(403, 403, "Requests from web pages of other sites are not allowed");
        }
    }
}
