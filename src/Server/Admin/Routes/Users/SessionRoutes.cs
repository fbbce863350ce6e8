using System.Net;
using System.Reflection;
using KRaftSharp.Broker.Security.Authorization;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Scheduling;
using KRaftSharp.Quorum.Acls;
using KRaftSharp.Quorum.Configs;
using KRaftSharp.Server.Admin.Http;
using KRaftSharp.Server.Admin.Json;
using KRaftSharp.Server.Admin.Peers;
using KRaftSharp.Server.Admin.Services;
using KRaftSharp.Server.Admin.V3;

namespace KRaftSharp.Server.Admin.Routes.Users;

/// <summary>Routes that log in and out, and show the rights of a principal.</summary>
internal sealed class SessionRoutes(AdminServices services)
{
    private const string Path = "/v1/session";
    private const int MaxLoginBytes = 8 * 1024;

    private static readonly string Version = typeof(SessionRoutes).Assembly
        .GetCustomAttribute<AssemblyInformationalVersionAttribute>()!.InformationalVersion.Split('+')[0];

    private ClusterLogout Logout => new(services.Node, services.Time);

    public IEnumerable<AdminRoute> Routes =>
    [
        new("GET", Path, Right.Open, "The caller, its cluster permissions, and the ways to authenticate.", ShowAsync)
        { Response = SecurityJson.Default.SessionData },
        new("POST", Path, Right.Open, "Exchanges a user's password or an admin token for a session cookie.", LogInAsync)
        { Body = SecurityJson.Default.LoginBody, Response = SecurityJson.Default.SessionData },
        new("DELETE", Path, Right.Open, "Ends the session on all nodes.", LogOutAsync) { Success = 204 },
        new("GET", "/v1/acls/check", Right.DescribeCluster, "The authorizer's decision for one operation.", Check)
        {
            Response = SecurityJson.Default.AclCheckData,
            Query =
            [
                new("principal", "string", "The principal, such as User:alice (default: the caller)."),
                new("operation", "string", "READ, WRITE and so on (default: DESCRIBE)."),
                new("resource_type", "string", "TOPIC, GROUP and so on (default: CLUSTER)."),
                new("resource_name", "string", "The name of the resource. Not needed for the cluster."),
                new("host", "string", "The client's IP address (default: the caller's)."),
            ],
        },
    ];

    private async ValueTask<AdminResponse> ShowAsync(AdminCall call)
    {
        SessionCookie.DeleteOutdated(call.Http);
        return Describe(call, await services.Guard.AuthenticateAsync(call.Http));
    }

    private async ValueTask<AdminResponse> LogInAsync(AdminCall call)
    {
        LoginBody body = await call.ParseAsync(
            await call.ReadBytesAsync(MaxLoginBytes), SecurityJson.Default.LoginBody, call.Budget.Memory);
        AdminCaller caller = body switch
        {
            { Username: { } user, Password: { } password, Token: null } => services.Guard.UserOf(
                call.Http, await services.Logins.LogInAsync(call.Http, user, password), "password"),
            { Username: null, Password: null, Token: { } token } => services.Guard.LogIn(call.Http, token),
            _ => throw AdminHttpException.BadRequest("Send either username and password, or token"),
        };

        // The new session replaces those of the request. A login must work without a controller, so it does not wait.
        Task.WhenAll(services.Logins.Sessions.LogoutsOf(call.Http).Select(Logout.StoreAsync))
            .OwnedBy(services.Node.Environment.OnFatalError);
        return Describe(call, caller);
    }

    private async ValueTask<AdminResponse> LogOutAsync(AdminCall call)
    {
        LogoutData[] sessions = services.Logins.Sessions.LogoutsOf(call.Http);
        services.Logins.Sessions.End(call.Http);
        string?[] failures = await Task.WhenAll(sessions.Select(Logout.StoreAsync));
        return failures.OfType<string>().FirstOrDefault() is { } cause
            ? throw AdminHttpException.Outage(
                $"The session has ended only in this browser and on this node, because {cause}. To end a copy of its "
                + "cookie everywhere, change the password or token")
            : AdminResponse.NoContent;
    }

    private AdminResponse Describe(AdminCall call, AdminCaller caller) => AdminResponse.Ok(
        new SessionData(
            caller.User?.Principal, caller.User is null ? caller.Role.ToString().ToLowerInvariant() : "user",
            caller.Method, services.Guard.Options.IsGuarded,
            services.Logins.Security.AcceptsPasswords(UserLogins.CertificateOf(call.Http))
                && UserLogins.IsPrivate(call.Http),
            services.Guard.Options.Tokens.Count > 0, services.Node.Authorizer.IsEnabled,
            caller.OperationsOn(AclResourceType.Cluster, AdminCaller.ClusterName),
            caller.Role == AdminRole.None ? null : services.ClusterId, services.Node.Config.NodeId,
            caller.Role == AdminRole.None ? null : services.Node.Config.GetString(OwnConfigs.ClusterName),
            caller.Role == AdminRole.None ? null : Version,
            caller.Role != AdminRole.None && services.Node.Config.GetBool(TieringKeys.Enable),
            caller.OperationsOnAnyTopic()),
        SecurityJson.Default.SessionData);

    private ValueTask<AdminResponse> Check(AdminCall call)
    {
        var operation = AclNames.Parse<AclOperation>("operation", call.Query("operation") ?? "DESCRIBE");
        var type = AclNames.Parse<AclResourceType>("resource_type", call.Query("resource_type") ?? "CLUSTER");
        string? name = type == AclResourceType.Cluster ? AdminCaller.ClusterName : call.Query("resource_name");
        string principal = call.Query("principal") ?? call.Caller.User?.Principal ?? AdminCaller.Anonymous;
        if (operation < AclOperation.Read || type < AclResourceType.Topic || name is null || !principal.Contains(':')
            || !IPAddress.TryParse(call.Query("host") ?? $"{UserLogins.AddressOf(call.Http)}", out IPAddress? host))
        {
            throw AdminHttpException.BadRequest(
                "Name one operation, one resource_type with its resource_name, a principal such as User:alice, and an "
                + "IP address as the host");
        }

        Permissions permissions = services.Node.Authorizer.For(new Caller(principal, host), "GET /v1/acls/check");
        return new(AdminResponse.Ok(
            new AclCheckData(permissions.Silent.Allows(operation, type, name)), SecurityJson.Default.AclCheckData));
    }
}
