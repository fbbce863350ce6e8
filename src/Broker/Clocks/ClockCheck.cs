using KRaftSharp.Broker.Network;
using KRaftSharp.Broker.Network.Requests;
using KRaftSharp.Broker.Peers;
using KRaftSharp.Log.Conditions;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Scheduling;

namespace KRaftSharp.Broker.Clocks;

/// <summary>Keeps the <see cref="CheckedClock"/> supplied with the times that <see cref="PeerWatch"/> collects from the
/// other nodes, and reports a wrong clock as the health code clock-skew.</summary>
internal sealed class ClockCheck(int nodeId, int maxSkewMs, TimeProvider machine, ConditionBoard conditions)
{
    private WrongClock[] _suspects = [];
    private volatile WrongClock[] _wrong = [];

    public CheckedClock Clock { get; } = new(machine);

    /// <summary>The clocks that were wrong in both of the last two polls. One such poll is normal after a machine has
    /// slept.</summary>
    public IReadOnlyList<WrongClock> Wrong => _wrong;

    public void Serve(OwnHandlers handlers)
    {
        foreach (ListenerKind kind in (ListenerKind[])[ListenerKind.Broker, ListenerKind.Controller])
        {
            handlers.Serve(kind, OwnMessages.Clock, (_, _) => Task.FromResult<long?>(machine.WallClockMs()));
        }
    }

    public void OnChanged(IReadOnlyList<PeerClock> table) => Clock.Readings = ClockReadings.Of(table, maxSkewMs);

    public void OnPolled()
    {
        WrongClock[] suspects = Clock.Readings?.FindWrong(nodeId, machine.WallClockMs() - machine.MonotonicMs()) ?? [];
        _wrong = Array.FindAll(suspects, one => _suspects.Any(earlier => earlier.Node == one.Node));
        _suspects = suspects;
        Clock.IsKnownWrong = Array.Exists(_wrong, one => one.Node == nodeId);
        WrongClock? found = Array.Find(_wrong, one => one.Node == nodeId);
        conditions.Report(HealthCodes.ClockSkew, $"node {nodeId}", found is { } own
            ? new($"The clock of node {nodeId} differs from that of node {own.OtherNode} by {own.AheadMs / 1000} s, "
                + "and no majority confirms it")
            : null);
    }
}
