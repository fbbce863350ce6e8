using System.Net;
using Microsoft.Extensions.Logging;

namespace KRaftSharp.Server.Admin.Http;

/// <summary>The lines that the admin endpoint writes to the server log.</summary>
internal static partial class AdminLogMessages
{
    [LoggerMessage(4080, LogLevel.Information, "admin HTTP on {Address}")]
    public static partial void Listening(ILogger logger, string address);

    [LoggerMessage(4081, LogLevel.Information, "admin HTTP: {Method} {Path} from {Sender} as {Caller}: {Status}")]
    public static partial void Change(
        ILogger logger, string method, string path, IPAddress? sender, AdminCaller caller, int status);

    [LoggerMessage(4082, LogLevel.Error, "admin HTTP: {Method} {Path} failed with an internal error")]
    public static partial void Failed(ILogger logger, string method, string path, Exception error);

    [LoggerMessage(4089, LogLevel.Information,
        "admin HTTP: Failed authentication with {Sender} (invalid username or password)")]
    public static partial void LoginFailed(ILogger logger, IPAddress sender);
}
