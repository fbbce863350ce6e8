using System.Globalization;
using KRaftSharp.Client.Configuration;
using KRaftSharp.Protocol.Compression;

namespace KRaftSharp.Client.Producer;

/// <summary>Reads a producer's options from Kafka's properties.</summary>
internal static class ProducerProperties
{
    private const string JavaDefaultPartitioner = "org.apache.kafka.clients.producer.internals.DefaultPartitioner";
    private const int GzipDefaultLevel = -1;
    private const int GzipMaxLevel = 9;

    public static ProducerOptions Read(PropertyReader reader, ProducerOptions defaults)
    {
        ProducerOptions options = ClientProperties.Read(reader, defaults);
        (CompressionCodec codec, int? level) = Compression(reader, defaults);
        (IPartitioner? partitioner, string? missingClass) = ReadPartitioner(reader, defaults);
        options = options with
        {
            Acks = ReadAcks(reader, defaults.Acks),
            EnableIdempotence = reader.Has("enable.idempotence")
                ? reader.Bool("enable.idempotence", defaultValue: true)
                : defaults.EnableIdempotence,
            BatchSize = reader.Int("batch.size", defaults.BatchSize, min: 0),
            Linger = reader.LongMs("linger.ms", defaults.Linger),
            BufferMemory = reader.Long("buffer.memory", defaults.BufferMemory, min: 0),
            ConfiguredMaxBlock = reader.Has("max.block.ms")
                ? reader.LongMs("max.block.ms", defaults.MaxBlock)
                : defaults.ConfiguredMaxBlock,
            MaxRequestSize = reader.Int("max.request.size", defaults.MaxRequestSize, min: 0),
            MaxInFlight = reader.Int("max.in.flight.requests.per.connection", defaults.MaxInFlight, min: 1),
            Retries = reader.Int("retries", defaults.Retries, min: 0),
            DeliveryTimeout = reader.IntMs("delivery.timeout.ms", defaults.DeliveryTimeout),
            Compression = codec,
            CompressionLevel = level,
            TransactionalId = reader.NonEmpty("transactional.id") ?? defaults.TransactionalId,
            TransactionTimeout = reader.IntMs("transaction.timeout.ms", defaults.TransactionTimeout, int.MinValue),
            Partitioner = partitioner,
            MissingPartitionerClass = missingClass,
            IgnoreKeys = reader.Bool("partitioner.ignore.keys", defaults.IgnoreKeys),
        };
        if (!reader.Has("delivery.timeout.ms"))
        {
            // As in Kafka, the default is raised when it conflicts with explicit values.
            TimeSpan min = options.Linger + options.RequestTimeout;
            options = options with
            {
                DeliveryTimeout = options.DeliveryTimeout < min ? min : options.DeliveryTimeout,
            };
        }
        else if (reader.NameOf("delivery.timeout.ms") == "message.timeout.ms")
        {
            // librdkafka allows a message timeout below the request timeout.
            TimeSpan max = options.DeliveryTimeout - options.Linger;
            if (max > TimeSpan.Zero && max < options.RequestTimeout)
            {
                options = options with { RequestTimeout = max };
            }
        }

        ClientProperties.Finish(reader, IgnoredClientKeys.Producer, options);
        return options;
    }

    // Kafka's setting overrides that of librdkafka, whose values Confluent.Kafka spells without underscores.
    private static (IPartitioner? Partitioner, string? MissingClass) ReadPartitioner(
        PropertyReader reader, ProducerOptions defaults)
    {
        string? algorithm = reader.Text("partitioner");
        return (reader.Text("partitioner.class"), algorithm?.Replace("_", "").ToLowerInvariant()) switch
        {
            (nameof(Crc32Partitioner), _) or (null or "", "consistentrandom") => (new Crc32Partitioner(), null),
            (JavaDefaultPartitioner, _) or (null or "", null or "" or "murmur2random") => (defaults.Partitioner, null),
            ({ Length: > 0 } other, _) => (null, other),
            _ => throw new KafkaConfigException(
                "partitioner", algorithm,
                "Use consistent_random, which selects Crc32Partitioner, or murmur2_random. For another algorithm, "
                + "remove the setting and set ProducerOptions.Partitioner in code"),
        };
    }

    private static Acks ReadAcks(PropertyReader reader, Acks defaults) => !reader.Has("acks")
        ? defaults
        : reader.OneOf("acks", "all", "all", "-1", "0", "1") switch
        {
            "0" => Acks.None,
            "1" => Acks.Leader,
            _ => Acks.All,
        };

    private static (CompressionCodec Codec, int? Level) Compression(PropertyReader reader, ProducerOptions defaults)
    {
        int gzip = reader.Int("compression.gzip.level", GzipDefaultLevel);
        if (gzip != GzipDefaultLevel && gzip is < 1 or > GzipMaxLevel)
        {
            throw new KafkaConfigException(
                "compression.gzip.level", gzip.ToString(CultureInfo.InvariantCulture),
                "Use a level from 1 to 9, or -1 for the default");
        }

        int lz4 = reader.Int("compression.lz4.level", defaultValue: 9, min: 1, max: 17);
        int zstd = reader.Int("compression.zstd.level", defaultValue: 3, min: -131072, max: 22);
        if (!reader.Has("compression.type"))
        {
            return (defaults.Compression, defaults.CompressionLevel);
        }

        return reader.OneOf("compression.type", "none", "none", "gzip", "snappy", "lz4", "zstd") switch
        {
            "gzip" => (CompressionCodec.Gzip, gzip == GzipDefaultLevel ? null : gzip),
            "lz4" => (CompressionCodec.Lz4, reader.Has("compression.lz4.level") ? lz4 : null),
            "zstd" => (CompressionCodec.Zstd, reader.Has("compression.zstd.level") ? zstd : null),
            "snappy" => (CompressionCodec.Snappy, null),
            _ => (CompressionCodec.None, null),
        };
    }
}
