using KRaftSharp.Backup.Creating;
using KRaftSharp.Backup.Format;
using KRaftSharp.Backup.Restoring;
using KRaftSharp.Backup.Upkeep;
using KRaftSharp.Log.Remote.Layout;
using KRaftSharp.Operations.Copying;
using KRaftSharp.Quorum.Metadata;

namespace KRaftSharp.Tests.Property.Backup;

/// <summary>Backups whose indexes look whole, while a file, a topic or the right cluster is missing.</summary>
public sealed class BackupEvidenceTests
{
    private readonly BackupWorld _world = new(seed: 1);

    public BackupEvidenceTests()
    {
        _world.Source.Brokers = ["prod:9092"];
        Topics["orders"] = new(new(1, 1), [new(false)]);
        Topics["payments"] = new(new(2, 2), [new(false)]);
        Save();
    }

    private SortedDictionary<string, SourceTopicLogs> Topics => _world.Source.Load.Topics;

    [Fact]
    [Trait("Category", "Slow")]
    public void NewestPoint_LacksAFile_StopsPruneAndPlanUntilALaterPointReplacesIt()
    {
        Save();
        long second = Save().Time;
        _world.Store[_world.Store.Entries.Select(file => file.Key).Order(StringComparer.Ordinal)
            .Last(key => Path.GetExtension(key) == ".batches")] = null;

        Assert.Throws<DamagedFileException>(() => Plan());
        Assert.Contains("nothing was removed", Assert.Throws<BackupException>(() => Prune(second)).Message);

        Save();
        Assert.Equal(2, Prune(second).Removed.Count);
        Assert.Contains("older restore points that stay", _world.Warnings[^1]);
        Assert.Empty(Plan().Copy.With(PlanResults.Lost));
    }

    [Fact]
    public void Prune_WouldLeaveOnlyPointsWithChangedBytes_IsRefused()
    {
        Save();
        _world.Store[_world.Store.Entries.Select(file => file.Key).Order(StringComparer.Ordinal)
            .Last(key => Path.GetExtension(key) == ".batches")]![^1] ^= 1;
        Save();

        Assert.Contains("checksum is wrong", Assert.Throws<BackupException>(() => Prune(long.MaxValue)).Message);
    }

    [Fact]
    public void Topic_IsLeftOutByAnotherJob_IsALossUntilItIsDeletedOrPruned()
    {
        long last = Save().Time;
        SaveWithoutOrders();
        SaveWithoutOrders();

        PlanItem item = Assert.Single(Plan().Copy.With(PlanResults.Lost));
        Assert.Equal("orders", item.Name);
        Assert.Contains($"--until {PointTime.TextOf(last)}", item.Remedy);
        Assert.Contains(PointTime.TextOf(last), Assert.Throws<BackupException>(() => Plan("orders")).Hint);
        Assert.Empty(Plan("payments").Copy.With(PlanResults.Lost));

        _world.Run(async () =>
        {
            await (await Pruning.PlanAsync(_world.Archive, last + 1, default)).ApplyAsync(default);
            return true;
        });
        Assert.Empty(Plan().Copy.With(PlanResults.Lost));

        Topics.Remove("orders");
        Assert.Empty(Read(SaveWithoutOrders()).Absent!);
    }

    [Fact]
    public void Clone_LacksSavedRecords_IsRefusedUntilItTakesOver()
    {
        Topics["orders"] = new(new(1, 1), [new(false)]);
        _world.Source.Brokers = ["staging:9092"];

        Assert.Contains("--take-over", Assert.Throws<BackupException>(() => Save(appends: false)).Hint);
        Assert.Equal(2, Save(appends: false, takesOver: true).Number);
        Assert.Contains(Plan().Copy.Named, item => item.Detail.Contains("staging:9092"));
    }

    [Fact]
    public void Clone_HasAddedAPoint_CannotLockTheOriginalOut()
    {
        _world.Source.Brokers = ["staging:9092"];
        Save();
        Assert.Contains(_world.Warnings, warning => warning.Contains("from other brokers, prod:9092"));

        (Topics["orders"], _world.Source.Brokers) = (new(new(1, 1), [new(false)]), ["prod:9092"]);
        Save();
        Assert.Contains(_world.Warnings, warning => warning.Contains("stop the job of the clone"));

        (Topics["orders"], _world.Source.Brokers) = (new(new(1, 1), [new(false)]), ["staging:9092"]);
        Assert.Throws<BackupException>(() => Save(appends: false));
    }

    [Fact]
    public void Create_AtTheStoreOfATier_IsRefusedUnlessTheBackupExists()
    {
        BackupWorld other = new(seed: 2);
        other.Store[OwnObjects.ClusterId] = _world.Store[OwnObjects.ClusterId] = "model"u8.ToArray();

        Assert.Contains("tiered storage", Assert.Throws<BackupException>(() => other.Create()).Message);
        Assert.Equal(2, Save().Number);
    }

    [Fact]
    public void Lacks_OfTheCluster_ReachThePlanAndTheRestoredTopic()
    {
        Lack lost = new(LackKind.GivenUp, 0, 0, 1, IsAccepted: true);
        _world.Source.Origins["orders"] = new() { Lacks = LackList.Encode([lost, new(LackKind.Unfinished)]) };

        Assert.Equal(1, Save().IncompleteTopics);

        RestorePlan plan = Plan();
        Assert.Contains("unfinished restore", Assert.Single(plan.Copy.With(PlanResults.Lost)).Detail);
        Assert.Equal([LackKind.GivenUp, LackKind.Unfinished], plan.Lacks["orders"].Select(lack => lack.Kind));
    }

    private PointSummary Save(bool appends = true, bool takesOver = false, string? topics = null)
    {
        foreach (SourceTopicLogs topic in Topics.Values.Where(_ => appends))
        {
            topic.Logs[0].Append(_world.Time.NowMs, [("k", "v")], null);
        }

        _world.Time.Advance(1000);
        PointCreation creation = new(_world.Archive, _world.Source) { TakesOver = takesOver };
        return _world.Run(() => creation.RunAsync(new(topics), default));
    }

    private PointSummary SaveWithoutOrders() => Save(topics: "payments");

    private BackupPoint Read(PointSummary point) =>
        _world.Run(() => _world.Archive.ReadPointAsync(point.Number, default));

    private Pruning Prune(long beforeMs) => _world.Run(() => Pruning.PlanAsync(_world.Archive, beforeMs, default));

    private RestorePlan Plan(string? topics = null) => _world.Run(() =>
        new RestorePlanner(_world.Archive, new TargetCluster(keepsOffsets: true), new(new(topics))).PlanAsync(default));
}
