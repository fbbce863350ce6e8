using KRaftSharp.Broker.Config;

namespace KRaftSharp.Broker.Groups.Core;

/// <summary>The broker configs of the group coordinator.</summary>
internal sealed record GroupCoordinatorOptions
{
    private const int MsPerMinute = 60_000;

    public int MinSessionTimeoutMs { get; init; } = 6_000;

    public int MaxSessionTimeoutMs { get; init; } = 1_800_000;

    public int InitialRebalanceDelayMs { get; init; } = 3_000;

    public int MaxSize { get; init; } = int.MaxValue;

    public int OffsetMetadataMaxBytes { get; init; } = 4_096;

    public long OffsetsRetentionMs { get; init; } = 7L * 24 * 60 * MsPerMinute;

    /// <summary>True if an offset also stays for as long as its topic can keep a record.</summary>
    public bool OffsetsOutliveRecords { get; init; }

    public long OffsetsRetentionCheckMs { get; init; } = 600_000;

    public bool HasAuthorizer { get; init; }

    public int ConsumerMaxSize { get; init; } = int.MaxValue;

    public int StreamsMaxSize { get; init; } = int.MaxValue;

    public IReadOnlyList<string> ConsumerAssignors { get; init; } = ["uniform", "range"];

    public MigrationPolicy Migration { get; init; } = MigrationPolicy.Bidirectional;

    /// <summary>The enabled rebalance protocols: classic, consumer, share, streams.</summary>
    public IReadOnlyList<string> Protocols { get; init; } = ["classic", "consumer", "streams"];

    public int ShareMaxSize { get; init; } = 200;

    /// <summary>The delay before an unfinished share state initialization is retried.</summary>
    public long ShareInitializeRetryMs { get; init; } = 30_000;

    public static GroupCoordinatorOptions From(NodeConfig config) => new()
    {
        MinSessionTimeoutMs = config.GetInt("group.min.session.timeout.ms"),
        MaxSessionTimeoutMs = config.GetInt("group.max.session.timeout.ms"),
        InitialRebalanceDelayMs = config.GetInt("group.initial.rebalance.delay.ms"),
        MaxSize = config.GetInt("group.max.size"),
        OffsetMetadataMaxBytes = config.GetInt("offset.metadata.max.bytes"),
        OffsetsRetentionMs = config.GetLong("offsets.retention.minutes") * MsPerMinute,
        OffsetsOutliveRecords = !config.IsSet("offsets.retention.minutes"),
        OffsetsRetentionCheckMs = config.GetLong("offsets.retention.check.interval.ms"),
        ConsumerMaxSize = config.GetInt("group.consumer.max.size"),
        StreamsMaxSize = config.GetInt("group.streams.max.size"),
        HasAuthorizer = AuthorizerOptions.From(config).IsEnabled,
        ConsumerAssignors = [.. config.GetList("group.consumer.assignors").Select(AssignorNames.Normalize)],
        Migration = Enum.Parse<MigrationPolicy>(
            config.GetString("group.consumer.migration.policy")!, ignoreCase: true),
        ShareMaxSize = config.GetInt("group.share.max.size"),
        ShareInitializeRetryMs = config.GetInt("group.share.initialize.retry.interval.ms"),
        Protocols = config.GetList("group.coordinator.rebalance.protocols"),
    };
}
