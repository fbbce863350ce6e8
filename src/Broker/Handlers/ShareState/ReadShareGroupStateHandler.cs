using KRaftSharp.Broker.Network.Requests;
using KRaftSharp.Broker.ShareCoordinator;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Topics;

namespace KRaftSharp.Broker.Handlers.ShareState;

/// <summary>ReadShareGroupState v0 (KIP-932): returns the stored state of share partitions to their new
/// leader.</summary>
internal sealed class ReadShareGroupStateHandler(ShareStateCoordinator coordinator) : IRequestHandler
{
    public async ValueTask<IApiMessage?> HandleAsync(RequestContext context, IApiMessage request)
    {
        var requested = (ReadShareGroupStateRequest)request;
        ReadShareGroupStateResponse response = new();
        if (requested.GroupId.Length == 0 || requested.Topics.Exists(static topic => topic.Partitions.Count == 0))
        {
            return response;
        }

        foreach (ReadShareGroupStateRequest.ReadStateData topic in RequestTopics.Merge(
            requested.Topics, static topic => topic.TopicId, static topic => topic.Partitions,
            static partition => partition.Partition))
        {
            Task<ShareStateResult>[] results = [.. topic.Partitions.Select(partition =>
            {
                SharePartitionKey key = new(requested.GroupId, topic.TopicId, partition.Partition);
                return coordinator.ReadAsync(key, partition.LeaderEpoch);
            })];
            ReadShareGroupStateResponse.ReadStateResult result = new() { TopicId = topic.TopicId };
            for (int i = 0; i < results.Length; i++)
            {
                ShareStateResult answer = await results[i];
                result.Partitions.Add(new ReadShareGroupStateResponse.PartitionResult
                {
                    Partition = topic.Partitions[i].Partition,
                    ErrorCode = answer.Error,
                    ErrorMessage = answer.Message,
                    StateEpoch = answer.State?.StateEpoch ?? 0,
                    StartOffset = answer.State?.StartOffset ?? 0,
                    StateBatches = BatchesOf(answer.State),
                });
            }

            response.Results.Add(result);
        }

        return response;
    }

    private static List<ReadShareGroupStateResponse.StateBatch> BatchesOf(PersistedState? state) =>
        [.. (state?.Batches ?? []).Select(batch => new ReadShareGroupStateResponse.StateBatch
        {
            FirstOffset = batch.FirstOffset,
            LastOffset = batch.LastOffset,
            DeliveryState = (sbyte)batch.State,
            DeliveryCount = batch.DeliveryCount,
        })];
}
