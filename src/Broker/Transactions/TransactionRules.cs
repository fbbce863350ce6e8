using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Topics;

namespace KRaftSharp.Broker.Transactions;

/// <summary>The state machine of one transactional id (KIP-98, KIP-360, KIP-890).</summary>
/// <remarks>
/// <para>A transaction goes from Empty to Ongoing with its first partition, to PrepareCommit or PrepareAbort with its
/// end, and to CompleteCommit or CompleteAbort when all markers are written. <see cref="TransactionCoordinator"/> has
/// an example.</para>
/// <para>Only one producer may use an id at a time. If a producer has epoch 7 and a second one initializes, the second
/// gets a higher epoch, and every later request of the first is fenced. With transactions v2, each commit or abort also
/// raises the epoch, so a late write of the ended transaction is fenced too. An epoch has 16 bits, so after 32,766 the
/// transactional id gets a new producer id.</para>
/// <para>While markers are in flight, the producer may already use its next id and epoch. So a request that begins or
/// ends a transaction then gets CONCURRENT_TRANSACTIONS, before its id and epoch are checked. Only the EndTxn of older
/// clients, whose epoch stays, is checked first.</para>
/// <para>The class is pure: it takes the state, the request and the time, and returns an error code and the state to
/// write. See "Versions and epochs" in docs/internals/transactions.md.</para>
/// </remarks>
internal static class TransactionRules
{
    /// <summary>The level of transaction.version from which each transaction has an epoch of its own.</summary>
    public const short EpochBumpVersion = 2;

    /// <summary>Handles InitProducerId: assigns an epoch that fences all earlier producers.</summary>
    /// <param name="known">Null for a new transactional id.</param>
    /// <param name="producer">The producer id and epoch are negative unless the producer recovers from an
    /// error.</param>
    /// <param name="newProducerId">A new producer id, if the previous attempt needed one.</param>
    /// <param name="serverVersion">The finalized level of transaction.version.</param>
    public static TransactionTransition Initialize(
        TransactionMetadata? known, TransactionalProducerId producer, int timeoutMs, long? newProducerId,
        short serverVersion,
        long nowMs)
    {
        if (producer.AbortsOnlyStartMs is { } startMs
            && (known is not { Status: TransactionStatus.Ongoing } || known.StartTimestampMs != startMs))
        {
            return new TransactionTransition(ErrorCode.InvalidTxnState);
        }

        if (known is null)
        {
            if (newProducerId is not { } id)
            {
                return TransactionTransition.WithProducerId;
            }

            known = new TransactionMetadata
            {
                TransactionalId = producer.TransactionalId,
                ProducerId = id,
                TimeoutMs = timeoutMs,
            };
        }
        else if (known.IsPrepared)
        {
            return new TransactionTransition(ErrorCode.ConcurrentTransactions);
        }
        else if (producer.ProducerId != TransactionMetadata.NoProducerId && producer.ProducerId != known.ProducerId
            && !(producer.ProducerId == known.PreviousProducerId && producer.ProducerEpoch >= short.MaxValue - 1))
        {
            return new TransactionTransition(ErrorCode.ProducerFenced);
        }

        if (known.Status == TransactionStatus.Ongoing)
        {
            // The client retries until the abort is complete.
            return new TransactionTransition(ErrorCode.ConcurrentTransactions, Fence(known, serverVersion, nowMs));
        }

        short? expected = producer.ProducerId != TransactionMetadata.NoProducerId ? producer.ProducerEpoch : null;
        bool isLastFence = known.ProducerEpoch == short.MaxValue && expected == known.LastProducerEpoch;
        if (known.IsEpochExhausted && (expected is null || expected == known.ProducerEpoch || isLastFence))
        {
            return newProducerId is { } next
                ? TransactionTransition.Change(Start(known, timeoutMs, nowMs) with
                {
                    ProducerId = next,
                    PreviousProducerId = known.ProducerId,
                    ProducerEpoch = 0,
                    LastProducerEpoch = expected ?? TransactionMetadata.NoEpoch,
                })
                : TransactionTransition.WithProducerId;
        }

        return Bump(known, expected, timeoutMs, nowMs);
    }

    /// <summary>Adds partitions to the transaction, starting it if needed.</summary>
    public static TransactionTransition AddPartitions(
        TransactionMetadata? known, TransactionalProducerId producer, IReadOnlyCollection<TopicPartition> partitions,
        short clientVersion, long nowMs)
    {
        ErrorCode error = known is { IsPrepared: true }
            ? ErrorCode.ConcurrentTransactions
            : CheckProducer(known, producer);
        if (error != ErrorCode.None)
        {
            return new TransactionTransition(error);
        }

        bool isOngoing = known!.Status == TransactionStatus.Ongoing;
        if (isOngoing && partitions.All(known.Partitions.Contains))
        {
            return new TransactionTransition(ErrorCode.None);
        }

        return TransactionTransition.Change(known with
        {
            Status = TransactionStatus.Ongoing,
            Partitions = (isOngoing ? known.Partitions : []).Union(partitions),
            StartTimestampMs = isOngoing ? known.StartTimestampMs : nowMs,
            LastUpdateTimestampMs = nowMs,
            ClientVersion = clientVersion,
        });
    }

