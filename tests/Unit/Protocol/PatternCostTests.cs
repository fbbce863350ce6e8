using System.Globalization;
using KRaftSharp.Protocol.Patterns;

namespace KRaftSharp.Tests.Unit.Protocol;

public sealed class PatternCostTests
{
    [Theory]
    [InlineData(@"orders-{0}\.[0-9a-f]+\d|", 200, true)]
    [InlineData("[a{0}]", PatternCost.MaxSets, true)]
    [InlineData("[a{0}]", PatternCost.MaxSets + 1, false)]
    [InlineData("[]{0}]", 100, false)]
    [InlineData(@"[a\]{0}]", 100, false)]
    [InlineData("[[:alpha:]{0}]", 100, false)]
    [InlineData(@"\u{0}", 100, false)]
    [InlineData(@"\x{{{0}}}", 100, false)]
    [InlineData("(a|{0})", PatternCost.MaxAlternatives, false)]
    public void Check_PartWithChangingNumber_CountsTheDifferentSets(string part, int count, bool isAccepted)
    {
        string pattern = string.Concat(Enumerable.Range(1000, count).Select(
            number => string.Format(CultureInfo.InvariantCulture, part, number)));

        Assert.Equal(isAccepted, PatternCost.Check(pattern) is null);
    }
}
