using KRaftSharp.Client.Coordination;
using KRaftSharp.Client.Metadata;
using KRaftSharp.Client.Network;
using KRaftSharp.Client.Producer.Transactions;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;

namespace KRaftSharp.Client.Producer;

/// <summary>Sends the coordinator requests of a transactional producer (KIP-98, 360, 447, 890).</summary>
/// <remarks>Below <c>transaction.version</c> 2, the producer adds each partition and group before writing. From level
/// 2, brokers add them implicitly and bump the epoch after each transaction.</remarks>
internal sealed class TransactionFlow(
    ClusterClient cluster, ProducerOptions options, ProducerTransactionState state, Action wake)
{
    private const string Feature = "transaction.version";
    private const short ImplicitLevel = 2;

    // The request version selects the explicit or the implicit flow (KIP-890).
    private static readonly VersionRange ExplicitEnd = new(0, 4);
    private static readonly VersionRange ImplicitEnd = new(5, 5);
    private static readonly VersionRange ExplicitOffsets = new(3, 4);
    private static readonly VersionRange ImplicitOffsets = new(5, 5);
    private static readonly VersionRange OneTransaction = new(0, 3);
    private static readonly VersionRange WithEpoch = new(3, 5);

    private readonly string _id = options.TransactionalId!;
    private readonly CoordinatorLink _coordinator = new(
        cluster, CoordinatorKind.Transaction, options.TransactionalId!);

    private Task? _adding;

    public ProducerTransactionState State => state;

    public ErrorCode CoordinatorError => _coordinator.LastError;

    /// <summary>Obtains the producer id, which fences earlier producers and ends their open transaction.</summary>
    public async Task InitAsync(CancellationToken cancellation)
    {
        state.Require(TransactionPhase.Uninitialized);
        (ProducerIdentity identity, bool isImplicit) = await ObtainAsync(
            ProducerIdentity.None, DeadlineMs(), cancellation).NoContext();
        state.Initialized(identity, isImplicit);
    }

    /// <summary>Adds the pending partitions to the transaction. Called by the sender's loop.</summary>
    public void AddPendingPartitions()
    {
        if (_adding is null or { IsCompleted: true } && state.PendingPartitions() is { Length: > 0 } wanted)
        {
            _adding = AddAsync(wanted);
            _adding.ThenWake(wake);
        }
    }

    public async Task SendOffsetsAsync(
        IReadOnlyDictionary<TopicPartition, OffsetAndMetadata> offsets, ConsumerGroupMetadata group,
        CancellationToken cancellation)
    {
        if (offsets.Count == 0)
        {
            state.Require(TransactionPhase.InTransaction);
            return;
        }

        state.OffsetsSent();
        long deadlineMs = DeadlineMs();
        try
        {
            if (!state.IsImplicit)
            {
                await _coordinator.CallAsync<AddOffsetsToTxnResponse>(
                    new AddOffsetsToTxnRequest
                    {
                        TransactionalId = _id,
                        ProducerId = state.Identity.Id,
                        ProducerEpoch = state.Identity.Epoch,
                        GroupId = group.GroupId,
                    },
                    new VersionRange(0, 3), response => response.ErrorCode, deadlineMs, cancellation).NoContext();
            }

            if (group.BeforeCommit is { } prepare)
            {
                await prepare(offsets.Keys, cancellation).NoContext();
            }

            await new CoordinatorLink(cluster, CoordinatorKind.Group, group.GroupId)
                .CallAsync<TxnOffsetCommitResponse>(
                    OffsetCommit(offsets, group), state.IsImplicit ? ImplicitOffsets : ExplicitOffsets, FirstError,
                    deadlineMs, cancellation).NoContext();
        }
        catch (KafkaException error) when (!error.IsRetriable)
        {
            throw state.Fail(error.Code, error.Message, TransactionErrors.IsFatalOnAdd(error.Code));
        }
    }

    /// <summary>Commits or aborts the transaction. All its batches must be complete.</summary>
    public async Task EndAsync(bool commit, long deadlineMs, CancellationToken cancellation)
    {
        // A partition that is added after EndTxn would start a transaction that never ends.
        await cluster.WithinAsync(_adding ?? Task.CompletedTask, deadlineMs, address: null, cancellation).NoContext();
        ProducerIdentity? next = null;
        bool isImplicit = state.IsImplicit;
        try
        {
            if (state.HasWork)
            {
                EndTxnResponse response = await _coordinator.CallAsync<EndTxnResponse>(
                    new EndTxnRequest
                    {
                        TransactionalId = _id,
                        ProducerId = state.Identity.Id,
                        ProducerEpoch = state.Identity.Epoch,
                        Committed = commit,
                    },
                    isImplicit ? ImplicitEnd : ExplicitEnd, end => end.ErrorCode, deadlineMs, cancellation).NoContext();
                next = response.ProducerId >= 0 ? new ProducerIdentity(response.ProducerId, response.ProducerEpoch)
                    : null;
            }
        }
        catch (KafkaException error) when (!error.IsRetriable)
        {
            bool isFatal = TransactionErrors.IsFatalOnEnd(error.Code);
            if (commit || isFatal)
            {
                throw state.Fail(error.Code, error.Message, isFatal);
            }

            state.BatchFailed(error.Code, error.Message, hadSequence: true); // nothing to abort: get a new id
        }

        if (next is null && state.NeedsNewIdentity)
        {
            (next, isImplicit) = await ObtainAsync(state.Identity, deadlineMs, cancellation).NoContext();
        }

        state.Ended(next, isImplicit);
    }

    private async Task<(ProducerIdentity Identity, bool IsImplicit)> ObtainAsync(
        ProducerIdentity known, long deadlineMs, CancellationToken cancellation)
    {
        try
        {
            InitProducerIdResponse response = await _coordinator.CallAsync<InitProducerIdResponse>(
                new InitProducerIdRequest
                {
                    TransactionalId = _id,
                    TransactionTimeoutMs = (int)options.TransactionTimeout.TotalMilliseconds,
                    ProducerId = known.Id,
                    ProducerEpoch = known.Epoch,
                },
                WithEpoch, init => init.ErrorCode, deadlineMs, cancellation).NoContext();
            bool isImplicit = await IsImplicitAsync(deadlineMs, cancellation).NoContext();
            return (new ProducerIdentity(response.ProducerId, response.ProducerEpoch), isImplicit);
        }
        catch (KafkaException error) when (!error.IsRetriable)
        {
            throw state.Fail(error.Code, error.Message, error.Code != ErrorCode.TransactionAbortable);
        }
    }

    private async Task<bool> IsImplicitAsync(long deadlineMs, CancellationToken cancellation)
    {
        ApiVersionsResponse response = await _coordinator.CallAsync<ApiVersionsResponse>(
            new ApiVersionsRequest { ClientSoftwareName = "kraftsharp", ClientSoftwareVersion = "0" },
            VersionRange.All, versions => versions.ErrorCode, deadlineMs, cancellation).NoContext();
        return response.FinalizedFeatures.Exists(
            feature => feature.Name == Feature && feature.MaxVersionLevel >= ImplicitLevel);
    }

    private async Task AddAsync(TopicPartition[] wanted)
    {
        try
        {
            AddPartitionsToTxnRequest request = new()
            {
                V3AndBelowTransactionalId = _id,
                V3AndBelowProducerId = state.Identity.Id,
                V3AndBelowProducerEpoch = state.Identity.Epoch,
            };
            foreach (IGrouping<string, TopicPartition> topic in wanted.GroupBy(partition => partition.Topic))
            {
                AddPartitionsToTxnRequest.AddPartitionsToTxnTopic entry = new() { Name = topic.Key };
                entry.Partitions.AddRange(topic.Select(partition => partition.Partition));
                request.V3AndBelowTopics.Add(entry);
            }

            // No caller waits here, so a short max.block.ms must not cut off a slow response.
            long deadlineMs = Math.Max(
                DeadlineMs(), cluster.Runtime.NowMs + (long)options.RequestTimeout.TotalMilliseconds);
            await _coordinator.CallAsync<AddPartitionsToTxnResponse>(
                request, OneTransaction, FirstError, deadlineMs, CancellationToken.None).NoContext();
            state.Added(wanted);
        }
        catch (KafkaException error)
        {
            state.Fail(error.Code, error.Message, TransactionErrors.IsFatalOnAdd(error.Code));
        }
        catch (ObjectDisposedException)
        {
            // The producer was closed.
        }
    }

    private TxnOffsetCommitRequest OffsetCommit(
        IReadOnlyDictionary<TopicPartition, OffsetAndMetadata> offsets, ConsumerGroupMetadata group)
    {
        TxnOffsetCommitRequest request = new()
        {
            TransactionalId = _id,
            GroupId = group.GroupId,
            ProducerId = state.Identity.Id,
            ProducerEpoch = state.Identity.Epoch,
            GenerationIdOrMemberEpoch = group.GenerationId,
            MemberId = group.MemberId,
            GroupInstanceId = group.GroupInstanceId,
        };
        foreach (IGrouping<string, TopicPartition> topic in offsets.Keys.GroupBy(partition => partition.Topic))
        {
            TxnOffsetCommitRequest.TxnOffsetCommitRequestTopic entry = new() { Name = topic.Key };
            foreach (TopicPartition partition in topic)
            {
                OffsetAndMetadata offset = offsets[partition];
                entry.Partitions.Add(new TxnOffsetCommitRequest.TxnOffsetCommitRequestPartition
                {
                    PartitionIndex = partition.Partition,
                    CommittedOffset = offset.Offset,
                    CommittedLeaderEpoch = offset.LeaderEpoch,
                    CommittedMetadata = offset.Metadata,
                });
            }

            request.Topics.Add(entry);
        }

        return request;
    }

    // Final errors rank first, then retriable ones, then OPERATION_NOT_ATTEMPTED.
    private static ErrorCode SelectError(IEnumerable<ErrorCode> errors) => errors
        .OrderBy(error => error switch
        {
            ErrorCode.None => 3,
            ErrorCode.OperationNotAttempted => 2,
            _ => ErrorCodes.IsRetriable(error) ? 1 : 0,
        })
        .FirstOrDefault();

    private static ErrorCode FirstError(TxnOffsetCommitResponse response) => SelectError(
        response.Topics.SelectMany(topic => topic.Partitions).Select(partition => partition.ErrorCode));

    private static ErrorCode FirstError(AddPartitionsToTxnResponse response) => SelectError(
        response.ResultsByTopicV3AndBelow.SelectMany(topic => topic.ResultsByPartition)
            .Select(partition => (ErrorCode)partition.PartitionErrorCode));

    private long DeadlineMs() => cluster.Runtime.NowMs + (long)options.MaxBlock.TotalMilliseconds;
}
