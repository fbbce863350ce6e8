using Microsoft.Extensions.Logging;

namespace KRaftSharp.Tiering.Catalog;

/// <summary>Log messages of the catalog of remote segments. Event ids 4880 to 4899 are never reused.</summary>
internal static partial class CatalogLogMessages
{
    [LoggerMessage(4882, LogLevel.Information, "loaded the list of remote segments: {Count} segments")]
    public static partial void Loaded(ILogger logger, long count);

    [LoggerMessage(4883, LogLevel.Warning, "ignored {Path}: {Reason}. Reading __remote_log_metadata from its start")]
    public static partial void SnapshotIgnored(ILogger logger, string path, string reason);

    [LoggerMessage(4885, LogLevel.Warning,
        "__remote_log_metadata-{Partition} has deleted or unreadable records before offset {Offset}. This node may not "
        + "know all remote segments, and deletes no unknown objects")]
    public static partial void Gap(ILogger logger, int partition, long offset);

    [LoggerMessage(4886, LogLevel.Warning,
        "__remote_log_metadata-{Partition} has lost records. Recording its {Count} known segments again. Never delete "
        + "this topic or elect its leaders uncleanly")]
    public static partial void RecordsLost(ILogger logger, int partition, int count);
}
