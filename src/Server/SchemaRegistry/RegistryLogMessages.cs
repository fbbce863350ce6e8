using Microsoft.Extensions.Logging;

namespace KRaftSharp.Server.SchemaRegistry;

/// <summary>The lines that the schema registry writes to the server log.</summary>
internal static partial class RegistryLogMessages
{
    [LoggerMessage(4810, LogLevel.Information, "schema registry on {Address}")]
    public static partial void Listening(ILogger logger, string address);

    [LoggerMessage(4811, LogLevel.Warning,
        "no schema registry on {Address}: {Reason}. Set schema.registry.listeners to use another address")]
    public static partial void NotListening(ILogger logger, string address, string reason);

    [LoggerMessage(4812, LogLevel.Warning, "schema registry: skipped offset {Offset} of _schemas: {Reason}")]
    public static partial void Skipped(ILogger logger, long offset, string reason);

    [LoggerMessage(4813, LogLevel.Error, "schema registry: a request failed")]
    public static partial void Failed(ILogger logger, Exception error);

    [LoggerMessage(4814, LogLevel.Warning,
        "schema registry: dropped the rule set of a request, so serializers will not run its rules. Set "
        + "schema.registry.rule.sets.enable=true to keep rule sets. This is logged once")]
    public static partial void RuleSetDropped(ILogger logger);
}
