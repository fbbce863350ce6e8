using System.Runtime.CompilerServices;
using System.Runtime.ExceptionServices;
using KRaftSharp.Client.Consumer;
using Microsoft.Extensions.Logging;

namespace KRaftSharp.Client.Hosting;

/// <summary>Makes the attempts for each record and applies the action after an error. Thread-safe.</summary>
/// <remarks>A record holds one of the concurrency slots of the <c>CallGate</c> only while the application's code runs,
/// never while it waits or is copied to another topic. <c>OutageJudge</c> explains suspects and witnesses.</remarks>
internal sealed class RecordRunner : LaneRunner
{
    private readonly RecordRunnerServices _services;
    private readonly TimeSpan _retryPause;
    private readonly OutageJudge _judge;
    private readonly CallGate _gate;
    private readonly CallWatch _watch;

    // The table is weak, so an entry vanishes with its record, and needs no cleanup when the partition is revoked.
    private readonly ConditionalWeakTable<ConsumerRecord, Suspect> _suspects = [];

    public RecordRunner(
        ResilientConsumerOptions options, RecordRunnerServices services, TimeSpan retryPause,
        CancellationToken stopping)
        : base(services.State, new(options.Consumer, options.Consumer.GroupId), stopping)
    {
        (_services, _retryPause) = (services, retryPause);
        _judge = new(options.OutageGracePeriod, services.Time);
        _gate = new(options.MaxConcurrency, _judge, retryPause, services.Time, Logger);

        // The watch uses the system's clock, so that a test which advances the host's clock does not make a call look
        // slow.
        _watch = new(options.Consumer.MaxPollInterval, TimeProvider.System, services.State);
    }

    private ILogger Logger => State.Logger;

    public override void Dispose()
    {
        base.Dispose();
        _gate.Dispose();
        _watch.Dispose();
    }

    protected override ValueTask FinishAsync(KeyLane lane) =>
        lane.Records.Length == 1 ? FinishAsync(lane.Records, lane) : FinishBatchAsync(lane.Records, lane);

    private bool IsHandled(ConsumerRecord record) =>
        _suspects.TryGetValue(record, out Suspect? suspect) && suspect.IsHandled;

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
            else if (part.FirstOrDefault(IsHandled) is { } witness)
            {
                parts.InsertRange(0, Batching.Split(part, witness));
            }
            else if (await TryHandleBatchAsync(part, lane) is { } error)
            {
                bool isWhole = part.Count == records.Length;
                if (isWhole)
                {
                    ServiceLogMessages.BatchFailed(Logger, part.Count, part[0].TopicPartition, part[0].Offset, error);
                }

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
        bool hasFailed = false;

        // Not null while this record has paused the worker. Only this record is then retried, to see whether the
        // dependency is back, and all other records wait for it.
        TaskCompletionSource? pause = null;
        RetryStage stage = lane.Stage;
        TimeSpan delay = stage.RemainingDelay(record, _services.Time);
        try
        {
            for (int attempt = stage.EarlierAttempts(record) + 1; !IsHandled(record);)
            {
                await EnterAsync(alone, lane, delay, pause, hasTurn: pause is not null);
                Failure? failure;
                try
                {
                    failure = await TryHandleAsync(record, attempt, lane);
                    hasFailed |= failure is not null;
                    Report(record, lane, attempt, failure, isPaused: pause is not null);
                    if (failure?.Action == RecordErrorAction.Pause)
                    {
                        _gate.BeginPause(ref pause);
                        delay = _retryPause;
                        continue;
                    }
                }
                finally
                {
                    _gate.Leave();
                }

                _gate.EndPause(ref pause);
                if (failure is null or { Action: RecordErrorAction.Skip })
                {
                    break;
                }

                lane.Partition.StepAside(lane);
                if (failure.Action == RecordErrorAction.WaitOrRetryLater
                    && await JudgeAsync(record, lane, failure) is { } wait)
                {
                    delay = wait;
                    continue;
                }

                EndWait(record);
                if (await ApplyAsync(record, stage, failure, attempt++, lane.Aborted) is not { } next)
                {
                    break;
                }

                (stage, delay) = next;
            }
        }
        finally
        {
            _gate.EndPause(ref pause);
            if (hasFailed)
            {
                EndWait(record);
                _services.State.EndWait(record);
            }
        }

        Release(alone, lane);
    }

    /// <summary>Waits for the delay, and then until the <c>CallGate</c> lets the call start.</summary>
    private async ValueTask EnterAsync(
        IReadOnlyList<ConsumerRecord> records, KeyLane lane, TimeSpan delay = default,
        TaskCompletionSource? pause = null, bool hasTurn = false)
    {
        lane.Running = null;
        if (delay > TimeSpan.Zero)
        {
            lane.Partition.StepAside(lane);
            await Task.Delay(delay, _services.Time, lane.Closed);
        }

        await _gate.EnterAsync(pause, hasTurn, lane.Closed);
        if (lane.Closed.IsCancellationRequested)
        {
            _gate.Leave();
            throw new OperationCanceledException(lane.Closed);
        }

        lane.Running = records;
    }

    /// <returns>Null if the batch is handled.</returns>
    private async Task<Exception?> TryHandleBatchAsync(ArraySegment<ConsumerRecord> batch, KeyLane lane)
    {
        await EnterAsync(batch, lane);
        using CallWatch.Entry watched = _watch.Begin(batch[0]);
        try
        {
            OutageJudge.Call call = _judge.Begin();
            await Batching!.Handle(batch, lane.Aborted);
            Succeed(call, watched, batch.Count);
            return null;
        }
        catch (Exception error) when (!IsInterruption(error, lane))
        {
            Metrics.RecordCall(watched, error);
            return error;
        }
        finally
        {
            _gate.Leave();
        }
    }

