using KRaftSharp.Broker.Network.Requests;
using KRaftSharp.Broker.ShareCoordinator;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Topics;

namespace KRaftSharp.Broker.Handlers.ShareState;

/// <summary>DeleteShareGroupState v0 (KIP-932): deletes the state of share partitions.</summary>
internal sealed class DeleteShareGroupStateHandler(ShareStateCoordinator coordinator) : IRequestHandler
{
    public async ValueTask<IApiMessage?> HandleAsync(RequestContext context, IApiMessage request)
    {
        var requested = (DeleteShareGroupStateRequest)request;
        DeleteShareGroupStateResponse response = new();
        if (requested.GroupId.Length == 0 || requested.Topics.Exists(static topic => topic.Partitions.Count == 0))
        {
            return response;
        }

        foreach (DeleteShareGroupStateRequest.DeleteStateData topic in RequestTopics.Merge(
            requested.Topics, static topic => topic.TopicId, static topic => topic.Partitions,
            static partition => partition.Partition))
        {
            Task<ShareStateResult>[] results = [.. topic.Partitions.Select(partition =>
            {
                SharePartitionKey key = new(requested.GroupId, topic.TopicId, partition.Partition);
                return coordinator.DeleteAsync(key);
            })];
            DeleteShareGroupStateResponse.DeleteStateResult result = new() { TopicId = topic.TopicId };
            for (int i = 0; i < results.Length; i++)
            {
                ShareStateResult answer = await results[i];
                result.Partitions.Add(new DeleteShareGroupStateResponse.PartitionResult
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
}
