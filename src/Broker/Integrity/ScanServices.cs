using KRaftSharp.Broker.Integrity.Comparing;
using KRaftSharp.Broker.Network.Scheduling;
using KRaftSharp.Log.Cleaning;
using KRaftSharp.Log.Directories;
using KRaftSharp.Log.Integrity;
using KRaftSharp.Log.Storage;
using KRaftSharp.Protocol.Topics;
using Microsoft.Extensions.Logging;

namespace KRaftSharp.Broker.Integrity;

/// <summary>The parts of a broker that a scan for damage uses.</summary>
/// <param name="Find">Returns a partition's log with its strand, or null if the broker does not serve it.</param>
internal sealed record ScanServices(
    LogManager Logs, Func<TopicPartition, CleanerTarget?> Find, IStorage Storage, TimeProvider Time, ILogger Logger,
    ThreadSwitch OtherThread = default)
{
    /// <summary>Begins the comparison of a partition's replicas. The second argument is true for the background scan.
    /// Returns null unless this broker leads the partition and has something to compare.</summary>
    public Func<TopicPartition, bool, Action<Finding>, ReplicaAudit?> Audit { get; init; } = static (_, _, _) => null;

    /// <summary>The partitions that have a log here, in order.</summary>
    public IEnumerable<TopicPartition> Partitions => Logs.Logs.Select(static log => log.TopicPartition);
}
