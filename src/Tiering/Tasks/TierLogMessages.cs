using KRaftSharp.Log.Remote;
using KRaftSharp.Protocol.Topics;
using Microsoft.Extensions.Logging;

namespace KRaftSharp.Tiering.Tasks;

/// <summary>Log messages of copying and deleting remote segments. Event ids 4850 to 4859 are never reused.</summary>
internal static partial class TierLogMessages
{
    [LoggerMessage(4851, LogLevel.Debug, "copied {Segment} to the store")]
    public static partial void Copied(ILogger logger, RemoteSegment segment);

    [LoggerMessage(4852, LogLevel.Information, "{Partition}: deleted {Count} remote segments")]
    public static partial void Deleted(ILogger logger, RemotePartition partition, int count);

    [LoggerMessage(4853, LogLevel.Information,
        "{Partition}: continues at offset {Offset}; the offsets from {LogStart} up to there are in the store")]
    public static partial void StartedFromTier(ILogger logger, TopicPartition partition, long offset, long logStart);

    [LoggerMessage(4855, LogLevel.Information, "deleted {Count} objects of failed or replaced copies from the store")]
    public static partial void Swept(ILogger logger, int count);

    [LoggerMessage(4856, LogLevel.Warning,
        "the store has {Count} objects that __remote_log_metadata does not list, such as {Key}. They may be the only "
        + "copy of their records, so they stay. 'kraftsharp cluster health' says how to read or remove them")]
    public static partial void UnknownObjects(ILogger logger, int count, string key);

    [LoggerMessage(4858, LogLevel.Warning,
        "the store has objects of {Topic} that the metadata does not account for. Nothing proves a deletion, so they "
        + "stay. Run 'kraftsharp tier strays list URL'")]
    public static partial void KeepsStrays(ILogger logger, string topic);
}
