namespace KRaftSharp.Broker.Integrity;

/// <summary>A replica with known damage.</summary>
/// <param name="Description">The file and the offsets of its first damage.</param>
/// <param name="Obstacle">The reason why the repair waits. Null while no repair has failed.</param>
/// <param name="IsLoss">True if the replica leads and has found no intact copy, so that readers miss records.</param>
internal sealed record DamagedLog(string Partition, string Description, string? Obstacle = null, bool IsLoss = false);
