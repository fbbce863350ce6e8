using KRaftSharp.Quorum.Raft;
using KRaftSharp.Quorum.Transport;
using Microsoft.Extensions.Logging;

namespace KRaftSharp.Broker.Liveness;

/// <summary>The parts of a node that the <see cref="SilenceDetector"/> uses.</summary>
/// <param name="GcPauseMs">Returns the recent or expected pause for garbage collection.</param>
/// <param name="Offload">Runs work that can block, so that it delays no pulse.</param>
/// <param name="OnSilent">Called repeatedly while a node is silent.</param>
internal sealed record LivenessServices(
    IQuorum Quorum, ITransport Transport, TimeProvider Time, ILogger Logger, Func<long> BrokerEpoch,
    Func<long> GcPauseMs, Action<Action> Offload, Action<SilentNode> OnSilent)
{
    /// <summary>Receives each change of the nodes whose pulses show that they run.</summary>
    public required Action<IReadOnlyCollection<int>> OnRunning { get; init; }

    /// <summary>Receives two values for the <c>LeaderLease</c>. The first is the last time at which enough voters had
    /// heard this node to keep it from being replaced, or null if the voters cannot replace it before Kafka's timeouts.
    /// The second is the silence timeout in milliseconds. Must not block.</summary>
    public required Action<long?, int> OnContact { get; init; }

    /// <summary>Called for each pulse whose sender leads the quorum, with that sender and its epoch. Must not
    /// block.</summary>
    public Action<LeaderAndEpoch>? OnLeader { get; init; }
}
