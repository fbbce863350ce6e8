using KRaftSharp.Broker.Replication.Partitions;
using KRaftSharp.Log.Producers;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;

namespace KRaftSharp.Broker.Handlers.Records;

/// <summary>A batch that waits before it is appended: for transaction verification, for schema validation, or for an
/// earlier batch of its connection.</summary>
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

    /// <summary>True if the quick schema check did not accept the batch, so it still needs the full
    /// validation.</summary>
    public bool NeedsValidation { get; init; }

    public BatchRefusal? Refusal { get; set; }

    public ErrorCode Error { get; set; }

    public string? Message { get; set; }
}
