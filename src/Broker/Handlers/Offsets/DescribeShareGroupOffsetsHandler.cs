using KRaftSharp.Broker.Groups;
using KRaftSharp.Broker.Network.Requests;
using KRaftSharp.Broker.SharePartitions;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Topics;

namespace KRaftSharp.Broker.Handlers.Offsets;

/// <summary>DescribeShareGroupOffsets v0-1 (KIP-932). New in v1: the lag (KIP-1226).</summary>
internal sealed class DescribeShareGroupOffsetsHandler(ShareGroupOffsets offsets, ShareGroups shares) : IFeatureHandler
{
    public bool IsEnabled => shares.IsEnabled;

    public async ValueTask<IApiMessage?> HandleAsync(RequestContext context, IApiMessage request)
    {
        DescribeShareGroupOffsetsResponse response = new();
        foreach (var group in ((DescribeShareGroupOffsetsRequest)request).Groups)
        {
            response.Groups.Add(shares.IsEnabled
                ? context.Counted(await offsets.DescribeAsync(group.GroupId, RequestedTopics(group.Topics)))
                : new()
                {
                    GroupId = group.GroupId,
                    ErrorCode = ErrorCode.UnsupportedVersion,
                    ErrorMessage = ErrorCodes.KafkaMessage(ErrorCode.UnsupportedVersion),
                });
        }

        return response;
    }

    private static IReadOnlyList<(string Topic, IReadOnlyList<int> Partitions)>? RequestedTopics(
        List<DescribeShareGroupOffsetsRequest.DescribeShareGroupOffsetsRequestTopic>? topics) =>
        topics is null || topics.Exists(static topic => topic.Partitions.Count == 0)
            ? topics?.ConvertAll(static topic => (topic.TopicName, (IReadOnlyList<int>)topic.Partitions))
            : RequestTopics.Merge(
                topics, static topic => topic.TopicName, static topic => topic.Partitions, static index => index)
                .ConvertAll(static topic => (topic.TopicName, (IReadOnlyList<int>)topic.Partitions));
}
