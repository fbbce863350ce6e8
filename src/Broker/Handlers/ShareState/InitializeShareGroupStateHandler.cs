using KRaftSharp.Broker.Network.Requests;
using KRaftSharp.Broker.ShareCoordinator;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;

namespace KRaftSharp.Broker.Handlers.ShareState;

/// <summary>InitializeShareGroupState v0 (KIP-932): creates or resets the state of share partitions.</summary>
internal sealed class InitializeShareGroupStateHandler(ShareStateCoordinator coordinator) : IRequestHandler
{
    public async ValueTask<IApiMessage?> HandleAsync(RequestContext context, IApiMessage request)
    {
        var requested = (InitializeShareGroupStateRequest)request;
        var topics = await ShareStateRequests.RunAsync(
            requested.GroupId, requested.Topics, static topic => topic.TopicId, static topic => topic.Partitions,
            static partition => partition.Partition,
            (key, partition) => coordinator.InitializeAsync(key, partition.StateEpoch, partition.StartOffset),
            static (index, result) => new InitializeShareGroupStateResponse.PartitionResult
            {
                Partition = index,
                ErrorCode = result.Error,
                ErrorMessage = result.Message,
            });
        InitializeShareGroupStateResponse response = new();
        topics.ForEach(topic => response.Results.Add(new() { TopicId = topic.Id, Partitions = topic.Results }));
        return response;
    }
}
