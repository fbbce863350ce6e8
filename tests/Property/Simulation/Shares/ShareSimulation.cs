using System.Globalization;
using KRaftSharp.Tests.Property.Simulation.Cluster;
using KRaftSharp.Tests.Property.Simulation.Coordinators;
using KRaftSharp.Tests.Property.Simulation.Faults;
using KRaftSharp.Tests.Property.Simulation.Runs;
using KRaftSharp.Tests.Property.Simulation.World;

namespace KRaftSharp.Tests.Property.Simulation.Shares;

/// <summary>Simulates a share group (KIP-932) of real consumers, under the fault model of
/// <see cref="ClusterFaults"/>.</summary>
internal sealed class ShareSimulation : ISimulation
{
    private const int ShortestMs = 6000;
    private const int LongestMs = 14_000;

    private static readonly Dictionary<string, string> Properties = new()
    {
        // Snapshot often, so that loading covers snapshots and later updates.
        ["share.coordinator.snapshot.update.records.per.snapshot"] = "10",
        ["group.share.delivery.count.limit"] = ShareLedger.MaxDeliveries.ToString(CultureInfo.InvariantCulture),
    };

    public string Name => "shares";

    /// <summary>A planted fault: a member reports acceptances that it never sent.</summary>
    public bool ForgetsAcceptance { get; init; }

    public Scenario Draw(ulong seed) =>
        Scenario.FromSeed(seed, ShortestMs, LongestMs, CoordinatorSimulation.DrawFault);

    public RunResult Run(Scenario scenario, bool isVerbose)
    {
        var world = new SimWorld(scenario, isVerbose);
        return new ClusterRun(
            world,
            new ClusterSetup(world, hasCoordinators: true) { More = Properties, HasSpareCores = world.DrawsSpareCores },
            (machines, acknowledged) => new ShareClients(world, machines, acknowledged)
            {
                ForgetsAcceptance = ForgetsAcceptance,
                HasTransactions = scenario.Seed % 4 == 3,
            }).Run();
    }
}
