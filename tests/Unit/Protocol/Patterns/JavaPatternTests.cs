using KRaftSharp.Protocol.Patterns;
using KRaftSharp.Tests.Unit.Architecture;
using KRaftSharp.Tests.Unit.Protocol.Security;

namespace KRaftSharp.Tests.Unit.Protocol.Patterns;

public sealed class JavaPatternTests
{
    [Theory]
    [InlineData(@"[a-zA-Z0-9\.\-\_]+", "a.b-c_d", "a,b")]
    [InlineData(@"[\p{Alnum}._-]+", "svc_1", "ö")]
    [InlineData(@"\Qa.[\E[^,]*+", "a.[b", "ab[b")]
    [InlineData(@"\w\d\s", "a1 ", "ö1 ")]
    [InlineData(@"(?U)\w\d", "ö٣", "-1")]
    [InlineData("a*+a|b", "b", "aa")]
    [InlineData("[a-z&&[^b]][a[0-9]]", "a1", "b1")]
    [InlineData("[a-c-[b]]+", "b-", "d")]
    [InlineData("(?i)kö", "Kö", "KÖ")]
    [InlineData("(?i)[a-z]", "K", "\u212A")]
    [InlineData("(?iu)ö(?-i)a", "Öa", "ÖA")]
    [InlineData(@"(?<first>a)(b)\1\k<first>\2", "abaab", "abbaa")]
    [InlineData("(?x) a [b c] # comment", "ac", "a ")]
    [InlineData("a.", "ab", "a\r")]
    [InlineData(@"\x{1F600}{2}", "😀😀", "😀")]
    public void Whole_JavasSyntax_HasJavasMeaning(string pattern, string right, string wrong)
    {
        Assert.Matches(new JavaPattern(pattern).Whole, right);
        Assert.DoesNotMatch(new JavaPattern(pattern).Whole, wrong);
    }

    /// <summary>Each line has a generated pattern, a text, the result of replaceAll in Java 17, and the replacement.
    /// </summary>
    [Fact]
    public void Substitution_RecordedCases_AgreeWithJava()
    {
        string[] lines = File.ReadAllLines(Path.Combine(SourceTree.Root, "tests/Unit/Protocol/Patterns/java.tsv"));
        string[] wrong = [.. lines.Where(line =>
        {
            string[] parts = [.. line.Split('\t').Select(part => Uri.UnescapeDataString(part))];
            JavaPattern pattern = new(parts[0]);
            return pattern.Anywhere.Replace(parts[1], pattern.Substitution(parts[3])) != parts[2];
        })];

        Assert.NotEmpty(lines);
        Assert.True(wrong.Length == 0, string.Join('\n', wrong.OrderBy(line => line.Length).Take(30)));
    }

    [Theory]
    [InlineData("${name}$2", "ab")]
    [InlineData(@"$12\$1\\", @"a2$1\")]
    [InlineData("$3$&", "$3$&")]
    public void Substitution_GroupsAndEscapes_AreJavas(string replacement, string result)
    {
        JavaPattern pattern = new("(?<name>a)(b)");
        Assert.Equal(result, pattern.Anywhere.Replace("ab", pattern.Substitution(replacement)));
    }

    [Fact]
    public void Split_PatternWithAGroup_ReturnsOnlyTheParts() =>
        Assert.Equal(["a", "b", "c"], new JavaPattern("(,|;)").Split("a,b;c"));

    [Theory]
    [InlineData("(", "Unclosed group near index 1")]
    [InlineData("a)(", "Unmatched closing ')'")]
    [InlineData("*", "Dangling meta character '*' near index 0")]
    [InlineData("[a", "Unclosed character class")]
    [InlineData("[z-a]", "Illegal character range")]
    [InlineData(@"\p{IsHan}", "unsupported character property {IsHan}")]
    [InlineData(@"\X", "unsupported escape sequence")]
    public void Create_InvalidOrUnsupported_NamesTheCause(string pattern, string cause) =>
        Assert.Contains(cause, Assert.Throws<ArgumentException>(() => new JavaPattern(pattern)).Message);

    [Fact]
    public void Create_Fuzzed_FailsCleanly() => Assert.All(
        Mutants.Of(@"(?ix:[^a-f&&[\w\P{L}]\x41-\u0050]++)(?<n>\Qa\E{1,2}?)\k<n>\1\012\cA\x{1F600}|\R#c", 5000)
            .Append(new string('[', 100_000)),
        text => Assert.True(
            Record.Exception(() => new JavaPattern(text))?.GetType() is var type
                && (type is null || type == typeof(ArgumentException)),
            text));
}
