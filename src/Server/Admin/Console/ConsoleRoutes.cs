using System.Security.Cryptography;
using KRaftSharp.Server.Admin.Http;
using Microsoft.AspNetCore.Http;

namespace KRaftSharp.Server.Admin.Console;

/// <summary>Serves the console's files, which are embedded in the binary.</summary>
internal sealed class ConsoleRoutes
{
    private const string Policy =
        "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self' data:; connect-src 'self'; "
        + "base-uri 'none'; form-action 'none'; frame-ancestors 'none'";

    /// <summary>Routes for the static files. They need no role; the data that the page loads does.</summary>
    public static IEnumerable<AdminRoute> Routes => typeof(ConsoleRoutes).Assembly.GetManifestResourceNames()
        .Where(name => name.StartsWith("console/", StringComparison.Ordinal)).Select(RouteOf);

    private static AdminRoute RouteOf(string resource)
    {
        // A build on Windows puts backslashes into the names.
        string path = resource == "console/index.html" ? "/" : "/" + resource.Replace('\\', '/');
        string type = Path.GetExtension(resource) switch
        {
            ".html" => "text/html; charset=utf-8",
            ".css" => "text/css; charset=utf-8",
            ".js" => "text/javascript; charset=utf-8",
            ".svg" => "image/svg+xml",
            _ => "application/octet-stream",
        };
        Lazy<(byte[] Content, string Tag)> file = new(() => Read(resource));
        return new AdminRoute("GET", path, Right.Open, "A file of the console.", call =>
            WriteAsync(call.Http, file.Value.Content, file.Value.Tag, type))
        { Media = type };
    }

    private static async ValueTask<AdminResponse> WriteAsync(HttpContext http, byte[] content, string tag, string type)
    {
        http.Response.Headers.ContentSecurityPolicy = Policy;
        http.Response.Headers.XContentTypeOptions = "nosniff";
        http.Response.Headers["Referrer-Policy"] = "no-referrer";
        http.Response.Headers.CacheControl = "no-cache";
        http.Response.Headers.ETag = tag;
        if (http.Request.Headers.IfNoneMatch == tag)
        {
            http.Response.StatusCode = 304;
            return AdminResponse.Written;
        }

        http.Response.ContentType = type;
        http.Response.ContentLength = content.Length;
        await http.Response.Body.WriteAsync(content, http.RequestAborted);
        return AdminResponse.Written;
    }

    private static (byte[] Content, string Tag) Read(string resource)
    {
        using Stream stream = typeof(ConsoleRoutes).Assembly.GetManifestResourceStream(resource)!;
        byte[] content = new byte[stream.Length];
        stream.ReadExactly(content);
        return (content, $"\"{Convert.ToHexStringLower(SHA256.HashData(content))[..16]}\"");
    }
}
