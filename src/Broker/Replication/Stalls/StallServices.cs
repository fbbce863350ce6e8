using KRaftSharp.Broker.Replication.Partitions;
using KRaftSharp.Log.Conditions;
using KRaftSharp.Log.Storage;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Topics;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Quorum.Raft;
using Microsoft.Extensions.Logging;

namespace KRaftSharp.Broker.Replication.Stalls;

/// <summary>The parts of a node that the <see cref="DiskMonitor"/> uses.</summary>
internal sealed class StallServices
{
    public required int BrokerId { get; init; }

    /// <summary>The time after which a replica that hangs leaves the ISR. With 0, neither such a replica nor a slow
    /// one leaves.</summary>
    public required int TimeoutMs { get; init; }

    public required IStorage Storage { get; init; }

    public required TimeProvider Time { get; init; }

    public required ILogger Logger { get; init; }

    public required ConditionBoard Conditions { get; init; }

    public required Func<long> BrokerEpoch { get; init; }

    public required Func<IReadOnlyList<Partition>> Partitions { get; init; }

    /// <inheritdoc cref="FlushSlots.TakeSlowDirectories"/>
    public required Func<IReadOnlyList<string>> TakeSlowDirectories { get; init; }

    /// <summary>Returns a local replica by topic id and index, or null.</summary>
    public required Func<Uuid, int, Partition?> Find { get; init; }

    /// <summary>Returns the replicas of this broker that have no log, with their topic ids.</summary>
    public required Func<IEnumerable<KeyValuePair<TopicPartition, Uuid>>> Offline { get; init; }

    /// <summary>Returns a partition of the latest metadata by topic id and index, or null.</summary>
    public required Func<Uuid, int, PartitionRegistration?> MetadataOf { get; init; }

    /// <summary>Returns the active controller as this node's quorum knows it.</summary>
    public required Func<LeaderAndEpoch> QuorumLeader { get; init; }

    /// <summary>Receives the active controller that another broker knows.</summary>
    public required Action<LeaderAndEpoch> OnPeerQuorumLeader { get; init; }

    /// <summary>Sends a question to a broker. Calls back once, on any thread, with null if there is no answer.
    /// </summary>
    public required Action<int, WriteCheck, Action<WriteCheck?>> Ask { get; init; }

    public required ControllerSend Controller { get; init; }

    /// <summary>Replaces the fetcher of a leader, which waits for a replica that hangs.</summary>
    public required Action<int> ReplaceFetcher { get; init; }

    /// <summary>Closes the client connections whose requests wait for a disk that hangs. The argument is true if a
    /// leadership has just moved to another broker.</summary>
    public required Action<bool> FreeConnections { get; init; }

    /// <summary>Runs work apart from the caller, which continues even if the work blocks.</summary>
    public required Action<Action> Spawn { get; init; }

    public required Action<Exception> OnFatalError { get; init; }
}
