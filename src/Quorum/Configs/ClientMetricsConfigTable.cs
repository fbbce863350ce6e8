namespace KRaftSharp.Quorum.Configs;

/// <summary>The configs of client metrics subscriptions, from Kafka 4.4.</summary>
internal static class ClientMetricsConfigTable
{
    public static readonly ConfigKey[] Keys =
    [
        new("interval.ms", ConfigType.Int, "300000", null,
            "Interval at which clients push the metrics of this subscription."),
        new("match", ConfigType.List, "", new ConfigValidator.UniqueList(true, false),
            "Client filters as selector=pattern. An empty list matches all clients."),
        new("metrics", ConfigType.List, "", new ConfigValidator.UniqueList(true, false),
            "Prefixes of the metrics that clients push; none when empty, all for *."),
    ];
}
