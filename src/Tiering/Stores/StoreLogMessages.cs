using Microsoft.Extensions.Logging;

namespace KRaftSharp.Tiering.Stores;

/// <summary>Log messages about the store of tiered storage.</summary>
internal static partial class StoreLogMessages
{
    [LoggerMessage(4860, LogLevel.Information,
        "the store {Store} has passed its connection test: write, read, list and delete")]
    public static partial void Passed(ILogger logger, string store);

    [LoggerMessage(4861, LogLevel.Warning,
        "the store has failed its connection test; the node starts, because this store has passed before: {Cause}")]
    public static partial void Failed(ILogger logger, string cause);

    [LoggerMessage(4862, LogLevel.Warning,
        "the store was {Old} and is now {New}; remote records are unreadable unless their objects were moved too")]
    public static partial void Moved(ILogger logger, string old, string @new);
}
