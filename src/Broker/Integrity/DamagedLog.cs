namespace KRaftSharp.Broker.Integrity;

/// <summary>A replica with known damage.</summary>
/// <param name="Description">The file and the offsets of its first damage.</param>
internal sealed record DamagedLog(string Partition, string Description);
