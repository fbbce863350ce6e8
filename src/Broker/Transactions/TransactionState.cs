using KRaftSharp.Broker.Coordination;
using KRaftSharp.Broker.Events;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Topics;

namespace KRaftSharp.Broker.Transactions;

/// <summary>The transactional ids of one partition of __transaction_state: the state of one shard of the
/// <see cref="TransactionCoordinator"/>.</summary>
/// <remarks><see cref="TransactionRules"/> decides, and this class turns the decisions into records. Markers are sent
/// only after the decision is committed, because a leader change can lose an uncommitted decision. Three timers abort
/// transactions that are open for too long, remove unused ids, and resume the markers of prepared
/// transactions.</remarks>
internal sealed class TransactionState(int partition, ShardTimers timers, TransactionServices services)
    : ICoordinatorState
{
    private const string AbortTimer = "abort";
    private const string ExpireTimer = "expire";
    private const string ResumeTimer = "resume";
    private const int ResumeDelayMs = 20;
    private const int ResumeIntervalMs = 500;

    // The shard's requests wait while it removes expired ids. So it removes at most this many in one round, and pauses
    // before the next round.
    private const int MaxExpiredPerRound = 5_000;
    private const int ExpirePauseMs = 100;

    private readonly Dictionary<object, TransactionMetadata> _decided = new(ReferenceEqualityComparer.Instance);
    private readonly HashSet<string> _sending = new(StringComparer.Ordinal);
    private readonly EarlyAdditions _early = new(timers, services.Options.AddRetryBackoffMs);
    private readonly TransactionEvents? _events = services.Events is { } events ? new(events) : null;
    private int _epoch = -1;

    public TransactionTable Known { get; } = new();

    public TransactionMetadata? Find(string transactionalId) => Known.Find(transactionalId);

    public CoordinatorDecision Initialize(
        TransactionalProducerId producer, int timeoutMs, long? newProducerId,
        DeferredResponse<TransactionResult> deferred, Actor? sender = null)
    {
        TransactionMetadata? known = Find(producer.TransactionalId);
        TransactionTransition transition = TransactionRules.Initialize(
            known, producer, timeoutMs, newProducerId, services.ServerVersion(), services.WallClockMs());
        if (known is null && transition.Next is { } begun)
        {
            transition = TransactionTransition.Change(begun with { ProducerEpoch = services.Options.FirstEpoch });
        }

        // Report a takeover only for a new producer. One that sends its producer id is recovering from an error, and
        // takes the transactional id from nobody.
        CoordinatorDecision decision = Apply(transition, producer, deferred);
        return transition.Next is not null && sender is not null
            && producer.ProducerId == TransactionMetadata.NoProducerId
            ? decision with { Appended = () => _events?.Taken(producer.TransactionalId, known, sender) }
            : decision;
    }

    public CoordinatorDecision End(
        TransactionalProducerId producer, bool isCommit, short clientVersion, long? newProducerId,
        DeferredResponse<TransactionResult> deferred)
    {
        TransactionTransition transition = TransactionRules.End(
            Find(producer.TransactionalId), producer, isCommit, clientVersion, newProducerId, services.WallClockMs());
        return Apply(transition, producer, deferred);
    }

    public CoordinatorDecision AddPartitions(
        TransactionalProducerId producer, IReadOnlyCollection<TopicPartition> partitions, short clientVersion,
        DeferredResponse<TransactionResult> deferred)
    {
        Addition addition = new(
            known => TransactionRules.AddPartitions(known, producer, partitions, clientVersion, services.WallClockMs()),
            deferred);
        TransactionMetadata? current = Find(producer.TransactionalId);
        if (current is { IsPrepared: true })
        {
            _early.Hold(producer.TransactionalId, addition);
            return CoordinatorDecision.Nothing;
        }

        return Apply(addition.Decide(current), producer, deferred);
    }

    /// <summary>Verifies that the partitions belong to the open transaction (KIP-890).</summary>
    public CoordinatorDecision Verify(
        TransactionalProducerId producer, IReadOnlyCollection<TopicPartition> partitions,
        DeferredResponse<PartitionErrors> deferred)
    {
        TransactionMetadata? known = Find(producer.TransactionalId);
        ErrorCode error = TransactionRules.CheckProducer(known, producer);
        PartitionErrors response = error != ErrorCode.None
            ? PartitionErrors.All(partitions, error)
            : new PartitionErrors(
            [
                .. partitions.Select(partition => (partition, known!.Partitions.Contains(partition)
                    ? ErrorCode.None
                    : ErrorCode.TransactionAbortable)),
            ]);
        return Respond(deferred, response, response.Errors.Any(static entry => IsFinal(entry.Error)));
    }

    /// <summary>Completes a transaction after all its markers are written.</summary>
    /// <remarks>If the next transaction waits already, its start goes into the same batch, and so shares its flush.
    /// </remarks>
    public CoordinatorDecision Complete(string transactionalId, long producerId, short producerEpoch)
    {
        if (Find(transactionalId) is not { IsPrepared: true } known || known.ProducerId != producerId
            || known.ProducerEpoch != producerEpoch)
        {
            return CoordinatorDecision.Nothing;
        }

        List<TransactionMetadata> states = [TransactionRules.Complete(known, services.WallClockMs())];
        List<(DeferredResponse<TransactionResult> Response, ErrorCode Error)> answers = [];
        foreach (Addition addition in _early.Take(transactionalId))
        {
            TransactionTransition transition = addition.Decide(states[^1]);
            answers.Add((addition.Response, transition.Error));
            if (transition.Next is { } next)
            {
                states.Add(next);
            }
        }

        return Write(
            states,
            () =>
            {
                _sending.Remove(transactionalId);
                answers.ForEach(static one => one.Response.Set(new TransactionResult(one.Error)));
            },
            error =>
            {
                _sending.Remove(transactionalId);
                timers.Set(ResumeTimer, ResumeIntervalMs, Resume);
                answers.ForEach(one => one.Response.Fail(error));
            });
    }

    public void Replay(long offset, ICoordinatorRecord key, ICoordinatorRecord? value, ProducerStamp? producer)
    {
        if (key is not TransactionLogKey { TransactionalId: var id })
        {
            return;
        }

        switch (value)
        {
            case null:
                Known.Set(offset, id, null);
                break;
            case TransactionLogValue written:
                Known.Set(offset, id, _decided.Remove(written, out TransactionMetadata? decided)
                    ? decided
                    : TransactionMetadata.Of(id, written));
                break;
        }
    }

    public void ReplayMarker(ProducerStamp producer, bool isCommit)
    {
    }

    public void Loaded()
    {
        _epoch = services.CoordinatorEpoch(partition);
        timers.Set(ResumeTimer, ResumeDelayMs, Resume);
        timers.Set(AbortTimer, services.Options.AbortIntervalMs, AbortTimedOut);
        timers.Set(ExpireTimer, services.Options.ExpireIntervalMs, RemoveExpired);
    }

    public void Committed(long highWatermark) => Known.Committed(highWatermark);

    public void Unloaded() => services.Markers.Cancel(partition, _epoch);

    private CoordinatorDecision AbortTimedOut()
    {
        timers.Set(AbortTimer, services.Options.AbortIntervalMs, AbortTimedOut);
        long now = services.WallClockMs();
        List<TransactionMetadata> aborted =
        [
            .. Known.Open.Where(known => TransactionRules.IsTimedOut(known, now))
                .Select(known => TransactionRules.Fence(known, services.ServerVersion(), now)),
        ];
        return aborted.Count == 0 ? CoordinatorDecision.Nothing
            : Write(aborted, () => aborted.ForEach(SendMarkers), null) with
            {
                IsDivisible = true,
                Appended = () => aborted.ForEach(one => _events?.TimedOut(one)),
            };
    }

    private CoordinatorDecision RemoveExpired()
    {
        timers.Set(ExpireTimer, services.Options.ExpireIntervalMs, RemoveExpired);
        long now = services.ExpiryClockMs();
        List<TransactionMetadata> expired =
        [
            .. Known.Ended.TakeWhile(known => TransactionRules.IsExpired(known, services.Options.IdExpirationMs, now))
                .Take(MaxExpiredPerRound),
        ];
        CoordinatorDecision round =
            CoordinatorDecision.InBatches(expired.Select(known => CoordinatorRecord.Tombstone(KeyOf(known)))) with
            {
                Appended = () => expired.ForEach(known => _events?.Expire(known.TransactionalId)),
            };
        return round.Records.Count < MaxExpiredPerRound
            ? round
            : round with { Committed = () => timers.Set(ExpireTimer, ExpirePauseMs, RemoveExpired) };
    }

    /// <summary>Sends markers for prepared transactions that have no marker job, as after loading or a commit
    /// timeout.</summary>
    private CoordinatorDecision Resume()
    {
        timers.Set(ResumeTimer, ResumeIntervalMs, Resume);
        List<TransactionMetadata> waiting =
            [.. Known.Open.Where(known => known.IsPrepared && !_sending.Contains(known.TransactionalId))];
        return waiting.Count == 0
            ? CoordinatorDecision.Nothing
            : new CoordinatorDecision([]) { Committed = () => waiting.ForEach(SendMarkers) };
    }

    private CoordinatorDecision Apply(TransactionTransition transition, TransactionalProducerId producer,
        DeferredResponse<TransactionResult> deferred)
    {
        if (transition.NeedsProducerId)
        {
            deferred.Set(new TransactionResult(ErrorCode.None) { NeedsProducerId = true });
            return CoordinatorDecision.Nothing;
        }

        TransactionMetadata? reported = transition.Next ?? Find(producer.TransactionalId);
        if (reported is { IsPrepared: true })
        {
            reported = TransactionRules.Complete(reported, reported.LastUpdateTimestampMs);
        }

        TransactionResult response = transition.Error == ErrorCode.None && reported is not null
            ? new TransactionResult(ErrorCode.None, reported.ProducerId, reported.ProducerEpoch)
            : new TransactionResult(transition.Error);
        return transition.Next is not { } next
            ? Respond(deferred, response, IsFinal(response.Error))
            : Write(
                [next],
                () =>
                {
                    deferred.Set(response);
                    SendMarkers(next);
                },
                null);
    }

    private CoordinatorDecision Write(
        IReadOnlyList<TransactionMetadata> changed, Action committed, Action<ErrorCode>? failed)
    {
        List<CoordinatorRecord> records = [];
        short version = services.ServerVersion() > 0 ? (short)1 : (short)0;
        foreach (TransactionMetadata next in changed)
        {
            TransactionLogValue value = next.ToValue(version);
            _decided[value] = next;
            records.Add(new CoordinatorRecord(KeyOf(next), value, version));
        }

        return new CoordinatorDecision(records)
        {
            Committed = committed,
            Failed = error =>
            {
                records.ForEach(record => _decided.Remove(record.Value!));
                failed?.Invoke(error);
            },
        };
    }

    private void SendMarkers(TransactionMetadata prepared)
    {
        if (!prepared.IsPrepared || !ReferenceEquals(Find(prepared.TransactionalId), prepared)
            || !_sending.Add(prepared.TransactionalId))
        {
            return;
        }

        void Finished() => services.Run(partition, state => state.Complete(
            prepared.TransactionalId, prepared.ProducerId, prepared.ProducerEpoch));

        if (prepared.Partitions.IsEmpty)
        {
            Finished();
            return;
        }

        services.Markers.Send(new MarkerJob(partition, _epoch, prepared, Finished));
    }

    /// <summary>Responds to a request that changes nothing.</summary>
    /// <remarks>A broker can be replaced as coordinator before it learns of that, for example during a pause. If the
    /// producer has begun a transaction or got an epoch at the successor, its next request looks wrong here, and the
    /// error would end a healthy producer (KAFKA-21181). So such an error waits for the commit of a record, which a
    /// replaced leader never achieves. The record deletes the empty transactional id, which no producer can have.
    /// </remarks>
    private static CoordinatorDecision Respond<T>(DeferredResponse<T> deferred, T response, bool isFinalError)
        where T : class => isFinalError
            ? deferred.After([CoordinatorRecord.Tombstone(new TransactionLogKey { TransactionalId = "" })], response)
            : deferred.AfterPendingWrites(response);

    /// <summary>True for an error of the rules after which the producer does not retry.</summary>
    private static bool IsFinal(ErrorCode error) => error is not (ErrorCode.None or ErrorCode.ConcurrentTransactions);

    private static TransactionLogKey KeyOf(TransactionMetadata known) =>
        new() { TransactionalId = known.TransactionalId };
}
