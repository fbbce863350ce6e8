using KRaftSharp.Broker.Replication.Partitions;

namespace KRaftSharp.Broker.Replication.Stalls;

/// <summary>A replica whose disk hangs. Its ages are in ticks of the <see cref="DiskMonitor"/>, which are half a second
/// apart.</summary>
/// <param name="Ticks">The age of the oldest call that concerns it, including test writes.</param>
/// <param name="OwnTicks">The age of its own write or flush; 0 if only a test write hangs.</param>
internal readonly record struct Stall(Partition Partition, long Ticks, int OwnTicks);
