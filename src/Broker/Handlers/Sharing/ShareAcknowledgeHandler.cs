using KRaftSharp.Broker.Groups.Share;
using KRaftSharp.Broker.Network.Requests;
using KRaftSharp.Broker.Replication;
using KRaftSharp.Broker.SharePartitions;
using KRaftSharp.Broker.SharePartitions.Core;
using KRaftSharp.Broker.Topics;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Topics;
using KRaftSharp.Quorum.Metadata;

namespace KRaftSharp.Broker.Handlers.Sharing;

/// <summary>ShareAcknowledge v1-2 (KIP-932): acknowledges acquired records. New in v2: lock renewal (KIP-1222).
/// </summary>
internal sealed class ShareAcknowledgeHandler(
    ShareGroups shares, ReplicaManager replicas, Func<MetadataImage> image) : IFeatureHandler
{
    private const short WithRenewal = 2;

    public bool IsEnabled => shares.IsEnabled;

    public async ValueTask<IApiMessage?> HandleAsync(RequestContext context, IApiMessage request)
    {
        var acknowledge = (ShareAcknowledgeRequest)request;
        bool isNamed = acknowledge.GroupId is not null && ShareHeartbeatChecks.IsMemberId(acknowledge.MemberId);
        ErrorCode byForm = isNamed ? ErrorCode.None : ErrorCode.InvalidRequest;
        ErrorCode error = shares.IsEnabled ? byForm : ErrorCode.UnsupportedVersion;
        if (error != ErrorCode.None)
        {
            return new ShareAcknowledgeResponse { ErrorCode = error };
        }

        ShareAcknowledgements acks =
            new(image(), context.Version >= WithRenewal, acknowledge.IsRenewAck, context.TopicFilter);
        foreach (ShareAcknowledgeRequest.AcknowledgeTopic topic in RequestTopics.Merge(
            acknowledge.Topics, static topic => topic.TopicId, static topic => topic.Partitions,
            static partition => partition.PartitionIndex))
        {
            foreach (ShareAcknowledgeRequest.AcknowledgePartition partition in topic.Partitions)
            {
                acks.Add(
                    new TopicIdPartition(topic.TopicId, partition.PartitionIndex),
                    partition.AcknowledgementBatches.ConvertAll(static batch => new Acknowledgement(
                        batch.FirstOffset, batch.LastOffset, batch.AcknowledgeTypes)));
            }
        }

        ShareResult response = await shares.RunAsync(new ShareRequest
        {
            GroupId = acknowledge.GroupId!,
            MemberId = acknowledge.MemberId!,
            SessionEpoch = acknowledge.ShareSessionEpoch,
            ConnectionId = context.ConnectionId,
            ReceivedAtMs = context.ReceivedAtMs,
            Acknowledgements = acks.Valid,
        });
        return response.Error == ErrorCode.None
            ? Respond(context, response, acks)
            : new ShareAcknowledgeResponse { ErrorCode = response.Error };
    }

    private ShareAcknowledgeResponse Respond(RequestContext context, ShareResult result, ShareAcknowledgements acks)
    {
        ShareAcknowledgeResponse response = new() { AcquisitionLockTimeoutMs = result.LockMs };
        Dictionary<Uuid, ShareAcknowledgeResponse.ShareAcknowledgeTopicResponse> topics = [];
        var hints = new LeaderHints(replicas, context.ListenerName);
        foreach ((TopicIdPartition partition, ShareError? error) in result.AcknowledgeResults.Concat(acks.Results))
        {
            if (!topics.TryGetValue(partition.TopicId, out var topic))
            {
                topics[partition.TopicId] = topic = new() { TopicId = partition.TopicId };
                response.Responses.Add(topic);
            }

            ShareAcknowledgeResponse.PartitionData data = new()
            {
                PartitionIndex = partition.Partition,
                ErrorCode = error?.Error ?? ErrorCode.None,
                ErrorMessage = error?.Message,
            };
            topic.Partitions.Add(data);
            if (data.ErrorCode == ErrorCode.NotLeaderOrFollower
                && image().Topics.TryGet(partition.TopicId, out TopicImage? known))
            {
                (data.CurrentLeader.LeaderId, data.CurrentLeader.LeaderEpoch) =
                    hints.LeaderOf(new TopicPartition(known.Name, partition.Partition));
                hints.AddEndpoint(
                    response.NodeEndpoints, data.CurrentLeader.LeaderId, static node => node.NodeId,
                    static (id, host, port, rack) => new() { NodeId = id, Host = host, Port = port, Rack = rack });
            }
        }

        return response;
    }
}
