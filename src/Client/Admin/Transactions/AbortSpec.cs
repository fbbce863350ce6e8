using KRaftSharp.Protocol.Messages;

namespace KRaftSharp.Client.Admin;

/// <summary>A hanging transaction to abort on one partition.</summary>
/// <param name="ProducerEpoch">The producer epoch that the partition has stored.</param>
/// <param name="CoordinatorEpoch">The coordinator epoch that the partition has stored; at least 0.</param>
public sealed record AbortSpec(
    TopicPartition Partition, long ProducerId, short ProducerEpoch, int CoordinatorEpoch)
{
    internal WriteTxnMarkersRequest ToRequest() => new()
    {
        Markers =
        [
            new()
            {
                ProducerId = ProducerId,
                ProducerEpoch = ProducerEpoch,
                CoordinatorEpoch = CoordinatorEpoch,
                TransactionResult = false,
                Topics = [new() { Name = Partition.Topic, PartitionIndexes = [Partition.Partition] }],
            },
        ],
    };
}
