using System.Text.RegularExpressions;
using KRaftSharp.Operations;

namespace KRaftSharp.Tests.Unit.Server.Operations;

public sealed class NameFilterTests
{
    [Theory]
    [InlineData("DLQ  billing", true)]
    [InlineData("*.dlq", true)]
    [InlineData("bill*dlq", true)]
    [InlineData("dlq*bill", false)]
    [InlineData("billing retry", false)]
    public void Matches_WordsAndStars_NeedsThemAll(string filter, bool matches) =>
        Assert.Equal(matches, new NameFilter(filter).Matches("shop.billing.dlq"));

    [Fact]
    public void Matches_RandomTexts_AgreesWithARegularExpression()
    {
        Random random = new(1);
        for (int i = 0; i < 1000; i++)
        {
            (string filter, string name) = (random.GetString("aB.* ", i % 7), random.GetString("Ab.", i % 9));

            Assert.Equal(
                filter.Split(' ').All(word =>
                    Regex.IsMatch(name, Regex.Escape(word).Replace(@"\*", ".*"), RegexOptions.IgnoreCase)),
                new NameFilter(filter).Matches(name));
        }
    }
}
