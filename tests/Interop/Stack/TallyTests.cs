namespace KRaftSharp.Tests.Interop.Stack;

public sealed class TallyTests
{
    [Theory]
    [InlineData("2 1,3 2,1 3", true, true)]
    [InlineData("1,2,2,3", false, true)]
    [InlineData("", false, false)]
    [InlineData("1,3", false, false)]
    [InlineData("1,1,3", false, false)]
    [InlineData("1 1,2 2,3 1", false, false)]
    [InlineData("1 1,2 2,3 3,3 4", false, false)]
    public void Tally_OutputForThreeNumbers_IsRightOnlyWithEachOfThem(string output, bool once, bool atLeastOnce)
    {
        Tally tally = Tally.Of(output.Split(',', StringSplitOptions.RemoveEmptyEntries), 3);

        Assert.Equal((once, atLeastOnce), (tally.IsRight(mayRepeat: false), tally.IsRight(mayRepeat: true)));
    }
}
