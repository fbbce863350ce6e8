using KRaftSharp.Client.Configuration;
using KRaftSharp.Protocol.Compression;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace KRaftSharp.Client.Producer;

/// <summary>The options of a producer. Each summary names Kafka's config key.</summary>
public sealed record ProducerOptions : ClientOptions
{
    public ProducerOptions()
    {
    }

    private ProducerOptions(ClientOptions shared)
        : base(shared)
    {
        if (DeliveryTimeout < RequestTimeout + Linger)
        {
            DeliveryTimeout = RequestTimeout + Linger;
        }
    }

    /// <summary><c>acks</c>: the replicas that must acknowledge a batch. Default: all.</summary>
    public Acks Acks { get; init; } = Acks.All;

    /// <summary>
    /// <c>enable.idempotence</c>: prevents duplicates and reordering on retries. Requires <see cref="Acks.All"/>,
    /// retries and at most five requests in flight. Default: null, which enables it if the first two conditions hold.
    /// </summary>
    public bool? EnableIdempotence { get; init; }

    /// <summary><c>batch.size</c>: the target size of a batch, in uncompressed bytes. Default: 16 KiB.</summary>
    public int BatchSize { get; init; } = 16 * 1024;

    /// <summary><c>linger.ms</c>: the time that a partial batch waits for more records. Default: 5 ms.</summary>
    /// <remarks>It ends early in a loop that sends one record, or a fixed number, and awaits them all.</remarks>
    public TimeSpan Linger { get; init; } = TimeSpan.FromMilliseconds(5);

    /// <summary><c>buffer.memory</c>: the limit for pending batches, in bytes. Sends wait when it is reached. Default:
    /// 32 MiB.</summary>
    /// <remarks>Each waiting send holds a copy of its record outside this limit. Await each
    /// <see cref="KafkaProducer.PostAsync"/> to bound the memory.</remarks>
    public long BufferMemory { get; init; } = 32 * 1024 * 1024;

    /// <summary><c>max.block.ms</c>: the timeout for metadata, memory and transaction calls. Default: 60 s.</summary>
    public TimeSpan MaxBlock
    {
        get => ConfiguredMaxBlock ?? TimeSpan.FromSeconds(60);
        init => ConfiguredMaxBlock = value;
    }

    internal TimeSpan? ConfiguredMaxBlock { get; init; }

    /// <summary><c>max.request.size</c>: the size limit of a request and a record, in bytes. Default: 1 MiB.</summary>
    public int MaxRequestSize { get; init; } = 1024 * 1024;

    /// <summary>The limit of one record if it is not <see cref="MaxRequestSize"/>. The CLI sets it to let the topic's
    /// limit decide. A record that is larger than a request may be is sent alone.</summary>
    internal int? MaxRecordSize { get; init; }

    /// <summary><c>max.in.flight.requests.per.connection</c>: the limit per broker. Default: 5.</summary>
    public int MaxInFlight { get; init; } = 5;

    /// <summary><c>retries</c>: the maximum retries per batch. Default: unlimited, until the delivery
    /// timeout.</summary>
    public int Retries { get; init; } = int.MaxValue;

    /// <summary><c>delivery.timeout.ms</c>: the time from the creation of a batch until it fails, including retries.
    /// Default: 2 minutes.</summary>
    public TimeSpan DeliveryTimeout { get; init; } = TimeSpan.FromMinutes(2);

    /// <summary><c>compression.type</c>: the codec for batches. Default: none.</summary>
    public CompressionCodec Compression { get; init; } = CompressionCodec.None;

    /// <summary><c>compression.*.level</c>. Default: null, for the codec's own default.</summary>
    public int? CompressionLevel { get; init; }

    /// <summary><c>transactional.id</c>: identifies the producer across restarts. A newer producer with the same id
    /// fences the older one. Default: null, for no transactions.</summary>
    public string? TransactionalId { get; init; }

    /// <summary><c>transaction.timeout.ms</c>: the time after which the coordinator aborts an open transaction.
    /// Default: 60 s.</summary>
    public TimeSpan TransactionTimeout { get; init; } = TimeSpan.FromSeconds(60);

    /// <summary><c>partitioner.class</c>: a custom partitioner. Default: null, which hashes the key and uses a sticky
    /// partition for records without one.</summary>
    public IPartitioner? Partitioner { get; init; }

    /// <summary><c>partitioner.ignore.keys</c>: partitions all records as if they had no key. Default: false.</summary>
    public bool IgnoreKeys { get; init; }

