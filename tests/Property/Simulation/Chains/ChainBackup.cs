using KRaftSharp.Backup.Archive;
using KRaftSharp.Backup.Clusters;
using KRaftSharp.Backup.Creating;
using KRaftSharp.Backup.Format;
using KRaftSharp.Backup.Running;
using KRaftSharp.Backup.Upkeep;
using KRaftSharp.Client;
using KRaftSharp.Log.Remote.Stores;
using KRaftSharp.Operations;
using KRaftSharp.Tests.Property.Backup;
using KRaftSharp.Tests.Property.Simulation.Clients;

namespace KRaftSharp.Tests.Property.Simulation.Chains;

/// <summary>One backup of a chain, and its mishaps: killed runs, lost files, a second job and a clone's job.</summary>
/// <remarks>The warnings of its runs go to a log that nobody reads, so only the plan of a restore names anything.
/// </remarks>
internal sealed class ChainBackup
{
    private static readonly TopicPattern All = new(null);

    private readonly SimClient _client;
    private readonly ChainSite _site;
    private readonly MemoryStore _store;
    private int _callsLeft = int.MaxValue;

    public ChainBackup(SimClient client, ChainSite site)
    {
        (_client, _site, _store) = (client, site, new MemoryStore(client.Time));
        StoreFaults kills = new()
        {
            Before = (_, _) => --_callsLeft < 0 ? throw new KilledException() : Task.CompletedTask,
        };
        Archive = new BackupArchive(
            new FaultyStore(_store, client.Time, client.Rng.Fork()) { Faults = kills },
            new BackupServices(client.Time, client.Rng.Fork(), line => client.Say($"logs: {line}"))
            {
                FileBytes = 2 << 20,
            });
    }

    public BackupArchive Archive { get; }

    /// <summary>The time at which the newest run of the first job has begun.</summary>
    public long StartMs { get; private set; }

    /// <summary>The topics whose last point a prune has removed.</summary>
    public List<string> Ended { get; } = [];

    public bool HasLostFile { get; private set; }

    /// <summary>Adds some points, and prunes. Returns true if the prune has removed one.</summary>
    public async Task<bool> FillAsync()
    {
        Dictionary<TopicPartition, long> snapshot = _site.Ends();
        for (int points = _client.Rng.Between(1, 3); points > 0; points--)
        {
            await _client.WaitAsync(0, 4000);
            await (Draws(5) ? RunUntilKilledAsync(_client.Rng.Below(12), () => CreateAsync(All)) : Task.CompletedTask);

            // On a slow machine, the cleaner and retention overtake the read.
            _client.Context.BusyTicks = _client.Rng.Below(3) * 15 * TimeSpan.TicksPerMillisecond;
            StartMs = _client.World.Scheduler.NowMs;
            await CreateAsync(All);
            _client.Context.BusyTicks = 0;
            LoseFile();
        }

        await (Draws(5) ? CreateAsync(new("clicks,__prices")) : Task.CompletedTask);
        try
        {
            await (Draws(5) ? CreateAsync(All, snapshot) : Task.CompletedTask);
        }
        catch (BackupException refusal) when (refusal.Hint.Contains("--take-over"))
        {
            _client.Say($"the clone is refused: {refusal.Message}");
        }

        return await TryPruneAsync();
    }

    /// <summary>Returns false if the command was killed, after so many calls to the store.</summary>
    public async Task<bool> RunUntilKilledAsync(int calls, Func<Task> command)
    {
        _callsLeft = calls;
        try
        {
            await command();
            return true;
        }
        catch (KilledException)
        {
            _client.Say("is killed");
            return false;
        }
        finally
        {
            _callsLeft = int.MaxValue;
        }
    }

    private bool Draws(int oneIn) => _client.Rng.Below(oneIn) == 0;

    private async Task CreateAsync(TopicPattern topics, Dictionary<TopicPartition, long>? cloneEnds = null)
    {
        await using ClusterLink link = _site.Connect(_client, Archive.Services);
        IBackupSource source = new ClusterSource(link);
        PointSummary added = await new PointCreation(
            Archive, cloneEnds is null ? source : new CloneSource(source, cloneEnds)).RunAsync(topics, default);
        Assert.True(
            (await Archive.ReadPointAsync(added.Number, default)).Vanished is [],
            "retention, compaction and mirrors never look like a loss of saved records");
    }

    private void LoseFile()
    {
        string[] keys = [.. _store.Entries.Select(file => file.Key).Where(key => Path.GetExtension(key) == ".batches")];
        if (keys.Length > 0 && Draws(6))
        {
            string key = keys[_client.Rng.Below(keys.Length)];
            _client.Say($"loses {key}");
            (_store[key], HasLostFile) = (null, true);
        }
    }

    private async Task<bool> TryPruneAsync()
    {
        Pruning plan;
        try
        {
            plan = await Pruning.PlanAsync(Archive, _client.Rng.Below(2) * long.MaxValue, default);
        }
        catch (BackupException) when (HasLostFile)
        {
            return false;
        }

        await plan.ApplyAsync(default);
        Ended.AddRange(plan.EndedTopics.Select(topic => topic.Name));
        Assert.True(HasLostFile || (await Verification.RunAsync(Archive, default)).Damage.Count == 0);
        return plan.Removed.Count > 0;
    }
}
