using Microsoft.Extensions.Logging;

namespace KRaftSharp.Tiering.Reading;

/// <summary>Log messages of remote reads. Event ids 4870 to 4879 are never reused.</summary>
internal static partial class RemoteReadLogMessages
{
    [LoggerMessage(4870, LogLevel.Error, "{Reason}. Its records cannot be read until the object is restored")]
    public static partial void BadObject(ILogger logger, string reason);

    [LoggerMessage(4871, LogLevel.Error, "{Reason}. Reads of this segment are slower until the object is restored")]
    public static partial void BadIndex(ILogger logger, string reason);

    [LoggerMessage(4872, LogLevel.Warning, "{Reason}. Consumers wait at this offset")]
    public static partial void NotAvailable(ILogger logger, string reason);

    [LoggerMessage(4873, LogLevel.Error, "a read from tiered storage failed")]
    public static partial void Failed(ILogger logger, Exception error);
}
