using System.Net;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Extensions.Logging;

namespace KRaftSharp.Server.Admin.Http;

/// <summary>The line in the log output for one request that may change something. A request that fails or loses its
/// connection has one too, because a part of the change can be done.</summary>
internal sealed class ChangeLine(HttpContext http, AdminCaller caller, ILogger logger)
{
    private const int MaxQueryLength = 1000;

    private readonly IPAddress _sender = UserLogins.AddressOf(http);
    private bool _isWritten;

    /// <summary>Writes the line as soon as the status is known, which is when the response starts. A stream can last
    /// much longer than that. If the request gets no response, the line is written when it ends.</summary>
    public void WriteWithResponse()
    {
        http.Response.OnStarting(WriteOnce);
        http.Response.OnCompleted(WriteOnce);
    }

    private Task WriteOnce()
    {
        if (!_isWritten)
        {
            _isWritten = true;
            string target = Target();
            AdminLogMessages.Change(logger, http.Request.Method, target, _sender, caller, http.Response.StatusCode);
        }

        return Task.CompletedTask;
    }

    // The line includes the query, because that can decide what is changed, as permanent=true or the filter of a
    // deletion does. Escaping keeps a caller from putting a line break into the log.
    private string Target()
    {
        string raw = http.Features.GetRequiredFeature<IHttpRequestFeature>().RawTarget;
        IEnumerable<string> query = (http.Request.QueryString.Value ?? "").Take(MaxQueryLength)
            .Select(c => c is > ' ' and <= '~' ? $"{c}" : $"%{(int)c:X2}");
        return AdminPath.Normalize(raw) + string.Concat(query);
    }
}
