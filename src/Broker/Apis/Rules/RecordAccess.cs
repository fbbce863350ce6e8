using KRaftSharp.Broker.Handlers.Records;
using KRaftSharp.Broker.Replication.Reading;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Responses;
using KRaftSharp.Quorum.Acls;

namespace KRaftSharp.Broker.Apis.Rules;

/// <summary>The rules for writing, reading and deleting records.</summary>
internal static class RecordAccess
{
    private const short FirstVersionWithIds = 13;

    public static ValueTask<IApiMessage?> Produce(RequestAccess access, ProduceRequest request)
    {
        // The flags of the batches, and not the request's transactional id, decide whether the request is transactional
        // (CVE-2018-17196). That check stops at a corrupt batch and says nothing about the later ones, so a request
        // with a corrupt batch is rejected here.
        (ErrorCode error, string? message) = ProduceChecks.CheckRequest(request, out bool isTransactional);
        Denial? denial = error switch
        {
            not ErrorCode.None => new Denial(error, message),
            _ => isTransactional ? access.TransactionalId(AclOperation.Write, request.TransactionalId!) : null,
        };
        return denial is not null ? access.Reject(denial) : access.PassAllowed(
            request.TopicData,
            topic => access.Topic(
                AclOperation.Write, topic.Name, topic.TopicId, FirstVersionWithIds, topic.PartitionData.Count),
            static (ProduceResponse response) => response.Responses);
    }

    public static ValueTask<IApiMessage?> Fetch(RequestAccess access, FetchRequest request)
    {
        if (IsFromReplica(request))
        {
            return access.Cluster(AclOperation.ClusterAction) is null ? access.Pass() : DenyAll(access, request);
        }

        // A broker that repairs its log fetches with the replica id of Kafka's debugging consumer. If the sender of
        // such a fetch has ClusterAction, as a follower does, it needs no READ on the topic.
        if (request.ReplicaState.ReplicaId != FetchParameters.DebuggingConsumer
            || access.Silent.Cluster(AclOperation.ClusterAction) is not null)
        {
            access.FilterTopics(AclOperation.Read);
            access.Context.TopicFilterBasis = access.Permissions.Basis;
        }

        return access.Pass();
    }

    /// <summary>The rule for a fetch that this node sends to another broker for a user (see <c>UserRequests</c>). This
    /// node cannot see the topics of a fetch session on that broker, so a fetch with a session is rejected.</summary>
    public static ValueTask<IApiMessage?> RemoteFetch(RequestAccess access, FetchRequest request)
    {
        if (IsFromReplica(request) || request is not { SessionId: 0, SessionEpoch: -1 })
        {
            return access.Reject(new Denial(ErrorCode.InvalidRequest));
        }

        var denied = RequestAccess.TakeDenied(request.Topics, topic =>
            access.Topic(AclOperation.Read, topic.Topic, topic.TopicId, FirstVersionWithIds, topic.Partitions.Count));
        return access.PassAsync((FetchResponse response) => response.Responses.AddRange(
            (denied ?? []).Select(static topic => ErrorResponses.Create(topic.Item, topic.Denial.Error))));
    }

    public static ValueTask<IApiMessage?> ListOffsets(RequestAccess access, ListOffsetsRequest request) =>
        access.PassAllowed(
            request.Topics, topic => access.Topic(AclOperation.Describe, topic.Name),
            static (ListOffsetsResponse response) => response.Topics);

    public static ValueTask<IApiMessage?> LeaderEpochs(RequestAccess access, OffsetForLeaderEpochRequest request) =>
        access.Silent.Cluster(AclOperation.ClusterAction) is null ? access.Pass() : access.PassAllowed(
            request.Topics, topic => access.Topic(AclOperation.Describe, topic.Topic),
            static (OffsetForLeaderEpochResponse response) => response.Topics);

    public static ValueTask<IApiMessage?> Delete(RequestAccess access, DeleteRecordsRequest request) =>
        access.PassAllowed(
            request.Topics, topic => access.Topic(AclOperation.Delete, topic.Name),
            static (DeleteRecordsResponse response) => response.Topics);

    /// <summary>The rule for ShareFetch and ShareAcknowledge.</summary>
    public static ValueTask<IApiMessage?> Share(RequestAccess access, string? groupId)
    {
        access.FilterTopics(AclOperation.Read);
        access.Context.TopicFilterBasis = access.Permissions.Basis;
        return access.PassUnless(
            groupId is null ? new Denial(ErrorCode.InvalidRequest) : access.Group(AclOperation.Read, groupId));
    }

    /// <summary>Handles a follower's fetch from a sender without ClusterAction. It is served as the fetch of a consumer
    /// who may read nothing. So it gets a session, as in Kafka, but none of the privileges of a follower.</summary>
    private static ValueTask<IApiMessage?> DenyAll(RequestAccess access, FetchRequest request)
    {
        request.ReplicaId = request.ReplicaState.ReplicaId = -1;
        access.Context.TopicFilter = static (_, _) => false;
        access.Context.TopicFilterBasis = Denial.Topic;
        return access.PassAsync(static (FetchResponse response) => response.Responses.ForEach(
            static topic => topic.Partitions.ForEach(static partition => partition.ErrorCode = Denial.Topic.Error)));
    }

    private static bool IsFromReplica(FetchRequest request) =>
        request.ReplicaId >= 0 || request.ReplicaState.ReplicaId >= 0;
}
