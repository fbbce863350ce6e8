using KRaftSharp.Protocol;

namespace KRaftSharp.Client.Producer.Transactions;

/// <summary>The state machine of a transactional producer.</summary>
/// <remarks>This class is thread-safe. It takes no other lock and awaits nothing under its lock. The only callback
/// under the lock is the <c>isReceived</c> check given to <c>SerializerFailed</c>, which must not block or take a
/// lock.</remarks>
internal sealed class ProducerTransactionState
{
    private readonly Lock _gate = new();
    private readonly HashSet<TopicPartition> _added = [];
    private readonly HashSet<TopicPartition> _wanted = [];
    private readonly List<(string Reason, Func<bool> IsReceived)> _unserialized = [];
    private TransactionPhase _phase;
    private ProducerIdentity _identity = ProducerIdentity.None;
    private KafkaException? _error;
    private bool _isImplicit;
    private bool _needsNewIdentity;

    public TransactionPhase Phase => Read(static state => state._phase);

    public ProducerIdentity Identity => Read(static state => state._identity);

    /// <summary>True when brokers add partitions implicitly and bump the epoch per transaction (KIP-890).</summary>
    public bool IsImplicit => Read(static state => state._isImplicit);

    /// <summary>True when there is a transaction to abort.</summary>
    public bool IsOpen => Phase is TransactionPhase.InTransaction or TransactionPhase.MustAbort
        or TransactionPhase.Aborting;

    /// <summary>True when the coordinator may know about the open transaction.</summary>
    public bool HasWork { get; private set; }

    /// <summary>True when sequences cannot continue under the current epoch.</summary>
    public bool NeedsNewIdentity => Read(static state => state._needsNewIdentity);

    /// <summary>The error for queued batches; null while a healthy transaction is open.</summary>
    public KafkaException? SendError
    {
        get
        {
            lock (_gate)
            {
                return _phase == TransactionPhase.InTransaction
                    ? null
                    : _error ?? new KafkaException(
                        ErrorCode.OperationNotAttempted, "the transaction ended before the record was sent");
            }
        }
    }

    public void Initialized(ProducerIdentity identity, bool isImplicit)
    {
        lock (_gate)
        {
            Begin(TransactionPhase.Ready, identity, isImplicit);
        }
    }

    /// <exception cref="InvalidOperationException">The call is not allowed in the current phase.</exception>
    /// <exception cref="KafkaException">The transaction or the producer has failed.</exception>
    public void Require(params ReadOnlySpan<TransactionPhase> allowed)
    {
        lock (_gate)
        {
            RequireLocked(allowed);
        }
    }

    public void BeginTransaction()
    {
        lock (_gate)
        {
            RequireLocked(TransactionPhase.Ready);
            _phase = TransactionPhase.InTransaction;
        }
    }

    /// <summary>Starts the commit and stops further sends. An interrupted commit can be repeated.</summary>
    public void BeginCommit()
    {
        lock (_gate)
        {
            RequireLocked(TransactionPhase.InTransaction, TransactionPhase.Committing);
            if (_unserialized.Find(static failure => !failure.IsReceived()).Reason is { } reason)
            {
                throw FailLocked(
                    ErrorCode.InvalidRecord, $"a send that was not awaited has failed: {reason}", isFatal: false);
            }

            _unserialized.Clear();
            _phase = TransactionPhase.Committing;
        }
    }

    public void BeginAbort()
    {
        lock (_gate)
        {
            RequireLocked(TransactionPhase.InTransaction, TransactionPhase.MustAbort, TransactionPhase.Aborting);
            _phase = TransactionPhase.Aborting;
        }
    }

    /// <summary>Completes the transaction. Keeps the current identity unless a new one is given.</summary>
    public void Ended(ProducerIdentity? next, bool isImplicit)
    {
        lock (_gate)
        {
            Begin(TransactionPhase.Ready, next ?? _identity, isImplicit);
        }
    }

    /// <summary>True when the partition is in the open transaction. Otherwise queues it to be added.</summary>
    public bool MaySend(TopicPartition partition)
    {
        lock (_gate)
        {
            if (_phase != TransactionPhase.InTransaction)
            {
                return false;
            }

            if (_isImplicit || _added.Contains(partition))
            {
                HasWork = true;
                return true;
            }

            _wanted.Add(partition);
            return false;
        }
    }

