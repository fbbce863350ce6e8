using KRaftSharp.Broker.Network.Scheduling;
using KRaftSharp.Broker.Network.Streams;
using KRaftSharp.Log.Conditions;
using KRaftSharp.Quorum;
using Microsoft.Extensions.Logging;

namespace KRaftSharp.Broker.Network.Admission;

/// <summary>The services that the connections of all listeners share.</summary>
internal sealed record ListenerServices(
    ListenerLimits Limits, RequestMemory Memory, ConnectionQuota Quota, TimeProvider Time, ILogger Logger)
{
    private long _lastConnectionId;

    /// <summary>Wraps the stream of every connection.</summary>
    public Func<IConnectionStream, IConnectionStream> WrapStream { get; init; } = static stream => stream;

    public NodeScheduler Scheduler { get; init; } = NodeScheduler.Create(Time, static () => 0);

    /// <summary>The node's board of health conditions. By default, the listeners have one of their own.</summary>
    public ConditionBoard Conditions { get; init; } = ConditionLog.NewBoard(Time, Logger);

    public long NextConnectionId() => Interlocked.Increment(ref _lastConnectionId);
}
