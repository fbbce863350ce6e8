using KRaftSharp.Cli.Mirrors;
using KRaftSharp.Mirror.Commands;

namespace KRaftSharp.Tests.Unit.Cli;

public sealed class CopyProgressTests
{
    [Theory]
    [InlineData(TopicStates.Mirroring, 800, 9000, "100/s, 8.0 s left", false)]
    [InlineData(TopicStates.Mirroring, 1200, 9000, "time left unknown", false)]
    [InlineData(TopicStates.Mirroring, TopicStatus.UnknownLag, 0, "time left unknown", false)]
    [InlineData(TopicStates.Unreachable, 0, 9000, "the source is unreachable", false)]
    [InlineData(TopicStates.Mirroring, 3, 20, "caught up", true)]
    [InlineData(TopicStates.Stopped, 800, 9000, "no topic is being copied", true)]
    public void Progress_TwoSecondsAfterALagOf1000_EstimatesByItsFall(
        string state, long lag, long ageMs, string outlook, bool isDone)
    {
        CopyProgress progress = new();
        progress.Add(TimeSpan.Zero, [new("t", TopicStates.Mirroring, 1000, 0, null)]);
        progress.Add(TimeSpan.FromSeconds(1), [new("t", TopicStates.Mirroring, 900, 0, null)]);
        progress.Add(TimeSpan.FromSeconds(2), [new("t", state, lag, 0, null, ageMs, Copied: 200)]);

        Assert.EndsWith(outlook, progress.Words);
        Assert.Equal(isDone, progress.IsDone);
    }

    [Fact]
    public void Progress_OfAnEmptyMirror_WaitsForARoundAndIsIncomplete()
    {
        CopyProgress progress = new();
        progress.Add(TimeSpan.Zero, [], hasErrors: true);
        Assert.False(progress.IsDone);

        progress.Add(TimeSpan.FromSeconds(10), [], hasErrors: true);

        Assert.Equal((true, true, 0), (progress.IsDone, progress.IsIncomplete, progress.Part));
    }

    [Fact]
    public void Progress_WhileALagIsUnknown_StaysAtZeroAndTakesNoSample()
    {
        CopyProgress progress = new();
        progress.Add(TimeSpan.Zero, [new("t", TopicStates.Mirroring, TopicStatus.UnknownLag, 0, null, Copied: 50)]);
        Assert.Equal(0, progress.Part);

        progress.Add(TimeSpan.FromSeconds(1), [new("t", TopicStates.Mirroring, 900, 0, null)]);
        progress.Add(TimeSpan.FromSeconds(2), [new("t", TopicStates.Mirroring, 800, 0, null)]);

        Assert.EndsWith("100/s, 8.0 s left", progress.Words);
    }
}
