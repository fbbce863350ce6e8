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

    /// <summary>Writes the line when the status is known: at the start of the response, which for a stream is long
    /// before its end, or at the end of a request without one.</summary>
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

    // The query can be the change: permanent=true, or the filter of a deletion. Escaping keeps the line one line.
    private string Target()
    {
        string raw = http.Features.GetRequiredFeature<IHttpRequestFeature>().RawTarget;
        IEnumerable<string> query = (http.Request.QueryString.Value ?? "").Take(MaxQueryLength)
            .Select(c => c is > ' ' and <= '~' ? $"{c}" : $"%{(int)c:X2}");
        return AdminPath.Normalize(raw) + string.Concat(query);
    }
}
