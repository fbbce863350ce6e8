using KRaftSharp.Broker.Network.Requests;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Quorum.Acls;
using KRaftSharp.Quorum.Topics;

namespace KRaftSharp.Broker.Apis.Rules;

/// <summary>The rules for idempotent and transactional producers.</summary>
internal static class TransactionAccess
{
    private const short FirstCommitWithIds = 6;

    public static ValueTask<IApiMessage?> InitProducer(RequestAccess access, InitProducerIdRequest request) =>
        access.PassUnless(request.TransactionalId switch
        {
            { } id => access.TransactionalId(AclOperation.Write, id)
                ?? (request.Enable2Pc ? access.TransactionalId(AclOperation.TwoPhaseCommit, id) : null),
            null when access.Silent.Cluster(AclOperation.IdempotentWrite) is null => null,
            null => access.Permissions.AllowsAny(AclOperation.Write, AclResourceType.Topic) ? null : Denial.Cluster,
        });

    public static ValueTask<IApiMessage?> AddPartitions(RequestAccess access, AddPartitionsToTxnRequest request)
    {
        if (access.Version >= BrokerCalls.FirstAddPartitionsVersion)
        {
            return access.PassUnless(access.Cluster(AclOperation.ClusterAction));
        }

        if (access.TransactionalId(AclOperation.Write, request.V3AndBelowTransactionalId) is { } denial)
        {
            return access.Reject(denial);
        }

        HashSet<string> denied = [.. request.V3AndBelowTopics.Select(static topic => topic.Name)
            .Where(name => TopicNames.IsInternal(name) || access.Topic(AclOperation.Write, name) is not null)];
        if (denied.Count == 0)
        {
            return access.Pass();
        }

        // Either all partitions are added or none.
        var response = (AddPartitionsToTxnResponse)access.ErrorResponse(Denial.Topic);
        foreach (var topic in response.ResultsByTopicV3AndBelow.Where(topic => !denied.Contains(topic.Name)))
        {
            topic.ResultsByPartition.ForEach(result => result.PartitionErrorCode =
                (short)(access.Topics.Partition(topic.Name, result.PartitionIndex) is null
                    ? ErrorCode.UnknownTopicOrPartition
                    : ErrorCode.OperationNotAttempted));
        }

        return new(response);
    }

    public static ValueTask<IApiMessage?> AddOffsets(RequestAccess access, AddOffsetsToTxnRequest request) =>
        access.PassUnless(Check(access, request.TransactionalId, request.GroupId));

    public static ValueTask<IApiMessage?> CommitOffsets(RequestAccess access, TxnOffsetCommitRequest request) =>
        Check(access, request.TransactionalId, request.GroupId) is { } denial
            ? access.Reject(denial)
            : access.PassAllowed(
                request.Topics, topic => access.Topic(AclOperation.Read, topic.Name, topic.TopicId, FirstCommitWithIds),
                static (TxnOffsetCommitResponse response) => response.Topics);

    public static ValueTask<IApiMessage?> End(RequestAccess access, EndTxnRequest request) =>
        access.PassUnless(access.TransactionalId(AclOperation.Write, request.TransactionalId));

    /// <remarks>ALTER lets an operator abort a hanging transaction (KIP-1037).</remarks>
    public static ValueTask<IApiMessage?> WriteMarkers(RequestAccess access) => access.PassUnless(
        access.Silent.Cluster(AclOperation.Alter) is null ? null : access.Cluster(AclOperation.ClusterAction));

    public static ValueTask<IApiMessage?> Describe(RequestAccess access, DescribeProducersRequest request) =>
        access.PassAllowed(
            request.Topics,
            topic => TopicNames.IsValid(topic.Name)
                ? access.Topic(AclOperation.Read, topic.Name)
                : new Denial(ErrorCode.InvalidTopic),
            static (DescribeProducersResponse response) => response.Topics);

    public static ValueTask<IApiMessage?> Describe(RequestAccess access, DescribeTransactionsRequest request) =>
        access.PassAllowed(
            request.TransactionalIds, id => access.TransactionalId(AclOperation.Describe, id),
            static (DescribeTransactionsResponse response) => response.TransactionStates,
            response => response.TransactionStates.ForEach(
                state => state.Topics.RemoveAll(topic => access.Hides(topic.Topic))));

    public static ValueTask<IApiMessage?> List(RequestAccess access) =>
        access.PassAsync((ListTransactionsResponse response) => response.TransactionStates.RemoveAll(
            state => access.Silent.TransactionalId(AclOperation.Describe, state.TransactionalId) is not null));

    private static Denial? Check(RequestAccess access, string transactionalId, string groupId) =>
        access.TransactionalId(AclOperation.Write, transactionalId) ?? access.Group(AclOperation.Read, groupId);
}
