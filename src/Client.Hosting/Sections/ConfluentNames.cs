using System.Globalization;

namespace KRaftSharp.Client.Hosting.Sections;

/// <summary>The properties and enums of Confluent.Kafka's config classes. A test compares them with that package.
/// </summary>
internal static class ConfluentNames
{
    // The property's name is the key without dots. Those that match an option of ours are in OptionNames.
    private static readonly string[] Regular =
    [
        "allow.auto.create.topics", "api.version.fallback.ms", "api.version.request", "api.version.request.timeout.ms",
        "batch.num.messages", "broker.address.family", "broker.address.ttl", "broker.version.fallback",
        "client.dns.lookup", "coordinator.query.interval.ms", "debug", "enable.auto.offset.store",
        "enable.gapless.guarantee", "enable.metrics.push", "enable.partition.eof", "enable.random.seed",
        "enable.sasl.oauthbearer.unsecure.jwt", "enable.ssl.certificate.verification", "fetch.error.backoff.ms",
        "fetch.queue.backoff.ms", "fetch.wait.max.ms", "group.protocol.type", "https.ca.location", "https.ca.pem",
        "internal.termination.signal", "log.connection.close", "log.queue", "log.thread.name", "message.copy.max.bytes",
        "message.max.bytes", "message.send.max.retries", "message.timeout.ms",
        "metadata.recovery.rebootstrap.trigger.ms", "metadata.recovery.strategy", "partitioner", "plugin.library.paths",
        "queue.buffering.backpressure.threshold", "queue.buffering.max.kbytes", "queue.buffering.max.messages",
        "queued.max.messages.kbytes", "queued.min.messages", "receive.message.max.bytes", "sasl.kerberos.keytab",
        "sasl.kerberos.kinit.cmd", "sasl.kerberos.min.time.before.relogin", "sasl.kerberos.principal",
        "sasl.oauthbearer.assertion.algorithm", "sasl.oauthbearer.assertion.claim.aud",
        "sasl.oauthbearer.assertion.claim.exp.seconds", "sasl.oauthbearer.assertion.claim.iss",
        "sasl.oauthbearer.assertion.claim.jti.include", "sasl.oauthbearer.assertion.claim.nbf.seconds",
        "sasl.oauthbearer.assertion.claim.sub", "sasl.oauthbearer.assertion.file",
        "sasl.oauthbearer.assertion.jwt.template.file", "sasl.oauthbearer.assertion.private.key.file",
        "sasl.oauthbearer.assertion.private.key.passphrase", "sasl.oauthbearer.assertion.private.key.pem",
        "sasl.oauthbearer.client.id", "sasl.oauthbearer.client.secret", "sasl.oauthbearer.config",
        "sasl.oauthbearer.extensions", "sasl.oauthbearer.grant.type", "sasl.oauthbearer.metadata.authentication.type",
        "sasl.oauthbearer.method", "sasl.oauthbearer.scope", "sasl.oauthbearer.sub.claim.name",
        "sasl.oauthbearer.token.endpoint.url", "socket.keepalive.enable", "socket.max.fails", "socket.nagle.disable",
        "socket.receive.buffer.bytes", "socket.send.buffer.bytes", "socket.timeout.ms", "ssl.ca.certificate.stores",
        "ssl.ca.pem", "ssl.certificate.location", "ssl.certificate.pem", "ssl.cipher.suites", "ssl.crl.location",
        "ssl.curves.list", "ssl.engine.id", "ssl.engine.location", "ssl.key.location", "ssl.key.password",
        "ssl.key.pem", "ssl.keystore.location", "ssl.keystore.password", "ssl.providers", "ssl.sigalgs.list",
        "statistics.interval.ms", "sticky.partitioning.linger.ms", "topic.blacklist",
        "topic.metadata.propagation.max.ms", "topic.metadata.refresh.fast.interval.ms",
        "topic.metadata.refresh.interval.ms", "topic.metadata.refresh.sparse",
    ];

