using System.Runtime.CompilerServices;
using KRaftSharp.Client.Consumer;

namespace KRaftSharp.Client.Hosting;

/// <summary>Makes the single calls to the handler of an ordinary worker. It waits until a call may start, counts it
/// against a crash where needed, and measures it. Thread-safe.</summary>
/// <remarks>The caller holds one of the concurrency slots of the <see cref="Gate"/> around each call, but never while
/// its record waits for a delay or is copied to another topic.</remarks>
internal sealed class HandlerCalls : IDisposable
{
    private readonly RecordRunnerServices _services;
    private readonly OutageJudge _judge;
    private readonly PromptCommits _commits;
    private readonly WorkerMetrics _metrics;
    private readonly CallPermits _permits;
    private readonly CallTimeLimit _limit;
    private readonly CallWatch _watch;

    public HandlerCalls(
        ResilientConsumerOptions options, RecordRunnerServices services, OutageJudge judge, CallGate gate,
        PromptCommits commits, WorkerMetrics metrics)
    {
        (_services, _judge, Gate, _commits, _metrics) = (services, judge, gate, commits, metrics);
        _limit = new(options.HandlerTimeout, services.Time);

        // These use the system's clock, so that a test which advances the host's clock does not make a call look slow.
        TimeSpan hangTime = options.Consumer.MaxPollInterval;
        _permits = new(options.RateLimiter, services.State.Solo, hangTime, TimeProvider.System);
        _watch = new(hangTime, TimeProvider.System, services.State);
    }

    public CallGate Gate { get; }

    public static bool IsSuspectOfCrash(ConsumerRecord record, KeyLane lane) =>
        CrashRule.Default.IsSuspect(lane.Crashes.Of(record.Offset));

    public void Dispose()
    {
        Gate.Dispose();
        _watch.Dispose();
    }

    /// <summary>Waits before a lane's next call. Other lanes run meanwhile.</summary>
    public ValueTask WaitAsync(KeyLane lane, TimeSpan delay)
    {
        lane.Running = null;
        if (delay <= TimeSpan.Zero)
        {
            return default;
        }

        lane.Partition.StepAside(lane);
        return new(Task.Delay(delay, _services.Time, lane.Closed));
    }

    /// <summary>Calls the handler of batches.</summary>
    /// <returns>Null if the batch is handled.</returns>
    public async Task<Exception?> TryHandleAsync(ArraySegment<ConsumerRecord> batch, Batching batching, KeyLane lane)
    {
        using CallPermits.Permit permit = await _permits.TakeAsync(isSuspect: false, lane.Closed);
        CountedCall? counted = CountedCallOf(batch, lane);
        try
        {
            await (counted?.BeginAsync(isSuspect: false, lane.Closed) ?? Task.CompletedTask);
            Begin(batch, lane);
            HandlerCall description = _limit.Describe(attempt: 1);
            foreach (ConsumerRecord record in batch)
            {
                record.Call = description;
            }

            using CallWatch.Entry watched = _watch.Begin(batch[0]);
            try
            {
                OutageJudge.Call call = _judge.Begin(followsFailure: false);
                await _limit.RunAsync(batching.Handle, batch, lane.Aborted);
                Succeed(call, watched, batch.Count);
                return null;
            }
            catch (Exception error) when (!lane.IsInterruptedBy(error))
            {
                _metrics.RecordCall(watched, error);
                return error;
            }
        }
        finally
        {
            await (counted?.EndAsync(isSuspect: false, lane.Closed) ?? Task.CompletedTask);
        }
    }

    /// <summary>Calls the handler for one record, and asks it for the action after an error.</summary>
    /// <returns>Null if the record is handled.</returns>
    public ValueTask<RecordFailure?> TryHandleAsync(
        ConsumerRecord[] alone, int attempt, bool followsFailure, KeyLane lane) =>
        lane.Crashes.Of(alone[0].Offset) == 0 && _permits.TryTake(out CallPermits.Permit permit)
            ? CallAsync(alone, attempt, followsFailure, lane, permit)
            : WaitAndCallAsync(alone, attempt, followsFailure, lane);

    // Most calls need no wait and no count, and are spared this state machine.
    private async ValueTask<RecordFailure?> WaitAndCallAsync(
        ConsumerRecord[] alone, int attempt, bool followsFailure, KeyLane lane)
    {
        bool isSuspect = IsSuspectOfCrash(alone[0], lane);
        using CallPermits.Permit permit = await _permits.TakeAsync(isSuspect, lane.Closed);
        CountedCall? counted = CountedCallOf(alone, lane);
        try
        {
            if (counted is not null)
            {
                await counted.BeginAsync(isSuspect, lane.Closed);
            }

            return await CallAsync(alone, attempt, followsFailure, lane, toReturn: default);
        }
        finally
        {
            if (counted is not null)
            {
                await counted.EndAsync(isSuspect, lane.Closed);
            }
        }
    }

    /// <param name="toReturn">A permit that ends with the call.</param>
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    private async ValueTask<RecordFailure?> CallAsync(
        ConsumerRecord[] alone, int attempt, bool followsFailure, KeyLane lane, CallPermits.Permit toReturn)
    {
        try
        {
            ConsumerRecord record = lane.Stage.WithOriginalTime(alone[0]);
            Begin(alone, lane);
            record.Call = _limit.Describe(attempt);
            using CallWatch.Entry watched = _watch.Begin(record);
            OutageJudge.Call call = _judge.Begin(followsFailure);
            try
            {
                await _limit.RunAsync(_services.Handle, record, lane.Aborted);
                Succeed(call, watched, records: 1);
                return null;
            }
            catch (Exception error) when (!lane.Aborted.IsCancellationRequested)
            {
                _metrics.RecordCall(watched, error);
                return new(error, await _services.OnError(record, error, attempt, lane.Aborted), call);
            }
        }
        finally
        {
            toReturn.Dispose();
        }
    }

    private CountedCall? CountedCallOf(IReadOnlyList<ConsumerRecord> records, KeyLane lane) =>
        lane.Crashes.Of(records[0].Offset) > 0 ? new(records, lane.Crashes, _commits) : null;

    private static void Begin(IReadOnlyList<ConsumerRecord> records, KeyLane lane)
    {
        lane.Closed.ThrowIfCancellationRequested();
        lane.Running = records;
    }

    private void Succeed(OutageJudge.Call call, CallWatch.Entry watched, int records)
    {
        _judge.Succeed(call);
        _metrics.RecordCall(watched);
        _metrics.Count(WorkerMetrics.Handled, watched.Record!, records);
    }
}
