using KRaftSharp.Broker.Network.Requests;
using KRaftSharp.Broker.ShareCoordinator;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;

namespace KRaftSharp.Broker.Handlers.ShareState;

/// <summary>DeleteShareGroupState v0 (KIP-932): deletes the state of share partitions.</summary>
internal sealed class DeleteShareGroupStateHandler(ShareStateCoordinator coordinator) : IRequestHandler
{
    public async ValueTask<IApiMessage?> HandleAsync(RequestContext context, IApiMessage request)
    {
        var requested = (DeleteShareGroupStateRequest)request;
        var topics = await ShareStateRequests.RunAsync(
            requested.GroupId, requested.Topics, static topic => topic.TopicId, static topic => topic.Partitions,
            static partition => partition.Partition,
            (key, _) => coordinator.DeleteAsync(key),
            static (index, result) => new DeleteShareGroupStateResponse.PartitionResult
            {
                Partition = index,
                ErrorCode = result.Error,
                ErrorMessage = result.Message,
            });
        DeleteShareGroupStateResponse response = new();
        topics.ForEach(topic => response.Results.Add(new() { TopicId = topic.Id, Partitions = topic.Results }));
        return response;
    }
}
