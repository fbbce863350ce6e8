using KRaftSharp.Broker.Network.Requests;
using KRaftSharp.Broker.ShareCoordinator;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;

namespace KRaftSharp.Broker.Handlers.ShareState;

/// <summary>ReadShareGroupState v0 (KIP-932): returns the stored state of share partitions to their new
/// leader.</summary>
internal sealed class ReadShareGroupStateHandler(ShareStateCoordinator coordinator) : IRequestHandler
{
    public async ValueTask<IApiMessage?> HandleAsync(RequestContext context, IApiMessage request)
    {
        var requested = (ReadShareGroupStateRequest)request;
        bool asksForWriter = OwnMessages.ShareWriter.Read(requested.UnknownTags) is not null;
        var topics = await ShareStateRequests.RunAsync(
            requested.GroupId, requested.Topics, static topic => topic.TopicId, static topic => topic.Partitions,
            static partition => partition.Partition,
            (key, partition) => coordinator.ReadAsync(key, partition.LeaderEpoch),
            (index, result) => new ReadShareGroupStateResponse.PartitionResult
            {
                Partition = index,
                ErrorCode = result.Error,
                ErrorMessage = result.Message,
                StateEpoch = result.State?.StateEpoch ?? 0,
                StartOffset = result.State?.StartOffset ?? 0,
                StateBatches = BatchesOf(result.State),
                UnknownTags = asksForWriter ? ShareStateRecords.TagsOf(result.State) : null,
            });
        ReadShareGroupStateResponse response = new();
        topics.ForEach(topic => response.Results.Add(new() { TopicId = topic.Id, Partitions = topic.Results }));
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
