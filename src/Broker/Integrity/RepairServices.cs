using KRaftSharp.Broker.Integrity.Comparing;
using KRaftSharp.Broker.Peers;
using KRaftSharp.Broker.Replication;
using KRaftSharp.Broker.Replication.Partitions;
using KRaftSharp.Log.Directories;

namespace KRaftSharp.Broker.Integrity;

/// <summary>The parts of a broker that repairs use.</summary>
/// <param name="WithdrawAsync">Asks the controller to take a damaged replica out of the ISR at once. Returns false if
/// the replica stays in the ISR.</param>
/// <param name="OnStorageError">Takes a failed log directory offline. Any other error ends the node.</param>
internal sealed record RepairServices(
    ReplicaManager Replicas, LogManager Logs, BrokerRequests Brokers, Func<Partition, Task<bool>> WithdrawAsync,
    Action<Exception> OnStorageError, DigestClient Digests)
{
    /// <summary>Null on a node without mirrors. It is set before the node starts.</summary>
    public ITopicOrigins? Origins { get; set; }
}
