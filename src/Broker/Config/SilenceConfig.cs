using KRaftSharp.Quorum.Configs;

namespace KRaftSharp.Broker.Config;

/// <summary>Reads the timeout of the <c>SilenceDetector</c>. Setting one of Kafka's own timeouts turns the detector
/// off, because the operator has then chosen how long a failure may last.</summary>
internal static class SilenceConfig
{
    public const int MinTimeoutMs = 200;

    private static readonly string[] KafkaTimeouts =
        ["broker.session.timeout.ms", "controller.quorum.fetch.timeout.ms"];

    /// <summary>Returns the timeout, or null if the node relies on Kafka's timeouts alone.</summary>
    public static int? TimeoutMs(NodeConfig config) =>
        config.GetInt(OwnConfigs.SilenceTimeout) is > 0 and int timeoutMs && !KafkaTimeouts.Any(config.IsSet)
            ? Math.Max(timeoutMs, MinTimeoutMs)
            : null;

    public static string? Warning(NodeConfig config) => config.GetInt(OwnConfigs.SilenceTimeout) switch
    {
        0 => null,
        _ when config.IsSet(OwnConfigs.SilenceTimeout) && KafkaTimeouts.FirstOrDefault(config.IsSet) is { } key =>
            $"configuration {OwnConfigs.SilenceTimeout} has no effect: {key} is set and overrides it",
        < MinTimeoutMs => $"configuration {OwnConfigs.SilenceTimeout} is raised to its minimum of {MinTimeoutMs}",
        _ => null,
    };
}