    /// <summary>Returns the partitions that wait for <see cref="Added"/>; none unless a transaction is open.</summary>
    public TopicPartition[] PendingPartitions()
    {
        lock (_gate)
        {
            if (_phase != TransactionPhase.InTransaction)
            {
                return [];
            }

            HasWork |= _wanted.Count > 0;
            return [.. _wanted];
        }
    }

    public void Added(IEnumerable<TopicPartition> partitions)
    {
        lock (_gate)
        {
            foreach (TopicPartition partition in partitions)
            {
                if (_wanted.Remove(partition))
                {
                    _added.Add(partition);
                }
            }
        }
    }

    /// <summary>Records that offsets are about to be added to the transaction.</summary>
    public void OffsetsSent()
    {
        lock (_gate)
        {
            RequireLocked(TransactionPhase.InTransaction);
            HasWork = true;
        }
    }

    /// <summary>Records a send that could not be serialized. As with Java's producer, a caller that has received the
    /// error can commit without the record. Otherwise the commit fails.</summary>
    public void SerializerFailed(string reason, Func<bool> isReceived)
    {
        lock (_gate)
        {
            if (_phase == TransactionPhase.InTransaction)
            {
                _unserialized.Add((reason, isReceived));
            }
        }
    }

    /// <summary>Records the permanent failure of a batch.</summary>
    /// <param name="hadSequence">True if the batch leaves a gap in the sequences.</param>
    public void BatchFailed(ErrorCode error, string? message, bool hadSequence)
    {
        lock (_gate)
        {
            _needsNewIdentity |= hadSequence;
            if (_phase == TransactionPhase.InTransaction || TransactionErrors.IsFatalOnProduce(error))
            {
                FailLocked(error, message, TransactionErrors.IsFatalOnProduce(error));
            }
        }
    }

    /// <summary>Records an abortable or fatal error.</summary>
    /// <returns>The exception to throw.</returns>
    public KafkaException Fail(ErrorCode error, string? message, bool isFatal)
    {
        lock (_gate)
        {
            return FailLocked(error, message, isFatal);
        }
    }

    private KafkaException FailLocked(ErrorCode error, string? message, bool isFatal)
    {
        if (_phase == TransactionPhase.Dead)
        {
            return _error!;
        }

        // Fencing is reported with one error code, whichever request detected it (KIP-588).
        ErrorCode code = isFatal && error == ErrorCode.InvalidProducerEpoch ? ErrorCode.ProducerFenced : error;
        _needsNewIdentity |= TransactionErrors.NeedsNewIdentity(error);
        message = TransactionErrors.Explain(code, message);
        _error = new KafkaException(code, message) { IsAbortable = !isFatal, IsFatal = isFatal };
        _phase = isFatal ? TransactionPhase.Dead : TransactionPhase.MustAbort;
        return _error;
    }

    private void Begin(TransactionPhase phase, ProducerIdentity identity, bool isImplicit)
    {
        if (_phase == TransactionPhase.Dead)
        {
            return; // a late response must not clear a fatal error
        }

        _phase = phase;
        _identity = identity;
        _isImplicit = isImplicit;
        _error = null;
        _needsNewIdentity = false;
        HasWork = false;
        _added.Clear();
        _wanted.Clear();
        _unserialized.Clear();
    }

    private void RequireLocked(params ReadOnlySpan<TransactionPhase> allowed)
    {
        if (allowed.Contains(_phase))
        {
            return;
        }

        throw _phase switch
        {
            TransactionPhase.Dead or TransactionPhase.MustAbort => new KafkaException(_error!.Code, _error.Message)
            {
                IsAbortable = _error.IsAbortable,
                IsFatal = _error.IsFatal,
            },
            TransactionPhase.Uninitialized => new InvalidOperationException("call InitTransactionsAsync first"),
            TransactionPhase.Ready => new InvalidOperationException("no transaction is open: call BeginTransaction"),
            TransactionPhase.InTransaction => new InvalidOperationException("a transaction is open already"),
            TransactionPhase.Committing => new InvalidOperationException(
                "the commit is incomplete: call CommitTransactionAsync again"),
            _ => new InvalidOperationException("the abort is incomplete: call AbortTransactionAsync again"),
        };
    }

    private T Read<T>(Func<ProducerTransactionState, T> field)
    {
        lock (_gate)
        {
            return field(this);
        }
    }
}
