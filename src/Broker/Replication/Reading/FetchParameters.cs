using KRaftSharp.Broker.Topics;

namespace KRaftSharp.Broker.Replication.Reading;

/// <summary>The parameters that apply to all partitions of a fetch.</summary>
/// <param name="ReplicaId">The follower's broker id; negative for a consumer.</param>
/// <param name="ReplicaEpoch">The follower's broker epoch; -1 when its request carries none.</param>
/// <param name="IsReadCommitted">Consumers only: up to the last stable offset.</param>
/// <param name="Admit">Checks a consumer's quota for a response size and returns the throttle time in milliseconds.
/// Null without quotas.</param>
/// <param name="MayReadFollower">True for a consumer that supports fetching from followers (KIP-392).</param>
internal readonly record struct FetchParameters(
    int ReplicaId,
    long ReplicaEpoch,
    int MaxWaitMs,
    int MinBytes,
    int MaxBytes,
    bool IsReadCommitted,
    bool MayReadFollower,
    bool UsesTopicIds,
    Func<long, int>? Admit = null)
{
    /// <summary>Kafka's replica id for a consumer that inspects one replica. Repairs use it.</summary>
    public const int DebuggingConsumer = -2;

    public bool IsFollower => ReplicaId >= 0;

    /// <summary>Null unless rack-aware reads are on and the fetch is from a consumer with a rack.</summary>
    public RackAwareSelector? Selector { get; init; }

    /// <summary>Null if the client may read all topics.</summary>
    public TopicFilter? MayRead { get; init; }
}
