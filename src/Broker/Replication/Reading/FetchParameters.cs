using KRaftSharp.Broker.Replication.Sessions;
using KRaftSharp.Broker.Topics;

namespace KRaftSharp.Broker.Replication.Reading;

/// <summary>The parameters that apply to all partitions of a fetch.</summary>
internal sealed record FetchParameters
{
    /// <summary>Kafka's replica id for a consumer that inspects one replica. Repairs use it.</summary>
    public const int DebuggingConsumer = -2;

    /// <summary>The follower's broker id; negative for a consumer.</summary>
    public int ReplicaId { get; init; }

    /// <summary>The follower's broker epoch; -1 when its request carries none.</summary>
    public long ReplicaEpoch { get; init; }

    public int MaxWaitMs { get; init; }

    public int MinBytes { get; init; }

    public int MaxBytes { get; init; }

    /// <summary>True for a consumer that reads only up to the last stable offset.</summary>
    public bool IsReadCommitted { get; init; }

    /// <summary>True for a consumer that supports fetching from followers (KIP-392).</summary>
    public bool MayReadFollower { get; init; }

    /// <summary>Checks a consumer's quota for a response size and returns the throttle time in milliseconds. Null
    /// without quotas.</summary>
    public Func<long, int>? Admit { get; init; }

    public bool IsFollower => ReplicaId >= 0;

    /// <summary>Null unless rack-aware reads are on and the fetch is from a consumer with a rack.</summary>
    public RackAwareSelector? Selector { get; init; }

    /// <summary>Null if the client may read all topics.</summary>
    public TopicFilter? MayRead { get; init; }

    /// <summary>A value that is equal for two requests only if their <see cref="MayRead"/> decides alike.</summary>
    public object? Access { get; init; }

    public FetchTerms Terms => new(ReplicaId, IsReadCommitted, MayReadFollower, Selector?.ClientRack, Access);
}
