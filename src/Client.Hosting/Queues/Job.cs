using KRaftSharp.Client.Consumer;

namespace KRaftSharp.Client.Hosting;

/// <summary>One arrival of a job at a queue worker, from the share group or from a retry topic. It ends when the job is
/// handled, copied to another topic, or given back.</summary>
/// <param name="record">The job as it was sent, with the number of this attempt as its delivery count.</param>
/// <param name="stepAside">Tells the job's reader that the job has failed, so that it takes another one.</param>
internal sealed class Job(ConsumerRecord record, Action<Job> stepAside)
{
    public ConsumerRecord Record => record;

    /// <summary>The number of the attempt, of which <c>RetryLater</c> allows five.</summary>
    public int Attempt { get; set; } = record.DeliveryCount ?? 1;

    /// <summary>The number of failed calls that have used up no attempt, also before this arrival.</summary>
    public int FailuresInPlace { get; set; }

    /// <summary>The number of times that this record was given to a worker without being finished.</summary>
    public int Crashes { get; init; } = (record.DeliveryCount ?? 1) - 1;

    /// <summary>Those of its <see cref="Crashes"/> that the broker has counted. The broker also counts a job that was
    /// only waiting for its turn.</summary>
    public int UnprovenCrashes { get; init; } = (record.DeliveryCount ?? 1) - 1;

    /// <summary>True while the job may be one that ends its process, and therefore runs alone.</summary>
    public bool IsSuspect { get; set; }

    /// <summary>True for a suspect from the share group for which other such jobs wait in this worker.</summary>
    public bool BlocksLateJobs { get; set; }

    /// <summary>The record for the handler, whose delivery count includes the attempts in place.</summary>
    public ConsumerRecord OfAttempt =>
        (record.DeliveryCount ?? 1) == Attempt ? record : record.WithDeliveryCount(Attempt);

    /// <summary>Null for a job from the share group.</summary>
    public CountedCall? Retry { get; init; }

    public bool IsFromRetryTopic => Retry is not null;

    /// <summary>The time of the job's first failure, in Unix milliseconds.</summary>
    public long? FailingSinceMs { get; set; }

    /// <summary>The number of calls that have failed since this arrival.</summary>
    public int Failures { get; set; }

    /// <summary>True for a job from the share group that has not failed yet.</summary>
    public bool IsNew => !IsFromRetryTopic && Failures == 0;

    /// <summary>Ends the waits of a job that is not new.</summary>
    public required CancellationToken Closed { get; init; }

    /// <summary>Ends the job's wait for its turn. A stop still runs the new jobs that are acquired.</summary>
    public CancellationToken Waits => IsNew ? Aborted : Closed;

    /// <summary>Cancels the job's call.</summary>
    public required CancellationToken Aborted { get; init; }

    /// <summary>Cancels the write of the job's copy.</summary>
    public required CancellationToken Expired { get; init; }

    /// <summary>Returns true if the broker has taken the job back, so that it comes again anyway.</summary>
    public Predicate<ConsumerRecord>? IsLost { get; init; }

    public void StepAside() => stepAside(this);
}
