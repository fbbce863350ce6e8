namespace KRaftSharp.Testing;

/// <summary>The reason that a client is told for a refused write.</summary>
public enum RefusalCause
{
    /// <summary>POLICY_VIOLATION. The client does not retry, so the application sees it at once.</summary>
    Policy,

    /// <summary>NOT_ENOUGH_REPLICAS. The client retries until its delivery timeout.</summary>
    NotEnoughReplicas,

    /// <summary>TOPIC_AUTHORIZATION_FAILED. Confluent.Kafka then refuses the topic itself, until it renews its
    /// metadata.</summary>
    NotAuthorized,

    /// <summary>MESSAGE_TOO_LARGE.</summary>
    TooLarge,

    /// <summary>KAFKA_STORAGE_ERROR. The client retries until its delivery timeout.</summary>
    DiskError,
}
