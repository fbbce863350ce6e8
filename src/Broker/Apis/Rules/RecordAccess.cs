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
        // The batches decide whether the request is transactional (CVE-2018-17196). The check stops at a corrupt batch,
        // so such a request must end here.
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

        // A repair fetches as the debugging consumer. With ClusterAction, the permission of a follower, it needs no
        // READ on the topic.
        if (request.ReplicaState.ReplicaId != FetchParameters.DebuggingConsumer
            || access.Silent.Cluster(AclOperation.ClusterAction) is not null)
        {
            access.FilterTopics(AclOperation.Read);
        }

        return access.Pass();
    }

    /// <summary>The rule for a fetch whose handler is on another node, where it cannot check a session.</summary>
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
        return access.PassUnless(
            groupId is null ? new Denial(ErrorCode.InvalidRequest) : access.Group(AclOperation.Read, groupId));
    }

    /// <summary>Serves the fetch as that of a consumer who may read nothing. It gets a session, as in Kafka, but none
    /// of the privileges of a follower.</summary>
    private static ValueTask<IApiMessage?> DenyAll(RequestAccess access, FetchRequest request)
    {
        request.ReplicaId = request.ReplicaState.ReplicaId = -1;
        access.Context.TopicFilter = static (_, _) => false;
        return access.PassAsync(static (FetchResponse response) => response.Responses.ForEach(
            static topic => topic.Partitions.ForEach(static partition => partition.ErrorCode = Denial.Topic.Error)));
    }

    private static bool IsFromReplica(FetchRequest request) =>
        request.ReplicaId >= 0 || request.ReplicaState.ReplicaId >= 0;
}
