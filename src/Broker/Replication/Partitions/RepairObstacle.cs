namespace KRaftSharp.Broker.Replication.Partitions;

/// <summary>The reason why the last attempt to repair a replica's log has left some of the corruption.</summary>
/// <param name="Reason">Completes "the repair waits, because".</param>
/// <param name="IsLoss">True if the damaged replica leads, and has found no copy. Readers then miss records.</param>
internal sealed record RepairObstacle(string Reason, bool IsLoss = false);
