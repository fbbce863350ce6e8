using KRaftSharp.Cli.Output;
using KRaftSharp.Operations;
using KRaftSharp.Server.Faults;

namespace KRaftSharp.Cli.Dev;

/// <summary>Injects, shows and heals the faults of a local cluster.</summary>
internal sealed class ClusterFaults(DevContext context)
{
    /// <summary>
    /// Creates an empty fault file for the nodes that are about to start. If any node runs already, the file stays,
    /// with the faults that are in force.
    /// </summary>
    public void Prepare()
    {
        if (!Array.Exists(context.Folder.ListNodes(), context.IsUp))
        {
            try
            {
                FaultFile.Create(context.Folder.FaultsFile);
            }
            catch (IOException)
            {
                // A cluster on a full disk must still start. If a node then runs without the fault file, 'dev fault'
                // says so.
            }
        }
    }

    /// <summary>Says on standard error that faults are in force, because they look like real trouble.</summary>
    public void Remind()
    {
        using FaultFile? file = FaultFile.Open(context.Folder.FaultsFile);
        if (file is { Faults.Count: > 0 and var count } && Array.Exists(context.Folder.ListNodes(), context.IsUp))
        {
            context.Io.Error.WriteLine(
                $"the cluster has {Amounts.Of(count, "injected fault")}: '{context.Command} heal' ends all");
        }
    }

    /// <summary>Prints only the id on standard output, so that a script can take it.</summary>
    public void Add(FaultSpec spec)
    {
        using FaultFile file = Open();
        NodeFiles[] nodes = context.Folder.ListNodes();
        FaultControl.Check(spec, [.. nodes.Select(node => node.Id)]);
        if (Array.Find(nodes, node => context.Processes.Find(node) is { } up && !file.IsAttached(node.Id, up.Pid))
            is { } deaf)
        {
            throw TakesNoFaults($"node {deaf.Id}");
        }

        FaultData added = file.Add(spec);
        context.Io.Output.WriteLine(added.Id);
        if (context.Io.IsErrorTerminal)
        {
            context.Io.Error.WriteLine(VisibleText.Line($"{spec} is in force: '{context.Command} heal' ends it"));
        }
    }

    public void List()
    {
        using FaultFile file = Open();
        Print(file.Faults.Select(static fault => fault.Data), "no fault is in force");
    }

    public async Task WaitAsync(int id, int hits, int limitMs)
    {
        using FaultFile file = Open();
        FaultFile.SharedFault fault = FaultControl.Find(file, id);
        bool hasHit = await WaitOption.RunAsync(
            limitMs, limit => FaultControl.WaitAsync(fault, hits, TimeProvider.System, limit), context.Cancellation);
        DevException.ThrowIf(
            !hasHit,
            $"timed out after {limitMs} ms waiting for hit {hits} of {fault.Data.Fault}, which has had {fault.Hits}");
        Print([fault.Data], "");
    }

    /// <summary>
    /// Ends one fault or all faults. Afterwards it fails if one of them has never hit, that is, never affected any
    /// traffic.
    /// </summary>
    /// <param name="id">Null for all faults.</param>
    public void Heal(int? id)
    {
        using FaultFile file = Open();
        IReadOnlyList<FaultData> healed =
            FaultControl.Heal(id is { } one ? [FaultControl.Find(file, one)] : file.Faults);
        Print(healed, "no fault was in force");
        if (FaultControl.FindUnhit(healed) is { } unhit)
        {
            throw new DevException(unhit);
        }
    }

    private void Print(IEnumerable<FaultData> faults, string none)
    {
        string[] lines =
            [.. faults.Select(one => VisibleText.Line($"fault {one.Id}  {one.Fault}  {Amounts.Of(one.Hits, "hit")}"))];
        Array.ForEach(lines, context.Io.Output.WriteLine);
        if (lines.Length == 0)
        {
            context.Io.Error.WriteLine(none);
        }
    }

    private FaultFile Open()
    {
        DevException.ThrowIf(
            !Array.Exists(context.Folder.ListNodes(), context.IsUp),
            $"no cluster runs in {context.Folder.FullPath}: start one with '{context.Command} up', or give --data");
        return FaultFile.Open(context.Folder.FaultsFile) ?? throw TakesNoFaults("the cluster");
    }

    private DevException TakesNoFaults(string who) => new(
        $"{who} takes no faults: that needs nodes of this release whose listeners are all on loopback. After "
        + $"changing that, run '{context.Command} down' and '{context.Command} up'");
}
