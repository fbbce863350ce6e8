using KRaftSharp.Broker.Config;
using KRaftSharp.Broker.Replication;
using KRaftSharp.Broker.ShareCoordinator;
using KRaftSharp.Log.Conditions;
using KRaftSharp.Protocol.Scheduling;
using KRaftSharp.Quorum.Metadata;
using Microsoft.Extensions.Logging;

namespace KRaftSharp.Broker.SharePartitions;

/// <summary>The services that all share groups of a node use.</summary>
internal sealed record ShareServices
{
    public required ReplicaManager Replicas { get; init; }

    public required IShareState State { get; init; }

    public required IDeadLetters DeadLetters { get; init; }

    public required GroupConfigReader Configs { get; init; }

    public required Func<MetadataImage> Image { get; init; }

    public required TimeProvider Time { get; init; }

    public required ILogger Logger { get; init; }

    public required ConditionBoard Conditions { get; init; }

    public required Action<Exception> OnFatalError { get; init; }

    public required ShareSessionTable Sessions { get; init; }

    /// <summary>Runs a read of old records on another thread. Null in a single-threaded environment.</summary>
    public Action<Action>? OffloadRead { get; init; }

    public UnfinishedWrites Writes { get; } = new();

    public RunningDeadLetters RunningDeadLetters { get; } = new();

    public long NowMs => Time.MonotonicMs();

    /// <summary>Observes a background task. An unhandled exception in it stops the node.</summary>
    public void Observe(Task task) => task.OwnedBy(OnFatalError);
}