    /// <returns>Null if the record is handled.</returns>
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    private async ValueTask<Failure?> TryHandleAsync(ConsumerRecord record, int attempt, KeyLane lane)
    {
        record = lane.Stage.WithOriginalTime(record);
        using CallWatch.Entry watched = _watch.Begin(record);
        OutageJudge.Call call = _judge.Begin();
        try
        {
            await _services.Handle(record, lane.Aborted);
            Succeed(call, watched, records: 1);
            return null;
        }
        catch (Exception error) when (!lane.Aborted.IsCancellationRequested)
        {
            Metrics.RecordCall(watched, error);
            return new(error, await _services.OnError(record, error, attempt, lane.Aborted), call);
        }
    }

    private void Succeed(OutageJudge.Call call, CallWatch.Entry watched, int records)
    {
        _judge.Succeed(call);
        Metrics.RecordCall(watched);
        Metrics.Count(WorkerMetrics.Handled, watched.Record!, records);
    }

    /// <summary>Logs and counts a failure whose action does not move the record to another topic. For the action Stop,
    /// it throws the handler's exception.</summary>
    private void Report(ConsumerRecord record, KeyLane lane, int attempt, Failure? failure, bool isPaused)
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

    /// <returns>The delay of the next attempt, or null if the record counts as bad.</returns>
    private async Task<TimeSpan?> JudgeAsync(ConsumerRecord record, KeyLane lane, Failure failure)
    {
        Suspect suspect = _suspects.GetOrCreateValue(record);
        bool isRetry = lane.Stage.Delay is not null;
        bool isKnownAsBad = suspect.IsBlamed || (isRetry && (Outages.SignOf(failure.Error) < OutageSign.OfDatabase
            || RecordCopier.WasMovedFor(record, failure.Error)));
        if (isKnownAsBad)
        {
            // This record is known to be bad, so its failure is no sign of an outage. But while other records show an
            // outage, it waits too, so that the outage does not use up its retries.
            EndWait(record);
            return _judge.IsDown ? Wait() : null;
        }

        _judge.Fail(suspect, failure.Call, failure.Error);

        // No witnesses are tried in a retry topic, because the records behind this one may not be due yet.
        if (!isRetry && await TryWitnessesAsync(suspect, lane))
        {
            return TimeSpan.Zero;
        }

        lane.Running = [record];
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
            ShowWait(record, lane, failure.Error);
            return _retryPause;
        }
    }

    /// <returns>True if a record behind the suspect has succeeded.</returns>
    private async Task<bool> TryWitnessesAsync(Suspect suspect, KeyLane lane)
    {
        foreach (ConsumerRecord record in
            _judge.ChooseWitnesses(suspect, count => lane.Partition.Following(lane, count, next => !IsHandled(next))))
        {
            await EnterAsync([record], lane, hasTurn: true);
            Failure? failure;
            try
            {
                failure = await TryHandleAsync(record, attempt: 1, lane);
            }
            finally
            {
                _gate.Leave();
            }

            Suspect witness = _suspects.GetOrCreateValue(record);
            if (failure is null)
            {
                witness.IsHandled = true;
                lane.Partition.MarkHandled(record);
                return true;
            }

            if (failure.Action is RecordErrorAction.WaitOrRetryLater or RecordErrorAction.Pause)
            {
                _judge.Fail(witness, failure.Call, failure.Error);
                witness.Waited = suspect.Waited; // it has stood behind the suspect all the time
            }

            // The trial ends at a witness that would wait in its place for its own error, because the next witness must
            // not overtake it.
            if (!(failure.CanMove || failure.Action == RecordErrorAction.Skip)
                || (witness.IsTransient && !suspect.IsTransient))
            {
                break;
            }
        }

        return false;
    }

    private void ShowWait(ConsumerRecord record, KeyLane lane, Exception error)
    {
        lane.IsStuck = true;
        Metrics.Count(WorkerMetrics.RetriedInPlace, record);
        _services.State.BeginWait(record, record, error);
    }

    private void EndWait(ConsumerRecord record)
    {
        if (_suspects.TryGetValue(record, out Suspect? suspect) && _judge.EndWait(suspect))
        {
            ServiceLogMessages.OutageEnded(Logger);
        }
    }

    /// <param name="stage">The record's topic, or the retry topic whose delay it has last waited for in place.</param>
    /// <returns>The stage and the delay of the next attempt; null if the record has moved to another topic.</returns>
    private async Task<(RetryStage Stage, TimeSpan Delay)?> ApplyAsync(
        ConsumerRecord record, RetryStage stage, Failure failure, int attempt, CancellationToken aborted)
    {
        if (!failure.CanMove)
        {
            return (stage, _retryPause);
        }

        string topic = failure.Action == RecordErrorAction.DeadLetter ? stage.DeadLetters : stage.Next;
        if (await _services.Move(record, topic, new(failure.Error, attempt), aborted) is { Delay: { } delay } skipped)
        {
            Metrics.Count(WorkerMetrics.RetriedInPlace, record);
            return (skipped, delay);
        }

        Metrics.Count(topic == stage.DeadLetters ? WorkerMetrics.DeadLetter : WorkerMetrics.RetriedLater, record);
        return null;
    }

    private sealed record Failure(Exception Error, RecordErrorAction Action, OutageJudge.Call Call)
    {
        public bool CanMove => Action
            is RecordErrorAction.RetryLater or RecordErrorAction.WaitOrRetryLater or RecordErrorAction.DeadLetter;
    }
}
