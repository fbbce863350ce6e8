using KRaftSharp.Broker.ControllerClient;
using KRaftSharp.Log;
using KRaftSharp.Quorum.Configs;
using KRaftSharp.Quorum.Controller.State;
using KRaftSharp.Quorum.Metadata;
using static KRaftSharp.Server.Admin.Json.HealthStatus;

namespace KRaftSharp.Server.Admin.Health;

/// <summary>All codes that the health checks judge. docs/troubleshoot/health-codes.md is generated from them.</summary>
internal static class HealthCodes
{
    private const string DiskFillsSoon = "a disk will be full within an hour";

    private const string CatchUp =
        "Start the missing broker, and let it catch up. If all run, check their disks and the replication throttle.";

    public static readonly HealthCode NoController = new(
        "no-controller", Red,
        "The node follows no active controller, so the metadata cannot change. Leaders and counts are the last "
        + "known ones.",
        "Start the voters that the finding names, or repair the network. Format nothing.");

    public static readonly HealthCode UnreachableNodes = new(
        "unreachable-nodes", Yellow,
        "A voter or a broker refuses the connection, or is unresponsive for a second.",
        "Start the node, or repair the network. If the node is gone for good, replace or decommission it.");

    public static readonly HealthCode FencedBrokers = new(
        "fenced-brokers", Yellow,
        "A broker is registered, but out of service: it has stopped, sends no heartbeats, or was fenced by request.",
        "Start the broker, or repair the network. Unfence a broker that was fenced by request.");

    public static readonly HealthCode Leaderless = new(
        "leaderless", Red,
        "A partition has no leader, so its reads and writes fail.",
        "Start the brokers that the finding names, or repair their disks.");

    public static readonly HealthCode UnderMinIsr = new(
        "under-min-isr", Red,
        "A partition has fewer in-sync replicas than min.insync.replicas, which is capped at its number of "
        + "replicas. Writes with acks=all fail.",
        CatchUp);

    public static readonly HealthCode UnderReplicated = new(
        "under-replicated", Yellow,
        "A replica is out of sync. A replica that a reassignment is adding does not count.",
        CatchUp);

    public static readonly HealthCode OfflineReplicas = new(
        "offline-replicas", Yellow,
        "The broker of a replica is fenced, or its log directory has failed.",
        "Start the broker, or repair its disk.");

    public static readonly HealthCode MetadataLoss = new(
        "metadata-loss", Yellow,
        "A majority of the voters had lost files, so the latest changes of the metadata may be lost.",
        "Check the topics, settings and ACLs that changed last. Then run 'kraftsharp configs alter broker default "
        + $"--delete {LossMark.Key}'.");

    public static readonly HealthCode QuorumLag = new(
        "quorum-lag", Yellow,
        "A voter has not caught up with the metadata log for ten seconds.",
        "Start the voter, or check its disk and its network. In a dynamic quorum, a voter with a new disk must be "
        + "removed and added again.");

    public static readonly HealthCode UnknownState = new(
        "unknown-state", Yellow,
        "A node runs, but did not report its disks and logs within five seconds.",
        "Check its load, its listeners, and the nodes' permissions.");

    public static readonly HealthCode ClockSkew = new(
        "clock-skew", Yellow,
        $"The clock of a node differs from the clocks of the majority by more than {OwnConfigs.MaxClockSkew}.",
        "Such a node deletes nothing by age, so disks can fill. Correct the time of the machine; retention then "
        + "resumes by itself.");

    public static readonly HealthCode NearPartitionLimit = new(
        "partition-limit", Yellow,
        "A broker has 80 % or more of the partitions that its limit allows.",
        PartitionLimit.Remedy);

    public static readonly HealthCode TooFewBrokers = new(
        TopicCreator.TooFewBrokers.Code, Yellow,
        "Groups or transactions wait, because a setting gives their internal topic more replicas than there are "
        + "brokers. The finding names the setting.",
        TopicCreator.TooFewBrokers.Remedy);

    public static readonly HealthCode InternalTopics = new(
        "internal-topics", Yellow,
        "The settings of an internal topic can lose records. The finding has the commands that correct them.",
        "Before you restart a node, read 'Repair an internal topic' in docs/concepts/groups.md. Do not delete such "
        + "a topic, and do not add partitions.");

    public static readonly HealthCode UnsignedTokens = new(
        "unsigned-tokens", Yellow,
        "A listener accepts unsigned OAUTHBEARER tokens, so any client can authenticate as any user.",
        "Set sasl.oauthbearer.jwks.endpoint.url for that listener.");

    public static readonly HealthCode OfflineDirs = new(
        "offline-dirs", Yellow,
        "A log directory is offline, because its disk has failed or has no free space at all. The finding says "
        + "which.",
        "Repair, replace or enlarge the disk, then restart the node.");

    public static readonly HealthCode DiskFull = new(
        "disk-full", Yellow,
        $"The free space of a disk is below {OwnConfigs.DiskReserve}, so new records are refused there.",
        "Delete a topic, lower a retention, or enlarge the disk. Writes then resume.")
    { RedIf = "all disks are full" };

