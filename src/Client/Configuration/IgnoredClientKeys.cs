namespace KRaftSharp.Client.Configuration;

/// <summary>The client keys of Kafka 4.4 that have no effect here. They are validated and logged.</summary>
internal static class IgnoredClientKeys
{
    public const string NoTokenEndpoint = "it applies only to an http or https sasl.oauthbearer.token.endpoint.url";

    private const string JavaClass = "Java classes cannot be loaded";
    private const string InCode = "set it in code";
    private const string Meters = "metrics go to System.Diagnostics.Metrics";
    private const string AllAddresses = "each connection tries all addresses of a host name";
    private const string Rebootstraps = "the bootstrap servers are always used when no known broker responds";
    private const string Platform = "the TLS settings of the operating system apply";
    private const string KerberosLibrary = "the system's Kerberos library gets and renews tickets";

    /// <summary>The keys that every client ignores.</summary>
    public static IReadOnlyList<IgnoredClientKey> Common { get; } =
    [
        new("client.dns.lookup", IgnoredClientKeyKind.Text, AllAddresses),
        new("enable.metrics.push", IgnoredClientKeyKind.Bool, Meters),
        new("interceptor.classes", IgnoredClientKeyKind.Text, InCode),
        new("metadata.cluster.check.enable", IgnoredClientKeyKind.Bool, "the cluster's id is not checked"),
        new("metadata.recovery.rebootstrap.trigger.ms", IgnoredClientKeyKind.Long, Rebootstraps),
        new("metadata.recovery.strategy", IgnoredClientKeyKind.Text, Rebootstraps),
        new("metric.reporters", IgnoredClientKeyKind.Text, Meters),
        new("metrics.num.samples", IgnoredClientKeyKind.Int, Meters),
        new("metrics.recording.level", IgnoredClientKeyKind.Text, Meters),
        new("metrics.sample.window.ms", IgnoredClientKeyKind.Long, Meters),
        new("sasl.client.callback.handler.class", IgnoredClientKeyKind.Text, JavaClass),
        new("sasl.kerberos.kinit.cmd", IgnoredClientKeyKind.Text, KerberosLibrary),
        new("sasl.kerberos.min.time.before.relogin", IgnoredClientKeyKind.Long, KerberosLibrary),
        new("sasl.kerberos.ticket.renew.jitter", IgnoredClientKeyKind.Double, KerberosLibrary),
        new("sasl.kerberos.ticket.renew.window.factor", IgnoredClientKeyKind.Double, KerberosLibrary),
        new("sasl.login.callback.handler.class", IgnoredClientKeyKind.Text, JavaClass),
        new("sasl.login.class", IgnoredClientKeyKind.Text, JavaClass),
        new("sasl.login.connect.timeout.ms", IgnoredClientKeyKind.Int, NoTokenEndpoint),
        new("sasl.login.read.timeout.ms", IgnoredClientKeyKind.Int, NoTokenEndpoint),
        new("sasl.login.refresh.buffer.seconds", IgnoredClientKeyKind.Int, NoTokenEndpoint),
        new("sasl.login.refresh.min.period.seconds", IgnoredClientKeyKind.Int, NoTokenEndpoint),
        new("sasl.login.refresh.window.factor", IgnoredClientKeyKind.Double, NoTokenEndpoint),
        new("sasl.login.refresh.window.jitter", IgnoredClientKeyKind.Double, NoTokenEndpoint),
        new("sasl.login.retry.backoff.max.ms", IgnoredClientKeyKind.Long, NoTokenEndpoint),
        new("sasl.login.retry.backoff.ms", IgnoredClientKeyKind.Long, NoTokenEndpoint),
        new("security.providers", IgnoredClientKeyKind.Text, JavaClass),
        new("ssl.engine.factory.class", IgnoredClientKeyKind.Text, JavaClass),
        new("ssl.keymanager.algorithm", IgnoredClientKeyKind.Text, Platform),
        new("ssl.protocol", IgnoredClientKeyKind.Text, Platform),
        new("ssl.provider", IgnoredClientKeyKind.Text, Platform),
        new("ssl.secure.random.implementation", IgnoredClientKeyKind.Text, Platform),
        new("ssl.trustmanager.algorithm", IgnoredClientKeyKind.Text, Platform),
    ];

    public static IReadOnlyList<IgnoredClientKey> Producer { get; } =
    [
        new("client.rack", IgnoredClientKeyKind.Text, "only consumers read from the nearest replica"),
        new("key.serializer", IgnoredClientKeyKind.Text, InCode),
        new("value.serializer", IgnoredClientKeyKind.Text, InCode),
        new("metadata.max.idle.ms", IgnoredClientKeyKind.Long, "topic metadata is never evicted"),
        new("partitioner.adaptive.partitioning.enable", IgnoredClientKeyKind.Bool,
            "shorter queues are always preferred"),
        new("partitioner.availability.timeout.ms", IgnoredClientKeyKind.Long,
            "partitions without a leader are skipped"),
        new("partitioner.rack.aware", IgnoredClientKeyKind.Bool, "the partitioner ignores racks"),
        new("transaction.two.phase.commit.enable", IgnoredClientKeyKind.Bool,
            "two-phase commit (KIP-939) is not supported"),
    ];

    public static IReadOnlyList<IgnoredClientKey> Consumer { get; } =
    [
        new("allow.auto.create.topics", IgnoredClientKeyKind.Bool, "topics are never created by reading"),
        new("exclude.internal.topics", IgnoredClientKeyKind.Bool, "patterns never match internal topics"),
        new("key.deserializer", IgnoredClientKeyKind.Text, InCode),
        new("value.deserializer", IgnoredClientKeyKind.Text, InCode),
        new("share.acquire.mode", IgnoredClientKeyKind.Text, "it is for share groups"),
    ];

    public static IReadOnlyList<IgnoredClientKey> ShareConsumer { get; } =
    [
        new("allow.auto.create.topics", IgnoredClientKeyKind.Bool, "topics are never created by reading"),
        new("auto.commit.interval.ms", IgnoredClientKeyKind.Int, "share groups commit no offsets"),
        new("exclude.internal.topics", IgnoredClientKeyKind.Bool, "share groups subscribe by name"),
        new("key.deserializer", IgnoredClientKeyKind.Text, InCode),
        new("value.deserializer", IgnoredClientKeyKind.Text, InCode),
        new("max.partition.fetch.bytes", IgnoredClientKeyKind.Int, "fetch.max.bytes limits the response size"),
    ];

    public static IReadOnlyList<IgnoredClientKey> Admin { get; } =
    [
        new("bootstrap.controllers", IgnoredClientKeyKind.Text, "brokers forward requests to the controller"),
        new("retries", IgnoredClientKeyKind.Int, "calls are retried until default.api.timeout.ms"),
    ];

    /// <summary>The prefix of the keys for unsupported OAuth flows.</summary>
    public const string OAuthPrefix = "sasl.oauthbearer.";

    public const string OAuthReason =
        "it is not used by the configured authentication; for other OAuth flows set SaslOptions.TokenProvider";
}
