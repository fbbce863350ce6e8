using KRaftSharp.Broker.Network.Scheduling;
using KRaftSharp.Log.Cleaning;
using KRaftSharp.Log.Directories;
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
    /// <summary>The partitions that have a log here, in order.</summary>
    public IEnumerable<TopicPartition> Partitions => Logs.Logs.Select(static log => log.TopicPartition);
}
