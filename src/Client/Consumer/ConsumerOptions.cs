using KRaftSharp.Client.Configuration;
using KRaftSharp.Client.Consumer.Assignors;
using KRaftSharp.Client.Consumer.Groups;
using KRaftSharp.Protocol.Primitives;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace KRaftSharp.Client.Consumer;

/// <summary>The options of a consumer. Each summary names Kafka's config key.</summary>
public sealed record ConsumerOptions : ClientOptions
{
    private static readonly IReadOnlyList<IPartitionAssignor> DefaultAssignors =
        [PartitionAssignors.Range, PartitionAssignors.CooperativeSticky];

    public ConsumerOptions()
    {
    }

    private ConsumerOptions(ClientOptions shared)
        : base(shared)
    {
    }

    /// <summary><c>group.id</c>: the group that shares partitions and stores offsets. Default: null, for no
    /// group.</summary>
    public string? GroupId { get; init; }

    /// <summary><c>group.instance.id</c>: the id of a static member, which keeps its partitions across a restart
    /// (KIP-345). Must be unique in the group. Default: null, for a dynamic member.</summary>
    public string? GroupInstanceId { get; init; }

    /// <summary><c>group.protocol</c>: the rebalance protocol. Default: classic.</summary>
    public GroupProtocol GroupProtocol { get; init; } = GroupProtocol.Classic;

    /// <summary><c>group.remote.assignor</c>: the server-side assignor (KIP-848). Default: the broker's
    /// choice.</summary>
    public string? GroupRemoteAssignor { get; init; }

    /// <summary><c>partition.assignment.strategy</c>: the assignors of a classic group, in order of preference.
    /// Rebalances are cooperative if all assignors are. Default: range, cooperative-sticky; in a worker only
    /// cooperative-sticky.</summary>
    public IReadOnlyList<IPartitionAssignor> Assignors
    {
        get => ConfiguredAssignors ?? DefaultAssignors;
        init => ConfiguredAssignors = AssignorNames.Resolve(value);
    }

    /// <summary>Null unless <see cref="Assignors"/> is set.</summary>
    internal IReadOnlyList<IPartitionAssignor>? ConfiguredAssignors { get; init; }

    /// <summary><c>session.timeout.ms</c>: the time without a heartbeat after which a classic group removes a member.
    /// Default: 45 s.</summary>
    public TimeSpan SessionTimeout { get; init; } = TimeSpan.FromSeconds(45);

    /// <summary><c>heartbeat.interval.ms</c> of a classic group. With KIP-848 the broker sets it. Default: 3
    /// s.</summary>
    public TimeSpan HeartbeatInterval { get; init; } = TimeSpan.FromSeconds(3);

    /// <summary><c>max.poll.interval.ms</c>: the time without a poll after which the member leaves its group. Also the
    /// rebalance timeout. Default: 5 minutes.</summary>
    public TimeSpan MaxPollInterval { get; init; } = TimeSpan.FromMinutes(5);

    /// <summary><c>enable.auto.commit</c>: commits returned records in later polls, before a revocation and on close.
    /// Has no effect without a group. Default: true.</summary>
    public bool EnableAutoCommit { get; init; } = true;

