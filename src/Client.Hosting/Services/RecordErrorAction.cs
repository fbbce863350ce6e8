namespace KRaftSharp.Client.Hosting;

/// <summary>The reaction of a consumer service to a record that could not be deserialized or handled.</summary>
public enum RecordErrorAction
{
    /// <summary>Stops the service with the error. The record is not committed, so the next start reads it.</summary>
    Stop,

    /// <summary>Continues with the next record. The failed one is committed.</summary>
    Skip,

    /// <summary>Reads the record again after the retry pause, before any later record of its partition. Other
    /// partitions continue.</summary>
    Retry,

    /// <summary>Starts no other record until this one is finished, for a dependency that is down. The record is tried
    /// again after each retry pause. Needs a <see cref="ResilientConsumerService{TKey, TValue}"/>.</summary>
    Pause,

    /// <summary>Moves the record to the next retry topic, or after the last one to the dead letter topic. Later
    /// records with its key overtake it. Needs a <see cref="ResilientConsumerService{TKey, TValue}"/>.</summary>
    RetryLater,

    /// <summary>Moves the record to the dead letter topic. Needs a
    /// <see cref="ResilientConsumerService{TKey, TValue}"/>.</summary>
    DeadLetter,

    /// <summary>Keeps the record in its place while the failures look like an outage, and otherwise acts as
    /// <see cref="RetryInOrder"/>. To find out, the service can try records of other keys, and the record again. See
    /// <see cref="ResilientConsumerOptions.OutageGracePeriod"/>. Needs a
    /// <see cref="ResilientConsumerService{TKey, TValue}"/>. A queue worker retries the job later, for
    /// <see cref="QueueWorkerOptions.RetryFor"/>.</summary>
    WaitOrRetryLater,

    /// <summary>Tries a record with a key again in its place after each of the retry delays, and then moves it to the
    /// dead letter topic. Later records with its key wait, and other keys continue. For a record without a key, in a
    /// retry topic or in a queue, it acts as <see cref="RetryLater"/>. Needs a
    /// <see cref="ResilientConsumerService{TKey, TValue}"/>.</summary>
    RetryInOrder,
}
