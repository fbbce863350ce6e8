namespace KRaftSharp.Log.Conditions;

/// <summary>All codes that the health checks judge. docs/troubleshoot/health-codes.md is generated from them.</summary>
public static class HealthCodes
{
    private const string DiskFillsSoon = "a disk will be full within an hour";

    private const string CatchUp =
        "Start the missing broker, and let it catch up. If all run, check their disks and the replication throttle.";

    public static readonly ConditionKind NoController = new(
        "no-controller",
        "The node follows no active controller, so the metadata cannot change. Leaders and counts are the last "
        + "known ones.",
        "Start the voters that the finding names, or repair the network. Format nothing.")
    { IsRed = true };

    public static readonly ConditionKind UnreachableNodes = new(
        "unreachable-nodes", "A voter or a broker refuses the connection, or is unresponsive for a second.",
        "Start the node, or repair the network. If the node is permanently gone, replace or decommission it.");

    public static readonly ConditionKind FencedBrokers = new(
        "fenced-brokers",
        "A broker is registered, but out of service: it has stopped, sends no heartbeats, or was fenced by request.",
        "Start the broker, or repair the network. Unfence a broker that was fenced by request.");

    public static readonly ConditionKind Leaderless = new(
        "leaderless", "A partition has no leader, so its reads and writes fail.",
        "Start the brokers that the finding names, or repair their disks.")
    { IsRed = true };

    public static readonly ConditionKind UnderMinIsr = new(
        "under-min-isr",
        "A partition has fewer in-sync replicas than min.insync.replicas, which is capped at its number of "
        + "replicas. A replica that is still being added does not raise that cap. Writes with acks=all fail.",
        CatchUp)
    { IsRed = true };

    public static readonly ConditionKind UnderReplicated = new(
        "under-replicated", "A replica is out of sync. A replica that a reassignment is adding does not count.",
        CatchUp);

    public static readonly ConditionKind OfflineReplicas = new(
        "offline-replicas", "The broker of a replica is fenced, or its log directory has failed.",
        "Start the broker, or repair its disk.");

    public static readonly ConditionKind MetadataLoss = new(
        "metadata-loss", "A majority of the voters had lost files, so the latest changes of the metadata may be lost.",
        "Check the topics, settings and ACLs that changed last. Then run 'kraftsharp configs alter broker default "
        + "--delete kraftsharp.metadata.loss.time'.");

    public static readonly ConditionKind QuorumLag = new(
        "quorum-lag", "A voter has not caught up with the metadata log for ten seconds.",
        "Start the voter, or check its disk and its network. In a dynamic quorum, a voter with a new disk must be "
        + "removed and added again.");

    public static readonly ConditionKind UnknownState = new(
        "unknown-state", "A node runs, but did not report its disks and logs within five seconds.",
        "Check its load, its listeners, and the nodes' permissions.");

    public static readonly ConditionKind ClockSkew = new(
        "clock-skew",
        "The clock of a node differs from the clocks of the majority by more than kraftsharp.clock.max.skew.ms.",
        "Such a node deletes nothing by age, so disks can fill. Correct the time of the machine; retention then "
        + "resumes by itself.")
    { Title = "No majority agrees with the clock of a node", PatienceMs = 0 };

    public static readonly ConditionKind NearPartitionLimit = new(
        "partition-limit", "A broker has 80 % or more of the partitions that its limit allows.",
        "Delete topics, move partitions to other brokers, or restart the broker with more memory or a higher "
        + "kraftsharp.max.broker.partitions.");

    public static readonly ConditionKind TooFewBrokers = new(
        "too-few-brokers",
        "Groups or transactions wait, because a setting gives their internal topic more replicas than there are "
        + "brokers. The finding shows the setting.",
        "Start more brokers, or lower that setting and restart.")
    {
        Title = "Clients wait for an internal topic, which needs more brokers",
        PatienceMs = 10_000, // The brokers of a new cluster start a few seconds apart.
    };

    public static readonly ConditionKind InternalTopics = new(
        "internal-topics",
        "The settings of an internal topic can lose records. The finding has the commands that correct them.",
        "Before you restart a node, read 'Repair an internal topic' in docs/troubleshoot/symptoms.md. Do not delete "
        + "such a topic, and do not add partitions.");

    public static readonly ConditionKind ValidationSkipped = new(
        "validation-skipped",
        "A topic that validates schemas has a replica on a broker of Apache Kafka. While that broker leads a "
        + "partition, it accepts every record.",
        "Replace those brokers, or move the topic's replicas away from them.");

    public static readonly ConditionKind UnsignedTokens = new(
        "unsigned-tokens",
        "A listener accepts unsigned OAUTHBEARER tokens, so any client can authenticate as any user.",
        "Set sasl.oauthbearer.jwks.endpoint.url for that listener.");

    public static readonly ConditionKind OfflineDirs = new(
        "offline-dirs",
        "A log directory is offline, because its disk has failed or has no free space at all. The finding says "
        + "which.",
        "Repair, replace or enlarge the disk, then restart the node.");

    public static readonly ConditionKind MetadataDiskFull = new(
        "metadata-disk-full", "The separate disk of the metadata log is full or nearly full.",
        "Enlarge the disk or remove other files. Without space, the node exits.");

