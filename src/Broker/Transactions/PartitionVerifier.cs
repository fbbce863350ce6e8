using KRaftSharp.Broker.Replication.Partitions;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Scheduling;
using KRaftSharp.Protocol.Topics;

namespace KRaftSharp.Broker.Transactions;

/// <summary>Verifies with the coordinator that a transactional write belongs to an open transaction
/// (KIP-890).</summary>
/// <remarks>
/// <para>Say a producer's batch is delayed in the network, and its transaction times out and is aborted meanwhile. If
/// the leader appended that batch after the abort marker, it would open a transaction that no coordinator knows or ever
/// ends. The partition's read_committed consumers would wait forever.</para>
/// <para>So at a producer's first batch of a transaction, the leader asks the coordinator. An old client has added the
/// partition itself, and the coordinator only confirms that. For a new client (transactions v2), this call adds it. A
/// marker can still arrive between the answer and the append, so the leader first takes a token
/// (<see cref="StartAsync"/>). The marker invalidates the token, and the append then fails. See "Late requests" in
/// docs/internals/transactions.md.</para>
/// </remarks>
internal sealed class PartitionVerifier(
    TransactionCoordinator coordinator, RemoteCoordinators remote, int brokerId, TimeProvider time,
    Func<bool> isConfigured)
{
    private const short FirstVersionWithAbortable = 11;
    private const short FirstVersionWithAdding = 12;

    /// <summary>True if the coordinator must be called. Always true for writes that add their partitions implicitly.
    /// For other writes a dynamic config decides.</summary>
    /// <param name="adds">True if the write adds its partitions to the transaction.</param>
    public bool IsNeeded(bool adds) => adds || isConfigured();

    /// <summary>True if this Produce version adds its partitions implicitly (transactions v2).</summary>
    public static bool Adds(short produceVersion) => produceVersion >= FirstVersionWithAdding;

    /// <summary>Adds the partitions to the transaction, or only verifies them. Returns an error code per partition that
    /// the client's version understands.</summary>
    public async Task<PartitionErrors> CheckAsync(
        TransactionalProducerId producer, IReadOnlyList<TopicPartition> partitions, bool adds, bool supportsAbortable)
    {
        long deadlineMs = time.MonotonicMs() + coordinator.Options.AddRetryMaxMs;
        while (true)
        {
            PartitionErrors result = coordinator.BrokerOf(producer.TransactionalId) switch
            {
                null => PartitionErrors.All(partitions, ErrorCode.CoordinatorNotAvailable),
                { } local when local == brokerId => await CallLocalAsync(producer, partitions, adds),
                { } broker => await remote.CallAsync(broker, producer, partitions, adds),
            };
            bool isEarly = adds && result.Errors.Any(static entry => entry.Error == ErrorCode.ConcurrentTransactions);
            if (!isEarly || time.MonotonicMs() >= deadlineMs)
            {
                return new PartitionErrors(
                    [.. result.Errors.Select(entry => (entry.Partition, ForClient(entry.Error, supportsAbortable)))]);
            }

            await time.DelayAsync(coordinator.Options.AddRetryBackoffMs);
        }
    }

    /// <summary>Starts verification on a local leader before the coordinator is called, to detect a marker between the
    /// coordinator's response and the append.</summary>
    /// <returns>The token for the append. 0 if the transaction is already open in the partition and needs no
    /// verification. Null if the producer has written with a newer epoch.</returns>
    public static Task<long?> StartAsync(
        Partition partition, long producerId, short epoch, int firstSequence, bool adds)
    {
        TaskCompletionSource<long?> started = new();
        partition.Inspect(() => started.SetResult(
            partition.Log.StartVerification(producerId, epoch, firstSequence, adds)));
        return started.Task;
    }

    public static bool SupportsAbortable(short produceVersion) => produceVersion >= FirstVersionWithAbortable;

    /// <summary>Maps a verification error for a Produce response. Only transactions v2 producers retry on
    /// CONCURRENT_TRANSACTIONS, so older ones get another retriable error.</summary>
    /// <remarks>OPERATION_NOT_ATTEMPTED comes from a coordinator of Kafka or of release 0.6 that does not know another
    /// partition of the request yet, as just after a topic was created. Producers would not retry it.</remarks>
    public static (ErrorCode Error, string? Message) ForProduce(ErrorCode error, bool adds) => error switch
    {
        ErrorCode.InvalidTxnState => (error, "Partition was not added to the transaction"),
        ErrorCode.ConcurrentTransactions when adds => (error, null),
        ErrorCode.ConcurrentTransactions or ErrorCode.NetworkException or ErrorCode.CoordinatorLoadInProgress
            or ErrorCode.CoordinatorNotAvailable or ErrorCode.NotCoordinator or ErrorCode.OperationNotAttempted => (
                ErrorCode.NotEnoughReplicas,
                "Unable to verify the partition has been added to the transaction. Underlying error: "
                + ErrorCodes.KafkaName(error)),
        _ => (error, null),
    };

    private static ErrorCode ForClient(ErrorCode error, bool supportsAbortable) => error switch
    {
        ErrorCode.ProducerFenced => ErrorCode.InvalidProducerEpoch,
        ErrorCode.TransactionAbortable when !supportsAbortable => ErrorCode.InvalidTxnState,

        // This broker lacks CLUSTER_ACTION. The producer would take the error for a lack of its own rights. The
        // coordinator's audit log names the cause.
        ErrorCode.ClusterAuthorizationFailed => ErrorCode.InvalidTxnState,
        _ => error,
    };

    private async Task<PartitionErrors> CallLocalAsync(
        TransactionalProducerId producer, IReadOnlyList<TopicPartition> partitions, bool adds) => adds
            ? PartitionErrors.All(
                partitions,
                await coordinator.AddPartitionsAsync(producer, partitions, TransactionRules.EpochBumpVersion))
            : await coordinator.VerifyAsync(producer, partitions);
}
