using KRaftSharp.Backup.Archive;
using KRaftSharp.Backup.Clusters;
using KRaftSharp.Backup.Creating;
using KRaftSharp.Backup.Restoring;
using KRaftSharp.Backup.Running;
using KRaftSharp.Backup.Tier;
using KRaftSharp.Backup.Upkeep;
using KRaftSharp.Client.Admin;
using KRaftSharp.Log.Remote.Stores;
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

    /// <summary>Creates a mirror, and gives it some time, which can be too little.</summary>
    public async Task FollowAsync(ChainSite from, ChainSite to)
    {
        MirrorResult created = await to.RunAsync(new(MirrorAction.Create, Mirror) { Source = from.Address });
        Assert.True(created.Error == ErrorCode.None, created.Message);
        await client.WaitAsync(0, 5000);
    }

    /// <summary>Returns false if the promotion is refused.</summary>
    public async Task<bool> PromoteAsync(ChainSite site)
    {
        MirrorResult result = await site.RunAsync(new(MirrorAction.Promote, Mirror) { TimeoutMs = 20_000 });
        client.Say($"promotes: {result.Error} {result.Message}");
        NameLosses(result.Change?.Plan ?? []);
        return result.Error == ErrorCode.None;
    }

    /// <summary>Adds some points, and restores the newest. Returns the time at which its run began.</summary>
    public async Task<long> BackUpAndRestoreAsync(ChainSite from, ChainSite to)
    {
        BackupArchive archive = Open(new MemoryStore(client.Time));
        long startMs = 0;
        for (int points = client.Rng.Between(1, 3); points > 0; points--)
        {
            await client.WaitAsync(0, 4000);
            await using ClusterLink link = Connect(from, archive);

            // On a slow machine, the cleaner and retention overtake the read.
            client.Context.BusyTicks = client.Rng.Below(3) * 15 * TimeSpan.TicksPerMillisecond;
            startMs = client.World.Scheduler.NowMs;
            await new PointCreation(archive, new ClusterSource(link)).RunAsync(Everything.Topics, default);
            client.Context.BusyTicks = 0;
        }

        await (await Pruning.PlanAsync(archive, client.Rng.Below(2) * long.MaxValue, default)).ApplyAsync(default);
        Assert.Empty((await Verification.RunAsync(archive, default)).Damage);
        await RestoreAsync(archive, to);
        return startMs;
    }

    /// <summary>Returns false if the store has no topic.</summary>
    public async Task<bool> RestoreTierAsync(ChainSite from, ChainSite to)
    {
        TierBackup? tier = await TierBackup.TryOpenAsync(Open(from.Tier), new(), Everything, default);
        await (tier is null ? Task.CompletedTask : RestoreAsync(tier.Archive, to));
        return tier is not null;
    }

    private async Task RestoreAsync(BackupArchive archive, ChainSite to)
    {
        await using ClusterLink link = Connect(to, archive);
        SameOffsetsTarget target = new(link);
        RestorePlan plan = await new RestorePlanner(archive, target, Everything).PlanAsync(default);
        NameLosses(plan.Copy.Named);
        await RestoreRun.RunAsync(plan, target, link.Services, default);
    }

    // A config that is left out excuses no missing record.
    private void NameLosses(IEnumerable<PlanItem> plan)
    {
        foreach (PlanItem item in plan.Where(item => item.Result == PlanResults.Lost))
        {
            name($"{item.Name}: {item.Detail}");
        }
    }

    private BackupArchive Open(MemoryStore store) =>
        new(store, new BackupServices(client.Time, client.Rng.Fork(), name) { FileBytes = 2 << 20 });

    private ClusterLink Connect(ChainSite site, BackupArchive archive) =>
        new(new AdminOptions { BootstrapServers = site.Address }, archive.Services, new SimConnector(client).Runtime);
}
