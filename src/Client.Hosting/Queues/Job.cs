using KRaftSharp.Client.Consumer;
using KRaftSharp.Protocol;

namespace KRaftSharp.Client.Hosting;

/// <summary>One delivery of a record to a queue worker, from its arrival to its acknowledgement.</summary>
internal sealed class Job(ConsumerRecord record)
{
    public ConsumerRecord Record => record;

    /// <summary>The broker's count of deliveries. Further calls during this delivery do not raise it.</summary>
    public int Attempt => record.DeliveryCount ?? 1;

    /// <summary>Identifies the record across its deliveries.</summary>
    public (Uuid, TopicPartition, long) Place => (record.TopicId, record.TopicPartition, record.Offset);

    public long Bytes => (record.Key?.Length ?? 0) + (record.Value?.Length ?? 0);

    public int Calls { get; set; }

    /// <summary>The position of its latest call among all calls of the worker.</summary>
    public long CallNumber { get; set; }

    /// <summary>True for a job that the broker has not delivered, and that <see cref="LookAhead"/> has read.</summary>
    public bool IsLookAhead { get; init; }

    /// <summary>True if an inbox has skipped it. That success says nothing about the handler's server.</summary>
    public bool IsDuplicate { get; set; }

    /// <summary>True if it belongs to the current streak of failures, and so is called again in its rounds.</summary>
    public bool IsInStreak { get; set; }

    /// <summary>True once it was kept during an outage, and has got another call in the same attempt.</summary>
    public bool IsKept { get; set; }

    public Exception? Error { get; set; }

    /// <summary>True if its last exception is typical of an outage, such as a timeout.</summary>
    public bool HasErrorOfOutage { get; set; }

    public Type ErrorType => Error?.GetType() ?? typeof(Exception);

    /// <summary>The action after its last failure.</summary>
    public RecordErrorAction Action { get; set; }

    /// <summary>The end of the delay after its last failure.</summary>
    public TimeSpan DueAt { get; set; }
}
