using System.Text;
using KRaftSharp.Protocol.Primitives;
using KRaftSharp.Tests.Property.Simulation.Disk;
using KRaftSharp.Tests.Property.Simulation.Faults;
using KRaftSharp.Tests.Property.Simulation.Stories;
using KRaftSharp.Tests.Property.Simulation.World;

namespace KRaftSharp.Tests.Property.Simulation.Quorum;

/// <summary>Destroys flushed metadata of one node at a time. A dynamic voter keeps its directory id, which is the
/// harder case.</summary>
internal sealed class VoterDiskFaults(SimWorld world, QuorumMachine[] machines, Action<int> lost)
{
    private const string Folder = "/data/__cluster_metadata-0";
    private const string StateFile = Folder + "/quorum-state";
    private QuorumMachine? _last;

    public static bool Covers(FaultKind kind) => kind is FaultKind.ReplaceDisk or FaultKind.DamageMetadata;

    public static Fault Draw(Prng random, int nodes, int durationMs) =>
        (random.Below(6), Scenario.DrawFault(random, nodes, durationMs)) switch
        {
            (0, var fault) => fault with { Kind = FaultKind.ReplaceDisk },
            (1 or 2, var fault) => fault with { Kind = FaultKind.DamageMetadata },
            (_, var fault) => fault,
        };

    /// <summary>True if the disk says that the node may vote.</summary>
    public static bool IsWhole(SimMachine machine)
    {
        byte[] bytes = new byte[1024];
        return machine.Disk.Now.Files.TryGetValue(StateFile, out SimFile? file)
            && !Encoding.UTF8.GetString(bytes, 0, file.Read(bytes, 0)).Contains("Amnesia", StringComparison.Ordinal);
    }

    /// <summary>Half of the losses come at the worst moment: the next node is behind, and all others stop.</summary>
    public void Strike(Fault fault)
    {
        Prng random = FaultInjector.RandomOf(world, fault);
        QuorumMachine target = machines[(int)fault.Target % machines.Length];
        if (random.Below(2) == 0)
        {
            Lose(fault, target, random);
            world.After(fault.DurationMs, target.Start);
            return;
        }

        QuorumMachine stale = machines[(target.Id + 1) % machines.Length];
        stale.KillProcess();
        world.After(400, () =>
        {
            Lose(fault, target, random);
            foreach (QuorumMachine machine in machines)
            {
                machine.KillProcess();
                world.After(machine == target || machine == stale ? 10 : fault.DurationMs, machine.Start);
            }
        });
    }

    private static string Damage(SimDisk disk, Prng random)
    {
        // Each kind of file is as likely as any other.
        string[][] kinds = [.. disk.Now.Files
            .Where(file => SimDisk.Tree.Parent(file.Key) == Folder && file.Value.Length > 0)
            .GroupBy(file => Path.GetExtension(file.Key), file => file.Key).Select(kind => kind.ToArray())];
        string[] paths = kinds[random.Below(kinds.Length)];
        string path = random.Below(2) == 0 ? paths[^1] : paths[random.Below(paths.Length)];
        SimFile file = disk.Now.Files[path];
        int at = random.Below((int)file.Length), how = random.Below(4);
        if (how == 0)
        {
            disk.Change(tree => tree.Files.Remove(path));
        }
        else if (how == 1)
        {
            file.Truncate(at);
        }
        else if (how == 2)
        {
            file.Write(new byte[Math.Min(SimFile.SectorBytes, file.Length - at)], at);
        }
        else if (path == StateFile)
        {
            // This file has no checksum, so a digit that becomes another digit is a known limit. This bit makes none.
            Span<byte> changed = [0];
            file.Read(changed, at);
            file.Write([(byte)(changed[0] ^ 0x40)], at);
        }
        else
        {
            file.FlipBits(1, random);
        }

        file.CompleteFlush(file.BeginFlush());
        return $"{path} is {new[] { "deleted", $"cut at {at}", $"zeroed from {at}", "changed in one bit" }[how]}";
    }

    private void Lose(Fault fault, QuorumMachine target, Prng random)
    {
        // The last victim must have looked at its files, and recovered. Kafka itself has no rules for a lost disk.
        if (target.IsOld || _last is { Story: null }
            || !machines.All(machine => machine.HasHadRecords && IsWhole(machine)))
        {
            return;
        }

        _last = target;
        target.KillProcess();
        lost(target.Id);
        world.CountFault(fault.Kind);
        string what;
        if (fault.Kind == FaultKind.ReplaceDisk)
        {
            target.Disk.Change(tree => tree.DeleteDirectory("/data"));
            what = "the disk is replaced by an empty one";
        }
        else
        {
            what = Damage(target.Disk, random);
        }

        world.Say("fault", $"node {target.Id}: {what}");
        world.Tell(StoryEventKind.OtherFault, $"node {target.Id}", what);
        target.Disk.SyncNames();
    }
}
