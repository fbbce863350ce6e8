using KRaftSharp.Backup.Creating;
using KRaftSharp.Backup.Format;
using KRaftSharp.Backup.Restoring;
using KRaftSharp.Backup.Upkeep;
using KRaftSharp.Operations.Copying;

namespace KRaftSharp.Tests.Property.Backup;

/// <summary>A cluster loses records that its backup has saved.</summary>
public sealed class LostRecordsTests
{
    private readonly BackupWorld _world = new(seed: 1);
    private readonly PointSummary _whole;

    public LostRecordsTests()
    {
        _world.Source.Brokers = ["prod:9092"];
        _world.Source.IsQuiet = true;
        Topics["orders"] = new(new(1, 1), [new(false), new(false)]);
        Topics["prices"] = new(new(2, 2), [new(true)]);
        Append("orders", 10);
        Append("prices", 10);
        _whole = Save();
    }

    private SortedDictionary<string, SourceTopicLogs> Topics => _world.Source.Load.Topics;

    [Theory]
    [InlineData(0, 1, 2, "the offsets 0 to 9 of partition 0")] // a new disk
    [InlineData(0, 1, 20, "the offsets 0 to 9 of partition 0")]
    [InlineData(6, 1, 4, "the offsets 6 to 9 of partition 0")] // an unclean election
    [InlineData(6, 0, 0, "the offsets 6 to 9 of partition 0")] // a snapshot of all disks, which repeats the epoch
    [InlineData(6, 0, 20, "the last saved batch of partition 0")]
    public void Loss_AlsoAfterNewRecords_IsNamedAndHeldUntilItIsAccepted(int kept, int epoch, int added, string named)
    {
        Lose("orders", kept, epoch);
        Append("orders", added);

        // The run that finds a loss cannot accept it.
        Assert.True(Save(acceptsLoss: true) is { IncompleteTopics: 1, Lost: > 0 });
        Assert.True(Save() is { IncompleteTopics: 1, Lost: 0 });

        PlanItem item = Assert.Single(Plan().Copy.With(PlanResults.Lost));
        Assert.Contains(named, item.Detail);
        Assert.Contains($"--until {PointTime.TextOf(_whole.Time)}", item.Remedy);
        Assert.Empty(Plan("prices").Copy.With(PlanResults.Lost));
        Assert.Empty(Plan(until: _whole.Time).Copy.With(PlanResults.Lost));
        Assert.Empty(Prune().Removed);

        Assert.Equal(0, Save(acceptsLoss: true).IncompleteTopics);
        Assert.StartsWith("accepted for topic orders", _world.Warnings[^1]);
        Assert.Contains(Plan().Copy.With(PlanResults.LeftOut), one => one.Detail.Contains(named));
        Assert.Equal(3, Prune().Removed.Count);
        Assert.Empty(Read(Save()).Vanished!);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)] // a release before 0.7 has believed the shorter log
    public void Note_ClusterHasTheSavedBatchAgain_EndsByItself(bool isOldPoint)
    {
        SourceLog whole = Topics["orders"].Logs[0];
        Lose("orders", kept: 6, epoch: 0);
        PointSummary shorter = Save();
        RemoveNotes(isOldPoint ? [_whole, shorter] : []);
        Assert.Single(Plan().Copy.With(PlanResults.Lost));
        Topics["orders"].Logs[0] = whole;

        Assert.Empty(Read(Save()).Vanished!);

        Assert.Empty(Plan().Copy.With(PlanResults.Lost));
        Assert.Equal(2, Prune().Removed.Count);
    }

    [Fact]
    public void TopicWithoutAnId_IsCreatedAgain_IsNoLossButHoldsThePointUntilThatIsAccepted()
    {
        _world.Source.HasIds = false;
        PointSummary before = Save();
        Topics["orders"] = new(new(3, 3), [new(false), new(false)]);
        Append("orders", 12);

        Assert.True(Save() is { IncompleteTopics: 0, Lost: 0 });

        Assert.Contains(_world.Warnings, warning => warning.Contains("was created again, or has lost records"));
        Assert.Empty(Plan().Copy.With(PlanResults.Lost));
        Save();
        Assert.Equal(before.Number, Assert.Single(Prune().Holds).Point);
        Save(acceptsLoss: true);
        Assert.Equal(1, Prune().Kept);
    }

    [Fact]
    public void CompactedLog_IsCopiedAgainAfterASnapshotOfAllDisks_IsNamed()
    {
        Lose("prices", kept: 2, epoch: 0);
        Append("prices", 8);
        SourceLog log = Topics["prices"].Logs[0];
        log.Compact(_ => false);

        Assert.Equal(1, Save().IncompleteTopics);
    }

    [Fact]
    public void Partition_IsGoneWithTheMetadata_IsNamed()
    {
        Topics["orders"].Logs[1].Append(_world.Time.NowMs, [("k", "v")], null);
        Save();
        Topics["orders"].Logs.RemoveAt(1);

        Assert.Equal(1, Assert.Single(Assert.Single(Read(Save()).Vanished!).Ranges).Partition);
        Assert.DoesNotContain(_world.Warnings, warning => warning.Contains("created again"));
    }

    [Fact]
    public void Loss_OfATopicThatAnotherJobLeftOut_NamesTheLastPointWithIt()
    {
        Lose("orders", kept: 0, epoch: 1);
        Save(topics: "prices");

        Assert.Equal(_whole.Number, Assert.Single(Read(Save()).Vanished!).Point);
    }

    [Fact]
    public void Acceptance_WithOtherTopics_LeavesTheLossOpenAndSaysWhy()
    {
        Lose("orders", kept: 0, epoch: 1);
        Save();

        Assert.Equal(1, Save(acceptsLoss: true, topics: "prices").IncompleteTopics);
        Assert.Contains(_world.Warnings, warning => warning.Contains("add its name there"));

        Topics.Remove("orders");
        Assert.Equal(0, Save(acceptsLoss: true, topics: "prices,orders").IncompleteTopics);
    }

    [Fact]
    public void Topic_IsDeletedAfterItsLoss_StillHoldsThePoint()
    {
        Lose("orders", kept: 0, epoch: 1);
        Save();
        Topics.Remove("orders");
        Save();

        Assert.Empty(Prune().Removed);
    }

    [Fact]
    public void EmptyLog_BeginsAgainAtZero_IsNoLossAndIsSavedWhole()
    {
        Topics["orders"].Logs[0].Start = 10;
        Save();
        Lose("orders", kept: 0, epoch: 1);
        Append("orders", 12);

        BackupPoint point = Read(Save());

        Assert.Equal((0, 0), (point.Summary.IncompleteTopics, point.Topics[0].Partitions[0].Start));
    }

    [Fact]
    public void Topic_IsCreatedAgainWhileAllBrokersMove_IsNoLossAndNoClone()
    {
        (Topics["orders"], _world.Source.Brokers) = (new(new(3, 3), [new(false)]), ["moved:9092"]);

        Assert.Equal(0, Save().IncompleteTopics);
    }

    [Fact]
    public void Topic_IsCreatedAgainDuringARun_IsNoLoss()
    {
        _world.Source.AfterState = () => Topics["orders"] = new(new(3, 3), [new(false), new(false)]);

        Assert.Equal(0, Save().IncompleteTopics);
    }

    [Fact]
    public void Points_OfAReleaseWithoutNotes_ShowTheLossToo()
    {
        Lose("orders", kept: 0, epoch: 1);
        Append("orders", 2);
        Topics["prices"] = new(new(3, 3), [new(true)]);
        RemoveNotes(_whole, Save(), Save());

        Assert.Contains("offsets 2 to 9", Assert.Single(Plan().Copy.With(PlanResults.Lost)).Detail);
        Assert.Empty(Prune().Removed);
        Assert.Equal(1, Save().IncompleteTopics);
    }

    [Theory]
    [InlineData(4, 1)]
    [InlineData(10, 0)]
    public void OldPoints_LeaveATopicOutMeanwhile_ShowALossOnlyIfItIsShorter(int kept, int losses)
    {
        PointSummary without = Save(topics: "prices");
        Lose("orders", kept, epoch: 1);
        RemoveNotes(_whole, without, Save());

        Assert.Equal(losses, Plan().Copy.With(PlanResults.Lost).Count());
    }

    [Fact]
    public void OldPoint_HasANewSeriesOfAnIntactCompactedLog_ShowsNoLoss()
    {
        BackupPoint point = Read(Save());
        point.Topics[1].Partitions[0] = point.Topics[1].Partitions[0] with { Series = point.Number };
        _world.Store[BackupKeys.Point(point.Number)] =
            SealedFile.Write(point with { Vanished = null }, BackupJson.Default.BackupPoint);

        Assert.Empty(Plan().Copy.With(PlanResults.Lost));
    }

    private void Append(string topic, int count)
    {
        for (int i = 0; i < count; i++)
        {
            _world.Time.Advance(1);
            Topics[topic].Logs[0].Append(_world.Time.NowMs, [("k", "v")], null);
        }
    }

    private void RemoveNotes(params PointSummary[] points)
    {
        foreach (BackupPoint point in points.Select(Read))
        {
            _world.Store[BackupKeys.Point(point.Number)] =
                SealedFile.Write(point with { Vanished = null }, BackupJson.Default.BackupPoint);
        }
    }

    private void Lose(string topic, int kept, int epoch) =>
        Topics[topic].Logs[0] = Topics[topic].Logs[0].Shortened(kept, epoch);

    private PointSummary Save(bool acceptsLoss = false, string? topics = null)
    {
        _world.Time.Advance(10);
        PointCreation creation = new(_world.Archive, _world.Source) { AcceptsLoss = acceptsLoss };
        return _world.Run(() => creation.RunAsync(new(topics), default));
    }

    private BackupPoint Read(PointSummary point) =>
        _world.Run(() => _world.Archive.ReadPointAsync(point.Number, default));

    private Pruning Prune() => _world.Run(async () =>
    {
        Pruning plan = await Pruning.PlanAsync(_world.Archive, long.MaxValue, default);
        await plan.ApplyAsync(default);
        return plan;
    });

    private RestorePlan Plan(string? topics = null, long? until = null) => _world.Run(() => new RestorePlanner(
        _world.Archive, new TargetCluster(keepsOffsets: true), new(new(topics)) { Until = until }).PlanAsync(default));
}
