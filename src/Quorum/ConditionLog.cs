using KRaftSharp.Log.Conditions;
using Microsoft.Extensions.Logging;

namespace KRaftSharp.Quorum;

/// <summary>Writes to the server log when a failure of a background task lasts, and when it ends: events 3200 and 3201.
/// The <see cref="ConditionBoard"/> tracks these failures; see docs/internals/conditions.md.</summary>
public static partial class ConditionLog
{
    public const string Category = "kraftsharp.health";

    public static ConditionBoard NewBoard(TimeProvider time, ILogger logger) => new(time, line =>
    {
        (string code, _, string subject, string cause, string remedy, _, int count, _) = line.Condition;
        if (line.HasEnded)
        {
            Ended(logger, code, subject);
        }
        else
        {
            LogLevel level = line.IsError ? LogLevel.Error : LogLevel.Warning;
            string others = count > 1 ? $", with {count - 1} more" : "";
            Lasts(logger, level, cause, remedy, code, others, line.Error);
        }
    });

    [LoggerMessage(EventId = 3200, Message = "{Cause} {Remedy} [{Code}{Others}]")]
    private static partial void Lasts(
        ILogger logger, LogLevel level, string cause, string remedy, string code, string others, Exception? error);

    [LoggerMessage(3201, LogLevel.Information, "{Code} has ended for {Subject}")]
    private static partial void Ended(ILogger logger, string code, string subject);
}
