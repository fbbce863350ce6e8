namespace KRaftSharp.Broker.Replication.Core;

/// <summary>The settings of a topic that decide when a record is acknowledged.</summary>
/// <param name="MinIsr">min.insync.replicas as configured.</param>
/// <param name="IsLeaderOnly">kraftsharp.acks.leader.only: acks=1 does not wait for the followers.</param>
internal readonly record struct AckRules(int MinIsr, bool IsLeaderOnly = false);
