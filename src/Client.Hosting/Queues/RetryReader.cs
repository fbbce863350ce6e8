using KRaftSharp.Client.Consumer;

namespace KRaftSharp.Client.Hosting;

/// <summary>Reads the retry topics of a queue worker as an ordered worker reads its own, and runs each job that is due.
/// </summary>
/// <remarks>It is a member of a consumer group. The share group cannot read these topics, because it would begin at
/// their end, and would hold the locks of the jobs that wait.</remarks>
/// <param name="state">The state of this reader alone, whose poll loop runs beside that of the share group.</param>
internal sealed class RetryReader(
    JobRunner jobs, QueueSetup setup, TimeProvider time, ServiceState state, CancellationToken stopping)
    : LaneRunner(state, jobs.Metrics, stopping)
{
    public override bool KeepsOrder => false;

    /// <summary>Reads until the stop. It begins when the topics exist, and the worker may use them.</summary>
    public static async Task RunAsync(JobRunner jobs, QueueServices services, CancellationToken stopping)
    {
        RetryTopics topics = services.Setup.Topics;
        KafkaConsumer consumer = topics.Options.CreateConsumer(out ServiceClock clock);
        clock.Follow(services.Time);
        ServiceState state = services.State.AddLoop(() => consumer.WaitReason);
        using RetryReader reader = new(jobs, services.Setup, services.Time, state, stopping);
        StartOffsets starts = new(consumer, topics, createdLater: new HashSet<string>());
        RecordPump pump = new(consumer, topics, starts, reader, JobRunner.RetryPause, services.Time, state);
        await ServiceLoop.RunAsync(consumer, SubscribeAsync, pump.StepAsync, JobRunner.RetryPause, state, stopping);

        async ValueTask SubscribeAsync(KafkaConsumer member, CancellationToken cancellation) =>
            member.Subscribe(await services.Setup.Ready.WaitAsync(cancellation), pump);
    }

    protected override async ValueTask FinishAsync(KeyLane lane)
    {
        (ConsumerRecord copy, RetryStage stage) = (lane.Records[0], lane.Stage);
        if (stage.RemainingDelay(copy, time) is { Ticks: > 0 } delay)
        {
            lane.Partition.StepAside(lane);
            await Task.Delay(delay, time, lane.Closed);
        }

        // A handler gets a retry with the topic and the offset of its first attempt. A record that names no topic of
        // this worker was written to the retry topic by someone else.
        ConsumerRecord record =
            DeadLetterHeaders.Original(copy) is { } original && setup.Topics.Options.Topics.Contains(original.Topic)
                ? original
                : copy;
        Job job = new(record.WithDeliveryCount(stage.EarlierAttempts(copy) + 1), _ => lane.Partition.StepAside(lane))
        {
            IsFromRetryTopic = true,
            FailingSinceMs = FailureNote.ReadFailingSince(copy),
            Closed = lane.Closed,
            Aborted = lane.Aborted,
            Expired = lane.Aborted,
        };
        try
        {
            lane.Running = lane.Records;
            await jobs.FinishAsync(job);
        }
        catch when (!lane.Aborted.IsCancellationRequested)
        {
            lane.Running = null; // no call was cancelled, so no work counts as abandoned
            throw;
        }

        Release(lane.Records, lane);
    }
}
