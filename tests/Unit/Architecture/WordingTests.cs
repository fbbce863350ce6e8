using System.Text.RegularExpressions;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace KRaftSharp.Tests.Unit.Architecture;

/// <summary>Holds code and docs to the last two tables of docs/internals/writing.md.</summary>
public sealed partial class WordingTests
{
    private const string StyleGuide = "docs/internals/writing.md";

    // These texts are Kafka's, word for word.
    private const string KafkaTexts = "src/Protocol/Errors/KafkaMessages.cs";

    private static IEnumerable<string> Sources =>
        SourceTree.CSharpFiles.Where(file => file.StartsWith("src/", StringComparison.Ordinal));

    [Fact]
    public void Texts_UseNoForbiddenWord()
    {
        Regex forbidden = new($@"\b({Forbidden("do not write")})\b", RegexOptions.IgnoreCase | RegexOptions.Compiled);

        AssertNone(
            from file in Sources.Concat(Files("docs", "*.md")).Concat(Files("scripts", "*.sh")).Append("README.md")
            where file is not (StyleGuide or KafkaTexts)
            from line in SourceTree.Lines(file).Index()
            where forbidden.IsMatch(line.Item)
            select $"{file}:{line.Index + 1}: {line.Item.Trim()}");
    }

    [Fact]
    public void Names_UseNoForbiddenWord()
    {
        Regex forbidden = new($"(?<!At)({Forbidden("not in a name")})s?(?![a-z])");
        HashSet<string> released =
        [
            .. Files("src", "PublicAPI.Shipped.txt").SelectMany(SourceTree.Lines)
                .SelectMany(line => line.Split('.', ' ', '(', '<')),
        ];

        AssertNone(
            from file in Sources
            from node in SourceTree.Parse(file).DescendantNodes(node => node is not BlockSyntax)
            let name = NameOf(node)
            where name is not null && forbidden.IsMatch(name) && !released.Contains(name)
            select $"{file}: {name}");
    }

    [Fact]
    public void Summaries_DoNotStartWithAQuestionWord() => AssertNone(
        from file in Sources
        from summary in QuestionSummary().Matches(string.Join('\n', SourceTree.Lines(file)))
        select $"{file}: {summary.Value}");

    private static string? NameOf(SyntaxNode node) => node switch
    {
        BaseTypeDeclarationSyntax type => type.Identifier.Text,
        MethodDeclarationSyntax method => method.Identifier.Text,
        VariableDeclaratorSyntax field => field.Identifier.Text,
        _ => null,
    };

    /// <summary>Returns the first column of a table of the guide as the alternatives of a regular expression.</summary>
    private static string Forbidden(string heading) => string.Join('|', SourceTree.Lines(StyleGuide)
        .SkipWhile(line => !line.StartsWith($"| {heading} |", StringComparison.Ordinal)).Skip(2)
        .TakeWhile(line => line.StartsWith('|'))
        .SelectMany(line => line.Split('|')[1].Split(',')).Select(word => word.Trim(' ', '`')));

    private static IEnumerable<string> Files(string folder, string pattern) =>
        Directory.EnumerateFiles(Path.Combine(SourceTree.Root, folder), pattern, SearchOption.AllDirectories)
            .Select(file => Path.GetRelativePath(SourceTree.Root, file).Replace('\\', '/'));

    private static void AssertNone(IEnumerable<string> violations)
    {
        string text = string.Join(Environment.NewLine, violations);
        Assert.True(text.Length == 0, text);
    }

    [GeneratedRegex(@"<summary>[\s/]*(What|Who|Whose|Whether|How|Where|When|Why|Which)\b.*")]
    private static partial Regex QuestionSummary();
}
