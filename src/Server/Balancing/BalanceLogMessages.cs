using Microsoft.Extensions.Logging;

namespace KRaftSharp.Server.Balancing;

/// <summary>Log messages of the balancer: events 4900 to 4919.</summary>
internal static partial class BalanceLogMessages
{
    [LoggerMessage(4900, LogLevel.Information,
        "balance plan ({Owner}): {Summary} ({Bytes} bytes, at most {Rate} per second and broker)")]
    public static partial void Planned(ILogger logger, string owner, string summary, long bytes, long rate);

    [LoggerMessage(4901, LogLevel.Information, "the balancer has ended its run after {Moves} finished move(s)")]
    public static partial void Ended(ILogger logger, int moves);

    [LoggerMessage(EventId = 4902, Message = "the balancer starts no move, because {Reason}")]
    public static partial void Rests(ILogger logger, LogLevel level, string reason);

    [LoggerMessage(4903, LogLevel.Warning, "balancer: {Finding}")]
    public static partial void Found(ILogger logger, string finding);
}
