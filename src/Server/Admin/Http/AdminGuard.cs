using System.Net;
using System.Security.Cryptography;
using System.Text;
using KRaftSharp.Broker.Security.Authorization;
using KRaftSharp.Quorum.Configs;
using Microsoft.AspNetCore.Http;

namespace KRaftSharp.Server.Admin.Http;

/// <summary>Authenticates requests, and blocks cross-site request forgery and DNS rebinding.</summary>
internal sealed class AdminGuard(AdminOptions options, UserLogins logins, Authorizer authorizer, TimeProvider time)
{
    private const string Bearer = "Bearer ";

    // Containers of Docker Desktop and Podman reach their host by the last two names. They are safe, because no web
    // site can own a name in .internal.
    private static readonly string[] LocalNames = ["", "localhost", "host.docker.internal", "host.containers.internal"];

    private readonly KnownToken[] _tokens =
        [.. options.Tokens.Select(token => new KnownToken(Hash(token.Key), token.Value))];

    public AdminOptions Options => options;

    public PeerSignatures Signatures { get; } = new(options.Tokens, time);

    /// <summary>True for a request from a web page of another origin.</summary>
    /// <remarks>The header Origin must match Host. An https origin matches also on plain HTTP, because a proxy may have
    /// ended TLS. A proxy may also replace Host, so the browser's own verdict in Sec-Fetch-Site is accepted too. A page
    /// cannot set that header.</remarks>
    public static bool IsCrossOrigin(HttpRequest request) =>
        request.Headers.Origin.ToString() is { Length: > 0 } origin
        && request.Headers["Sec-Fetch-Site"] != "same-origin"
        && !origin.Equals($"{request.Scheme}://{request.Host}", StringComparison.OrdinalIgnoreCase)
        && !origin.Equals($"https://{request.Host}", StringComparison.OrdinalIgnoreCase);

    /// <summary>Finds out who sends a request. Of several credentials, the first in this order counts: a user's
    /// password, an admin certificate, an admin token, a user's certificate, and any other token. So a browser that
    /// always presents a user's certificate can still log in with an admin token.</summary>
    /// <exception cref="AdminHttpException">A password is wrong, or was sent in clear text.</exception>
    public async ValueTask<AdminCaller> AuthenticateAsync(HttpContext http)
    {
        if (!options.IsGuarded)
        {
            return authorizer.IsEnabled ? UserOf(http, AdminCaller.Anonymous, "open") : new(AdminRole.Admin, "open");
        }

        if (await logins.ByPasswordAsync(http) is { } user)
        {
            return UserOf(http, user, "password");
        }

        if (AdminTls.HasAdminCertificate(http))
        {
            return new AdminCaller(AdminRole.Admin, "certificate");
        }

        AdminCaller holder = ByToken(http);
        return holder.Role != AdminRole.Admin && UserLogins.CertificateOf(http)?.Principal is { } owner
            ? UserOf(http, owner, "certificate")
            : holder;
    }

    /// <summary>Exchanges an admin token for a session, so that a browser need not keep the token.</summary>
    /// <exception cref="AdminHttpException">The token is wrong.</exception>
    public AdminCaller LogIn(HttpContext http, string token)
    {
        AdminRole role = RoleOfToken(token.Trim());
        if (role == AdminRole.None)
        {
            throw new AdminHttpException(401, 40101,
                $"The token is wrong. Enter a secret from {OwnConfigs.AdminTokens}, without the role before it.");
        }

        logins.Sessions.Start(http, new SessionOwner(null, role), token.Trim());
        return new AdminCaller(role, "token");
    }

    /// <summary>True if the credentials of a running stream still belong to its caller.</summary>
    public async ValueTask<bool> IsLoggedInAsync(AdminCall call)
    {
        if (call.Caller.HasTokenSession)
        {
            return RoleOfSession(call.Http) != AdminRole.None;
        }

        try
        {
            return call.Caller.User is not { } user || (await AuthenticateAsync(call.Http)).User == user;
        }
        catch (AdminHttpException)
        {
            return false;
        }
    }

    /// <summary>Returns the error for a request that needs credentials, and has no valid ones.</summary>
    public AdminHttpException Unauthenticated(HttpContext http) => logins.Sessions.IsInDoubt(http)
        ? new(503, 50003, "This node has not loaded the logouts yet. Try again, or log in again")
        : new(401, 40101, options.HasUsers
            ? "Authentication is required: a user of the cluster (curl -u), a client certificate or an admin token"
            : "A valid token is required: Authorization: Bearer ...");

    public AdminCaller UserOf(HttpContext http, string principal, string method) =>
        new(http, principal, method, authorizer);

    /// <summary>Rejects browser requests that come from another site.</summary>
    /// <exception cref="AdminHttpException">The Host or Origin header names another site.</exception>
    public void CheckOrigin(HttpContext http, bool isChange)
    {
        string host = http.Request.Host.Host;
        // Browsers always send a host. Simple health probes may omit it.
        if (!options.IsGuarded && !LocalNames.Contains(host, StringComparer.OrdinalIgnoreCase)
            && !(IPAddress.TryParse(host.Trim('[', ']'), out IPAddress? address) && IPAddress.IsLoopback(address)))
        {
            // DNS rebinding: a foreign name that resolves to loopback would let its pages read this endpoint.
            throw new AdminHttpException(403, 40301, $"Host {host} is not allowed. Use localhost or configure tokens");
        }

        if (isChange && IsCrossOrigin(http.Request))
        {
            throw new AdminHttpException(403, 40301, "Cross-origin requests must not change state");
        }
    }

    private AdminCaller ByToken(HttpContext http)
    {
        string header = http.Request.Headers.Authorization.ToString();
        bool isBearer = header.StartsWith(Bearer, StringComparison.OrdinalIgnoreCase);
        AdminRole role = isBearer ? RoleOfToken(header[Bearer.Length..].Trim()) : Signatures.RoleOf(http);
        bool usesSession = !isBearer && role == AdminRole.None;
        role = usesSession ? RoleOfSession(http) : role;
        return role == AdminRole.None ? AdminCaller.Unknown : new(role, "token") { HasTokenSession = usesSession };
    }

    private AdminRole RoleOfSession(HttpContext http) => logins.Sessions.Find(http)?.Role ?? AdminRole.None;

    /// <summary>Compares with every token in constant time, to prevent timing attacks.</summary>
    private AdminRole RoleOfToken(string token)
    {
        byte[] hash = Hash(token);
        AdminRole role = AdminRole.None;
        foreach ((byte[] known, AdminRole its) in _tokens)
        {
            if (CryptographicOperations.FixedTimeEquals(hash, known))
            {
                role = its;
            }
        }

        return role;
    }

    private static byte[] Hash(string token) => SHA256.HashData(Encoding.UTF8.GetBytes(token));

    private sealed record KnownToken(byte[] Digest, AdminRole Role);
}
