using KRaftSharp.Broker.Replication.Partitions;
using KRaftSharp.Broker.Replication.Throttling;
using KRaftSharp.Log.Conditions;
using KRaftSharp.Quorum.Transport;
using Microsoft.Extensions.Logging;

namespace KRaftSharp.Broker.Replication.Fetching;

/// <summary>The services that all fetchers of a node share.</summary>
internal sealed class FetcherServices
{
    public required ReplicationOptions Options { get; init; }

    public required ITransport Transport { get; init; }

    public required TimeProvider Time { get; init; }

    public required ILogger Logger { get; init; }

    public required ConditionBoard Conditions { get; init; }

    /// <summary>Returns a broker's inter-broker endpoint, or null if it is unknown.</summary>
    public required Func<int, PeerEndpoint?> EndpointOf { get; init; }

    /// <summary>This node's broker epoch; negative before it is registered, and nothing is fetched until
    /// then.</summary>
    public required Func<long> BrokerEpoch { get; init; }

    public required ReplicationThrottle Throttle { get; init; }

    public FetchPriority Priority { get; } = new();

    /// <summary>Null on a node without tiered storage. Set before the node serves.</summary>
    public ITieredFollowers? Tier { get; set; }

    /// <summary>Takes a failed log directory offline. Any other error ends the node.</summary>
    public required Action<Exception> OnStorageError { get; init; }

    /// <summary>Runs work that waits for the disk, on another thread if there is one.</summary>
    public required Action<Action> Offload { get; init; }
}
