using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Responses;

namespace KRaftSharp.Server.Faults;

/// <summary>Builds the error responses for an injected fault. The error stands where a real broker would put it,
/// because clients look for it only there. The partitions of the request that the fault does not cover are still
/// served.</summary>
internal static class Refusals
{
    private const string Reason = "An injected fault has refused the request.";

    /// <summary>True if the rule's error belongs to the partitions of a fetch, and not to its session.</summary>
    public static bool IsOfFetchedPartitions(FaultRule rule, ClientRequest request) =>
        request.Message is FetchRequest && rule is
        {
            Effect: FaultEffect.Refuse,
            Error: not (ErrorCode.FetchSessionIdNotFound or ErrorCode.InvalidFetchSessionEpoch
                or ErrorCode.FetchSessionTopicIdError),
        };

    public static ValueTask<IApiMessage?> RefuseAsync(ClientRequest request, FaultRule rule) => request.Message switch
    {
        ProduceRequest produce => RefuseAsync(request, produce, rule),
        FetchRequest fetch when IsOfFetchedPartitions(rule, request) => RefuseAsync(request, fetch, rule),
        MetadataRequest => RefuseTopicsAsync(request, rule.Error),
        var other => new(ErrorResponses.Create(other, rule.Error, version: request.Context.Version)),
    };

    private static async ValueTask<IApiMessage?> RefuseAsync(
        ClientRequest request, ProduceRequest produce, FaultRule rule)
    {
        ProduceRequest refused = new();
        foreach (ProduceRequest.TopicProduceData topic in produce.TopicData)
        {
            var isCovered = topic.PartitionData.ToLookup(
                data => rule.Covers(request.PartitionOf(topic.Name, topic.TopicId, data.Index)));
            topic.PartitionData = [.. isCovered[false]];
            refused.TopicData.Add(
                new() { Name = topic.Name, TopicId = topic.TopicId, PartitionData = [.. isCovered[true]] });
        }

        refused.TopicData.RemoveAll(static topic => topic.PartitionData.Count == 0);
        produce.TopicData.RemoveAll(static topic => topic.PartitionData.Count == 0);
        var errors = (ProduceResponse)ErrorResponses.Create(refused, rule.Error, rule.Api is null ? Reason : null);
        var response = produce.TopicData.Count > 0 ? (ProduceResponse?)await request.RunAsync() : new();
        if (produce.Acks == 0 || response is null)
        {
            return request.Close(); // the only way in which a producer with acks=0 sees an error
        }

        foreach (ProduceResponse.TopicProduceResponse topic in errors.Responses)
        {
            if (response.Responses.Find(one => (one.Name, one.TopicId) == (topic.Name, topic.TopicId)) is { } served)
            {
                served.PartitionResponses.AddRange(topic.PartitionResponses);
            }
            else
            {
                response.Responses.Add(topic);
            }
        }

        return response;
    }

    private static async ValueTask<IApiMessage?> RefuseAsync(ClientRequest request, FetchRequest fetch, FaultRule rule)
    {
        List<FetchRequest.FetchTopic> all = fetch.Topics;
        List<FetchRequest.FetchTopic> refused = Part(isCovered: true);
        (fetch.Topics, fetch.MaxWaitMs) = (Part(isCovered: false), 0);
        var response = (FetchResponse)(await request.RunAsync())!;
        fetch.Topics = all;
        response.Responses.AddRange(refused.Select(topic => ErrorResponses.Create(topic, rule.Error)));
        return response;

        List<FetchRequest.FetchTopic> Part(bool isCovered) =>
        [
            .. from topic in all
               let partitions = topic.Partitions.FindAll(
                   data => rule.Covers(request.PartitionOf(topic.Topic, topic.TopicId, data.Partition)) == isCovered)
               where partitions.Count > 0
               select new FetchRequest.FetchTopic
               {
                   Topic = topic.Topic,
                   TopicId = topic.TopicId,
                   Partitions = partitions,
               },
        ];
    }

    // Put the error on each topic of a real Metadata response. A response with only the error would list no brokers,
    // and clients drop such a response unread.
    private static async ValueTask<IApiMessage?> RefuseTopicsAsync(ClientRequest request, ErrorCode error)
    {
        var response = (MetadataResponse)(await request.RunAsync())!;
        response.Topics = response.Topics.ConvertAll<MetadataResponse.MetadataResponseTopic>(
            topic => new() { Name = topic.Name, TopicId = topic.TopicId, ErrorCode = error });
        return response;
    }
}
