using System.Globalization;
using System.Text.Json.Nodes;
using KRaftSharp.Log.Epochs;
using KRaftSharp.Log.Remote;
using static KRaftSharp.Log.Remote.RemoteSegmentState;
using static KRaftSharp.Tests.RemoteSegments;

namespace KRaftSharp.Tests.Unit.Log.Remote;

public sealed class RemoteHistoryTests
{
    private static readonly EpochEntry[] Epochs = [new(2, 100), new(3, 200), new(5, 300)];

    /// <summary>The results of Apache Kafka 4.4.0.</summary>
    public static TheoryData<string> Recorded =>
        [.. File.ReadAllLines(Repository.PathOf("tests", "Unit", "Log", "Remote", "lineage.jsonl"))];

    [Theory]
    [MemberData(nameof(Recorded))]
    public void RangeOf_RecordedCase_IsWholeExactlyIfItBelongsInKafka(string line)
    {
        JsonNode recorded = JsonNode.Parse(line)!;
        RemoteSegment segment =
            Of(1, (long)recorded["startOffset"]!, (long)recorded["endOffset"]!, EpochsOf(recorded["epochs"]!));

        RemoteHistory history = RemoteSegmentList.Empty.In(EpochsOf(recorded["logEpochs"]!), (long)recorded["logEnd"]!);

        Assert.Equal((bool)recorded["belongs"]!, history.RangeOf(segment)?.IsWhole == true);
    }

    [Fact]
    public void From_ALostBranchAndAnOverlap_HasEachOffsetOfTheLogOnce()
    {
        RemoteHistory history = HistoryOf(
            Of(1, 100, 249, new(2, 100), new(3, 200)), Of(2, 250, 349, new EpochEntry(3, 250)),
            Of(3, 350, 399, new EpochEntry(4, 350)), Of(4, 280, 379, new(3, 280), new(5, 300)));

        Assert.Equal(
            [(1, 120, 249), (2, 250, 299), (4, 300, 379)],
            history.From(120).Select(range => (range.Segment.Id.Low, range.StartOffset, range.EndOffset)));
        Assert.Equal((379, 380, 250), (history.HighestOffset, history.ReadableEnd(100), history.CopiedEnd(100)));
        Assert.Equal((2800, 1000), (history.SizeBytes(100), history.SizeBytes(200, 300)));
        Assert.Null(history.Find(380));
    }

    [Fact]
    public void CopiedEnd_ALaterSegmentAfterAGap_StopsAtTheGap()
    {
        RemoteHistory history = HistoryOf(
            Of(1, 100, 149, new EpochEntry(2, 100)).In(DeleteStarted), Of(2, 150, 199, new EpochEntry(2, 150)));

        Assert.Equal((199, 100, 0), (history.HighestOffset, history.CopiedEnd(100), history.SizeBytes(100, 150)));
    }

    [Fact]
    public void Find_BelowTheFirstEpochsRecordedStart_FindsASegmentOfThatEpoch() =>
        Assert.True(HistoryOf(Of(1, 40, 59, new(1, 40), new(2, 50))).Find(45)?.IsWhole);

    [Theory]
    [InlineData(1, 500, true)]
    [InlineData(2, 119, true)]
    [InlineData(2, 120, false)]
    [InlineData(4, 500, false)]
    [InlineData(6, 119, false)]
    public void IsObsolete_LogStartsAt120_SparesWhatALeaderMayNeed(int epoch, long end, bool expected) =>
        Assert.Equal(expected, HistoryOf().IsObsolete(Of(1, 0, end, new EpochEntry(epoch, 0)), 120));

    [Theory]
    [InlineData(CopyStarted, CopyFinished, CopyFinished)]
    [InlineData(CopyStarted, DeleteStarted, DeleteStarted)]
    [InlineData(CopyStarted, DeleteFinished, CopyStarted)]
    [InlineData(CopyFinished, CopyStarted, CopyFinished)]
    [InlineData(CopyFinished, DeleteFinished, CopyFinished)]
    [InlineData(DeleteStarted, CopyFinished, DeleteStarted)]
    [InlineData(DeleteStarted, DeleteFinished, null)]
    public void With_AChangeOfState_TakesOnlyKafkasSteps(
        RemoteSegmentState before, RemoteSegmentState change, RemoteSegmentState? after)
    {
        RemoteSegment segment = Of(1, 0, 9);

        RemoteSegmentList list = RemoteSegmentList.Of([segment.In(before)]).With(segment.In(change));

        Assert.Equal((after, after == CopyFinished ? 100 : 0), (list.Find(segment.Id)?.State, list.FinishedBytes));
    }

    [Fact]
    public void With_AnUnknownSegmentThatHasNotJustStarted_IsDropped() =>
        Assert.Empty(RemoteSegmentList.Empty.With(Of(1, 0, 9)).All);

    private static RemoteHistory HistoryOf(params RemoteSegment[] segments) =>
        RemoteSegmentList.Of(segments).In(Epochs, 400);

    private static EpochEntry[] EpochsOf(JsonNode map) =>
    [
        .. map.AsObject().Select(
            entry => new EpochEntry(int.Parse(entry.Key, CultureInfo.InvariantCulture), (long)entry.Value!)),
    ];
}
