using KRaftSharp.Broker.Coordination;
using KRaftSharp.Broker.Events;
using KRaftSharp.Broker.Replication;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Topics;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Quorum.Topics;

namespace KRaftSharp.Broker.Transactions;

/// <summary>The entry to the transaction coordinator. It routes each request to the shard that keeps its transactional
/// id, which is one for each partition of __transaction_state that this node leads. Any thread.</summary>
/// <remarks>
/// <para>A transaction writes to partitions on several brokers, and any of them can fail before the end. So the result
/// is first stored in one place, and then passed on until every partition has it. Say a producer has written to
/// orders-0 and payments-3, and commits. The coordinator writes PrepareCommit with these two partitions to its own log.
/// Once that record is replicated, the result is final, and the producer gets its response. The
/// <see cref="MarkerSender"/> then writes a commit marker to both partitions, and CompleteCommit follows.</para>
/// <para>If the coordinator fails in between, its successor finds PrepareCommit in the log and sends the markers again.
/// <see cref="TransactionRules"/> decides, and <see cref="TransactionState"/> stores the decisions. See
/// docs/internals/transactions.md.</para>
/// </remarks>
internal sealed class TransactionCoordinator(
    CoordinatorRuntime<TransactionState> runtime, Func<MetadataImage> image, ProducerIdSource ids,
    TransactionOptions options)
{
    public CoordinatorRuntime<TransactionState> Runtime => runtime;

    public TransactionOptions Options => options;

    /// <summary>The partition that keeps a transactional id; null while there is no transaction log.</summary>
    public int? PartitionOf(string transactionalId) =>
        image().Topics.TryGet(TopicNames.TransactionState, out TopicImage? topic)
            ? CoordinatorPartition.Of(transactionalId, topic.Partitions.Count)
            : null;

    /// <summary>The broker that coordinates a transactional id; null while there is none.</summary>
    public int? BrokerOf(string transactionalId) =>
        PartitionOf(transactionalId) is { } partition
        && image().Topics.Partition(TopicNames.TransactionState, partition) is { Leader: >= 0 and var leader }
            ? leader
            : null;

    public async Task<TransactionResult> InitializeAsync(TransactionalProducerId producer, int timeoutMs, Actor sender)
    {
        if (timeoutMs <= 0 || timeoutMs > options.MaxTimeoutMs)
        {
            return new TransactionResult(ErrorCode.InvalidTransactionTimeout);
        }

        return await WithProducerIdAsync(producer.TransactionalId, (state, id, deferred) =>
            state.Initialize(producer, timeoutMs, id, deferred, sender));
    }

    public Task<TransactionResult> EndAsync(TransactionalProducerId producer, bool isCommit, short clientVersion) =>
        WithProducerIdAsync(producer.TransactionalId, (state, id, deferred) =>
            state.End(producer, isCommit, clientVersion, id, deferred));

    public async Task<ErrorCode> AddPartitionsAsync(
        TransactionalProducerId producer, IReadOnlyCollection<TopicPartition> partitions, short clientVersion)
    {
        TransactionResult result = await RunAsync(
            producer.TransactionalId,
            (state, deferred) => state.AddPartitions(producer, partitions, clientVersion, deferred));
        return result.Error;
    }

    public async Task<PartitionErrors> VerifyAsync(
        TransactionalProducerId producer, IReadOnlyCollection<TopicPartition> partitions)
    {
        if (producer.TransactionalId.Length == 0)
        {
            return PartitionErrors.All(partitions, ErrorCode.InvalidRequest);
        }

        if (PartitionOf(producer.TransactionalId) is not { } shard)
        {
            return PartitionErrors.All(partitions, ErrorCode.NotCoordinator);
        }

        CoordinatorResult<PartitionErrors> result = await runtime.Run<PartitionErrors>(
            shard, (state, deferred) => state.Verify(producer, partitions, deferred));
        return result.Value ?? PartitionErrors.All(partitions, AppendErrors.ForClients(result.Error));
    }

    /// <summary>Returns the committed metadata of a transactional id, or an error.</summary>
    public async Task<(ErrorCode Error, TransactionMetadata? Known)> DescribeAsync(string transactionalId)
    {
        if (transactionalId.Length == 0)
        {
            return (ErrorCode.InvalidRequest, null);
        }

        if (PartitionOf(transactionalId) is not { } shard)
        {
            return (ErrorCode.NotCoordinator, null);
        }

        CoordinatorResult<Found> result = await runtime.Run<Found>(
            shard, (state, deferred) => deferred.Now(new Found(state.Known.FindCommitted(transactionalId))));
        return result.Value is { } found
            ? (found.Known is null ? ErrorCode.TransactionalIdNotFound : ErrorCode.None, found.Known)
            : (AppendErrors.ForClients(result.Error), null);
    }

    /// <summary>Lists the committed state of this node's ids. Returns null while a shard loads or moves.</summary>
    public Task<List<TransactionMetadata>?> ListAsync() =>
        runtime.ListAsync(static state => state.Known.ListCommitted());

    private async Task<TransactionResult> WithProducerIdAsync(
        string transactionalId,
        Func<TransactionState, long?, DeferredResponse<TransactionResult>, CoordinatorDecision> operation)
    {
        TransactionResult response =
            await RunAsync(transactionalId, (state, deferred) => operation(state, null, deferred));
        if (!response.NeedsProducerId)
        {
            return response;
        }

        return await ids.NextAsync() is { } id
            ? await RunAsync(transactionalId, (state, deferred) => operation(state, id, deferred))
            : new TransactionResult(ErrorCode.CoordinatorLoadInProgress);
    }

    private async Task<TransactionResult> RunAsync(
        string transactionalId,
        Func<TransactionState, DeferredResponse<TransactionResult>, CoordinatorDecision> operation)
    {
        if (transactionalId.Length == 0)
        {
            return new TransactionResult(ErrorCode.InvalidRequest);
        }

        if (PartitionOf(transactionalId) is not { } shard)
        {
            return new TransactionResult(ErrorCode.NotCoordinator);
        }

        CoordinatorResult<TransactionResult> result = await runtime.Run(shard, operation);
        return result.Value ?? new TransactionResult(AppendErrors.ForClients(result.Error));
    }

    private sealed record Found(TransactionMetadata? Known);
}
