using KRaftSharp.Cli.Input;

namespace KRaftSharp.Tests.Unit.Cli;

public sealed class PropertyWarningsTests
{
    [Theory]
    [InlineData("url=s3://b/p # note", "line 2: the # and")]
    [InlineData(@"log.dirs=D:\temp", "line 2: a single backslash")]
    [InlineData(@"log.dirs=kafka\history", "line 2: a single backslash")]
    [InlineData("log.retention.ms = 7d", "write log.retention.ms=604800000$")]
    [InlineData(@"log.dirs=D\:\\kafka\u00e9,E:\\a \", "^$")]
    [InlineData("password = #a#b", "^$")]
    [InlineData("log.retention.ms=-1", "^$")]
    public void Check_WarnsOnlyOfLikelyMistakes(string line, string expected)
    {
        string warnings = "";

        PropertyWarnings.Check("f", $" # C:\\a # b\r\n{line}", warning => warnings += warning);

        Assert.Matches(expected, warnings);
    }

    [Theory]
    [InlineData("a=1\nb=2\n a : 3", "line 3: a is also set in line 1")]
    [InlineData("a=1\na=1\n#a=2", "^$")]
    [InlineData("one=x \\\n user=a\ntwo=x \\\n user=b", "^$")]
    public void CheckRepeats_WarnsOfAKeyWithTwoValues(string text, string expected)
    {
        string warnings = "";

        PropertyWarnings.CheckRepeats("f", text, warning => warnings += warning);

        Assert.Matches(expected, warnings);
    }
}
