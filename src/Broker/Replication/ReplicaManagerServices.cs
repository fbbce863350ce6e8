using KRaftSharp.Broker.Replication.Fetching;
using KRaftSharp.Broker.Replication.Partitions;
using KRaftSharp.Log.Conditions;
using KRaftSharp.Log.Directories;
using KRaftSharp.Log.Space;
using KRaftSharp.Protocol.Primitives;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Quorum.Transport;
using Microsoft.Extensions.Logging;

namespace KRaftSharp.Broker.Replication;

/// <summary>The dependencies of a <see cref="ReplicaManager"/>.</summary>
public sealed record ReplicaManagerServices
{
    public required ReplicationOptions Options { get; init; }

    public required LogManager Logs { get; init; }

    public required ITransport Transport { get; init; }

    /// <summary>Sends requests to the active controller.</summary>
    public required ControllerSend Controller { get; init; }

    public required TimeProvider Time { get; init; }

    public required Prng Random { get; init; }

    public required ILogger Logger { get; init; }

    public required ConditionBoard Conditions { get; init; }

    /// <summary>Returns this broker's epoch, which is negative before registration. Thread-safe.</summary>
    public required Func<long> BrokerEpoch { get; init; }

    /// <summary>Resolves a topic's options from the topic, per-broker and cluster-wide configs, in that order of
    /// precedence.</summary>
    public required Func<IReadOnlyDictionary<string, string>, IReadOnlyDictionary<string, string>,
        IReadOnlyDictionary<string, string>, TopicReplicaOptions> TopicReplicaOptions
    { get; init; }

    /// <summary>Returns true for a log directory that accepts no new replicas (KIP-1066).</summary>
    public Func<LogDirectory, bool> IsCordoned { get; init; } = static _ => false;

    /// <summary>Returns the space of the log directory that holds a path, or null without a reserve.</summary>
    public Func<string, DirectorySpace?> SpaceOf { get; init; } = static _ => null;

    /// <summary>Returns the current replica.alter.log.dirs.io.max.bytes.per.second.</summary>
    public Func<double> MoveBytesPerSecond { get; init; } = static () => double.MaxValue;

    /// <summary>Returns the number of fetchers for each leader, given an image.</summary>
    internal Func<MetadataImage, FetcherCount> FetcherCount { get; init; } =
        static _ => Fetching.FetcherCount.Exactly(1);

    /// <summary>Runs work that waits for the disk on another thread. Null in a single-threaded environment.</summary>
    public Action<Action>? Offload { get; init; }

    /// <inheritdoc cref="PartitionServices.Spread"/>
    public Action<Action>? Spread { get; init; }

    /// <inheritdoc cref="PartitionServices.OffloadRead"/>
    public Action<Action>? OffloadRead { get; init; }

    /// <summary>Receives the errors of all work on logs. A log directory that failed goes offline, and the node
    /// continues if it can. Any other error ends the node.</summary>
    public required Action<Exception> OnStorageError { get; init; }

    /// <summary>Ends the node.</summary>
    public required Action<Exception> OnFatalError { get; init; }
}