    public static readonly HealthCode DiskNearlyFull = new(
        "disk-nearly-full", Yellow,
        "Less than 5 % of a disk is free.",
        "Enlarge the disk, or lower the retention of large topics, before it is full.");

    public static readonly HealthCode MetadataDiskFull = new(
        "metadata-disk-full", Yellow,
        "The separate disk of the metadata log is full or nearly full.",
        "Enlarge the disk or remove other files. Without space, the node exits.");

    public static readonly HealthCode DamagedLogs = new(
        "damaged-logs", Yellow,
        "A replica has corrupt or lost records. The finding names the node, the file and the offsets.",
        DamagedRange.Advice)
    { RedIf = "records are lost" };

    public static readonly HealthCode ScanIncomplete = new(
        "scan-incomplete", Yellow,
        "Scrubbing could not open a file, for example because of its permissions or the limit of open files.",
        "Remove the cause, then run 'kraftsharp partitions verify'.");

    public static readonly HealthCode RestoreUnfinished = new(
        "restore-unfinished", Yellow,
        "A restore runs, or was stopped. Consumers can read its topics, which are incomplete.",
        "If 'kraftsharp restore' no longer runs, repeat the same command, or delete these topics.");

    public static readonly HealthCode MirrorUnreachable = new(
        "mirror-unreachable", Yellow,
        "A mirror cannot read its source cluster. The finding says since when.",
        "Check the source and the network. If its credentials or its address have changed, run 'kraftsharp mirror "
        + "alter NAME' with --source-config or --source.");

    public static readonly HealthCode MirrorStopped = new(
        "mirror-stopped", Yellow,
        "A mirror has stopped copying some topics.",
        "Remove the cause, such as corruption or a missing permission at the source.");

    public static readonly HealthCode MirrorBehind = new(
        "mirror-behind", Yellow,
        "A mirrored topic has lagged behind its source for more than a minute. This is normal during the first "
        + "copy.",
        "Check the network, and the source's quotas.");

    public static readonly HealthCode MirrorIncomplete = new(
        "mirror-incomplete", Yellow,
        "A mirror has no topic, cannot copy a topic, group offsets or ACLs, has gaps, or shares its producer ids.",
        "Remove the cause. If the credentials have changed, run 'kraftsharp mirror alter NAME' with "
        + "--source-config or --source.");

    public static readonly HealthCode StoreSlow = new(
        "remote-store-slow", Yellow,
        "A call to the object store took more than three seconds, plus one for each megabyte. The upload lag can "
        + "grow.",
        "Check the network and the load of the store.");

    public static readonly HealthCode StoreStalled = new(
        "remote-store-stalled", Yellow,
        "The object store responds, but gets no uploads. For example, another cluster owns the prefix, the brokers "
        + "do not share one directory, a local segment is corrupt, or __remote_log_metadata lacks in-sync replicas.",
        "Uploads resume when the cause is gone.")
    { RedIf = DiskFillsSoon };

    public static readonly HealthCode StoreDown = new(
        "remote-store-down", Yellow,
        "The object store does not respond, or its directory is missing. Remote records are unreadable until it is "
        + "back.",
        "Check the network, the URL, and that the bucket or container exists.")
    { RedIf = DiskFillsSoon };

    public static readonly HealthCode StoreFull = new(
        "remote-store-full", Yellow,
        "The object store has no free space for uploads.",
        "Enlarge the store, or lower the retention of tiered topics.")
    { RedIf = DiskFillsSoon };

    public static readonly HealthCode StoreDenied = new(
        "remote-store-denied", Yellow,
        "The object store refuses the credentials or the requests. New credentials in environment variables or in "
        + "the node's file need a restart.",
        "Renew the credentials, give them the missing permission, or correct the URL.")
    { RedIf = DiskFillsSoon };

    public static readonly HealthCode RemoteStrays = new(
        "remote-strays", Yellow,
        "The object store has orphaned objects: records that the metadata has lost.",
        "They may be the only copy. 'kraftsharp restore URL --topics NAME' makes a topic from them, and names "
        + "those that it leaves out.");

    public static readonly HealthCode Behind = new(
        "behind", Red,
        "The node has not read the metadata yet.",
        "Wait. If this lasts, check that the node reaches the controllers.")
    { IsOfCheck = true };

    public static readonly HealthCode Fenced = new(
        "fenced", Red,
        "The broker is fenced or not registered.",
        "Wait until it has caught up. If this lasts, its server log has the cause.")
    { IsOfCheck = true };

    public static readonly HealthCode Loading = new(
        "loading", Red,
        "The broker's coordinators are loading their groups and transactions.",
        "Wait.")
    { IsOfCheck = true };

    public static readonly HealthCode Quorum = new(
        "quorum", Red,
        "The quorum has no leader, or would lose its majority without this voter.",
        "Start the other voters, and let them catch up before you stop this one.")
    { IsOfCheck = true };
}