    /// <summary>Validates a verify-only request: first the producer id and epoch, then the transaction state.</summary>
    public static ErrorCode CheckProducer(TransactionMetadata? known, TransactionalProducerId producer)
    {
        if (known is null || known.ProducerId != producer.ProducerId)
        {
            return ErrorCode.InvalidProducerIdMapping;
        }

        if (known.ProducerEpoch != producer.ProducerEpoch)
        {
            return ErrorCode.ProducerFenced;
        }

        return known.IsPrepared ? ErrorCode.ConcurrentTransactions : ErrorCode.None;
    }

    /// <summary>Commits or aborts a transaction.</summary>
    /// <param name="clientVersion">2 for producers that take a new epoch from the response.</param>
    public static TransactionTransition End(
        TransactionMetadata? known, TransactionalProducerId producer, bool isCommit, short clientVersion,
        long? newProducerId,
        long nowMs) => clientVersion >= EpochBumpVersion
            ? EndWithBump(known, producer, isCommit, clientVersion, newProducerId, nowMs)
            : EndInEpoch(known, producer, isCommit, clientVersion, nowMs);

    /// <summary>Aborts a transaction and fences its producer with a new epoch. With transactions v2, the producer can
    /// recover that epoch unless another producer initializes first.</summary>
    public static TransactionMetadata Fence(TransactionMetadata known, short serverVersion, long nowMs) => known with
    {
        Status = TransactionStatus.PrepareAbort,
        ProducerEpoch = (short)(known.ProducerEpoch + 1),
        LastProducerEpoch = serverVersion >= EpochBumpVersion ? known.ProducerEpoch : TransactionMetadata.NoEpoch,
        LastUpdateTimestampMs = nowMs,
        ClientVersion = serverVersion >= EpochBumpVersion ? EpochBumpVersion : (short)0,
    };

    /// <summary>Completes a transaction after all its markers are written.</summary>
    public static TransactionMetadata Complete(TransactionMetadata prepared, long nowMs)
    {
        bool rotates = prepared.BumpsEpoch && prepared.NextProducerId >= 0;
        return prepared with
        {
            Status = prepared.Status == TransactionStatus.PrepareCommit
                ? TransactionStatus.CompleteCommit
                : TransactionStatus.CompleteAbort,
            ProducerId = rotates ? prepared.NextProducerId : prepared.ProducerId,
            PreviousProducerId = rotates ? prepared.ProducerId : prepared.PreviousProducerId,
            NextProducerId = TransactionMetadata.NoProducerId,
            ProducerEpoch = rotates ? (short)0 : prepared.ProducerEpoch,
            Partitions = [],
            LastUpdateTimestampMs = nowMs,
        };
    }

    /// <summary>True if the transaction is open beyond its timeout. A start time that far in the future also counts:
    /// the previous coordinator's clock was ahead, and the transaction must not stay open until then.</summary>
    public static bool IsTimedOut(TransactionMetadata known, long nowMs) =>
        known.Status == TransactionStatus.Ongoing && Math.Abs(nowMs - known.StartTimestampMs) > known.TimeoutMs;

    public static bool IsExpired(TransactionMetadata known, long expirationMs, long nowMs) =>
        known.IsEnded && known.LastUpdateTimestampMs + expirationMs <= nowMs;

    private static TransactionTransition Bump(TransactionMetadata known, short? expected, int timeoutMs, long nowMs)
    {
        bool isNew = known.ProducerEpoch == TransactionMetadata.NoEpoch;
        short bumped = isNew ? (short)0 : (short)(known.ProducerEpoch + 1);
        if (expected is not { } epoch)
        {
            return TransactionTransition.Change(Start(known, timeoutMs, nowMs) with
            {
                ProducerEpoch = bumped,
                LastProducerEpoch = TransactionMetadata.NoEpoch,
            });
        }

        if (isNew || epoch == known.ProducerEpoch)
        {
            return TransactionTransition.Change(Start(known, timeoutMs, nowMs) with
            {
                ProducerEpoch = bumped,
                LastProducerEpoch = known.ProducerEpoch,
            });
        }

        return epoch == known.LastProducerEpoch
            ? TransactionTransition.Change(Start(known, timeoutMs, nowMs))
            : new TransactionTransition(ErrorCode.ProducerFenced);
    }

    private static TransactionMetadata Start(TransactionMetadata known, int timeoutMs, long nowMs) => known with
    {
        Status = TransactionStatus.Empty,
        TimeoutMs = timeoutMs,
        Partitions = [],
        StartTimestampMs = TransactionMetadata.NoTimestamp,
        LastUpdateTimestampMs = nowMs,
    };

