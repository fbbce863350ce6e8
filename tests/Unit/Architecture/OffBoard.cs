namespace KRaftSharp.Tests.Unit.Architecture;

/// <summary>The warnings and the tasks that do not go through the board of lasting failures, by their reason. A stale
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
            "RepairLogMessages.MovedStart", "ReplicationLogMessages.StorageWarning",
            "ReplicationLogMessages.Withdrew", "ScanLedger.LogRebuilt", "SharePartitionLogMessages.DeadLettersLost",
            "SharePartitionLogMessages.DeadLetterTooLarge", "SharePartitionLogMessages.DeadLetterUnreadable",
            "SharePartitionLogMessages.Truncated",
            "CatalogLogMessages.SnapshotIgnored", "CatalogLogMessages.Gap", "CatalogLogMessages.RecordsLost",
            "TransactionLogMessages.MarkerFenced", "RecoveryLogMessages.Lossy", "RaftLogMessages.DamageAtStart",
            "RaftLogMessages.DamageFound", "BalanceLogMessages.Found", "HostingLogMessages.QuitIgnored",
            "HostingLogMessages.NotificationFailed", "RegistryLogMessages.Skipped", "ChannelSetup.LogSlow",
            "RecoveryLogMessages.Emptied",
        ],
        ["It comments on the configuration, and no work fails"] =
        [
            "HostingLogMessages.ConfigWarning", "HostingLogMessages.DynamicKeyIgnored", "HostingLogMessages.NotInline",
            "RegistryLogMessages.NotListening", "StoreLogMessages.Moved", "RaftLogMessages.VotersChanged",
            "HostingLogMessages.MinimumOverridden",
            "RaftLogMessages.AddressUnreachable",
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

    /// <summary>Files that discard a task whose method does not catch all exceptions itself.</summary>
    public static readonly IReadOnlyDictionary<string, string[]> Tasks = new Dictionary<string, string[]>
    {
        ["It serves one socket, whose failure is a result for its caller"] =
            ["SocketListener", "SocketThreadProbe", "PeerSocketChannel", "SocketTransport", "SourceTransport"],
        ["It only waits for work that has an owner"] =
            ["ReadAhead", "PendingReads", "RemoteCatalog", "StateLoader", "RegistryReads"],
    };
}
