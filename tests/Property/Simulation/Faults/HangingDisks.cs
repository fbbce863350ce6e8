using KRaftSharp.Tests.Property.Simulation.Disk;
using KRaftSharp.Tests.Property.Simulation.World;

namespace KRaftSharp.Tests.Property.Simulation.Faults;

/// <summary>Injects the faults in which calls to a disk hang.</summary>
internal static class HangingDisks
{
    /// <summary>The partition whose folder hangs, or is slow.</summary>
    public const string Folder = "/all-0/";

    /// <summary>The log directory that hangs. The metadata log is in another.</summary>
    public const string Directory = "/more";

    private const int SlowCallMs = 2500;

    /// <summary>Returns false for a fault of another sort.</summary>
    public static bool TryStrike(SimWorld world, Fault fault, SimMachine target, IReadOnlyList<SimMachine> all)
    {
        DiskHang whole = new(static _ => true, world.Scheduler.NowMs + fault.DurationMs, ms => world.RunUntil(ms));
        DiskHang? hang = fault.Kind switch
        {
            FaultKind.HangingFolder or FaultKind.HangingFolderEverywhere => whole with { Covers = IsInFolder },
            FaultKind.HangingDirectory => whole with
            {
                Covers = static path => path.StartsWith(Directory + "/", StringComparison.Ordinal),
            },
            FaultKind.HangingMetadata => whole with
            {
                Covers = static path => path.Contains("/__cluster_metadata-0/", StringComparison.Ordinal),
            },
            FaultKind.HangingNode or FaultKind.HangingAllNodes => whole,
            FaultKind.HangingFlushes => whole with { IsOfFlushes = true },
            FaultKind.SlowWrites => whole with
            {
                Covers = static path => IsInFolder(path) && path.EndsWith(".log", StringComparison.Ordinal),
                CallMs = SlowCallMs,
            },
            _ => null,
        };
        if (hang is null)
        {
            return false;
        }

        bool isEverywhere = fault.Kind is FaultKind.HangingAllNodes or FaultKind.HangingFolderEverywhere;
        foreach (SimMachine machine in isEverywhere ? all : [target])
        {
            machine.Disk.Hang = hang;
        }

        return true;
    }

    private static bool IsInFolder(string path) => path.Contains(Folder, StringComparison.Ordinal);
}
