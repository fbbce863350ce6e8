using System.Net;
using System.Text;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Hosting;

namespace KRaftSharp.Tests.Integration.Stores;

/// <summary>An HTTP server on loopback whose responses a test chooses.</summary>
/// <remarks>It uses Kestrel, because <see cref="HttpListener"/> under Wine can lose one of two requests that arrive
/// together.</remarks>
internal sealed class HttpMock : IDisposable
{
    private readonly Lock _lock = new();
    private readonly Func<HttpRequest, string, (int Status, string Body)?> _respond;
    private readonly WebApplication _server;

    /// <param name="respond">Gets a request and its body, and returns a status and a body; null to stay silent. It is
    /// called for one request at a time.</param>
    public HttpMock(Func<HttpRequest, string, (int Status, string Body)?> respond)
    {
        _respond = respond;
        WebApplicationBuilder builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrelCore().ConfigureKestrel(kestrel => kestrel.Listen(IPAddress.Loopback, 0));
        _server = builder.Build();
        _server.Run(ServeAsync);
        _server.Start();
        Url = _server.Urls.Single();
    }

    public string Url { get; }

    /// <summary>The headers of every response.</summary>
    public Dictionary<string, string> Headers { get; } = [];

    /// <summary>Returns the body of an error of S3.</summary>
    public static string Error(string code) => $"<Error><Code>{code}</Code><Message>Refused</Message></Error>";

    public void Dispose() => ((IDisposable)_server).Dispose();

    private async Task ServeAsync(HttpContext call)
    {
        using StreamReader reader = new(call.Request.Body);
        if (Respond(call.Request, await reader.ReadToEndAsync()) is not var (status, body))
        {
            await Task.Delay(Timeout.Infinite, call.RequestAborted);
            return;
        }

        (call.Response.StatusCode, call.Response.ContentLength) = (status, Encoding.UTF8.GetByteCount(body));
        foreach ((string name, string value) in Headers)
        {
            call.Response.Headers[name] = value;
        }

        // Kestrel refuses even an empty write after the status 204.
        if (body.Length > 0)
        {
            await call.Response.WriteAsync(body);
        }
    }

    private (int Status, string Body)? Respond(HttpRequest request, string body)
    {
        lock (_lock)
        {
            return _respond(request, body);
        }
    }
}
