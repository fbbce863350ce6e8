using KRaftSharp.Tests.Property.Simulation.Faults;
using KRaftSharp.Tests.Property.Simulation.Runs;
using KRaftSharp.Tests.Property.Simulation.World;

namespace KRaftSharp.Tests.Property.Simulation.Quorum;

/// <summary>Simulates the metadata quorum while voters get new disks and their files are damaged.</summary>
internal sealed class VoterDiskSimulation : ISimulation
{
    public string Name => "voter-disks";

    public Scenario Draw(ulong seed) => Scenario.FromSeed(seed, 6000, 14_000, VoterDiskFaults.Draw);

    public RunResult Run(Scenario scenario, bool isVerbose)
    {
        Fault[] losses = [.. scenario.Faults.Where(fault => VoterDiskFaults.Covers(fault.Kind))];
        SimWorld world = new(scenario with { Faults = [.. scenario.Faults.Except(losses)] }, isVerbose);
        QuorumCluster cluster = new(world, fewestVoters: 3, mayHaveOldVoter: true);
        return cluster.Run(losses) with { Scenario = scenario };
    }
}
