namespace KRaftSharp.Tests.Interop.Upgrade;

public sealed class OutcomeTests
{
    [Theory]
    [InlineData("done\norders\t7\t2,3\tyes\n", "0", 0)]
    [InlineData("done\norders\t3\t1\tyes\tadded\n", "0", 0)]
    [InlineData("done\norders\t3\t1\tyes\n", "1", 1)]
    [InlineData("done\norders\t3\tadded\t1\tyes\n", "0", 2)]
    [InlineData("done\norders\t3+\t1\tyes\n", "0", 2)]
    [InlineData("finished\norders\t3\t1\tyes\n", "0", 1)]
    public void Breaks_BesideTheRelease_AreWhatAScriptWouldMiss(string output, string code, int breaks) => Assert.Equal(
        breaks, new Outcome(output, code).BreaksOf(new("done\norders\t3\t1\tyes\n", "0"), ["list", "done"]).Count());

    [Theory]
    [InlineData("-\tapp joined", 0)]
    [InlineData("-\tapp left", 2)]
    [InlineData("app joined", 2)]
    public void Breaks_FasterRebalance_IgnoreOnlyWhomItWaitedFor(string cells, int breaks)
    {
        Outcome released = new("2026-12-31 10:00:00Z\t180 ms\tapp\tapp joined\n", "0");
        Outcome now = new($"2026-12-31 10:00:01Z\t40 ms\t{cells}\n", "0");

        Assert.Equal(breaks, now.BreaksOf(released, ["describe"]).Count());
    }
}
