using KRaftSharp.Broker.Network.Requests;
using KRaftSharp.Broker.Transactions;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Topics;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Quorum.Topics;

namespace KRaftSharp.Broker.Handlers.Transactions;

/// <summary>AddOffsetsToTxn v0-4: adds a group's offsets partition to a transaction. New in v2: PRODUCER_FENCED.
/// </summary>
/// <param name="offsetsPartitions">The configured partition count of the offsets topic.</param>
internal sealed class AddOffsetsToTxnHandler(
    TransactionCoordinator coordinator, Func<MetadataImage> image, int offsetsPartitions) : IRequestHandler
{
    private const short FirstVersionWithFenced = 2;

    public async ValueTask<IApiMessage?> HandleAsync(RequestContext context, IApiMessage request)
    {
        var add = (AddOffsetsToTxnRequest)request;
        int count = image().Topics.TryGet(TopicNames.ConsumerOffsets, out TopicImage? topic)
            ? topic.Partitions.Count
            : offsetsPartitions;
        var partition = new TopicPartition(TopicNames.ConsumerOffsets, CoordinatorPartition.Of(add.GroupId, count));
        ErrorCode error = await coordinator.AddPartitionsAsync(
            new TransactionalProducerId(add.TransactionalId, add.ProducerId, add.ProducerEpoch), [partition], 0);
        return new AddOffsetsToTxnResponse
        {
            ErrorCode = error == ErrorCode.ProducerFenced && context.Version < FirstVersionWithFenced
                ? ErrorCode.InvalidProducerEpoch
                : error,
        };
    }
}
