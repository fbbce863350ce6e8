using KRaftSharp.Tests.Property.Simulation.World;

namespace KRaftSharp.Tests.Property.Simulation.Faults;

/// <summary>The fault injector's view of a simulated cluster.</summary>
internal interface IFaultTarget
{
    IReadOnlyList<SimMachine> Machines { get; }

    /// <summary>Returns the machine that currently has the role, or null.</summary>
    SimMachine? Find(Target role);

    /// <summary>True if the fault model lets the machine lose unsynced writes now. Otherwise only its process
    /// dies.</summary>
    bool MayLoseMachine(SimMachine machine);

    /// <summary>True if all machines may lose power at once.</summary>
    bool MayLoseAllMachines { get; }

    /// <summary>True while other faults must wait for a machine to catch up after a power loss.</summary>
    bool IsRecovering { get; }

    /// <summary>Called after a machine has lost power.</summary>
    void HasLostPower(SimMachine machine);

    /// <summary>True if the fault model lets the machine lose synced writes now.</summary>
    bool MayLoseRecords(SimMachine machine) => MayLoseMachine(machine);

    /// <summary>Called before the files of a machine are corrupted.</summary>
    void HasLostRecords(SimMachine machine) => HasLostPower(machine);
}
