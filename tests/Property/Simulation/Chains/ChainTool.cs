using KRaftSharp.Backup.Archive;
using KRaftSharp.Backup.Clusters;
using KRaftSharp.Backup.Format;
using KRaftSharp.Backup.Restoring;
using KRaftSharp.Backup.Running;
using KRaftSharp.Backup.Tier;
using KRaftSharp.Mirror.Commands;
using KRaftSharp.Operations;
using KRaftSharp.Operations.Copying;
using KRaftSharp.Protocol;
using KRaftSharp.Tests.Property.Simulation.Clients;

namespace KRaftSharp.Tests.Property.Simulation.Chains;

/// <summary>The commands that make copies, with the code that the tool calls.</summary>
/// <param name="name">Receives each line in which a command says what a copy lacks.</param>
internal sealed class ChainTool(SimClient client, Action<string> name)
{
    private const string Mirror = "upstream";

    private static readonly RestoreOptions Everything = new(new TopicPattern(null)) { AcceptsLoss = true };
    private static readonly string[] AcceptedLosses = ["given up", "source deleted", "deleted keys", "can lack"];

    /// <summary>Creates a mirror, and gives it some time, which can be too little.</summary>
    public async Task FollowAsync(ChainSite from, ChainSite to)
    {
        MirrorResult created = await to.RunAsync(new(MirrorAction.Create, Mirror) { Source = from.Address });
        Assert.True(created.Error == ErrorCode.None, created.Message);
        await client.WaitAsync(0, 5000);
    }

    /// <summary>Compares a mirror with its source. Returns the topics in which offsets differ.</summary>
    public async Task<string[]> VerifyAsync(ChainSite site)
    {
        MirrorCommand command = new(MirrorAction.Verify, Mirror) { RunId = 1, TimeoutMs = 3000 };
        MirrorResult result;
        do
        {
            result = await site.RunAsync(command);
        }
        while (result.Verification is { IsDone: false });
        List<VerifyFinding> findings = result.Verification?.Findings ?? [];
        client.Say($"verifies: {result.Message} {string.Join(' ', findings)}");
        findings.RemoveAll(one => one.First < 0 || one.State == VerifyStates.Uncompared);
        return [.. findings.Select(one => one.Topic)];
    }

    /// <summary>Returns false if the promotion is refused.</summary>
    public async Task<bool> PromoteAsync(ChainSite site)
    {
        MirrorResult result = await site.RunAsync(new(MirrorAction.Promote, Mirror) { TimeoutMs = 20_000 });
        client.Say($"promotes: {result.Error} {result.Message}");
        NameLosses(result.Change?.Plan ?? []);
        return result.Error == ErrorCode.None;
    }

    /// <summary>Adds some points, and restores the newest.</summary>
    /// <returns>The time at which its run began, or null if the restore is refused. A killed restore is sometimes left
    /// unfinished.</returns>
    public async Task<(long? StartMs, bool IsFinished)> BackUpAndRestoreAsync(ChainSite from, ChainSite to)
    {
        ChainBackup backup = new(client, from);
        bool hasPruned = await backup.FillAsync();
        backup.Ended.ForEach(name);
        await using ClusterLink link = to.Connect(client, backup.Archive.Services);
        SameOffsetsTarget target = new(link);
        RestorePlan plan;
        try
        {
            plan = await PlanAsync(backup.Archive, target, Everything);
        }
        catch (DamagedFileException) when (backup.HasLostFile && !hasPruned)
        {
            // Neither a prune nor a plan may succeed with a point that cannot be restored.
            return (null, false);
        }

        int calls = client.Rng.Below(4) == 0 ? client.Rng.Below(4) : int.MaxValue;
        if (!await backup.RunUntilKilledAsync(calls, () => RestoreRun.RunAsync(plan, target, link.Services, default)))
        {
            if (client.Rng.Below(3) > 0)
            {
                return (backup.StartMs, false);
            }

            await RestoreAsync(backup.Archive, to, Everything);
        }

        return (backup.StartMs, true);
    }

    /// <summary>Returns false if the store has no topic.</summary>
    public async Task<bool> RestoreTierAsync(ChainSite from, ChainSite to)
    {
        string[] keys = [.. from.Tier.Entries.Select(file => file.Key).Where(key => Path.GetExtension(key) == ".log")];
        if (keys.Length > 0 && client.Rng.Below(4) == 0)
        {
            from.Tier[keys[client.Rng.Below(keys.Length)]] = null;
        }

        BackupArchive store = new(from.Tier, new BackupServices(client.Time, client.Rng.Fork(), name));
        if (await TierBackup.TryOpenAsync(store, new(), Everything, default) is not { } tier)
        {
            return false;
        }

        await RestoreAsync(tier.Archive, to, Everything with { Gaps = tier.Gaps, IsFromTier = true });
        return true;
    }

    private async Task RestoreAsync(BackupArchive archive, ChainSite to, RestoreOptions options)
    {
        await using ClusterLink link = to.Connect(client, archive.Services);
        SameOffsetsTarget target = new(link);
        await RestoreRun.RunAsync(await PlanAsync(archive, target, options), target, link.Services, default);
    }

    private async Task<RestorePlan> PlanAsync(BackupArchive archive, SameOffsetsTarget target, RestoreOptions options)
    {
        RestorePlan plan = await new RestorePlanner(archive, target, options).PlanAsync(default);
        NameLosses(plan.Copy.Named);
        return plan;
    }

    // A config that is left out excuses no missing record.
    private void NameLosses(IEnumerable<PlanItem> plan)
    {
        foreach (PlanItem item in plan.Where(item => item.Result == PlanResults.Lost
            || Array.Exists(AcceptedLosses, item.Detail.Contains)))
        {
            name($"{item.Name}: {item.Detail}");
        }
    }
}