    /// <summary><c>auto.commit.interval.ms</c>: the time between automatic commits. Default: 5 s.</summary>
    public TimeSpan AutoCommitInterval { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary><c>auto.offset.reset</c>: the start position when there is no valid offset. Default: earliest.
    /// </summary>
    public OffsetReset OffsetReset { get; init; } = OffsetReset.Earliest;

    /// <summary>True if the reset policy also applies to a group that has read the topic before, as in Kafka's own
    /// consumer. The commands of the CLI that print records behave like that one.</summary>
    internal bool ResetsKnownGroups { get; init; }

    /// <summary>The non-negative duration for <see cref="OffsetReset.ByDuration"/>. As a config:
    /// <c>auto.offset.reset=by_duration:PnDTnHnMn.nS</c>.</summary>
    public TimeSpan? OffsetResetDuration { get; init; }

    /// <summary><c>isolation.level</c>: the visibility of transactional records. Default: read_committed.</summary>
    public IsolationLevel IsolationLevel { get; init; } = IsolationLevel.ReadCommitted;

    /// <summary><c>fetch.min.bytes</c>: the amount of data that a fetch waits for. Default: 1 byte.</summary>
    public int FetchMinBytes { get; init; } = 1;

    /// <summary><c>fetch.max.wait.ms</c>: the maximum time that a fetch waits for data. Default: 500 ms.</summary>
    public TimeSpan FetchMaxWait { get; init; } = TimeSpan.FromMilliseconds(500);

    /// <summary><c>fetch.max.bytes</c>: the size limit of a fetch response. Default: 50 MiB.</summary>
    public int FetchMaxBytes { get; init; } = 50 * 1024 * 1024;

    /// <summary><c>max.partition.fetch.bytes</c>: the size limit per partition and fetch. Default: 1 MiB, which grows
    /// up to 10 MiB over a long link.</summary>
    public int MaxPartitionFetchBytes
    {
        get => FixedPartitionFetchBytes ?? (1024 * 1024);
        init => FixedPartitionFetchBytes = value;
    }

    /// <summary>Null unless <see cref="MaxPartitionFetchBytes"/> is set.</summary>
    internal int? FixedPartitionFetchBytes { get; init; }

    /// <summary><c>max.poll.records</c>: the maximum number of records per poll. Batches stay whole if they fit.
    /// Default: 500.</summary>
    public int MaxPollRecords { get; init; } = 500;

    /// <summary>The limit for prefetched records across all brokers, like librdkafka's
    /// <c>queued.max.messages.kbytes</c>. A single larger batch is still fetched. Default: 64 MiB.</summary>
    public int PrefetchMaxBytes { get; init; } = 64 * 1024 * 1024;

    /// <summary><c>check.crcs</c>: verifies the checksum of each batch. Default: true.</summary>
    public bool CheckCrcs { get; init; } = true;

    /// <summary><c>client.rack</c>: the rack whose replicas are preferred for fetches (KIP-392) and assignments
    /// (KIP-881). Default: none.</summary>
    public string Rack { get; init; } = "";

    /// <summary><c>interceptor.classes</c>: observers of polls and commits, called in order. Default: none.</summary>
    public IReadOnlyList<IConsumerInterceptor> Interceptors { get; init; } = [];

    internal bool CommitsAutomatically => EnableAutoCommit && GroupId is not null;

    /// <summary>True if the properties had librdkafka's <c>enable.auto.offset.store=false</c>.</summary>
    internal bool ExpectsOffsetStore { get; init; }

    /// <summary>Creates default options with the cluster, login and timeouts of another client.</summary>
    internal static ConsumerOptions FromClient(ClientOptions shared) => new(shared);

    /// <summary>Creates options from Kafka's consumer properties, with Kafka's keys, units and errors. The
    /// defaults are Kafka's too, except for <c>isolation.level</c>.</summary>
    /// <remarks>Ignored and unknown keys are logged as warnings. Add interceptors and custom assignors in a <c>with</c>
    /// expression.</remarks>
    /// <exception cref="KafkaConfigException">A value is invalid, <c>bootstrap.servers</c> is missing, or two values
    /// conflict.</exception>
    public static ConsumerOptions FromProperties(
        IEnumerable<KeyValuePair<string, string>> properties, ILoggerFactory? loggers = null)
    {
        ConsumerOptions options = ConsumerProperties.Read(
            new PropertyReader(properties),
            new ConsumerOptions { Loggers = loggers ?? NullLoggerFactory.Instance });
        options.Validate();
        return options;
    }

    /// <summary>Returns a copy with these assignors, unless the application has set its own.</summary>
    internal ConsumerOptions WithDefaultAssignors(IReadOnlyList<IPartitionAssignor> assignors) =>
        this with { Assignors = ConfiguredAssignors ?? assignors };

    internal MembershipOptions ToMembership(Prng random) => new(this, random)
    {
        GroupId = GroupId ?? throw new InvalidOperationException("this operation requires a group.id"),
        InstanceId = GroupInstanceId,
        Rack = Rack,
        Assignors = Assignors,
        GroupRemoteAssignor = GroupRemoteAssignor,
        HeartbeatMs = (long)HeartbeatInterval.TotalMilliseconds,
        SessionTimeout = SessionTimeout,
        MaxPollInterval = MaxPollInterval,
    };

    /// <inheritdoc/>
    internal override void Validate()
    {
        base.Validate();
        RequireAtLeast("max.poll.records", MaxPollRecords, 1);
        RequireTime("max.poll.interval.ms", MaxPollInterval);
        RequireAtLeast("max.poll.interval.ms", (long)MaxPollInterval.TotalMilliseconds, 1);
        RequireTime("auto.commit.interval.ms", AutoCommitInterval);
        RequireAtLeast("fetch.min.bytes", FetchMinBytes, 0);
        RequireTime("fetch.max.wait.ms", FetchMaxWait);
        RequireAtLeast("fetch.max.bytes", FetchMaxBytes, 0);
        RequireAtLeast("max.partition.fetch.bytes", MaxPartitionFetchBytes, 0);
        RequireAtLeast("PrefetchMaxBytes", PrefetchMaxBytes, 1);
        if (GroupInstanceId is "")
        {
            throw new KafkaConfigException("group.instance.id", "", "String must be non-empty");
        }

        if (OffsetReset == OffsetReset.ByDuration && !(OffsetResetDuration >= TimeSpan.Zero))
        {
            throw new KafkaConfigException(
                "OffsetResetDuration", $"{OffsetResetDuration}",
                "OffsetReset.ByDuration requires a non-negative duration");
        }

        if (GroupId is not null && GroupProtocol == GroupProtocol.Classic)
        {
            RequireTime("session.timeout.ms", SessionTimeout);
            RequireTime("heartbeat.interval.ms", HeartbeatInterval);
            if (HeartbeatInterval >= SessionTimeout)
            {
                throw new KafkaConfigException(
                    "heartbeat.interval.ms must be less than session.timeout.ms" + DaysHint(HeartbeatInterval));
            }

            if (Assignors.Count == 0)
            {
                throw new KafkaConfigException(
                    "Configuration 'partition.assignment.strategy' must not be empty. Valid values include: "
                    + "any non-empty value");
            }
        }
    }
}
