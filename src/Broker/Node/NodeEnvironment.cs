using KRaftSharp.Broker.Config;
using KRaftSharp.Broker.Network.Scheduling;
using KRaftSharp.Log.Conditions;
using KRaftSharp.Log.Directories;
using KRaftSharp.Log.Storage;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Primitives;
using KRaftSharp.Protocol.Properties;
using KRaftSharp.Quorum.Transport;
using Microsoft.Extensions.Logging;

namespace KRaftSharp.Broker.Node;

/// <summary>The external dependencies of a node. The simulator supplies its own.</summary>
public sealed record NodeEnvironment(
    IStorage Storage, ITransport Transport, TimeProvider Time, Prng Random, ILoggerFactory Loggers)
{
    /// <summary>The connections to controller listeners, whose security can differ from that between brokers.</summary>
    public ITransport ControllerTransport { get => field ?? Transport; init; }

    /// <summary>The clock for the pulses of the <c>SilenceDetector</c>. It tells the same time as <see cref="Time"/>,
    /// but its timers do not wait for other work.</summary>
    internal TimeProvider PulseTime { get => field ?? Time; init; }

    /// <summary>Returns the recent or expected pause for garbage collection.</summary>
    internal Func<long> GcPauseMs { get; init; } = static () => 0;

    /// <summary>The memory that the process may use. Null where a run must not depend on the machine.</summary>
    internal long? HeapLimitBytes { get; init; }

    /// <summary>The cores that the process may use. One where a run must not depend on the machine.</summary>
    internal int Cores { get; init; } = 1;

    /// <summary>A random value for keyed hashes. Unlike <see cref="Random"/>, clients cannot predict it.</summary>
    internal Uuid HashSecret { get; init; }

    /// <summary>The board of health conditions, if the process has made one before the node. With null, the node
    /// creates one.</summary>
    internal ConditionBoard? Conditions { get; init; }

    /// <summary>Tests the keystore and the truststore of a dynamic config before the change is accepted. Null where
    /// there is no TLS.</summary>
    internal StoreCheck? CheckStores { get; init; }

    /// <summary>Opens the sources of config providers for dynamic configs. Null where there are none.</summary>
    internal Func<IConfigSources>? NewConfigSources { get; init; }

    /// <summary>Called on a violated invariant or a fatal disk error. The process must exit.</summary>
    public Action<Exception> OnFatalError { get; init; } = static error => throw error;

    /// <summary>Runs an action for each index below a count, possibly in parallel.</summary>
    public Action<int, Action<int>> ForEach { get; init; } = LogManagerOptions.RunSequentially;

    /// <inheritdoc cref="LogManagerOptions.ForEachDirectory"/>
    public Action<int, Action<int>> ForEachDirectory { get; init; } = LogManagerOptions.RunSequentially;

    /// <summary>Runs slow work on another thread. Null in a single-threaded environment.</summary>
    public Action<Action>? Offload { get; init; }

    /// <summary>Runs a consumer's read of old records on a thread that nothing else needs.</summary>
    internal Action<Action>? OffloadRead { get => field ?? Offload; init; }

    /// <summary>Moves work that can run in parallel out of a strand, to another thread. Null with up to four cores: on
    /// such a machine a single strand is not the bottleneck, and waking another thread only costs CPU time.</summary>
    internal Action<Action>? Spread { get => field ?? (Cores > 4 ? Offload : null); init; }

    /// <summary>The run-time levels of <see cref="Loggers"/>.</summary>
    public LogLevels LogLevels { get; init; } = new();

    /// <summary>The initial producer epoch of a new transactional id. Tests set it high to reach epoch exhaustion
    /// quickly.</summary>
    internal short FirstProducerEpoch { get; init; }

    /// <summary>Awaited before slow work, so that it holds no strand and no socket thread.</summary>
    internal ThreadSwitch OtherThread => new(Offload);
}