    public static readonly ConditionKind DiskFull = new(
        "disk-full",
        "The free space of a disk is below kraftsharp.disk.reserve.bytes, so new records are refused there.",
        "Delete a topic, lower a retention, or enlarge the disk. Writes then resume.")
    {
        Title = "A disk is full, so new records are refused there",
        RedIf = "all disks are full",
        PatienceMs = 0,
        ExplainedBy = [MetadataDiskFull, OfflineDirs],
    };

    public static readonly ConditionKind DiskNearlyFull = new(
        "disk-nearly-full", "Less than 5 % of a disk is free.",
        "Enlarge the disk, or lower the retention of large topics, before it is full.");

    public static readonly ConditionKind DamagedLogs = new(
        "damaged-logs", "A replica has corrupt or lost records. The finding shows the node, the file and the offsets.",
        "Check the disk. The node repairs the log by itself if another copy is intact. If the corruption stays, "
        + "'kraftsharp partitions accept-loss TOPIC' shows the reason.")
    { RedIf = "records are lost" };

    public static readonly ConditionKind ScanIncomplete = new(
        "scan-incomplete",
        "Scrubbing could not open a file, for example because of its permissions or the limit of open files.",
        "Remove the cause, then run 'kraftsharp partitions verify'.");

    public static readonly ConditionKind RestoreUnfinished = new(
        "restore-unfinished", "A restore runs, or was stopped. Consumers can read its topics, which are incomplete.",
        "If 'kraftsharp restore' no longer runs, repeat the same command, or delete these topics.");

    public static readonly ConditionKind MirrorUnreachable = new(
        "mirror-unreachable", "A mirror cannot read its source cluster. The finding says since when.",
        "Check the source and the network. If its credentials or its address have changed, run 'kraftsharp mirror "
        + "alter NAME' with --source-config or --source.");

    public static readonly ConditionKind MirrorStopped = new(
        "mirror-stopped", "A mirror has stopped copying some topics.",
        "Remove the cause, such as corruption or a missing permission at the source.");

    public static readonly ConditionKind MirrorBehind = new(
        "mirror-behind",
        "A mirrored topic has lagged behind its source for more than a minute. This is normal during the first "
        + "copy.",
        "Check the network, and the source's quotas.");

    public static readonly ConditionKind MirrorIncomplete = new(
        "mirror-incomplete",
        "A mirror has no topic, cannot copy a topic, group offsets or ACLs, has gaps, or shares its producer ids.",
        "Remove the cause. If the credentials have changed, run 'kraftsharp mirror alter NAME' with "
        + "--source-config or --source.");

    public static readonly ConditionKind StoreSlow = new(
        "remote-store-slow",
        "A call to the object store took more than three seconds, plus one for each megabyte. The upload lag can "
        + "grow.",
        "Check the network and the load of the store.");

    public static readonly ConditionKind StoreStalled = new(
        "remote-store-stalled",
        "The object store responds, but gets no uploads. For example, another cluster owns the prefix, the brokers "
        + "do not share one directory, a local segment is corrupt, or __remote_log_metadata lacks in-sync replicas.",
        "Uploads resume when the cause is gone.")
    { RedIf = DiskFillsSoon };

    public static readonly ConditionKind StoreDown = new(
        "remote-store-down",
        "The object store does not respond, or its directory is missing. Remote records are unreadable until it is "
        + "back.",
        "Check the network, the URL, and that the bucket or container exists.")
    { RedIf = DiskFillsSoon };

    public static readonly ConditionKind StoreFull = new(
        "remote-store-full", "The object store has no free space for uploads.",
        "Enlarge the store, or lower the retention of tiered topics.")
    { RedIf = DiskFillsSoon };

    public static readonly ConditionKind StoreDenied = new(
        "remote-store-denied",
        "The object store refuses the credentials or the requests. New credentials in environment variables or in "
        + "the node's file need a restart.",
        "Renew the credentials, give them the missing permission, or correct the URL.")
    { RedIf = DiskFillsSoon };

    /// <summary>The findings about the object store itself.</summary>
    public static readonly IReadOnlyList<ConditionKind> StoreFaults =
        [StoreDown, StoreDenied, StoreFull, StoreStalled, StoreSlow];

    public static readonly ConditionKind RemoteStrays = new(
        "remote-strays", "The object store has orphaned objects: records that the metadata has lost.",
        "They may be the only copy. 'kraftsharp restore URL --topics NAME' makes a topic from them, and names "
        + "those that it leaves out.");

    public static readonly ConditionKind Behind = new(
        "behind", "The node has not read the metadata yet.",
        "Wait. If this lasts, check that the node reaches the controllers.")
    { IsRed = true, IsOfCheck = true };

    public static readonly ConditionKind Fenced = new(
        "fenced", "The broker is fenced or not registered.",
        "Wait until it has caught up. If this lasts, its server log has the cause.")
    { IsRed = true, IsOfCheck = true };

    public static readonly ConditionKind Loading = new(
        "loading", "The broker's coordinators are loading their groups and transactions.",
        "Wait.")
    { IsRed = true, IsOfCheck = true };

    public static readonly ConditionKind NoTokenKeys = new(
        "no-token-keys", "A node has no keys of its identity provider, so it cannot take over from a node with keys.",
        "Wait for the provider, or correct sasl.oauthbearer.jwks.endpoint.url and restart the node without keys.")
    { IsRed = true, IsOfCheck = true };

    public static readonly ConditionKind Quorum = new(
        "quorum", "The quorum has no leader, or would lose its majority without this voter.",
        "Start the other voters, and let them catch up before you stop this one.")
    { IsRed = true, IsOfCheck = true };
}