    public static IEnumerable<(string Name, string Key)> Keys =>
    [
        .. Regular.Select(key => (key, key)),
        ("CancellationDelayMaxMs", "dotnet.cancellation.delay.max.ms"),
        ("ConsumeResultFields", "dotnet.consumer.consume.result.fields"),
        ("DeliveryReportFields", "dotnet.producer.delivery.report.fields"),
        ("EnableBackgroundPoll", "dotnet.producer.enable.background.poll"),
        ("EnableDeliveryReports", "dotnet.producer.enable.delivery.reports"),
    ];

    /// <summary>Returns the member of an enum that a number stands for, and any other value as it is.</summary>
    /// <param name="name">The letters of the property's name, in lower case.</param>
    public static string MemberOf(string name, string value) =>
        int.TryParse(value, CultureInfo.InvariantCulture, out int number)
            ? MembersOf(name).ElementAtOrDefault(number) ?? value
            : value;

    /// <summary>Returns the reason why a key is refused: to ignore it would weaken or break a login. Otherwise null.
    /// </summary>
    public static string? Refusal(string key, string value) => (key, value.ToLowerInvariant()) switch
    {
        (_, "") => null,
        ("ssl.crl.location", _) => "a file of revoked certificates is not supported. Use TlsOptions.Validate in code",
        ("ssl.engine.location", _) => "OpenSSL engines are not supported. Set TlsOptions.ClientCertificate in code",
        ("plugin.library.paths", _) => "plugins of librdkafka are not supported. Set Interceptors in code",
        ("sasl.oauthbearer.assertion.private.key.pem", _) =>
            "an inline key is not supported. Use SaslOauthbearerAssertionPrivateKeyFile",
        ("sasl.oauthbearer.metadata.authentication.type", not "none") =>
            "tokens from a cloud's metadata service are not supported. Set SaslOptions.TokenProvider in code",
        _ => null,
    };

    /// <summary>Returns the reason why a key that Confluent.Kafka has for all clients is not read by one of ours.
    /// Otherwise null.</summary>
    public static string? Advice(string key) => key switch
    {
        "acks" or "max.in.flight.requests.per.connection" => "only a producer uses it",
        "client.rack" => "only a consumer uses it",
        "allow.auto.create.topics" => "the broker's auto.create.topics.enable decides whether a send creates a topic",
        "ssl.ca.location" or "ssl.certificate.location" or "ssl.key.location" =>
            "a keystore, a truststore or inline PEM is set too",
        "ssl.crl.location" or "ssl.engine.location" or "plugin.library.paths" => "it is empty",
        _ => null,
    };

    private static string[] MembersOf(string name) => name switch
    {
        "autooffsetreset" => ["Latest", "Earliest", "Error"],
        "compressiontype" => ["None", "Gzip", "Snappy", "Lz4", "Zstd"],
        "groupprotocol" => ["Classic", "Consumer"],
        "isolationlevel" => ["ReadUncommitted", "ReadCommitted"],
        "partitionassignmentstrategy" => ["Range", "RoundRobin", "CooperativeSticky"],
        "partitioner" => ["Random", "Consistent", "ConsistentRandom", "Murmur2", "Murmur2Random"],
        "saslmechanism" => ["Gssapi", "Plain", "ScramSha256", "ScramSha512", "OAuthBearer"],
        "sasloauthbearerassertionalgorithm" => ["RS256", "ES256"],
        "sasloauthbearergranttype" => ["ClientCredentials", "JwtBearer"],
        "sasloauthbearermetadataauthenticationtype" => ["None", "AzureIMDS", "AwsIam"],
        "sasloauthbearermethod" => ["Default", "Oidc"],
        "securityprotocol" => ["Plaintext", "Ssl", "SaslPlaintext", "SaslSsl"],
        "sslendpointidentificationalgorithm" => ["None", "Https"],
        _ => [],
    };
}
