using KRaftSharp.Broker.Network.Requests;
using KRaftSharp.Broker.ShareCoordinator;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Topics;

namespace KRaftSharp.Broker.Handlers.ShareState;

/// <summary>InitializeShareGroupState v0 (KIP-932): creates or resets the state of share partitions.</summary>
internal sealed class InitializeShareGroupStateHandler(ShareStateCoordinator coordinator) : IRequestHandler
{
    public async ValueTask<IApiMessage?> HandleAsync(RequestContext context, IApiMessage request)
    {
        var requested = (InitializeShareGroupStateRequest)request;
        InitializeShareGroupStateResponse response = new();
        if (requested.GroupId.Length == 0 || requested.Topics.Exists(static topic => topic.Partitions.Count == 0))
        {
            return response;
        }

        foreach (InitializeShareGroupStateRequest.InitializeStateData topic in RequestTopics.Merge(
            requested.Topics, static topic => topic.TopicId, static topic => topic.Partitions,
            static partition => partition.Partition))
        {
            Task<ShareStateResult>[] results = [.. topic.Partitions.Select(partition =>
            {
                SharePartitionKey key = new(requested.GroupId, topic.TopicId, partition.Partition);
                return coordinator.InitializeAsync(key, partition.StateEpoch, partition.StartOffset);
            })];
            InitializeShareGroupStateResponse.InitializeStateResult result = new() { TopicId = topic.TopicId };
            for (int i = 0; i < results.Length; i++)
            {
                ShareStateResult answer = await results[i];
                result.Partitions.Add(new InitializeShareGroupStateResponse.PartitionResult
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
