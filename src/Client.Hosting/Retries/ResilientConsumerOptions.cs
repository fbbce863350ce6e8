using System.Threading.RateLimiting;
using KRaftSharp.Client.Configuration;
using KRaftSharp.Client.Consumer;
using KRaftSharp.Client.Network;

namespace KRaftSharp.Client.Hosting;

/// <summary>The options of a <see cref="ResilientConsumerService{TKey, TValue}"/>.</summary>
public sealed class ResilientConsumerOptions
{
    private ConsumerOptions _consumer = null!;
    private readonly TimeSpan[]? _delays;

    /// <summary>The options of the service's consumer, with a group id. The service commits finished records at
    /// <see cref="ConsumerOptions.AutoCommitInterval"/>, even if automatic commits are disabled.</summary>
    public required ConsumerOptions Consumer { get => _consumer; init => _consumer = value; }

    /// <summary>The topics to consume.</summary>
    public required IReadOnlyList<string> Topics { get; init; }

    /// <summary>The delay before each retry, up to 24 days. A record with a key waits in its place, and retry N of any
    /// other record uses the topic <c>TOPIC.GROUP.retry-N</c>. Default: null, for 5 s, 1 minute and 10 minutes.
    /// </summary>
    public IEnumerable<TimeSpan>? RetryDelays { get => _delays; init => _delays = value?.ToArray(); }

    /// <summary>One topic for all dead letters. Default: null, for <c>TOPIC.GROUP.dlq</c>.</summary>
    public string? DeadLetterTopic { get; init; }

    /// <summary>The number of handlers that run in parallel. Above 1, only records with the same key and partition
    /// keep their order. Default: 1.</summary>
    public int MaxConcurrency { get; init; } = 1;

    /// <summary>The time after which the token of a call is cancelled, and the call counts as failed with a
    /// <see cref="TimeoutException"/>. Default: null, for no limit.</summary>
    public TimeSpan? HandlerTimeout { get; init; }

    /// <summary>A limiter from which each call takes one permit. The worker waits for the permit, and does not dispose
    /// the limiter. Default: null, for no limit.</summary>
    public RateLimiter? RateLimiter { get; init; }

    /// <summary>The most records in one call of an <see cref="IKafkaBatchHandler{TKey, TValue}"/>. Default: null, for
    /// 100.</summary>
    public int? MaxBatchSize { get; init; }

    /// <summary>The longest time that the first record of a batch waits for more. Default: null, for 100 ms.</summary>
    public TimeSpan? MaxBatchWait { get; init; }

    /// <summary>The number of unfinished records at which a partition is paused. Those that wait for the retry of
    /// their key do not count. Default: 1000.</summary>
    public int MaxPendingRecords { get; init; } = 1000;

    /// <summary>The memory for the unfinished records of all partitions. Further records stay in the broker, and the
    /// last one can exceed the limit. Default: 64 MiB.</summary>
    public long MaxPendingBytes { get; init; } = 64 * 1024 * 1024;

    /// <summary>The time that running handlers get at a rebalance or stop before they are cancelled. At a stop, it ends
    /// early enough for the host's <c>ShutdownTimeout</c>. Default: 10 s.</summary>
    public TimeSpan DrainTimeout { get; init; } = WorkerRules.DrainTimeout;

    /// <summary>The time that records wait in their place when their failures look like an outage. After it, a record
    /// with a transient error of a database counts as bad if others succeed, and any other in any case. Default: 30 s.
    /// </summary>
    public TimeSpan OutageGracePeriod { get; init; } = WorkerRules.OutageGracePeriod;

    // The property itself has no default, because .NET's configuration binder would append to it.
    internal IReadOnlyList<TimeSpan> Delays => _delays ?? WorkerRules.RetryDelays;

    internal IInbox? Inbox { get; private set; }

    /// <exception cref="KafkaConfigException">The options are invalid.</exception>
    internal KafkaConsumer CreateConsumer(out ServiceClock clock)
    {
        Validate();
        clock = new ServiceClock();

        // With an eager assignor, all instances would stop while a rebalance waits for one that has crashed.
        ConsumerOptions options = (Consumer with { EnableAutoCommit = false })
            .WithDefaultAssignors([new PerTopicAssignor(poolsSmallTopics: false)]);
        return KafkaConsumer.Create(options, SocketRuntime.Create(options) with { Time = clock });
    }

    /// <summary>Returns a copy that logs to the host.</summary>
    /// <exception cref="KafkaConfigException">The options are invalid.</exception>
    internal ResilientConsumerOptions ForHost(IServiceProvider provider, IInbox? inbox)
    {
        Validate();
        var copy = (ResilientConsumerOptions)MemberwiseClone();
        copy._consumer = HostLoggers.Logged(Consumer, provider);
        if (inbox is not null)
        {
            // A worker with an inbox must not read aborted records. In a transaction that an outbox's relay has
            // aborted, an event can follow one of the same key that Kafka has refused, and would be handled out of
            // order.
            copy._consumer = copy._consumer with { IsolationLevel = IsolationLevel.ReadCommitted };
            copy.Inbox = inbox;
        }

        return copy;
    }

    /// <summary>Returns the first rule that the options break, or null. The binder can leave required ones null.
    /// </summary>
    internal string? FindError() => this switch
    {
        { Consumer: null or { GroupId: null or "" } } => "Consumer.GroupId must be set",
        { Consumer: { OffsetReset: OffsetReset.ByDuration, OffsetResetDuration: not { Ticks: >= 0 } } } =>
            "OffsetReset.ByDuration needs an OffsetResetDuration of zero or more",
        { MaxBatchSize: < 1 } => "MaxBatchSize must be at least 1",
        { MaxBatchWait: { Ticks: < 0 } or { TotalHours: > 1 } } => "MaxBatchWait must be from zero to one hour",
        { MaxPendingRecords: < 1 } => "MaxPendingRecords must be at least 1",
        { MaxPendingBytes: < 1 } => "MaxPendingBytes must be at least 1",
        _ when Topics?.Contains(DeadLetterTopic) == true && DeadLetterTopic is not null =>
            "DeadLetterTopic must not be one of Topics: records would loop",
        _ => WorkerRules.FindError(Topics, MaxConcurrency, Delays.Append(DrainTimeout), OutageGracePeriod)
            ?? WorkerRules.FindError(HandlerTimeout),
    };

    private void Validate()
    {
        if (FindError() is { } error)
        {
            throw new KafkaConfigException(error);
        }
    }
}
