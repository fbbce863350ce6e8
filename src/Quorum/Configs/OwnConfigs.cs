namespace KRaftSharp.Quorum.Configs;

/// <summary>Names of the configs that Apache Kafka does not have in its table.</summary>
public static class OwnConfigs
{
    // Kafka reads these two in its authorizer and does not declare them.
    public const string SuperUsers = "super.users";
    public const string AllowWithoutAcl = "allow.everyone.if.no.acl.found";

    // Kafka declares this one only for clients. A node's own login needs it too.
    public const string EncodeClientSecret = "sasl.oauthbearer.header.urlencode";

    public const string ClusterName = "kraftsharp.cluster.name";
    public const string LoggingFormat = "kraftsharp.logging.format";
    public const string AdminListeners = "kraftsharp.admin.listeners";
    public const string AdminAdvertised = "kraftsharp.admin.advertised.listener";
    public const string AdminTokens = "kraftsharp.admin.tokens";
    public const string AdminCertificateFile = "kraftsharp.admin.tls.certificate.file";
    public const string AdminKeyFile = "kraftsharp.admin.tls.key.file";
    public const string AdminClientCaFile = "kraftsharp.admin.tls.client.ca.file";
    public const string AdminMaxBodyBytes = "kraftsharp.admin.max.body.bytes";
    public const string SearchCpuPercent = "kraftsharp.search.cpu.percent";
    public const string AuthenticationTimeout = "kraftsharp.authentication.timeout.ms";
    public const string AuthenticationMaxPending = "kraftsharp.authentication.max.pending";
    public const string MaxBrokerPartitions = "kraftsharp.max.broker.partitions";
    public const string SilenceTimeout = "kraftsharp.silence.timeout.ms";
    public const string LeaderOnlyAcks = "kraftsharp.acks.leader.only";
    public const string MaxClockSkew = "kraftsharp.clock.max.skew.ms";
    public const string CertificateWarning = "kraftsharp.certificate.warning.ms";
    public const string DiskReserve = "kraftsharp.disk.reserve.bytes";
    public const string DiskStallTimeout = "kraftsharp.disk.stall.timeout.ms";
    public const string RemoteStorageUrl = "kraftsharp.remote.storage.url";
    public const string BackupUrls = "kraftsharp.admin.backup.urls";
    public const string ScanInterval = "kraftsharp.log.scan.interval.ms";
    public const string ScanRate = "kraftsharp.log.scan.max.bytes.per.second";
    public const string MetricsPartitions = "kraftsharp.metrics.partitions.enable";
    public const string MetricsAliases = "kraftsharp.metrics.aliases";
    public const string TelemetryReceivers = "kraftsharp.client.telemetry.receivers";
    public const string OtlpEndpoint = "kraftsharp.otlp.endpoint";
    public const string RegistryListeners = "schema.registry.listeners";
    public const string RegistryOptionalListeners = "schema.registry.optional.listeners";
    public const string RegistryLevel = "schema.registry.compatibility.level";
    public const string RegistryRuleSets = "schema.registry.rule.sets.enable";
    public const string MirrorIam = "kraftsharp.mirror.iam.enable";

    public static ConfigTable All { get; } = new(OwnConfigTable.Keys);
}
