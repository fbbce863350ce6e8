namespace KRaftSharp.Tests.Unit.Architecture;

/// <summary>The warnings and the timers that do not go through the board of lasting failures, by their reason. A stale
/// entry fails <see cref="ConditionTests"/>.</summary>
internal static class OffBoard
{
    /// <summary>Warnings of something that is no lasting failure.</summary>
    public static readonly IReadOnlyDictionary<string, string[]> Events = new Dictionary<string, string[]>
    {
        ["It is about one request or one connection of a client"] =
        [
            "BrokerLogMessages.TooManyConnections", "BrokerLogMessages.FrameLengthRejected",
            "BrokerLogMessages.FrameTooShort", "BrokerLogMessages.UnknownApi", "BrokerLogMessages.UnsupportedVersion",
            "BrokerLogMessages.FrameMalformed", "BrokerLogMessages.HandlerFailed", "BrokerLogMessages.ClosedForMemory",
            "BrokerLogMessages.SendFailed", "AuditLogMessages.NotLoaded", "AuditLogMessages.Decided",
            "ControllerLogMessages.TooLarge", "AdminLogMessages.Failed", "RegistryLogMessages.Failed",
            "RegistryLogMessages.RuleSetDropped",
        ],
        ["It records an event that is over"] =
        [
            "BrokerLogMessages.RegistrationLost", "BrokerLogMessages.LogLevelChanged", "MirrorLogMessages.Aborted",
            "RepairLogMessages.Repaired", "RepairLogMessages.GaveUp", "RepairLogMessages.Renews",
            "ReplicationLogMessages.ResetToLeaderRange", "ReplicationLogMessages.StorageWarning",
            "ReplicationLogMessages.Withdrew", "ScanLedger.LogRebuilt", "SharePartitionLogMessages.DeadLettersLost",
            "SharePartitionLogMessages.DeadLetterTooLarge", "SharePartitionLogMessages.DeadLetterUnreadable",
            "CatalogLogMessages.SnapshotIgnored", "CatalogLogMessages.Gap", "CatalogLogMessages.RecordsLost",
            "TransactionLogMessages.MarkerFenced", "RecoveryLogMessages.Lossy", "RaftLogMessages.DamageAtStart",
            "RaftLogMessages.DamageFound", "BalanceLogMessages.Found", "HostingLogMessages.QuitIgnored",
            "HostingLogMessages.NotificationFailed", "RegistryLogMessages.Skipped", "ChannelSetup.LogSlow",
        ],
        ["It comments on the configuration, and no work fails"] =
        [
            "HostingLogMessages.ConfigWarning", "HostingLogMessages.DynamicKeyIgnored", "HostingLogMessages.NotInline",
            "RegistryLogMessages.NotListening", "StoreLogMessages.Moved", "RaftLogMessages.VotersChanged",
        ],
        ["Its level is chosen at run time, and is below Warning"] =
        [
            "ControllerLogMessages.BrokerRegistered", "RaftLogMessages.Opened", "RoleLog.RoleChanged",
            "RoleLog.LeaderChanged",
        ],
    };

    /// <summary>Warnings of a state that the health derives from the metadata or the samples, by its code.</summary>
    public static readonly IReadOnlyDictionary<string, string[]> Judged = new Dictionary<string, string[]>
    {
        ["fenced-brokers"] = ["BrokerLogMessages.Fenced", "BalanceLogMessages.Rests"],
        ["offline-dirs"] =
        [
            "BrokerLogMessages.DirectoryFailed", "ReplicationLogMessages.StorageFailed",
            "ReplicationLogMessages.CheckpointFailed", "ReplicationLogMessages.ReplicaLost",
        ],
        ["offline-replicas"] = ["ReplicaDirectories.LogRefused"],
        ["disk-hanging"] = ["ReplicationLogMessages.DiskHangs"],
        ["damaged-logs"] = ["RepairLogMessages.Waits"],
        ["scan-incomplete"] = ["ScanLedger.LogUnverified"],
        ["no-controller"] = ["RoleLog.Waiting", "HostingLogMessages.NotJoinedYet"],
        ["metadata-loss"] = ["RoleLog.ElectedAfterLoss"],
        ["unreachable-nodes"] = ["ChannelSetup.LogTimedOut", "ChannelSetup.LogFailed"],
        ["unsigned-tokens"] = ["SaslMechanisms.LogUnsigned"],
        ["mirror-stopped"] = ["MirrorLogMessages.Stopped"],
        ["mirror-incomplete"] = ["MirrorLogMessages.Lost", "MirrorSync.LogWarning"],
        ["remote-strays"] = ["TierLogMessages.UnknownObjects", "TierLogMessages.KeepsStrays"],
        ["remote-store-down"] = ["StoreLogMessages.Failed"],
    };

    /// <summary>Files that wait or set a timer, and report nothing themselves.</summary>
    public static readonly IReadOnlyDictionary<string, string[]> Timers = new Dictionary<string, string[]>
    {
        ["It gives up, and its caller gets the error"] =
        [
            "ControllerChannel", "Failover", "MirrorLeaders", "MirrorOperations", "Promotion", "RestoreSteps",
            "BrokerRequests", "PeerSocketChannel", "ShareStateClient", "DeadLetterTopics", "MetadataBarrier",
            "PartitionVerifier", "RegistryNode", "KafkaGateway", "OffsetCalls", "RecordCalls", "QuorumRoutes",
            "LeaderScans", "SearchRun", "NodeCluster", "MirrorAlteration", "MirrorCreation", "MirrorService",
            "MirrorSwitch", "StartMonitor", "GroupMetrics", "CommittedReader", "MirrorVerifications", "GroupWait",
            "FaultControl",
        ],
        ["It is a step of a loop whose owner reports"] =
        [
            "Alarm", "SourceFetcher", "SourceChannel", "ControllerSender", "CatalogReader", "SegmentCopier",
            "TierManager", "LogCleaning", "BalanceRun", "ShardTimers",
        ],
        ["It sets a deadline or a pace, and repeats no failed work"] =
        [
            "CheckedClock", "CommitQueue", "SocketConnection", "ConnectionLogin", "RequestMemory", "PipelineThrottle",
            "FairQueue", "Backoff", "DeadlineWheel", "ShareGroups", "PendingReads", "RemoteCache",
            "OffsetWaiters", "RequestBudget", "TurnQueue", "HttpTransfers", "UserLogins", "EventHub", "EventRoutes",
            "CachedSample", "LineBurst", "ServerRun", "ReplicaMove", "ReplicaMoves", "DigestServer",
            "DeletionPacer", "DirectoryLoader",
        ],
        ["The health judges its result: no-controller, unreachable-nodes, fenced-brokers or leaderless"] =
        [
            "SilenceDetector", "PeerWatch", "LivenessProbes", "Elections", "RaftTiming", "LogReporter",
        ],
        ["It injects a fault for a test"] = ["ClientRequest", "CutTransport", "FaultInterceptor"],
        ["The health judges its result: disk-full"] = ["ReplicaFitness"],
        ["The health judges its result: damaged-logs, scan-incomplete or offline-dirs"] =
        [
            "ReplicaRepair", "ReplicaRepairs", "LogRepair", "SegmentRewrite", "BackgroundScan", "LogMaintenance",
            "ReplicaRenewal", "ReplicaAudit", "RepairSources",
        ],
    };
}
