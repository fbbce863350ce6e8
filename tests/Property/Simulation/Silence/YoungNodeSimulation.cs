using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Tests.Property.Simulation.Cluster;
using KRaftSharp.Tests.Property.Simulation.Faults;
using KRaftSharp.Tests.Property.Simulation.Runs;
using KRaftSharp.Tests.Property.Simulation.World;

namespace KRaftSharp.Tests.Property.Simulation.Silence;

/// <summary>Restarts a broker, and silences it as soon as it is unfenced again.</summary>
internal sealed class YoungNodeSimulation : ISimulation
{
    private const int KilledAtMs = 3000;
    private const int FencedWithinMs = 2500;
    private const int EndMs = 9000;

    public string Name => "young";

    public Scenario Draw(ulong seed) => Scenario.FromSeed(seed, EndMs, EndMs + 1, Scenario.DrawFault) with
    {
        Faults = [new(KilledAtMs, FaultKind.KillProcess, Target.PartitionFollower, 1000)],
    };

    public RunResult Run(Scenario scenario, bool isVerbose)
    {
        SimWorld world = new(scenario, isVerbose);
        world.Network.HasTcpPauses = false;
        ClusterSetup setup = new(world, hasCoordinators: true, mayPart: true) { HasDefaultTimeouts = _ => true };
        ClusterRun run =
            new(world, setup, (machines, acknowledged) => new SteadyClients(world, machines, acknowledged));
        bool wasSilenced = false;
        world.After(KilledAtMs, () => AwaitBroker(Newest().Provenance.EndOffset));
        world.After(EndMs - FencedWithinMs, () => world.Violations.Require(
            wasSilenced || scenario.Faults is [], "a restarted broker is unfenced", () => "none has a new epoch"));
        return run.Run();

        MetadataImage Newest() =>
            run.Machines.Select(machine => machine.Image).MaxBy(image => image?.Provenance.EndOffset)!;

        void AwaitBroker(long minEpoch)
        {
            if (Newest().Cluster.Brokers.Values.FirstOrDefault(one => one.Epoch >= minEpoch && !one.IsFenced)
                is not { } young)
            {
                world.After(world.Rng.Between(1, 20), () => AwaitBroker(minEpoch));
                return;
            }

            wasSilenced = true;
            run.Machines.First(machine => machine.Node?.Config.NodeId == young.Id).Pause(FencedWithinMs + 100);
            world.After(FencedWithinMs, () => world.Violations.Require(
                Newest().Cluster.Broker(young.Id)!.IsFenced, "a silent broker is fenced early, however young it is",
                () => $"broker {young.Id} with epoch {young.Epoch}"));
        }
    }
}
