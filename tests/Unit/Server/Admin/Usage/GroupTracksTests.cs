using KRaftSharp.Operations;
using KRaftSharp.Protocol;
using KRaftSharp.Server.Admin.Kafka;
using KRaftSharp.Server.Admin.Usage;

namespace KRaftSharp.Tests.Unit.Server.Admin.Usage;

/// <summary>One group in a partition that ends at offset 6000, sampled every ten seconds.</summary>
public sealed class GroupTracksTests
{
    private const long End = 6000;

    private readonly ManualTime _time = new();
    private readonly GroupTracks _tracks;

    public GroupTracksTests() => _tracks = new GroupTracks(_time);

    [Theory]
    [InlineData("classic")]
    [InlineData("share")]
    public void Reset_CoordinatorReportsNoActivity_IsNoProgress(string type)
    {
        Sample("Empty", 0, type: type);

        GroupRow row = Row(Sample("Empty", 5000, type: type));

        Assert.Equal((1000, 0, null, "No progress"), (row.Lag, row.Rate, row.CatchUpSeconds, row.ProgressText));
    }

    [Fact]
    public void Reset_MembersStartRightAfterIt_CountsOnlyTheirRecords()
    {
        Sample("Empty", 0, consumed: 0);

        GroupRow row = Row(Sample("Stable", 5100, consumed: 100));

        Assert.Equal((10, "Catches up in 1 min"), (row.Rate, row.ProgressText));
    }

    [Fact]
    public void Members_Left_EndTheProgressAtOnce()
    {
        Sample("Stable", 0);
        Assert.Equal(GroupProgress.KeepingUp, Row(Sample("Stable", 5000)).Progress);

        GroupRow row = Row(Sample("Empty", 5000));

        Assert.Equal((GroupProgress.NoProgress, null), (row.Progress, row.CatchUpSeconds));
    }

    [Fact]
    public void Offset_StandsForAMinuteAfterMembersJoined_IsStalled()
    {
        Assert.All(Enumerable.Range(0, 10), _ => Assert.Empty(Sample("Empty", 7).Topics[0].Stalled!));
        long joinedMs = _time.GetUtcNow().ToUnixTimeMilliseconds() + 10_000;
        Assert.All(Enumerable.Range(0, 6), _ => Assert.Empty(Sample("Stable", 7).Topics[0].Stalled!));

        Assert.Equal([new StalledPartition(0, 7, End - 7, joinedMs, End)], Sample("Stable", 7).Topics[0].Stalled!);
        Assert.Empty(Sample("Stable", 8).Topics[0].Stalled!);
    }

    [Fact]
    public void Judge_StalledOrOnlyMarkers_OverridesTheRates()
    {
        GroupRow row = new("g", "classic", "Stable", 1, 1, ["t"], 2, Lag: 2, Rate: 100, ProduceRate: 0);

        Assert.Equal("Stuck for 4 min", (row with { StalledMs = 250_000 }).Judge(0).ProgressText);
        Assert.Equal("Caught up", (row with { Rate = 0 }).Judge(emptyLag: 2).ProgressText);
    }

    /// <summary>Partition 0 stands still for two minutes. In partition 1, the group starts at offset 0.</summary>
    [Theory]
    [InlineData(5000, 200, 0, true, true)] // reads a backlog
    [InlineData(5000, 200, 300, true, true)] // also while it falls behind
    [InlineData(5000, 200, 0, false, false)] // another member does
    [InlineData(5000, 0, 0, true, false)] // has stopped
    [InlineData(5, 200, 200, true, false)] // keeps up, so it has moved past partition 0
    [InlineData(500, 200, 200, true, false)] // does so with a steady lag
    public void Partition_StandsStill_IsQueuedOnlyWhileItsMemberReadsABacklog(
        int backlog, int read, int written, bool isSameMember, bool isQueued)
    {
        GroupUsage usage = Enumerable.Range(0, 13).Select(step =>
        {
            _time.Advance(10_000);
            return _tracks.Add(
                [new ListedGroup("g", 1, "", "Stable", "classic")],
                [new("g", "t", 0, 7), new("g", "t", 1, step * read)],
                new Dictionary<(string, int), long> { [("t", 0)] = End, [("t", 1)] = backlog + (step * written) })[0];
        }).ToList()[^1];

        usage = _tracks.WithMembers(usage, isSameMember ? [Member(0, 1)] : [Member(0), Member(1)]);

        Assert.Equal(isQueued, usage.Topics[0].Stalled!.Single(one => one.Partition == 0).IsQueued);

        static AdminGroupMember Member(params int[] partitions) =>
            new("m", null, "c", "h", null, [.. partitions.Select(one => ("t", one))]);
    }

    [Fact]
    public void Judge_PartitionsWaitForTheirTurn_GivesTheTimeAndANote()
    {
        GroupRow row = new("g", "classic", "Stable", 1, 1, ["t"], 6, Lag: 27_000, Rate: 20, ProduceRate: 0);

        Assert.Equal(
            "Catches up in 22 min (5 partitions wait for their turn)",
            (row with { WaitingPartitions = 5 }).Judge(0).ProgressText);
    }

