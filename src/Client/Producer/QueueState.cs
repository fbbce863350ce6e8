namespace KRaftSharp.Client.Producer;

/// <summary>The event that a partition queue waits for. Only <see cref="SendSchedule"/> changes it.</summary>
internal enum QueueState
{
    /// <summary>Has no batch, so the sender does not look at it when it scans the queues for batches to send.</summary>
    Idle,

    /// <summary>Has got a batch, and waits for its first scan.</summary>
    Added,

    /// <summary>Waits for the end of <c>linger.ms</c> or of a backoff.</summary>
    Lingering,

    /// <summary>Has a batch that is due. Between scans it waits for a response, so appends wake no thread.</summary>
    Ready,
}
