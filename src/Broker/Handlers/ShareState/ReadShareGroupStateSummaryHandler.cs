using KRaftSharp.Broker.Network.Requests;
using KRaftSharp.Broker.ShareCoordinator;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Topics;

namespace KRaftSharp.Broker.Handlers.ShareState;

/// <summary>ReadShareGroupStateSummary v0-1 (KIP-932). v1 delivery complete count (KIP-1226).</summary>
internal sealed class ReadShareGroupStateSummaryHandler(ShareStateCoordinator coordinator) : IRequestHandler
{
    public async ValueTask<IApiMessage?> HandleAsync(RequestContext context, IApiMessage request)
    {
        var requested = (ReadShareGroupStateSummaryRequest)request;
        ReadShareGroupStateSummaryResponse response = new();
        if (requested.GroupId.Length == 0 || requested.Topics.Exists(static topic => topic.Partitions.Count == 0))
        {
            return response;
        }

        foreach (ReadShareGroupStateSummaryRequest.ReadStateSummaryData topic in RequestTopics.Merge(
            requested.Topics, static topic => topic.TopicId, static topic => topic.Partitions,
            static partition => partition.Partition))
        {
            Task<ShareStateResult>[] results = [.. topic.Partitions.Select(partition =>
            {
                SharePartitionKey key = new(requested.GroupId, topic.TopicId, partition.Partition);
                return coordinator.SummarizeAsync(key);
            })];
            ReadShareGroupStateSummaryResponse.ReadStateSummaryResult result = new() { TopicId = topic.TopicId };
            for (int i = 0; i < results.Length; i++)
            {
                ShareStateResult answer = await results[i];
                result.Partitions.Add(new ReadShareGroupStateSummaryResponse.PartitionResult
                {
                    Partition = topic.Partitions[i].Partition,
                    ErrorCode = answer.Error,
                    ErrorMessage = answer.Message,
                    StateEpoch = answer.State?.StateEpoch ?? 0,
                    LeaderEpoch = answer.State?.LeaderEpoch ?? 0,
                    StartOffset = answer.State?.StartOffset ?? 0,
                    DeliveryCompleteCount = answer.State?.DeliveryCompleteCount ?? PersistedState.NoCount,
                });
            }

            response.Results.Add(result);
        }

        return response;
    }
}
