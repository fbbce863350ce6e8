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
        breaks, new Outcome(output, code).BreaksOf(new("done\norders\t3\t1\tyes\n", "0"), "done").Count());
}