    /// <summary><c>interceptor.classes</c>: the interceptors, called in order. Default: none.</summary>
    public IReadOnlyList<IProducerInterceptor> Interceptors { get; init; } = [];

    /// <summary>The <c>partitioner.class</c> of the properties, if this client lacks that class.</summary>
    internal string? MissingPartitionerClass { get; init; }

    /// <summary>True when batches carry a producer id and a sequence.</summary>
    internal bool IsIdempotent =>
        TransactionalId is not null || (EnableIdempotence ?? IsIdempotentByDefault);

    // As in Kafka, too many requests in flight cause an error and do not disable idempotence.
    private bool IsIdempotentByDefault => Acks == Acks.All && Retries > 0;

    // Brokers remember the last five batches of a producer and partition.
    private const int MaxIdempotentInFlight = 5;

    /// <summary>Creates options from Kafka's producer properties, with Kafka's keys, units, defaults and
    /// errors.</summary>
    /// <remarks>Ignored and unknown keys are logged as warnings. Add interceptors and a partitioner in a <c>with</c>
    /// expression.</remarks>
    /// <exception cref="KafkaConfigException">A value is invalid, <c>bootstrap.servers</c> is missing, or two values
    /// conflict.</exception>
    public static ProducerOptions FromProperties(
        IEnumerable<KeyValuePair<string, string>> properties, ILoggerFactory? loggers = null)
    {
        ProducerOptions options = ProducerProperties.Read(
            new PropertyReader(properties),
            new ProducerOptions { Loggers = loggers ?? NullLoggerFactory.Instance });
        options.Validate();
        return options;
    }

    /// <summary>Creates default options with the cluster, login and timeouts of another client.</summary>
    internal static ProducerOptions FromClient(ClientOptions shared) => new(shared);

    internal override TimeSpan CallTimeout => MaxBlock;

    internal override bool HasConfiguredCallTimeout => ConfiguredMaxBlock is not null;

    /// <inheritdoc/>
    internal override void Validate()
    {
        base.Validate();
        RequireAtLeast("batch.size", BatchSize, 0);
        RequireAtLeast("buffer.memory", BufferMemory, 0);
        RequireAtLeast("max.request.size", MaxRequestSize, 0);
        RequireAtLeast("max.in.flight.requests.per.connection", MaxInFlight, 1);
        RequireAtLeast("retries", Retries, 0);
        RequireTime("linger.ms", Linger);
        RequireTime("max.block.ms", MaxBlock);
        RequireTime("delivery.timeout.ms", DeliveryTimeout);
        Require(BufferMemory >= BatchSize, "buffer.memory must hold at least one batch (batch.size)");
        Require(DeliveryTimeout >= RequestTimeout + Linger,
            "delivery.timeout.ms must be at least the sum of linger.ms and request.timeout.ms"
            + DaysHint(Linger > RequestTimeout ? Linger : RequestTimeout));
        if (TransactionalId is not null)
        {
            if (TransactionalId.Length == 0)
            {
                throw new KafkaConfigException("transactional.id", "", "String must be non-empty");
            }

            Require(EnableIdempotence ?? IsIdempotentByDefault,
                "transactional.id needs idempotence: enable.idempotence=true, acks=all and retries above 0.");
            RequireTime("transaction.timeout.ms", TransactionTimeout);
            RequireAtLeast("transaction.timeout.ms", (long)TransactionTimeout.TotalMilliseconds, 1);
        }

        if (IsIdempotent)
        {
            Require(Acks == Acks.All, "enable.idempotence=true needs acks=all.");
            Require(Retries > 0, "enable.idempotence=true needs retries above 0.");
            Require(MaxInFlight <= MaxIdempotentInFlight,
                $"max.in.flight.requests.per.connection is {MaxInFlight}, but idempotence allows at most "
                + $"{MaxIdempotentInFlight}. Lower it, or set enable.idempotence=false.");
        }
    }

    private static void Require(bool condition, string message)
    {
        if (!condition)
        {
            throw new KafkaConfigException(message);
        }
    }

    /// <summary>Refuses to place records otherwise than the properties say. <c>FromProperties</c> cannot check this,
    /// because the application may still set its own <see cref="Partitioner"/>.</summary>
    internal void RequirePartitioner()
    {
        if (MissingPartitionerClass is { } name && Partitioner is null)
        {
            throw new KafkaConfigException(
                "partitioner.class", name,
                "This client cannot load that class. Use Crc32Partitioner, set ProducerOptions.Partitioner in code, "
                + "or remove the setting to hash keys with murmur2");
        }
    }
}
