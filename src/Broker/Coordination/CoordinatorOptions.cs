using KRaftSharp.Log.Conditions;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Compression;
using Microsoft.Extensions.Logging;

namespace KRaftSharp.Broker.Coordination;

/// <summary>Options of a <see cref="CoordinatorRuntime{TState}"/>.</summary>
internal sealed record CoordinatorOptions<TState>
    where TState : class, ICoordinatorState
{
    /// <summary>The internal topic that keeps the state.</summary>
    public required string Topic { get; init; }

    /// <summary>Selects the record schemas of the topic.</summary>
    public required CoordinatorKind Kind { get; init; }

    /// <summary>Creates a partition's empty state. The state must not set timers before
    /// <see cref="ICoordinatorState.Loaded"/>.</summary>
    public required Func<int, ShardTimers, TState> NewState { get; init; }

    public required TimeProvider Time { get; init; }

    public required ILogger Logger { get; init; }

    public required ConditionBoard Conditions { get; init; }

    public required Action<Exception> OnFatalError { get; init; }

    /// <summary>The timeout for replicating the records of an operation.</summary>
    public required long WriteTimeoutMs { get; init; }

    public CompressionCodec Compression { get; init; }

    /// <summary>Runs a shard on another thread while it has many pending responses. Null keeps it inline.</summary>
    public Action<Action>? Offload { get; init; }

    /// <summary>Delivers responses that are committed together on another thread. Null keeps them inline.</summary>
    public Action<Action>? Spread { get; init; }
}
