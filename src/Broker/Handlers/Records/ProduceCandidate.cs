using KRaftSharp.Broker.Replication.Partitions;
using KRaftSharp.Log.Producers;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;

namespace KRaftSharp.Broker.Handlers.Records;

/// <summary>A validated batch that awaits transaction verification before it is appended.</summary>
internal sealed class ProduceCandidate(
    Partition partition, LeaderAppend append, int slot, ProduceResponse.PartitionProduceResponse result,
    bool isTransactional)
{
    public Partition Partition => partition;

    public LeaderAppend Append { get; set; } = append;

    /// <summary>The position of the partition in the request.</summary>
    public int Slot => slot;

    public ProduceResponse.PartitionProduceResponse Result => result;

    public bool IsTransactional => isTransactional;

    public ErrorCode Error { get; set; }

    public string? Message { get; set; }
}