    private static TransactionTransition EndInEpoch(
        TransactionMetadata? known, TransactionalProducerId producer, bool isCommit, short clientVersion, long nowMs)
    {
        if (known is null || known.ProducerId != producer.ProducerId)
        {
            return new TransactionTransition(ErrorCode.InvalidProducerIdMapping);
        }

        if (known.ProducerEpoch != producer.ProducerEpoch)
        {
            return new TransactionTransition(ErrorCode.ProducerFenced);
        }

        return known.Status switch
        {
            TransactionStatus.PrepareCommit or TransactionStatus.PrepareAbort => new(ErrorCode.ConcurrentTransactions),
            TransactionStatus.Ongoing => TransactionTransition.Change(Prepare(known, isCommit, clientVersion, nowMs)),
            TransactionStatus.CompleteCommit when isCommit => default,
            TransactionStatus.CompleteAbort when !isCommit => default,
            _ => new(ErrorCode.InvalidTxnState),
        };
    }

    private static TransactionTransition EndWithBump(
        TransactionMetadata? known, TransactionalProducerId producer, bool isCommit, short clientVersion,
        long? newProducerId,
        long nowMs)
    {
        if (known is null or { IsPrepared: true })
        {
            return new TransactionTransition(
                known is null ? ErrorCode.InvalidProducerIdMapping : ErrorCode.ConcurrentTransactions);
        }

        // Detect a retry after a lost EndTxn response.
        bool isCompleted = known.Status is TransactionStatus.CompleteCommit or TransactionStatus.CompleteAbort;
        bool isBeforeRotation = known.PreviousProducerId == producer.ProducerId && known.ProducerEpoch == 0
            && producer.ProducerEpoch == short.MaxValue - 1;
        bool isRetry = isCompleted && (isBeforeRotation || known.ProducerEpoch == producer.ProducerEpoch + 1);
        if (known.ProducerId != producer.ProducerId && !isBeforeRotation)
        {
            return new TransactionTransition(ErrorCode.InvalidProducerIdMapping);
        }

        bool mayAct = isRetry || known.ProducerEpoch == producer.ProducerEpoch;
        if (!mayAct)
        {
            return new TransactionTransition(ErrorCode.ProducerFenced);
        }

        if (isRetry)
        {
            // The epoch is one ahead of the producer's, as after a lost response. But if the producer commits and the
            // state says aborted, it is no retry: the coordinator has aborted the transaction and raised the epoch
            // itself, so the producer is fenced (KAFKA-20785).
            ErrorCode conflict = isCommit ? ErrorCode.ProducerFenced : ErrorCode.InvalidTxnState;
            return known.Status == TransactionStatus.CompleteCommit == isCommit
                ? Repeat(known, newProducerId, nowMs)
                : new TransactionTransition(conflict);
        }

        if (isCommit && known.Status != TransactionStatus.Ongoing)
        {
            return new TransactionTransition(ErrorCode.InvalidTxnState);
        }

        // An empty transaction may be aborted. The epoch bump fences writes that are still in flight.
        if (known.IsEpochExhausted && newProducerId is null)
        {
            return TransactionTransition.WithProducerId;
        }

        TransactionMetadata prepared = Prepare(known, isCommit, clientVersion, nowMs);
        return TransactionTransition.Change(prepared with
        {
            ProducerEpoch = (short)(known.ProducerEpoch + 1),
            LastProducerEpoch = known.ProducerEpoch,
            NextProducerId = known.IsEpochExhausted ? newProducerId!.Value : TransactionMetadata.NoProducerId,
            StartTimestampMs = known.Status == TransactionStatus.Ongoing ? known.StartTimestampMs : nowMs,
        });
    }

    /// <summary>Handles a retried EndTxn. If a coordinator abort used up the last epoch, no further transaction could
    /// end, so the producer gets a new id.</summary>
    private static TransactionTransition Repeat(TransactionMetadata known, long? newProducerId, long nowMs)
    {
        if (known.ProducerEpoch < short.MaxValue)
        {
            return default;
        }

        return newProducerId is not { } next
            ? TransactionTransition.WithProducerId
            : TransactionTransition.Change(known with
            {
                ProducerId = next,
                PreviousProducerId = known.ProducerId,
                ProducerEpoch = 0,
                LastProducerEpoch = TransactionMetadata.NoEpoch,
                LastUpdateTimestampMs = nowMs,
            });
    }

    private static TransactionMetadata Prepare(
        TransactionMetadata known, bool isCommit, short clientVersion, long nowMs) => known with
        {
            Status = isCommit ? TransactionStatus.PrepareCommit : TransactionStatus.PrepareAbort,
            NextProducerId = TransactionMetadata.NoProducerId,
            LastUpdateTimestampMs = nowMs,
            ClientVersion = clientVersion,
        };
}