    /// <summary>The group moves by 100 records in one partition, and has no commit in another.</summary>
    [Theory]
    [InlineData(1000, 500, 0, "Unknown: no commit in 1 partition")]
    [InlineData(End - 1, 500, 0, "Unknown: no commit in 1 partition")]
    [InlineData(End, 500, 0, "Unknown: no commit in 1 partition")]
    [InlineData(1000, 500, 200, "Falling behind")]
    [InlineData(End, 0, 0, "Caught up")]
    public void Judge_RecordsWithoutACommit_GiveNoGoodNews(long offset, long records, long written, string text)
    {
        Add(offset - 100, records);

        GroupRow row = Row(Add(offset, records + written));

        Assert.Equal((text, written / 10.0), (row.ProgressText, row.ProduceRate));
        Assert.Equal((records > 0, records > 0), (row.CatchUpSeconds is null, row.LagCaveat is not null));
        Assert.Equal((End - offset, End - offset + records + written), (row.Lag!.Value, row.FullLag!.Value));

        GroupUsage Add(long committed, long end)
        {
            _time.Advance(10_000);
            return _tracks.Add(
                [new ListedGroup("g", 1, "", "Stable", "classic")], [new GroupPosition("g", "t", 0, committed)],
                new Dictionary<(string, int), long> { [("t", 0)] = End },
                new UncommittedPart("g", "t", 1, GroupLag.WithoutCommit(0, end), end))[0];
        }
    }

    [Theory]
    [InlineData(30L, 20L)]
    [InlineData(null, null)]
    public void FullLag_BeforeTheFirstCommit_IsAllRecordsOrUnknown(long? end, long? lag) => Assert.Equal(
        lag,
        Row(_tracks.Add(
            [new ListedGroup("g", 1, "", "Stable", "classic")], [], new Dictionary<(string, int), long>(),
            new UncommittedPart("g", "t", 1, GroupLag.WithoutCommit(10, end), end))[0]).FullLag);

    [Fact]
    public void Group_WithoutMembersInItsFirstSample_MakesNoProgress() => Assert.Equal(
        "No progress", (GroupRow.Of(Sample("Empty", 7)) with { Members = 0 }).Judge(emptyLag: 0).ProgressText);

    [Theory]
    [InlineData(0, 0, "No progress")]
    [InlineData(0, 5, "Measuring")]
    [InlineData(1, 0, "Measuring")]
    public void Lag_SinceTheSample_IsNoProgressOnlyWithoutMembersAndCommits(int members, double rate, string text) =>
        Assert.Equal(text, (Row(Sample("Empty", End)) with { Members = members, Rate = rate }).NewLagProgressText);

    [Fact]
    public void Members_BeforeTheirNextCommitIsDue_AreMeasured() => Assert.Equal(
        [.. Enumerable.Repeat("Measuring", 6), "No progress"],
        Enumerable.Range(0, 7).Select(_ => Row(Sample("Stable", 7)).ProgressText).ToList());

    [Theory]
    [InlineData("Empty", End - 2, true)]
    [InlineData("Empty", End - 1, false)]
    [InlineData("Stable", End - 2, false)]
    public async Task Lag_WithoutMembers_IsJudgedByItsRecords(string state, long lastRecord, bool isDone) =>
        Assert.Equal(isDone, await Sample(state, End - 1).HasLeftNothingAsync(
            (_, range) => Task.FromResult(range.Offset <= lastRecord && lastRecord < range.End)));

    [Theory]
    [InlineData(0, "Catches up in 49 min")]
    [InlineData(30, "Falling behind")]
    public void Judge_OneMemberHasTheBacklog_GivesItsTime(int written, string text)
    {
        AdminGroupMember[] members = [Reader("hot"), Reader("t")];
        TwoTopics(members, hot: 0, other: 0, End);

        Assert.Equal(text, TwoTopics(members, hot: 20, other: End, End + written).ProgressText);
    }

    [Fact]
    public void Judge_OldOffsetInATopicThatTheGroupHasLeft_IsNamedAndNoStall()
    {
        GroupRow[] rows = [.. Enumerable.Range(0, 8).Select(_ => TwoTopics([Reader("t")], hot: 0, other: End, End))];

        Assert.Equal((End, "Caught up; no member reads hot"), (rows[^1].Lag, rows[^1].ProgressText));
    }

    private static AdminGroupMember Reader(string topic) => new(topic, null, "", "", null, [(topic, 0)]);

    private GroupRow TwoTopics(AdminGroupMember[] members, long hot, long other, long hotEnd)
    {
        _time.Advance(10_000);
        GroupUsage sample = _tracks.Add(
            [new ListedGroup("g", 1, "", "Stable", "classic")],
            [new GroupPosition("g", "hot", 0, hot), new GroupPosition("g", "t", 0, other)],
            new Dictionary<(string, int), long> { [("hot", 0)] = hotEnd, [("t", 0)] = End })[0];
        GroupUsage usage = _tracks.WithMembers(sample, members);
        Assert.All(usage.Topics, topic => Assert.Empty(topic.Stalled!));
        return Row(usage);
    }

    private static GroupRow Row(GroupUsage usage) => GroupRow.Of(usage).Judge(0);

    private GroupUsage Sample(string state, long offset, long? consumed = null, string type = "classic")
    {
        _time.Advance(10_000);
        OffsetActivity? activity = consumed is { } count ? new OffsetActivity(0, 0, count) : null;
        return _tracks.Add(
            [new ListedGroup("g", 1, "", state, type)], [new GroupPosition("g", "t", 0, offset, Activity: activity)],
            new Dictionary<(string, int), long> { [("t", 0)] = End })[0];
    }
}
