using System.Net;
using System.Text;

namespace KRaftSharp.Tests.Integration.Stores;

/// <summary>An HTTP server on loopback whose responses a test chooses.</summary>
internal sealed class HttpMock : IDisposable
{
    private readonly HttpListener _listener = new();

    /// <param name="respond">Gets a request and its body, and returns a status and a body; null to stay silent.</param>
    public HttpMock(Func<HttpListenerRequest, string, (int Status, string Body)?> respond)
    {
        _listener.Prefixes.Add(Url + "/");
        _listener.Start();
        _ = Task.Run(() => ServeAsync(respond));
    }

    public string Url { get; } = $"http://127.0.0.1:{TestServer.FreePort()}";

    /// <summary>The headers of every response.</summary>
    public WebHeaderCollection Headers { get; } = [];

    /// <summary>Returns the body of an error of S3.</summary>
    public static string Error(string code) => $"<Error><Code>{code}</Code><Message>Refused</Message></Error>";

    public void Dispose() => _listener.Close();

    private async Task ServeAsync(Func<HttpListenerRequest, string, (int Status, string Body)?> respond)
    {
        while (_listener.IsListening)
        {
            HttpListenerContext call = await _listener.GetContextAsync();
            using StreamReader reader = new(call.Request.InputStream);
            if (respond(call.Request, await reader.ReadToEndAsync()) is var (status, body))
            {
                call.Response.StatusCode = status;
                call.Response.Headers.Add(Headers);
                call.Response.Close(Encoding.UTF8.GetBytes(body), willBlock: true);
            }
        }
    }
}
