using KRaftSharp.Client.Consumer;

namespace KRaftSharp.Client.Hosting;

/// <summary>One delivery of a record to a queue worker, from its arrival to its acknowledgement.</summary>
internal sealed class Job(ConsumerRecord record)
{
    public ConsumerRecord Record => record;

    /// <summary>The broker's count of deliveries. Further calls during this delivery do not raise it.</summary>
    public int Attempt => record.DeliveryCount ?? 1;

    public long Bytes => (record.Key?.Length ?? 0) + (record.Value?.Length ?? 0);

    public int Calls { get; set; }

    /// <summary>The position of its latest call among all calls of the worker.</summary>
    public long CallNumber { get; set; }

    /// <summary>The worker's count of successes when the job arrived.</summary>
    public long SuccessesAtArrival { get; init; }

    /// <summary>The worker's count of successes at the record's last failure; null if it has not failed here.</summary>
    public long? SuccessesAtFailure { get; set; }

    /// <summary>True if it has failed since the current streak of failures began.</summary>
    public bool IsInStreak { get; set; }

    /// <summary>True once an outage has given it another call without another attempt.</summary>
    public bool IsSpared { get; set; }

    public Exception? Error { get; set; }

    public Type ErrorType => Error?.GetType() ?? typeof(Exception);

    /// <summary>The action after its last failure.</summary>
    public RecordErrorAction Action { get; set; }

    /// <summary>The end of the delay after its last failure.</summary>
    public TimeSpan DueAt { get; set; }
}
