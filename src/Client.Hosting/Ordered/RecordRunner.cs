using System.Runtime.CompilerServices;
using System.Runtime.ExceptionServices;
using KRaftSharp.Client.Consumer;
using Microsoft.Extensions.Logging;

namespace KRaftSharp.Client.Hosting;

/// <summary>Makes the attempts for each record and applies the action after an error. Thread-safe.</summary>
/// <remarks><c>HandlerCalls</c> makes the single calls. <c>OutageJudge</c> explains suspects and witnesses.</remarks>
internal sealed class RecordRunner : LaneRunner
{
    private readonly RecordRunnerServices _services;
    private readonly TimeSpan _retryPause;
    private readonly OutageJudge _judge;
    private readonly HandlerCalls _calls;

    // The time after which a record that waits for proof would have become a dead letter by its retry delays.
    private readonly TimeSpan _longestRetry;

    // The table is weak, so an entry vanishes with its record, and needs no cleanup when the partition is revoked.
    private readonly ConditionalWeakTable<ConsumerRecord, Suspect> _suspects = [];

    public RecordRunner(
        ResilientConsumerOptions options, RecordRunnerServices services, TimeSpan retryPause,
        CancellationToken stopping)
        : base(services.State, new(options.Consumer, options.Consumer.GroupId), stopping)
    {
        (_services, _retryPause) = (services, retryPause);
        _longestRetry = options.Delays.Aggregate(options.OutageGracePeriod, (sum, delay) => sum + delay);
        _judge = new(options.OutageGracePeriod, services.Time);
        CallGate gate = new(options.MaxConcurrency, _judge, retryPause, services.Time, Logger);
        _calls = new(options, services, _judge, gate, Commits, Metrics);
    }

    private ILogger Logger => State.Logger;

    public override void Dispose()
    {
        base.Dispose();
        _calls.Dispose();
    }

    protected override ValueTask FinishAsync(KeyLane lane) =>
        lane.Records.Length == 1 ? FinishAsync(lane.Records, lane) : FinishBatchAsync(lane.Records, lane);

    private static bool HaveOneKey(ConsumerRecord one, ConsumerRecord other) =>
        one.Key is { } key && other.Key is { } otherKey && key.Span.SequenceEqual(otherKey.Span);

    private Suspect? SuspectOf(ConsumerRecord record) => _suspects.TryGetValue(record, out Suspect? it) ? it : null;

    /// <summary>Returns true if a record must not be called in a batch or as a witness.</summary>
    private bool NeedsOwnTurn(ConsumerRecord record, KeyLane lane) =>
        SuspectOf(record) is { IsHandled: true } or { Next: not null } or { OvertakenAfter: not null }
        || HandlerCalls.IsSuspectOfCrash(record, lane) || lane.Partition.HasOwnLane(lane, record);

