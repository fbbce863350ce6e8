using System.Text.RegularExpressions;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace KRaftSharp.Tests.Unit.Architecture;

/// <summary>Keeps the guides for developers from recommending a name that an application cannot use.</summary>
/// <remarks>The compiler checks the examples, but not the names in the sentences between them.</remarks>
public sealed partial class DocumentedApiTests
{
    private static readonly string[] Packages =
    [
        .. Directory.GetDirectories(Path.Combine(SourceTree.Root, "src"))
            .Where(folder => File.Exists(Path.Combine(folder, "PublicAPI.Shipped.txt")))
            .Select(folder => $"src/{Path.GetFileName(folder)}/"),
    ];

    private static readonly HashSet<string> Hidden = FindHiddenNames();

    [Fact]
    public void Guides_EveryNameOfAPackage_IsPublic() => Assert.Empty(
        from path in Portable.Files(Path.Combine(SourceTree.Root, "docs", "develop"), "*.md")
            .Concat(Packages.Select(package => $"{package}README.md"))
        from name in HiddenIn(MarkdownPage.Read(SourceTree.Root, path))
        select $"{path}: {name}");

    [Fact]
    public void HiddenIn_InternalTypeAndMethod_FindsBoth() => Assert.Equal(
        ["ClientRuntime", "ForgetIfLost"],
        HiddenIn(new("page.md", "`ClientRuntime`, `consumer.ForgetIfLost(record)` and `consumer.AcquireAsync()`")));

    private static IEnumerable<string> HiddenIn(MarkdownPage page) =>
        page.CodeSpans.SelectMany(WordsOf).Where(Hidden.Contains);

    /// <summary>Returns the names that a package declares as internal, and that occur in no public signature.</summary>
    private static HashSet<string> FindHiddenNames()
    {
        HashSet<string> names =
        [
            .. from file in SourceTree.CSharpFiles
               where Packages.Any(package => file.StartsWith(package, StringComparison.Ordinal))
               from member in SourceTree.Nodes<MemberDeclarationSyntax>(file)
               where member.Modifiers.Any(SyntaxKind.InternalKeyword)
               from token in member.ChildTokens()
               where token.IsKind(SyntaxKind.IdentifierToken)
               select token.ValueText,
        ];
        names.ExceptWith(Packages
            .SelectMany(package => Portable.Files(Path.Combine(SourceTree.Root, package), "PublicAPI.*.txt"))
            .SelectMany(file => WordsOf(File.ReadAllText(file))));
        names.Remove("Services"); // in a guide, this is the property of the host's builder
        return names;
    }

    private static IEnumerable<string> WordsOf(string text) => Word().Matches(text).Select(match => match.Value);

    [GeneratedRegex(@"\w+")]
    private static partial Regex Word();
}
