using System.Security.Cryptography;
using System.Text;
using Microsoft.AspNetCore.Http;

namespace KRaftSharp.Server.Admin.Http;

/// <summary>The cookie of a console session. Browsers send a cookie to every port of a host (RFC 6265, 8.5), so a
/// request can have those of other nodes and other clusters too.</summary>
internal sealed class SessionCookie(string clusterId)
{
    private const string Prefix = "kraftsharp-session-";
    private const int MaxTried = 16;

    // Earlier consoles kept the admin token itself under this name.
    private const string Outdated = "kraftsharp-token";

    public static void DeleteOutdated(HttpContext http)
    {
        if (http.Request.Cookies.ContainsKey(Outdated))
        {
            http.Response.Cookies.Delete(Outdated);
        }
    }

    /// <summary>Returns the names and values of a request's session cookies, that of this address first.</summary>
    public IEnumerable<KeyValuePair<string, string>> Read(HttpContext http)
    {
        string? own = http.Request.Cookies.Count > 0 ? NameOf(http) : null;
        return http.Request.Cookies.Where(static one => one.Key.StartsWith(Prefix, StringComparison.Ordinal))
            .OrderBy(one => one.Key != own).Take(MaxTried);
    }

    public void Write(HttpContext http, string value) => http.Response.Cookies.Append(NameOf(http), value, new()
    {
        HttpOnly = true,
        SameSite = SameSiteMode.Strict,
        Secure = http.Request.IsHttps
            || http.Request.Headers.Origin.ToString().StartsWith("https:", StringComparison.Ordinal),
    });

    // Consoles on one host must not replace each other's cookie. Two clusters can have the same id, and a proxy can
    // replace Host, so the name depends on both.
    public string NameOf(HttpContext http)
    {
        byte[] hash = SHA256.HashData(Encoding.UTF8.GetBytes($"{clusterId} {http.Request.Host}"));
        return Prefix + Convert.ToHexStringLower(hash, 0, 4);
    }
}
