using KRaftSharp.Broker.Network.Requests;
using KRaftSharp.Broker.ShareCoordinator;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;

namespace KRaftSharp.Broker.Handlers.ShareState;

/// <summary>ReadShareGroupStateSummary v0-1 (KIP-932). New in v1: delivery complete count (KIP-1226).</summary>
internal sealed class ReadShareGroupStateSummaryHandler(ShareStateCoordinator coordinator) : IRequestHandler
{
    public async ValueTask<IApiMessage?> HandleAsync(RequestContext context, IApiMessage request)
    {
        var requested = (ReadShareGroupStateSummaryRequest)request;
        var topics = await ShareStateRequests.RunAsync(
            requested.GroupId, requested.Topics, static topic => topic.TopicId, static topic => topic.Partitions,
            static partition => partition.Partition,
            (key, _) => coordinator.SummarizeAsync(key),
            static (index, result) => new ReadShareGroupStateSummaryResponse.PartitionResult
            {
                Partition = index,
                ErrorCode = result.Error,
                ErrorMessage = result.Message,
                StateEpoch = result.State?.StateEpoch ?? 0,
                LeaderEpoch = result.State?.LeaderEpoch ?? 0,
                StartOffset = result.State?.StartOffset ?? 0,
                DeliveryCompleteCount = result.State?.DeliveryCompleteCount ?? PersistedState.NoCount,
            });
        ReadShareGroupStateSummaryResponse response = new();
        topics.ForEach(topic => response.Results.Add(new() { TopicId = topic.Id, Partitions = topic.Results }));
        return response;
    }
}
