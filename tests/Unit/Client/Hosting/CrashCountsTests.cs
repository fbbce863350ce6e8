using KRaftSharp.Client;
using KRaftSharp.Client.Hosting;

namespace KRaftSharp.Tests.Unit.Client.Hosting;

public sealed class CrashCountsTests
{
    private const int Limit = 4096;

    [Fact]
    public void RunningCall_OwnerAfterOwnerCrashes_CountsOnceForEach()
    {
        string metadata = "";
        for (int crashes = 0; crashes < 3; crashes++)
        {
            CrashCounts counts = Inherit(metadata);
            Assert.Equal((crashes, 0), (counts.Of(12), counts.Of(11)));
            counts.OnCallBegun(11);
            counts.OnCallBegun(12);
            counts.OnCallEnded(11);
            metadata = counts.Format(commit: 10, isDrained: false, Limit);
        }

        Assert.Equal("kraftsharp-crashes-1:10,2,3;", metadata);
    }

    [Theory]
    [InlineData(10, "kraftsharp-crashes-1:10,2,1;")]
    [InlineData(13, "")]
    public void Drain_CancelsCalls_KeepsOnlyTheEarlierCrashesOfUnfinishedRecords(long commit, string metadata)
    {
        CrashCounts counts = Inherit("kraftsharp-crashes-1:10,2,1;");
        counts.OnCallBegun(12);
        counts.OnCallBegun(14);

        Assert.Equal(metadata, counts.Format(commit, isDrained: true, Limit));
    }

    [Theory]
    [InlineData(false, 4096, "kraftsharp-crashes-1:10;")]
    [InlineData(false, 23, "")]
    [InlineData(true, 4096, "")]
    public void OrdinaryWorker_MarksEachCommitButItsLast(bool isDrained, int maxLength, string metadata) =>
        Assert.Equal(metadata, new CrashCounts().Format(commit: 10, isDrained, maxLength, countsEachCall: false));

    [Fact]
    public void OrdinaryWorker_CrashesTwiceInALongBacklog_WatchesFewRecordsAndThenMany()
    {
        string metadata = "kraftsharp-crashes-1:10;";
        foreach (int watched in (int[])[100, 2000])
        {
            CrashCounts counts = Inherit(metadata);
            Enumerable.Range(10, 5000).ToList().ForEach(offset => counts.OnTaken(offset, end: 5010));

            Assert.Equal(watched, Enumerable.Range(10, 5000).Sum(offset => counts.Of(offset)));
            Assert.Equal((true, false), (counts.IsRecovering(5009), counts.IsRecovering(5010)));
            metadata = counts.Format(commit: 10, isDrained: false, Limit, countsEachCall: false);
        }
    }

    [Fact]
    public void OrdinaryWorker_RecordsArriveAfterTheCrash_AreNotWatched()
    {
        CrashCounts counts = Inherit("kraftsharp-crashes-1:10;");

        counts.OnTaken(10, end: 11);
        counts.OnTaken(11, end: 12);

        Assert.Equal((1, 0), (counts.Of(10), counts.Of(11)));
    }

    [Theory]
    [InlineData(5, 1, 0, false, false)]
    [InlineData(5, 2, 0, true, false)]
    [InlineData(5, 3, 0, true, false)]
    [InlineData(5, 4, 0, true, true)]
    [InlineData(5, 4, 4, true, false)]
    [InlineData(5, 5, 4, true, true)]
    [InlineData(2, 1, 0, true, false)]
    [InlineData(2, 2, 1, true, true)]
    public void Rule_GivesUpOnlyAfterACrashOfACallThatRanAlone(
        int deliveries, int crashes, int unproven, bool isSuspect, bool isGivenUp)
    {
        CrashRule rule = new(deliveries);

        Assert.Equal(isSuspect, rule.IsSuspect(crashes));
        Assert.Equal(isGivenUp, rule.FindVerdict(crashes, unproven) is not null);
    }

    [Theory]
    [InlineData(28, "kraftsharp-crashes-1:10,9,3;")]
    [InlineData(27, "")]
    public void Counts_DoNotAllFit_HighestStay(int maxLength, string metadata)
    {
        CrashCounts counts = Inherit("kraftsharp-crashes-1:10,1,1,9,3;");

        Assert.Equal(metadata, counts.Format(commit: 10, isDrained: false, maxLength));
    }

    [Theory]
    [InlineData("kraftsharp-crashes-1:10,0,4;rest", 4, "rest")]
    [InlineData("kraftsharp-crashes-1:9,1,4;rest", 0, "rest")]
    [InlineData("kraftsharp-crashes-1:10,0;", 0, "")]
    [InlineData("kraftsharp-crashes-1:10,0,4,x,1;", 0, "")]
    [InlineData("kraftsharp-crashes-1:10,0,4", 0, "kraftsharp-crashes-1:10,0,4")]
    [InlineData("another program; 10,0,4;", 0, "another program; 10,0,4;")]
    public void Metadata_IsRead_CountsOnlyIfValidForThisOffset(string metadata, int crashes, string rest)
    {
        CrashCounts counts = new();

        OffsetAndMetadata commit = counts.Inherit(new OffsetAndMetadata(10) with { Metadata = metadata });

        Assert.Equal((crashes, rest), (counts.Of(10), commit.Metadata));
    }

    [Fact]
    public void Metadata_IsRandom_GivesCountsThatCanBeWrittenAndReadAgain()
    {
        Random random = new(GeneratedValues.First(1));
        string[] parts = ["10", "0", "3", ",", ",", ",", ";", "-1", "x", " ", $"{long.MaxValue}", $"{ulong.MaxValue}"];
        for (int i = 0; i < 5000; i++)
        {
            string tail = string.Concat(random.GetItems(parts, random.Next(8)));
            CrashCounts counts = Inherit($"kraftsharp-crashes-1:10,{tail};");

            CrashCounts next = Inherit(counts.Format(commit: 10, isDrained: false, Limit));

            Assert.All((long[])[10, 13, 20], offset => Assert.Equal(counts.Of(offset), next.Of(offset)));
            Assert.InRange(counts.Of(10), 0, 1000);
        }
    }

    private static CrashCounts Inherit(string metadata)
    {
        CrashCounts counts = new();
        counts.Inherit(new OffsetAndMetadata(10) with { Metadata = metadata });
        return counts;
    }
}
