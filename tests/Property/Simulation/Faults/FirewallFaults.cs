using KRaftSharp.Tests.Property.Simulation.Network;
using KRaftSharp.Tests.Property.Simulation.World;

namespace KRaftSharp.Tests.Property.Simulation.Faults;

/// <summary>Injects the faults of the network between nodes. Clients still reach every node.</summary>
internal static class FirewallFaults
{
    private const int BrokerPort = 9092;
    private const int ControllerPort = 9093;

    public static bool Covers(FaultKind kind) => kind is >= FaultKind.CutFromNodes and <= FaultKind.ResetConnections;

    public static void Strike(SimWorld world, IReadOnlyList<SimMachine> machines, Fault fault, SimMachine target)
    {
        if (fault.Kind == FaultKind.ResetConnections)
        {
            SimNetwork.Reset(target.Host, ControllerPort);
            return;
        }

        SimMachine[] inside = Inside(machines, fault.Kind, target);
        List<SimLink> links = [];
        foreach (SimMachine one in inside)
        {
            foreach (SimMachine other in machines.Except(inside))
            {
                links.AddRange(Spoil(
                    fault.Kind, world.Network.Link(one.Id, other.Id), world.Network.Link(other.Id, one.Id)));
            }
        }

        world.After(fault.DurationMs, () => links.ForEach(static link => link.Heal()));
    }

    /// <summary>Returns the machines that the fault separates from the others.</summary>
    public static SimMachine[] Inside(IReadOnlyList<SimMachine> machines, FaultKind kind, SimMachine target)
    {
        SimMachine[] brokers = [.. machines.Where(static machine => machine.Host.Listeners.ContainsKey(BrokerPort))];
        bool areApart = !brokers.Any(static machine => machine.Host.Listeners.ContainsKey(ControllerPort));
        return kind switch
        {
            FaultKind.CutGroups or FaultKind.RejectBrokerPort when areApart => brokers,
            FaultKind.CutGroups =>
                [.. Enumerable.Range(target.Id, machines.Count / 2).Select(id => machines[id % machines.Count])],
            _ => [target],
        };
    }

    private static SimLink[] Spoil(FaultKind kind, SimLink outward, SimLink inward)
    {
        switch (kind)
        {
            case FaultKind.MuteToNodes:
                outward.IsBlocked = true;
                break;
            case FaultKind.CutControllerPort:
                outward.BlockedPort = inward.BlockedPort = ControllerPort;
                break;
            case FaultKind.RejectBrokerPort:
                inward.RejectedPort = BrokerPort;
                break;
            case FaultKind.RejectControllerPort:
                inward.RejectedPort = ControllerPort;
                break;
            default:
                outward.IsBlocked = inward.IsBlocked = true;
                break;
        }

        return [outward, inward];
    }
}