    private async ValueTask FinishBatchAsync(ConsumerRecord[] records, KeyLane lane)
    {
        List<ArraySegment<ConsumerRecord>> parts = [records];
        while (parts is [var part, ..])
        {
            parts.RemoveAt(0);
            if (part is [var record])
            {
                await FinishAsync([record], lane);
            }
            else if (part.FirstOrDefault(record => NeedsOwnTurn(record, lane)) is { } single)
            {
                parts.InsertRange(0, Batching.Split(part, single));
            }
            else if (await TryHandleBatchAsync(part, lane) is { } error)
            {
                bool isWhole = part.Count == records.Length;
                if (isWhole)
                {
                    ServiceLogMessages.BatchFailed(Logger, part.Count, part[0].TopicPartition, part[0].Offset, error);
                }

                await _calls.WaitAsync(lane, RetryAfterException.DelayIn(error));
                parts.InsertRange(0, Batching.Split(part, error, isWhole));
            }
            else
            {
                Release(part, lane);
            }
        }
    }

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder))]
    private async ValueTask FinishAsync(ConsumerRecord[] alone, KeyLane lane)
    {
        ConsumerRecord record = alone[0];
        if (lane.Partition.HasOwnLane(lane, record))
        {
            lane.Partition.MoveToOwnLane(lane, record);
            return;
        }

        Suspect? known = SuspectOf(record);
        NextAttempt? next = known is { IsHandled: true } ? null : known?.Next ?? FirstAttemptOf(record, lane);
        if (next is { } first && (known?.OvertakenAfter ?? BlameForCrashes(record, lane)) is { } verdict)
        {
            next = await MoveAsync(record, lane.Stage.DeadLetters, new(verdict, first.Number), lane);
        }

        // Not null while this record has paused the worker. Only this record is then retried, to see whether the
        // dependency is back, and all other records wait for it.
        TaskCompletionSource? pause = null;
        bool hasFailed = known is not null;
        try
        {
            while (next is { } attempt && !(attempt.BlocksOnlyItsKey && lane.IsShared))
            {
                await WaitForAsync(attempt, lane);
                await _calls.Gate.EnterAsync(pause, hasTurn: pause is not null, lane.Closed);
                RecordFailure? failure;
                try
                {
                    failure = await _calls.TryHandleAsync(alone, attempt.Number, hasFailed, lane);
                    hasFailed |= failure is not null;
                    Report(record, lane, attempt.Number, failure, isPaused: pause is not null);
                    if (failure?.Action == RecordErrorAction.Pause)
                    {
                        _calls.Gate.BeginPause(ref pause);
                        TimeSpan delay = RetryAfterException.Extend(_retryPause, failure.Error);
                        next = new(attempt.Number, attempt.Stage, delay);
                        continue;
                    }
                }
                finally
                {
                    _calls.Gate.Leave();
                }

                _calls.Gate.EndPause(ref pause);
                next = failure is null ? null : await ApplyAsync(record, lane, failure, attempt);
            }
        }
        finally
        {
            _calls.Gate.EndPause(ref pause);
            if (hasFailed)
            {
                EndOutageWait(record);
                State.EndWait(record);
            }
        }

        LeaveLane(alone, lane, next);
    }

    /// <param name="next">Null if the record is finished. Otherwise it continues in the lane of its key.</param>
    private void LeaveLane(ConsumerRecord[] alone, KeyLane lane, NextAttempt? next)
    {
        if (next is null)
        {
            Release(alone, lane);
            return;
        }

        _suspects.GetOrCreateValue(alone[0]).Next = next;
        lane.Partition.MoveToOwnLane(lane, alone[0]);
    }

    private NextAttempt FirstAttemptOf(ConsumerRecord record, KeyLane lane)
    {
        RetryStage stage = lane.Stage;
        TimeSpan delay = stage.RemainingDelay(record, _services.Time);
        TimeSpan least = stage.RemainingLeastDelay(record, _services.Time);
        bool isExtended = least > TimeSpan.Zero && least > delay;
        return new(stage.EarlierAttempts(record) + 1, stage, isExtended ? least : delay, isExtended);
    }

    /// <returns>Null if the record may be called.</returns>
    private Exception? BlameForCrashes(ConsumerRecord record, KeyLane lane)
    {
        int crashes = lane.Crashes.Of(record.Offset);
        Exception? verdict = CrashRule.Default.FindVerdict(crashes);
        if (verdict is null && CrashRule.Default.IsSuspect(crashes))
        {
            ServiceLogMessages.RunsAlone(Logger, record.TopicPartition, record.Offset, crashes);
        }

        return verdict;
    }

    private ValueTask WaitForAsync(NextAttempt attempt, KeyLane lane)
    {
        if (attempt.BlocksOnlyItsKey)
        {
            lane.Partition.BeginDelay(lane);
        }

        return _calls.WaitAsync(lane, attempt.Delay);
    }

    /// <returns>Null if the batch is handled.</returns>
    private async Task<Exception?> TryHandleBatchAsync(ArraySegment<ConsumerRecord> batch, KeyLane lane)
    {
        await _calls.Gate.EnterAsync(ownPause: null, hasTurn: false, lane.Closed);
        try
        {
            return await _calls.TryHandleAsync(batch, Batching!, lane);
        }
        finally
        {
            _calls.Gate.Leave();
        }
    }

    /// <summary>Logs and counts a failure whose action does not move the record to another topic. For the action Stop,
    /// it throws the handler's exception.</summary>
    private void Report(ConsumerRecord record, KeyLane lane, int attempt, RecordFailure? failure, bool isPaused)
    {
        if (failure is not var (error, action, _) || failure.CanMove)
        {
            return;
        }

        if (action is RecordErrorAction.Pause or RecordErrorAction.Retry)
        {
            ShowWait(record, lane, error);
        }
        else if (action == RecordErrorAction.Skip)
        {
            Metrics.Count(WorkerMetrics.Skipped, record);
        }

        if (!(isPaused && action == RecordErrorAction.Pause))
        {
            ServiceLogMessages.RecordFailed(Logger, record.TopicPartition, record.Offset, attempt, action, error);
        }

        if (action == RecordErrorAction.Stop)
        {
            ExceptionDispatchInfo.Throw(error);
        }
    }

    /// <returns>The next attempt; null if the record is skipped, or has moved to another topic.</returns>
    private async Task<NextAttempt?> ApplyAsync(
        ConsumerRecord record, KeyLane lane, RecordFailure failure, NextAttempt failed)
    {
        if (failure.Action == RecordErrorAction.Skip)
        {
            return null;
        }

        lane.Partition.StepAside(lane);
        (int attempt, RetryStage stage, Exception error) = (failed.Number, failed.Stage, failure.Error);
        if (failure.Action == RecordErrorAction.WaitOrRetryLater && await JudgeAsync(record, lane, failure) is { } wait)
        {
            return SuspectOf(record)!.OvertakenAfter is null
                ? new(attempt, stage, RetryAfterException.Extend(wait, error))
                : await MoveAsync(record, stage.DeadLetters, new(error, attempt), lane);
        }

        EndOutageWait(record);
        if (!failure.CanMove)
        {
            return new(attempt + 1, stage, RetryAfterException.Extend(_retryPause, error));
        }

        // A record that has come to a retry topic has lost its place among the records of its key already.
        if (!failure.KeepsOrder || record.Key is null || lane.Stage.Delay is not null || stage.Following is null)
        {
            string topic = failure.Action == RecordErrorAction.DeadLetter ? stage.DeadLetters : stage.Next;
            return await MoveAsync(record, topic, new(error, attempt), lane);
        }

        NextAttempt next = InPlace(record, stage.Following, new(error, attempt));
        ServiceLogMessages.RetriedInOrder(Logger, record.TopicPartition, record.Offset, attempt, next.Delay, error);
        return next;
    }

    /// <returns>Null if the record has moved. If it is too large for a retry topic, its next attempt.</returns>
    private async Task<NextAttempt?> MoveAsync(ConsumerRecord record, string topic, FailureNote note, KeyLane lane)
    {
        lane.Running = [record];
        if (await _services.Move(record, topic, note, lane.Aborted) is { } skipped)
        {
            return InPlace(record, skipped, note);
        }

        Metrics.Count(topic == lane.Stage.DeadLetters ? WorkerMetrics.DeadLetter : WorkerMetrics.RetriedLater, record);
        return null;
    }

    /// <summary>Returns the attempt of a record that waits for the delay of a retry topic without going there.
    /// </summary>
    private NextAttempt InPlace(ConsumerRecord record, RetryStage stage, FailureNote note)
    {
        Metrics.Count(WorkerMetrics.RetriedInPlace, record);

        // Single failures are normal, so the health check reports only a record whose retry has failed too.
        if (note.Attempts > 1)
        {
            State.BeginWait(record, record, note.Error);
        }

        TimeSpan delay = RetryAfterException.Extend(stage.Delay!.Value, note.Error);
        return new(note.Attempts + 1, stage, delay, BlocksOnlyItsKey: true);
    }

    /// <returns>The delay of the next attempt, or null if the record counts as bad.</returns>
    private async Task<TimeSpan?> JudgeAsync(ConsumerRecord record, KeyLane lane, RecordFailure failure)
    {
        Suspect suspect = _suspects.GetOrCreateValue(record);
        bool isRetry = lane.Stage.Delay is not null;
        bool isKnownAsBad = suspect.IsBlamed || (isRetry && (Outages.SignOf(failure.Error) < OutageSign.OfDatabase
            || RecordCopier.WasMovedFor(record, failure.Error)));
        if (isKnownAsBad)
        {
            // This record is known to be bad, so its failure is no sign of an outage. But while other records show an
            // outage, it waits too, so that the outage does not use up its retries.
            EndOutageWait(record);
            return _judge.IsDown ? Wait() : null;
        }

        _judge.Fail(suspect, failure.Call, failure.Error);

        // No witnesses are tried in a retry topic, because the records behind this one may not be due yet.
        if (!isRetry && await TryWitnessesAsync(record, failure.Error, lane))
        {
            return TimeSpan.Zero;
        }

        suspect.IsBlamed = _judge.Blames(suspect);
        if (suspect.IsBlamed)
        {
            return null;
        }

        if (_judge.BeginWait(suspect))
        {
            ServiceLogMessages.OutageBegan(Logger, record.TopicPartition, record.Offset, _retryPause, failure.Error);
        }

        return Wait();

        TimeSpan Wait()
        {
            // The proof must come from other keys, so the records of this key must not fill the partition.
            lane.Partition.BeginDelay(lane);
            ShowWait(record, lane, failure.Error);
            return _retryPause;
        }
    }

    /// <summary>Returns the records to try now ahead of a suspect that has just failed.</summary>
    private ConsumerRecord[] ChooseWitnesses(Suspect suspect, KeyLane lane)
    {
        ConsumerRecord[] ofTrial = _judge.ChooseWitnesses(suspect, count => WitnessesOf(suspect, lane, count));
        return ofTrial.Length == 0 && _judge.TryBeginProbe(suspect)
            ? lane.Partition.Following(lane, count: 1, IsUntried, mayRepeatKeys: false)
            : ofTrial;

        bool IsUntried(ConsumerRecord record) => SuspectOf(record) is null && !NeedsOwnTurn(record, lane);
    }

    /// <summary>Returns the witnesses for a trial that has room for <paramref name="count"/> keys.</summary>
    /// <remarks>Records of its own key must not succeed before a suspect. But if no other key can succeed, a bad record
    /// would wait for proof permanently. So keys may repeat once it has waited for as long as all its retries would
    /// have taken. A transient error of several keys is an outage, at whose end this would blame good records.
    /// </remarks>
    private ConsumerRecord[] WitnessesOf(Suspect suspect, KeyLane lane, int count)
    {
        ConsumerRecord[] ofOtherKeys = Following(count, mayRepeatKeys: false);
        bool lacksWitness = suspect.IsTransient
            ? ofOtherKeys.Length == 0 && _judge.WaitsAlone(suspect)
            : ofOtherKeys.All(record => SuspectOf(record) is not null);
        return lacksWitness
            ? [.. ofOtherKeys, .. _judge.ChooseOfFailedKeys(suspect, _longestRetry, OfFailedKeys)]
            : ofOtherKeys;

        ConsumerRecord[] OfFailedKeys(int most) =>
            [.. Following(ofOtherKeys.Length + count, mayRepeatKeys: true).Except(ofOtherKeys).Take(most)];

        ConsumerRecord[] Following(int most, bool mayRepeatKeys) =>
            lane.Partition.Following(lane, most, record => !NeedsOwnTurn(record, lane), mayRepeatKeys);
    }

    /// <returns>True if a record behind the failed one has succeeded.</returns>
    private async Task<bool> TryWitnessesAsync(ConsumerRecord failed, Exception error, KeyLane lane)
    {
        Suspect suspect = SuspectOf(failed)!;
        List<(ConsumerRecord Record, Exception Error)> tried = [(failed, error)];
        foreach (ConsumerRecord record in ChooseWitnesses(suspect, lane))
        {
            Suspect witness = _suspects.GetOrCreateValue(record);
            if (await TryWitnessAsync(record, lane) is not { } failure)
            {
                witness.IsHandled = true;
                lane.Partition.MarkHandled(record);
                foreach (var earlier in tried.Where(earlier => HaveOneKey(earlier.Record, record)))
                {
                    SuspectOf(earlier.Record)!.OvertakenAfter = earlier.Error;
                }

                return true;
            }

            tried.Add((record, failure.Error));
            if (RetryAfterException.DelayIn(failure.Error) is { Ticks: > 0 } least)
            {
                witness.Next = new(Number: 1, lane.Stage, least, BlocksOnlyItsKey: true);
            }

            if (failure.Action is RecordErrorAction.WaitOrRetryLater or RecordErrorAction.Pause)
            {
                _judge.Fail(witness, failure.Call, failure.Error);
                witness.Waited = suspect.Waited; // it has stood behind the suspect all the time
            }

            // The trial ends at a witness that would wait in its place for its own error, because no other witness may
            // overtake it.
            if (!(failure.CanMove || failure.Action == RecordErrorAction.Skip)
                || (witness.IsTransient && !suspect.IsTransient))
            {
                suspect.NextProbe = null;
                break;
            }
        }

        return false;
    }

    private async Task<RecordFailure?> TryWitnessAsync(ConsumerRecord record, KeyLane lane)
    {
        lane.Running = null;
        await _calls.Gate.EnterAsync(ownPause: null, hasTurn: true, lane.Closed);
        try
        {
            return await _calls.TryHandleAsync([record], attempt: 1, followsFailure: true, lane);
        }
        finally
        {
            _calls.Gate.Leave();
        }
    }

    private void ShowWait(ConsumerRecord record, KeyLane lane, Exception error)
    {
        lane.IsStuck = true;
        Metrics.Count(WorkerMetrics.RetriedInPlace, record);
        State.BeginWait(record, record, error);
    }

    private void EndOutageWait(ConsumerRecord record)
    {
        if (SuspectOf(record) is { } suspect && _judge.EndWait(suspect))
        {
            ServiceLogMessages.OutageEnded(Logger);
        }
    }
}
