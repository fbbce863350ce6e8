using KRaftSharp.Tests.Property.Simulation.World;

namespace KRaftSharp.Tests.Property.Simulation.Faults;

/// <summary>Injects the faults in which the space of a disk runs out, or only seems to.</summary>
internal static class FillingDisks
{
    /// <summary>Returns false for any other kind of fault.</summary>
    public static bool TryStrike(SimWorld world, Fault fault, SimMachine target, IReadOnlyList<SimMachine> machines)
    {
        if (fault.Kind is < FaultKind.FillDisk or > FaultKind.ReportNoNumbers)
        {
            return false;
        }

        foreach (SimMachine machine in fault.Kind == FaultKind.FillAllDisks ? machines : [target])
        {
            long size = machine.Disk.Size!.Value;
            machine.Disk.Reported = fault.Kind switch
            {
                FaultKind.ExceedQuota => (size, size),
                FaultKind.ReportNoRoom => (size, 0),
                FaultKind.ReportNoNumbers => (0, 0),
                _ => null,
            };
            machine.Disk.ForeignBytes += fault.Kind < FaultKind.ReportNoRoom ? machine.Disk.FreeBytes : 0;
            world.After(fault.DurationMs, () => (machine.Disk.ForeignBytes, machine.Disk.Reported) = (0, null));
        }

        return true;
    }
}
