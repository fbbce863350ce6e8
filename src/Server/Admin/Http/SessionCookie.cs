using System.Security.Cryptography;
using System.Text;
using Microsoft.AspNetCore.Http;

namespace KRaftSharp.Server.Admin.Http;

/// <summary>The cookie with the id of a session. Browsers send a cookie to every port of a host (RFC 6265, 8.5), so it
/// holds nothing but this id, which expires and is valid on one node.</summary>
internal sealed class SessionCookie(string clusterId, int nodeId)
{
    // Earlier consoles kept the admin token itself under this name.
    private const string Outdated = "kraftsharp-token";

    public static TimeSpan Lifetime { get; } = TimeSpan.FromHours(8);

    public static string NewId() => RandomNumberGenerator.GetHexString(64);

    public static void DeleteOutdated(HttpContext http)
    {
        if (http.Request.Cookies.ContainsKey(Outdated))
        {
            http.Response.Cookies.Delete(Outdated);
        }
    }

    public string? Read(HttpContext http) => http.Request.Cookies.Count > 0 ? http.Request.Cookies[NameOf(http)] : null;

    public void Write(HttpContext http, string id) => http.Response.Cookies.Append(NameOf(http), id, new CookieOptions
    {
        HttpOnly = true,
        SameSite = SameSiteMode.Strict,
        Secure = http.Request.IsHttps
            || http.Request.Headers.Origin.ToString().StartsWith("https:", StringComparison.Ordinal),
    });

    public void Delete(HttpContext http) => http.Response.Cookies.Delete(NameOf(http));

    // Consoles on one host must not replace each other's cookie. Two clusters can have the same ids, and a proxy can
    // replace Host, so the name depends on all three.
    private string NameOf(HttpContext http)
    {
        byte[] hash = SHA256.HashData(Encoding.UTF8.GetBytes($"{clusterId} {http.Request.Host}"));
        return $"kraftsharp-session-{nodeId}-{Convert.ToHexStringLower(hash, 0, 4)}";
    }
}
