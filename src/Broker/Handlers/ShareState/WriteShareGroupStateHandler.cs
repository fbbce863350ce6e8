using KRaftSharp.Broker.Network.Requests;
using KRaftSharp.Broker.ShareCoordinator;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Topics;

namespace KRaftSharp.Broker.Handlers.ShareState;

/// <summary>WriteShareGroupState v0-1 (KIP-932). v1 delivery complete count (KIP-1226).</summary>
internal sealed class WriteShareGroupStateHandler(ShareStateCoordinator coordinator) : IRequestHandler
{
    public async ValueTask<IApiMessage?> HandleAsync(RequestContext context, IApiMessage request)
    {
        var requested = (WriteShareGroupStateRequest)request;
        WriteShareGroupStateResponse response = new();
        if (requested.GroupId.Length == 0 || requested.Topics.Exists(static topic => topic.Partitions.Count == 0))
        {
            return response;
        }

        foreach (WriteShareGroupStateRequest.WriteStateData topic in RequestTopics.Merge(
            requested.Topics, static topic => topic.TopicId, static topic => topic.Partitions,
            static partition => partition.Partition))
        {
            Task<ShareStateResult>[] results = [.. topic.Partitions.Select(partition =>
            {
                SharePartitionKey key = new(requested.GroupId, topic.TopicId, partition.Partition);
                return coordinator.WriteAsync(key, WriteOf(partition));
            })];
            WriteShareGroupStateResponse.WriteStateResult result = new() { TopicId = topic.TopicId };
            for (int i = 0; i < results.Length; i++)
            {
                ShareStateResult answer = await results[i];
                result.Partitions.Add(new WriteShareGroupStateResponse.PartitionResult
                {
                    Partition = topic.Partitions[i].Partition,
                    ErrorCode = answer.Error,
                    ErrorMessage = answer.Message,
                });
            }

            response.Results.Add(result);
        }

        return response;
    }

    private static StateWrite WriteOf(WriteShareGroupStateRequest.PartitionData partition) => new(
        partition.StateEpoch, partition.LeaderEpoch, partition.StartOffset, partition.DeliveryCompleteCount,
        [.. partition.StateBatches.Select(batch => new StateBatch(
            batch.FirstOffset, batch.LastOffset, (RecordState)batch.DeliveryState, batch.DeliveryCount))]);
}
