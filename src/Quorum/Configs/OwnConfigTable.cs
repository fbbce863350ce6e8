namespace KRaftSharp.Quorum.Configs;

/// <summary>The KRaftSharp-specific keys of server.properties. DescribeConfigs returns them only when they are
/// requested by name.</summary>
internal static class OwnConfigTable
{
    public static readonly ConfigKey[] Keys =
    [
        new(OwnConfigs.SuperUsers, ConfigType.String, null, null,
            "The principals that need no ACL, separated by semicolons. Must include those of all nodes."),
        new(OwnConfigs.AllowWithoutAcl, ConfigType.Boolean, "false", null,
            "Allows every principal to use a resource to which no ACL applies."),
        new(OwnConfigs.EncodeClientSecret, ConfigType.Boolean, "false", null,
            "URL-encodes the client id and secret in this node's token requests (RFC 6749, 2.3.1)."),
        new(OwnConfigs.ClusterName, ConfigType.String, null, null,
            "The name of the cluster that this node's console shows, such as production."),
        new(OwnConfigs.LoggingFormat, ConfigType.String, "text",
            new ConfigValidator.OneOfIgnoringCase("text", "json", "ecs"),
            "The format of the server log: text for people, json for one JSON object on each line, or ecs for JSON "
            + "with the names of the Elastic Common Schema."),
        new(OwnConfigs.AdminListeners, ConfigType.List, "", null,
            "Addresses of the admin HTTP endpoint, as comma-separated http://host:port or "
            + "https://host:port. The endpoint is disabled by default."),
        new(OwnConfigs.AdminAdvertised, ConfigType.String, null, null,
            "The address of the admin HTTP endpoint that other nodes use. Defaults to the first listener."),
        new(OwnConfigs.AdminTokens, ConfigType.Password, null, null,
            "Bearer tokens of the admin HTTP endpoint, as comma-separated role:token with role admin or reader. "
            + "Required on a non-loopback address unless client certificates are used."),
        new(OwnConfigs.AdminCertificateFile, ConfigType.String, null, null,
            "The PEM file with the certificate (chain) for https."),
        new(OwnConfigs.AdminKeyFile, ConfigType.String, null, null,
            "The PEM file with the private key for https."),
        new(OwnConfigs.AdminClientCaFile, ConfigType.String, null, null,
            "PEM file of the CA whose client certificates get the admin role."),
        new(OwnConfigs.AdminMaxBodyBytes, ConfigType.Int, "1048576", new ConfigValidator.Range(1024, 104_857_600),
            "Maximum size of a request body or a streamed record on the admin HTTP endpoint."),
        new(OwnConfigs.SearchCpuPercent, ConfigType.Int, "10", new ConfigValidator.Range(1, 100),
            "The share of the cores for searches and other heavy HTTP requests while clients write or read."),
        new(OwnConfigs.AuthenticationTimeout, ConfigType.Int, "30000", new ConfigValidator.Range(1, null),
            "The time in which a connection must complete its TLS handshake and SASL authentication."),
        new(OwnConfigs.AuthenticationMaxPending, ConfigType.Int, "4096", new ConfigValidator.Range(1, null),
            "The maximum number of connections of one listener that have not authenticated yet."),
        new(OwnConfigs.MaxBrokerPartitions, ConfigType.Int, "0", new ConfigValidator.Range(0, null),
            "The most partitions that the controller gives this broker, as leader or follower. With 0, the limit "
            + "follows from the broker's memory."),
        new(OwnConfigs.SilenceTimeout, ConfigType.Int, "1000", new ConfigValidator.Range(0, null),
            "The time after which a node that a majority of the controllers no longer hears is replaced. Disabled by "
            + "0, and by setting broker.session.timeout.ms or controller.quorum.fetch.timeout.ms. The minimum is 200."),
        new(OwnConfigs.LeaderOnlyAcks, ConfigType.Boolean, "false", null,
            "Acknowledges a write with acks=1 without waiting for the in-sync followers, as Kafka does. A change of "
            + "the leader can then lose acknowledged records."),
        new(OwnConfigs.MaxClockSkew, ConfigType.Int, "300000", new ConfigValidator.Range(0, null),
            "The difference from the clocks of most nodes above which this node deletes nothing by age. With 0, it "
            + "trusts its clock, and the other nodes do not count it."),
        new(OwnConfigs.CertificateWarning, ConfigType.Long, "604800000", new ConfigValidator.Range(0, null),
            "The time before the end of a certificate in use from which the cluster is Yellow. With 0, only an expired "
            + "one is reported."),
        new(OwnConfigs.DiskReserve, ConfigType.Long, "-1", new ConfigValidator.Range(-1, null),
            "The free space of a disk below which producers are refused; at most half of the disk. With -1, it is "
            + "5 % of the disk, but at most 1 GiB. Disabled by 0."),
        new(OwnConfigs.DiskStallTimeout, ConfigType.Int, "5000", new ConfigValidator.Range(0, null),
            "The time after which a replica whose write hangs leaves its partition to replicas that can write. "
            + "The minimum is 1000. With 0, neither such a replica nor one on a slow disk leaves."),
        new(OwnConfigs.RemoteStorageUrl, ConfigType.String, null, null,
            "The object store of tiered topics: file:///DIRECTORY, s3://BUCKET/PREFIX or an "
            + "Azure Blob Storage container."),
        new(OwnConfigs.BackupUrls, ConfigType.List, "", null,
            "The backups whose restore points the console shows. The node only reads them, and makes no backup."),
        new(OwnConfigs.ScanInterval, ConfigType.Long, "86400000", new ConfigValidator.Range(0, null),
            "The time between the starts of two runs of scrubbing, the scan for corrupt logs. Disabled by 0."),
        new(OwnConfigs.ScanRate, ConfigType.Long, "8388608", new ConfigValidator.Range(65_536, null),
            "The rate at which scrubbing reads the logs of this broker."),
        new(OwnConfigs.RegistryListeners, ConfigType.List, "", null,
            "Addresses of the schema registry, as comma-separated http://host:port or https://host:port."),
        new(OwnConfigs.RegistryOptionalListeners, ConfigType.List, "", null,
            "Further addresses of the schema registry. If one is in use, the node warns and starts without it."),
        new(OwnConfigs.RegistryLevel, ConfigType.String, "BACKWARD",
            new ConfigValidator.OneOfIgnoringCase(
                "NONE", "BACKWARD", "FORWARD", "FULL", "BACKWARD_TRANSITIVE", "FORWARD_TRANSITIVE", "FULL_TRANSITIVE"),
            "The compatibility level of subjects for which the registry stores none."),
        new(OwnConfigs.RegistryRuleSets, ConfigType.Boolean, "true", null,
            "Keeps the rule sets of new schemas. With false they are dropped, as in Confluent's community edition, so "
            + "serializers encrypt no field."),
        new(OwnConfigs.MirrorIam, ConfigType.Boolean, "false", null,
            "Lets mirrors authenticate to Amazon MSK with the AWS identity of this node."),
        new(OwnConfigs.MetricsAliases, ConfigType.List, "",
            new ConfigValidator.UniqueList(true, false, "strimzi-reporter", "confluent"),
            "Further names for the metrics: those of Strimzi's metrics reporter, or of Confluent's dashboards."),
        new(OwnConfigs.MetricsPartitions, ConfigType.Boolean, "true", null,
            "Reports series for each partition. Those of groups and of dead-letter topics always stay."),
        new(OwnConfigs.TelemetryReceivers, ConfigType.List, "",
            new ConfigValidator.UniqueList(true, false, "metrics", "log"),
            "Receivers of client metrics (KIP-714): metrics exposes them on the metrics endpoint, log writes one "
            + "line per push. An empty list disables client telemetry, as in Kafka without a plugin."),
        new(OwnConfigs.OtlpEndpoint, ConfigType.String, null, null,
            "The OTLP collector that metrics are sent to, such as http://collector:4317. Disabled by default."),
    ];
}
