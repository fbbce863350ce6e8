using KRaftSharp.Broker.Network.Requests;
using KRaftSharp.Broker.ShareCoordinator;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;

namespace KRaftSharp.Broker.Handlers.ShareState;

/// <summary>WriteShareGroupState v0-1 (KIP-932). New in v1: delivery complete count (KIP-1226).</summary>
internal sealed class WriteShareGroupStateHandler(ShareStateCoordinator coordinator) : IRequestHandler
{
    public async ValueTask<IApiMessage?> HandleAsync(RequestContext context, IApiMessage request)
    {
        var requested = (WriteShareGroupStateRequest)request;
        var topics = await ShareStateRequests.RunAsync(
            requested.GroupId, requested.Topics, static topic => topic.TopicId, static topic => topic.Partitions,
            static partition => partition.Partition,
            (key, partition) => coordinator.WriteAsync(key, WriteOf(partition)),
            static (index, result) => new WriteShareGroupStateResponse.PartitionResult
            {
                Partition = index,
                ErrorCode = result.Error,
                ErrorMessage = result.Message,
            });
        WriteShareGroupStateResponse response = new();
        topics.ForEach(topic => response.Results.Add(new() { TopicId = topic.Id, Partitions = topic.Results }));
        return response;
    }

    private static StateWrite WriteOf(WriteShareGroupStateRequest.PartitionData partition) => new(
        partition.StateEpoch, partition.LeaderEpoch, partition.StartOffset, partition.DeliveryCompleteCount,
        [.. partition.StateBatches.Select(batch => new StateBatch(
            batch.FirstOffset, batch.LastOffset, (RecordState)batch.DeliveryState, batch.DeliveryCount))])
    {
        TruncatesTo = OwnMessages.ShareTruncation.Read(partition.UnknownTags),
    };
}
