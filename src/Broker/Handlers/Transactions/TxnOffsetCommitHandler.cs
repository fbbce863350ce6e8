using KRaftSharp.Broker.Coordination;
using KRaftSharp.Broker.Groups;
using KRaftSharp.Broker.Groups.Core;
using KRaftSharp.Broker.Network.Requests;
using KRaftSharp.Broker.Replication.Partitions;
using KRaftSharp.Broker.Transactions;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Records;
using KRaftSharp.Protocol.Topics;
using KRaftSharp.Quorum.Metadata;

namespace KRaftSharp.Broker.Handlers.Transactions;

/// <summary>TxnOffsetCommit v0-6: offsets that take effect when their transaction commits. New in v2: leader epochs and
/// retriable loading; v3: members (KIP-447); v5 adds the partition to the transaction implicitly (KIP-890); v6: topic
/// ids.</summary>
internal sealed class TxnOffsetCommitHandler(
    GroupCoordinator groups, PartitionVerifier verifier, Func<MetadataImage> image) : IRequestHandler
{
    private const short FirstVersionWithLoading = 2;
    private const short FirstVersionWithAbortable = 4;
    private const short FirstVersionWithAdding = 5;
    private const short FirstVersionWithIds = 6;

    public async ValueTask<IApiMessage?> HandleAsync(RequestContext context, IApiMessage request)
    {
        var commit = (TxnOffsetCommitRequest)request;
        TxnOffsetCommitResponse response = new();
        List<PartitionCommit> commits = [];
        List<TxnOffsetCommitResponse.TxnOffsetCommitResponsePartition> open = [];
        TopicsImage topics = image().Topics;
        foreach (TxnOffsetCommitRequest.TxnOffsetCommitRequestTopic topic in
            commit.Topics.Where(static topic => topic.Partitions.Count > 0))
        {
            TxnOffsetCommitResponse.TxnOffsetCommitResponseTopic answer =
                new() { Name = topic.Name, TopicId = topic.TopicId };
            response.Topics.Add(answer);
            bool hasId = context.Version >= FirstVersionWithIds;
            bool isKnown = hasId
                ? topics.TryGet(topic.TopicId, out TopicImage? known)
                : topics.TryGet(topic.Name, out known);
            foreach (TxnOffsetCommitRequest.TxnOffsetCommitRequestPartition partition in topic.Partitions)
            {
                TxnOffsetCommitResponse.TxnOffsetCommitResponsePartition result =
                    new() { PartitionIndex = partition.PartitionIndex };
                answer.Partitions.Add(result);
                if (!isKnown || !known!.Partitions.ContainsKey(partition.PartitionIndex))
                {
                    result.ErrorCode = !isKnown && hasId
                        ? ErrorCode.UnknownTopicId
                        : ErrorCode.UnknownTopicOrPartition;
                    continue;
                }

                open.Add(result);
                commits.Add(new PartitionCommit(
                    new TopicPartition(known.Name, partition.PartitionIndex), known.Id, partition.CommittedOffset,
                    partition.CommittedLeaderEpoch, partition.CommittedMetadata ?? ""));
            }
        }

        if (open.Count > 0)
        {
            (ErrorCode error, IReadOnlyList<ErrorCode> byPartition) =
                await CommitAsync(commit, context.Version, commits);
            for (int i = 0; i < open.Count; i++)
            {
                open[i].ErrorCode = ForClient(error == ErrorCode.None ? byPartition[i] : error, context.Version);
            }
        }

        return response;
    }

    private async Task<(ErrorCode Error, IReadOnlyList<ErrorCode> ByPartition)> CommitAsync(
        TxnOffsetCommitRequest commit, short version, List<PartitionCommit> commits)
    {
        if (commit.GroupId.Length == 0)
        {
            return (ErrorCode.InvalidGroupId, []);
        }

        int shard = groups.PartitionOf(commit.GroupId);
        Partition? replica = groups.Runtime.ReplicaOf(shard);
        ErrorCode status = replica is null ? ErrorCode.NotCoordinator : groups.Runtime.StatusOf(shard);
        if (status != ErrorCode.None)
        {
            return (status, []);
        }

        long? verification = null;
        bool adds = version >= FirstVersionWithAdding;
        if (verifier.IsNeeded(adds))
        {
            (ErrorCode error, verification) = await VerifyAsync(commit, version, replica!, adds);
            if (error != ErrorCode.None)
            {
                return (error, []);
            }
        }

        CommitOrigin origin = new(
            commit.MemberId, commit.GroupInstanceId, commit.GenerationIdOrMemberEpoch, true, version);
        (ErrorCode failed, IReadOnlyList<ErrorCode> byPartition) = await groups.CommitAsync(
            commit.GroupId, origin, commits, -1,
            new CommitTransaction(new ProducerStamp(commit.ProducerId, commit.ProducerEpoch), verification));

        // A verification token is known only to the open log that gave it out. If that log was moved to another disk or
        // repaired while the transaction coordinator was asked, the append fails although the transaction is intact.
        // NOT_COORDINATOR then makes the producer try again.
        bool isReopened = failed == ErrorCode.InvalidTxnState && groups.Runtime.ReplicaOf(shard) != replica;
        return (isReopened ? ErrorCode.NotCoordinator : AppendErrors.ForClients(failed), byPartition);
    }

    /// <summary>Verifies that the offsets partition is in the transaction, and returns the token for the
    /// append.</summary>
    private async Task<(ErrorCode Error, long? Verification)> VerifyAsync(
        TxnOffsetCommitRequest commit, short version, Partition replica, bool adds)
    {
        long? token = await PartitionVerifier.StartAsync(
            replica, commit.ProducerId, commit.ProducerEpoch, RecordBatchLayout.NoSequence, adds);
        if (token is null)
        {
            return (ErrorCode.InvalidProducerEpoch, null);
        }

        if (token == 0)
        {
            return (ErrorCode.None, token);
        }

        PartitionErrors verified = await verifier.CheckAsync(
            new TransactionalProducerId(commit.TransactionalId, commit.ProducerId, commit.ProducerEpoch),
            [replica.TopicPartition],
            adds,
            supportsAbortable: version >= FirstVersionWithAbortable);
        ErrorCode error = verified.Errors[0].Error;
        return (error == ErrorCode.NetworkException ? ErrorCode.CoordinatorLoadInProgress : error, token);
    }

    private static ErrorCode ForClient(ErrorCode error, short version) =>
        error == ErrorCode.CoordinatorLoadInProgress && version < FirstVersionWithLoading
            ? ErrorCode.CoordinatorNotAvailable
            : error;
}
