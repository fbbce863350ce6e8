using KRaftSharp.Cli.Records.Consume;

namespace KRaftSharp.Tests.Unit.Cli;

public sealed class RecentPrintsTests
{
    [Theory]
    [InlineData(0.1, 0, 0)]
    [InlineData(1, 0, 30)]
    [InlineData(1, 350, 0)]
    public void Starts_AfterFourPrints_ForgetOnlyWhatWasReadLongAgo(double periods, int unread, long expected)
    {
        RecentPrints recent = new();
        for (int print = 1; print <= 4; print++)
        {
            recent.Add(new("t", 0), 10 * (print - 1));
            recent.OnReaderSeen(RecentPrints.Period * periods * print, 100 * print, Math.Min(unread, 100 * print));
        }

        Assert.Equal(expected, Assert.Single(recent.Starts).Value);
    }
}
