using System.Collections.Concurrent;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;

namespace KRaftSharp.Tests.Interop.WebConsole;

/// <summary>A load balancer on loopback that sends each HTTP request to the next node.</summary>
internal sealed class RoundRobin : IAsyncDisposable
{
    private readonly HttpClient _http = new(new SocketsHttpHandler { UseCookies = false, UseProxy = false });
    private readonly WebApplication _app;
    private readonly string[] _nodes;
    private int _requests;

    /// <param name="nodes">The host and port of each admin endpoint.</param>
    public RoundRobin(string[] nodes)
    {
        _nodes = nodes;
        WebApplicationBuilder builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        _app = builder.Build();
        _app.Run(ForwardAsync);
    }

    public string Origin => _app.Urls.Single();

    /// <summary>The nodes that have responded with 401.</summary>
    public ConcurrentBag<string> Unauthorized { get; } = [];

    public Task StartAsync() => _app.StartAsync();

    public async ValueTask DisposeAsync()
    {
        await _app.DisposeAsync();
        _http.Dispose();
    }

    private async Task ForwardAsync(HttpContext context)
    {
        string node = _nodes[Interlocked.Increment(ref _requests) % _nodes.Length];
        HttpRequest sent = context.Request;
        using HttpRequestMessage request = new(new(sent.Method), $"http://{node}{sent.Path}{sent.QueryString}");
        request.Content = sent.ContentLength > 0 ? new StreamContent(sent.Body) : null;
        foreach ((string name, var values) in sent.Headers)
        {
            if (!request.Headers.TryAddWithoutValidation(name, values.ToString()))
            {
                request.Content?.Headers.TryAddWithoutValidation(name, values.ToString());
            }
        }

        using HttpResponseMessage response =
            await _http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, context.RequestAborted);
        context.Response.StatusCode = (int)response.StatusCode;
        if (context.Response.StatusCode == StatusCodes.Status401Unauthorized)
        {
            Unauthorized.Add(node);
        }

        response.Headers.TransferEncodingChunked = null;
        foreach ((string name, IEnumerable<string> values) in response.Headers.Concat(response.Content.Headers))
        {
            context.Response.Headers[name] = values.ToArray();
        }

        await response.Content.CopyToAsync(context.Response.Body, context.RequestAborted);
    }
}
