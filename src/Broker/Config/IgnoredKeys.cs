namespace KRaftSharp.Broker.Config;

/// <summary>Kafka's keys that are accepted and have no effect, each with the reason.</summary>
/// <remarks>A test compares this list with the keys that the code reads.</remarks>
internal static class IgnoredKeys
{
    /// <summary>The keys, other than those of TLS and SASL, that have an effect with the prefix
    /// listener.name.NAME.</summary>
    public static readonly string[] ReadPerListener = ["max.connections", "max.connection.creation.rate"];

    /// <summary>Keys by reason. A key that ends in * is a prefix.</summary>
    private static readonly (string Reason, string[] Keys)[] Groups =
    [
        ("the setting belongs to Java's security providers",
        [
            "security.providers", "ssl.provider", "ssl.engine.factory.class", "ssl.keymanager.algorithm",
            "ssl.trustmanager.algorithm", "ssl.secure.random.implementation",
        ]),
        ("a node gets tickets and tokens on demand, with built-in code",
        [
            "sasl.kerberos.kinit.cmd", "sasl.kerberos.min.time.before.relogin", "sasl.kerberos.ticket.*",
            "sasl.client.callback.handler.class", "sasl.login.class", "sasl.oauthbearer.jwt.validator.class",
        ]),
        ("the scopes of signed tokens are not used",
        [
            "sasl.oauthbearer.scope.claim.name",
        ]),
        ("remote reads need no threads or files, and one memory limit bounds them",
            ["remote.log.reader.*", "remote.log.index.file.cache.*"]),
        ("tiered storage is built in, and its tasks retry in their next round",
        [
            "remote.log.metadata.manager.class.path", "remote.log.metadata.manager.listener.name",
            "remote.log.metadata.custom.metadata.max.bytes", "remote.log.manager.task.retry.*",
        ]),
        ("work runs on the .NET thread pool",
        [
            "background.threads", "num.io.threads", "num.network.threads", "num.replica.alter.log.dirs.threads",
            "group.coordinator.threads", "group.coordinator.background.threads", "share.coordinator.threads",
            "group.consumer.assignor.offload.enable", "group.share.assignor.offload.enable",
            "group.streams.assignor.offload.enable", "remote.log.manager.thread.pool.size",
            "remote.log.manager.follower.thread.pool.size",
        ]),
        ("metrics are served by the admin endpoint and over OTLP",
            ["metric.reporters", "metrics.*", "kafka.metrics.*", "controller.performance.*"]),
        ("the built-in implementation is always used",
        [
            "group.share.assignors", "group.streams.assignors", "group.share.persister.class.name",
            "group.share.dlq.manager.class.name",
        ]),
        ("the feature is not implemented",
        [
            "group.streams.topology.description.plugin.class", "group.streams.num.warmup.replicas",
            "group.streams.max.warmup.replicas", "transaction.two.phase.commit.enable", "unstable.*",
        ]),
        ("a subscribed pattern is matched again whenever the topics or the ACLs change",
            ["group.consumer.regex.refresh.interval.ms"]),
        ("parked requests need no periodic purge",
        [
            "delete.records.purgatory.*", "fetch.purgatory.*", "producer.purgatory.*", "share.fetch.purgatory.*",
        ]),
        ("the batching and buffers of internal logs are not configurable",
        [
            "controller.quorum.append.linger.ms", "group.coordinator.append.linger.ms",
            "share.coordinator.append.linger.ms", "group.coordinator.cached.buffer.max.bytes",
            "share.coordinator.cached.buffer.max.bytes", "offsets.load.buffer.size",
            "share.coordinator.load.buffer.size", "transaction.state.log.load.buffer.size",
            "internal.metadata.max.batch.size.in.bytes",
        ]),
        ("this background task has no schedule of its own",
        [
            "log.flush.offset.checkpoint.interval.ms", "log.flush.start.offset.checkpoint.interval.ms",
            "log.initial.task.delay.ms",
            "internal.metadata.delete.delay.millis", "alter.log.dirs.replication.quota.window.*",
        ]),
        ("this property of connections between nodes is not configurable",
        [
            "replica.socket.receive.buffer.bytes", "controller.socket.timeout.ms",
        ]),
    ];

    private static readonly string[] ReadAtStartOnly =
    [
        "listeners", SecurityProtocolMap.Key, "config.providers", "num.recovery.threads.per.data.dir",
        "principal.builder.class",
    ];

    /// <summary>The keys that only a controller reads from its file, although they seem to concern brokers.</summary>
    public static readonly string[] ReadByControllers =
    [
        "auto.leader.rebalance.enable", "leader.imbalance.check.interval.seconds", "unclean.leader.election.enable",
        "unclean.leader.election.interval.ms", "controller.quota.window.num", "controller.quota.window.size.seconds",
        "delegation.token.expiry.check.interval.ms", "delegation.token.expiry.time.ms",
        "delegation.token.max.lifetime.ms", "metadata.max.idle.interval.ms",
    ];

    /// <summary>Returns the reason why a key has no effect on this node, or null if it has one.</summary>
    public static string? ReasonFor(NodeConfig config, string key)
    {
        if (!key.StartsWith("listener.name.", StringComparison.Ordinal))
        {
            return Find(key) ?? CatalogOptions.ReasonFor(config, key);
        }

        string? prefix = ListenerConfig.UsedBy(config).Select(listener => listener.Prefix)
            .Where(one => key.StartsWith(one, StringComparison.Ordinal)).MaxBy(one => one.Length);
        string bare = SecurityConfigRules.WithoutMechanism(key[(prefix?.Length ?? 0)..]);
        return prefix switch
        {
            null => "this node has no such listener (write the listener name in lower case)",
            _ when ReadPerListener.Contains(key[prefix.Length..]) => null,
            _ => Find(bare) ?? (SecurityConfigRules.IsSecurityKey(bare) ? null : "it is not read per listener"),
        };
    }

    /// <summary>Returns the reason why a dynamic value of a key (KIP-226) has no effect, or null.</summary>
    public static string? ReasonForDynamic(NodeConfig config, string key) =>
        ReasonFor(config, key) ?? SecurityConfigRules.ReasonFor(config, key)
        ?? (IsReadAtStartOnly(key) ? "only the static value is used" : null);

    /// <summary>True for a key whose dynamic value is accepted, but not used.</summary>
    public static bool IsReadAtStartOnly(string key) =>
        ReadAtStartOnly.Contains(key) || SecurityConfigRules.IsStatic(key);

    /// <summary>Returns the reason why a key has no effect on any node, or null.</summary>
    public static string? Find(string key) =>
        Groups.FirstOrDefault(group => group.Keys.Any(pattern => Matches(pattern, key))).Reason;

    private static bool Matches(string pattern, string key) =>
        pattern.EndsWith('*') ? key.AsSpan().StartsWith(pattern.AsSpan(..^1)) : key == pattern;
}
