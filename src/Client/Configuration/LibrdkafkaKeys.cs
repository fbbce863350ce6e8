using System.Globalization;

namespace KRaftSharp.Client.Configuration;

/// <summary>The keys of librdkafka (Confluent.Kafka) that differ from those of Kafka's Java client.</summary>
internal static class LibrdkafkaKeys
{
    /// <summary>librdkafka's name for a key of Kafka. Kafka's key overrides it.</summary>
    public static IReadOnlyDictionary<string, string> Aliases { get; } = new Dictionary<string, string>
    {
        ["acks"] = "request.required.acks",
        ["bootstrap.servers"] = "metadata.broker.list",
        ["buffer.memory"] = "queue.buffering.max.kbytes",
        ["compression.type"] = "compression.codec",
        ["delivery.timeout.ms"] = "message.timeout.ms",
        ["enable.auto.commit"] = "auto.commit.enable",
        ["fetch.max.wait.ms"] = "fetch.wait.max.ms",
        ["linger.ms"] = "queue.buffering.max.ms",
        ["max.in.flight.requests.per.connection"] = "max.in.flight",
        ["max.partition.fetch.bytes"] = "fetch.message.max.bytes",
        ["max.request.size"] = "message.max.bytes",
        ["metadata.max.age.ms"] = "topic.metadata.refresh.interval.ms",
        ["receive.buffer.bytes"] = "socket.receive.buffer.bytes",
        ["request.timeout.ms"] = "socket.timeout.ms",
        ["retries"] = "message.send.max.retries",
        ["sasl.mechanism"] = "sasl.mechanisms",
        ["sasl.oauthbearer.assertion.template.file"] = "sasl.oauthbearer.assertion.jwt.template.file",
        ["sasl.oauthbearer.client.credentials.client.id"] = "sasl.oauthbearer.client.id",
        ["sasl.oauthbearer.client.credentials.client.secret"] = "sasl.oauthbearer.client.secret",
        ["sasl.oauthbearer.jwt.retriever.class"] = "sasl.oauthbearer.grant.type",
        ["send.buffer.bytes"] = "socket.send.buffer.bytes",
        ["ssl.keystore.certificate.chain"] = "ssl.certificate.pem",
        ["ssl.keystore.key"] = "ssl.key.pem",
        ["ssl.truststore.certificates"] = "ssl.ca.pem",
    };

    /// <summary>Converts the value of an alias to the unit and range of Kafka's key.</summary>
    public static string ConvertValue(string name, string value) => (name, value) switch
    {
        ("message.timeout.ms", "0") or ("topic.metadata.refresh.interval.ms", "-1") => $"{int.MaxValue}",
        ("queue.buffering.max.kbytes", _) when uint.TryParse(value, CultureInfo.InvariantCulture, out uint kib) =>
            $"{kib * 1024L}",
        ("queue.buffering.max.ms", _) when decimal.TryParse(value, CultureInfo.InvariantCulture, out decimal ms) =>
            Math.Ceiling(ms).ToString(CultureInfo.InvariantCulture),
        ("sasl.oauthbearer.grant.type", "urn:ietf:params:oauth:grant-type:jwt-bearer" or "jwtbearer") =>
            "JwtBearerJwtRetriever",
        _ => value,
    };

    /// <summary>Returns the replacement for a key that has no effect here; null for an unknown key.</summary>
    public static string? Advice(string name) => name switch
    {
        "batch.num.messages" or "sticky.partitioning.linger.ms" => "use batch.size",
        "compression.level" => "use compression.gzip.level, compression.lz4.level or compression.zstd.level",
        "debug" or "log_level" or "log.connection.close" or "log.queue" or "log.thread.name" =>
            "use ClientOptions.Loggers",
        "enable.auto.offset.store" => "set enable.auto.commit=false and call CommitAsync with the offsets",
        "enable.partition.eof" => "use KafkaConsumer.Lag",
        "fetch.error.backoff.ms" or "topic.metadata.refresh.fast.interval.ms" => "use retry.backoff.ms",
        "queue.buffering.max.messages" => "use buffer.memory",
        "queued.max.messages.kbytes" or "queued.min.messages" => "use ConsumerOptions.PrefetchMaxBytes",
        "receive.message.max.bytes" => "use ClientOptions.MaxResponseBytes",
        "api.version.request" or "socket.keepalive.enable" or "socket.nagle.disable" => "it is always on",
        "api.version.fallback.ms" or "broker.version.fallback" => "versions are always negotiated",
        "sasl.kerberos.principal" => "without a keytab, the principal is that of the ticket cache",
        "statistics.interval.ms" => "use the meter KRaftSharp.Client",
        "api.version.request.timeout.ms" => "use socket.connection.setup.timeout.ms",
        "broker.address.family" or "broker.address.ttl" => "each connection looks up and tries all addresses of a host",
        "coordinator.query.interval.ms" => "the coordinator is looked up when it has moved",
        "dotnet.cancellation.delay.max.ms" => "a cancellation takes effect at once",
        "dotnet.consumer.consume.result.fields" or "dotnet.producer.delivery.report.fields" =>
            "results always have all their fields",
        "dotnet.producer.enable.background.poll" or "dotnet.producer.enable.delivery.reports" =>
            "each send reports its result, and needs no poll",
        "enable.gapless.guarantee" => "a failed send does not stop later ones; use a transaction for that",
        "enable.random.seed" or "fetch.queue.backoff.ms" or "internal.termination.signal" or "message.copy.max.bytes"
            or "queue.buffering.backpressure.threshold" or "socket.max.fails" => "it tunes a part of librdkafka",
        "enable.sasl.oauthbearer.unsecure.jwt" or "sasl.kerberos.keytab" =>
            "it is not used by the configured authentication",
        "group.protocol.type" => "it is always consumer",
        "https.ca.location" or "https.ca.pem" =>
            "name the truststore of the token endpoint with the ssl.truststore options of sasl.jaas.config",
        "ssl.ca.certificate.stores" or "ssl.curves.list" or "ssl.engine.id" or "ssl.providers" or "ssl.sigalgs.list" =>
            "the TLS settings of the operating system apply",
        "topic.blacklist" => "leave the topics out of the subscription",
        "topic.metadata.propagation.max.ms" => "a send waits for a new topic up to max.block.ms",
        "topic.metadata.refresh.sparse" => "metadata is always requested only for the topics in use",
        _ => Aliases.FirstOrDefault(alias => alias.Value == name).Key is { } key
            ? $"it is librdkafka's name for {key}, which is set too or does not apply to this client"
            : null,
    };
}
