using KRaftSharp.Client.Consumer;

namespace KRaftSharp.Client.Hosting;

/// <summary>Reads the retry topics of a queue worker as an ordered worker reads its own, and runs each job that is due.
/// </summary>
/// <remarks>It is a member of a consumer group. The share group cannot read these topics, because it would begin at
/// their end, and would hold the locks of the jobs that wait. In place of the broker's count of deliveries and its
/// single acknowledgements, the reader commits before and after each call (<see cref="CrashCounts"/>).</remarks>
internal sealed class RetryReader : LaneRunner
{
    private readonly JobRunner _jobs;
    private readonly QueueServices _services;
    private readonly Dictionary<string, TopicTurns> _turns;
    private IReadOnlyList<string> _subscribed = [];
    private long _lastWaitMs;

    /// <param name="state">The state of this reader alone, whose poll loop runs beside that of the share group.</param>
    private RetryReader(
        JobRunner jobs, QueueServices services, ServiceClock clock, ServiceState state, CancellationToken stopping)
        : base(state, jobs.Metrics, stopping)
    {
        _jobs = jobs;
        _services = services;
        _turns = Topics.Stages.Where(it => it.Value.Delay is not null).ToDictionary(
            it => it.Key,
            it => new TopicTurns(new(it.Value, services.Time, clock), new(Topics.Options.MaxConcurrency)));
    }

    public override bool KeepsOrder => false;

    public override bool CountsEachCall => true;

    private RetryTopics Topics => _services.Setup.Topics;

    /// <summary>Reads until the stop. It begins when a retry topic exists, and the worker may read it.</summary>
    public static async Task RunAsync(JobRunner jobs, QueueServices services, CancellationToken stopping)
    {
        RetryTopics topics = services.Setup.Topics;
        KafkaConsumer consumer = topics.Options.CreateConsumer(out ServiceClock clock);
        clock.Follow(services.Time);
        ServiceState state = services.State.AddLoop(() => consumer.WaitReason);
        using RetryReader reader = new(jobs, services, clock, state, stopping);
        RecordPump pump = new(consumer, topics, reader, JobRunner.RetryPause, services.Time, state);
        await ServiceLoop.RunAsync(
            consumer, (_, cancellation) => new(services.Setup.Ready.WaitAsync(cancellation)),
            cancellation => reader.StepAsync(consumer, pump, cancellation), JobRunner.RetryPause, state, stopping);
    }

    public override void Dispose()
    {
        foreach (TopicTurns turns in _turns.Values)
        {
            turns.Pace.Dispose();
        }

        base.Dispose();
    }

    protected override async ValueTask FinishAsync(KeyLane lane)
    {
        ConsumerRecord copy = lane.Records[0];
        TopicTurns turns = _turns[copy.Topic];
        lane.Partition.StepAside(lane);
        long readableSinceMs = Math.Max(lane.Partition.AssignedAtMs, Volatile.Read(ref _lastWaitMs));
        long missedMs = lane.Stage.OverdueMs(copy, readableSinceMs);
        if (lane.Stage.RemainingLeastDelay(copy, _services.Time) is { Ticks: > 0 } least)
        {
            lane.Partition.BeginDelay(lane);
            await Task.Delay(least, _services.Time, lane.Closed);
        }

        if (lane.Stage.RemainingDelay(copy, _services.Time) is { Ticks: > 0 } delay)
        {
            await Task.Delay(delay, _services.Time, lane.Closed);
        }

        await turns.Pace.WaitAsync(copy, missedMs, lane.Closed);
        await turns.Places.WaitAsync(lane.Closed);
        bool hasPlace = true;
        try
        {
            lane.Running = lane.Records;
            await _jobs.FinishAsync(JobOf(lane, missedMs, _ => LeavePlace()));
        }
        catch when (!lane.Aborted.IsCancellationRequested)
        {
            lane.Running = null; // no call was cancelled, so no work counts as abandoned
            throw;
        }
        finally
        {
            LeavePlace();
        }

        Release(lane.Records, lane);
        _ = Commits.Request(copy.TopicPartition);

        void LeavePlace()
        {
            if (hasPlace)
            {
                hasPlace = false;
                turns.Places.Release();
            }
        }
    }

    private async Task StepAsync(KafkaConsumer consumer, RecordPump pump, CancellationToken stopping)
    {
        IReadOnlyList<string> readable = _services.Setup.Readable;
        if (!readable.SequenceEqual(_subscribed))
        {
            consumer.Subscribe(readable, pump);
            _subscribed = readable;
        }

        if (consumer.WaitReason is not null)
        {
            Volatile.Write(ref _lastWaitMs, _services.Time.GetUtcNow().ToUnixTimeMilliseconds());
        }

        await pump.StepAsync(stopping);
        foreach (IGrouping<string, TopicPartition> own in consumer.Assigned.GroupBy(partition => partition.Topic))
        {
            _turns[own.Key].Pace.OnPolled(unfetched: own.Sum(partition => consumer.Lag(partition) ?? 0));
        }
    }

    /// <param name="missedMs">The time for which the copy was due while no instance could read it. That time says
    /// nothing about the job, so it does not count toward <c>RetryFor</c>.</param>
    private Job JobOf(KeyLane lane, long missedMs, Action<Job> stepAside)
    {
        // A handler gets a retry with the topic and the offset of its first attempt. A record that names no topic of
        // this worker was written to the retry topic by someone else.
        ConsumerRecord copy = lane.Records[0];
        ConsumerRecord? original = DeadLetterHeaders.Original(copy);
        bool isOwn = original is not null && Topics.Options.Topics.Contains(original.Topic);
        ConsumerRecord record = isOwn ? original! : copy;
        int unproven = FailureNote.ReadCrashes(copy);
        int crashes = unproven + lane.Crashes.Of(copy.Offset);
        return new(record.WithDeliveryCount(lane.Stage.EarlierAttempts(copy) + crashes + 1), stepAside)
        {
            Retry = new([copy], lane.Crashes, Commits),
            Crashes = crashes,
            UnprovenCrashes = unproven,
            IsSuspect = _services.Setup.Group.Crashes.IsSuspect(crashes),
            FailingSinceMs = FailureNote.ReadFailingSince(copy) + missedMs,
            FailuresInPlace = FailureNote.ReadFailuresInPlace(copy),
            Closed = lane.Closed,
            Aborted = lane.Aborted,
            Expired = lane.Aborted,
        };
    }

    /// <param name="Places">Limits the jobs of one retry topic that run or wait for a slot. Without it, the first retry
    /// of a good job would wait behind thousands of bad jobs from the last topic.</param>
    private sealed record TopicTurns(RetryPace Pace, SemaphoreSlim Places);
}
