using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace KRaftSharp.Tests.Unit.Architecture;

public sealed class TidyTests
{
    // Concatenated, so that this file does not match itself.
    private static readonly string[] UnfinishedMarks = ["TO" + "DO", "FIX" + "ME", "NotImplemented" + "Exception"];

    [Fact]
    public void Sources_HoldNoUnfinishedMarks()
    {
        var found =
            from file in SourceTree.CSharpFiles
            from line in SourceTree.Lines(file).Select((text, index) => (text, number: index + 1))
            from mark in UnfinishedMarks
            where line.text.Contains(mark, StringComparison.Ordinal)
            select $"{file}:{line.number}: {mark}";

        Assert.Empty(found);
    }

    /// <summary>The determinism rule is lifted for folders in .editorconfig, never in code.</summary>
    [Fact]
    public void Sources_DoNotSwitchTheDeterminismRuleOff()
    {
        const string Rule = "RS" + "0030";

        Assert.DoesNotContain(SourceTree.CSharpFiles, file =>
            !file.StartsWith("tests/Unit/Architecture/", StringComparison.Ordinal)
            && SourceTree.Lines(file).Any(line => line.Contains(Rule, StringComparison.Ordinal)));
    }

    [Fact]
    public void Namespaces_AreFileScoped() => Assert.DoesNotContain(SourceTree.CSharpFiles, file =>
        SourceTree.Nodes<NamespaceDeclarationSyntax>(file).Any());

    [Fact]
    public void Usings_StandOutsideOfTheNamespace() => Assert.DoesNotContain(SourceTree.CSharpFiles, file =>
        SourceTree.Nodes<BaseNamespaceDeclarationSyntax>(file).Any(space => space.Usings.Count > 0));

    [Fact]
    public void Members_NameTheirAccessibility() => Assert.Empty(
        from file in SourceTree.CSharpFiles
        from member in SourceTree.Nodes<MemberDeclarationSyntax>(file)
        where LacksAccessibility(member)
        select $"{file}:{member.GetLocation().GetLineSpan().StartLinePosition.Line + 1}");

    [Theory]
    [InlineData("class A;", true)]
    [InlineData("public class A { int _a; }", true)]
    [InlineData("public class A { static void B() { } }", true)]
    [InlineData("public class A { static A() { } void I.B() { } partial void C(); }", false)]
    [InlineData("public interface I { void B(); } internal enum E { C }", false)]
    public void LacksAccessibility_IsTrueOnlyWhereOneIsPossible(string code, bool lacks) => Assert.Equal(
        lacks,
        SyntaxFactory.ParseCompilationUnit(code).DescendantNodes().OfType<MemberDeclarationSyntax>()
            .Any(LacksAccessibility));

    [Fact]
    public void Tests_DoNotSleep()
    {
        var found =
            from file in SourceTree.CSharpFiles
            where file.StartsWith("tests/Unit/", StringComparison.Ordinal)
                || file.StartsWith("tests/Property/", StringComparison.Ordinal)
            from access in SourceTree.Nodes<MemberAccessExpressionSyntax>(file)
            where access.Name.Identifier.Text is "Sleep" or "Delay"
                && access.ToString() is "Thread.Sleep" or "Task.Delay"
            select file;

        Assert.Empty(found);
    }

    /// <summary>One plain await can hang a desktop program that waits for the client.</summary>
    [Fact]
    public void Client_NeverAwaitsInItsCallersContext() => Assert.Empty(
        from file in SourceTree.CSharpFiles
        where file.StartsWith("src/Client/", StringComparison.Ordinal)
        from wait in SourceTree.Nodes<AwaitExpressionSyntax>(file)
        where wait.Expression is not (ObjectCreationExpressionSyntax or InvocationExpressionSyntax
        {
            Expression: MemberAccessExpressionSyntax { Name.Identifier.Text: "NoContext" or "Settled" or "Yield" },
        })
        select $"{file}: {wait}");

    /// <summary>Servers send Kafka's error texts. Only the client and the tool use their own.</summary>
    [Fact]
    public void Servers_SendNoTextsOfTheirOwnWithACode()
    {
        const string OwnWords = "ErrorCodes." + "Message(";

        Assert.DoesNotContain(SourceTree.CSharpFiles, file =>
            file.Split('/') is ["src", "Quorum" or "Broker" or "Tiering", ..]
                or ["src", "Mirror", "Copies" or "Fetching" or "Sources" or "State" or "Writing", ..]
            && SourceTree.Lines(file).Any(line => line.Contains(OwnWords, StringComparison.Ordinal)));
    }

    /// <summary>On Windows, a virus scanner makes these calls fail. BusyFiles repeats them.</summary>
    [Fact]
    public void NodeAndTool_RenameAndDeleteThroughTheStorageRoom() => Assert.Empty(
        from file in SourceTree.CSharpFiles
        where file.Split('/') is
            ["src", "Cli" or "Server" or "Testing" or "Operations" or "Backup" or "Mirror" or "Tiering", ..]
        from access in SourceTree.Nodes<MemberAccessExpressionSyntax>(file)
        where access.Name.Identifier.Text is "Move" or "Delete"
            && access.ToString() is "File.Move" or "File.Delete" or "Directory.Move" or "Directory.Delete"
        select $"{file}: {access}");

    /// <summary>State in statics would be shared by the nodes of one simulated cluster.</summary>
    [Fact]
    public void Sources_KeepNoMutableStatics()
    {
        var found =
            from file in SourceTree.CSharpFiles
            where file.StartsWith("src/", StringComparison.Ordinal)
            from field in SourceTree.Nodes<FieldDeclarationSyntax>(file)
            where field.Modifiers.Any(SyntaxKind.StaticKeyword)
                && !field.Modifiers.Any(SyntaxKind.ReadOnlyKeyword)
                && !field.Modifiers.Any(SyntaxKind.ConstKeyword)
            select $"{file}: {field.Declaration}";

        Assert.Empty(found);
    }

    /// <summary>LINQ reads a collection's count and then copies it, which throws if another thread adds in between.
    /// ConcurrentDictionary's Values, Keys and ToArray are safe snapshots.</summary>
    [Fact]
    public void Sources_CopyConcurrentDictionariesByTheirSnapshots()
    {
        string[] copying =
        [
            "OrderBy", "OrderByDescending", "Order", "Reverse", "ToList", "ToHashSet", "ToDictionary", "Concat",
            "ToImmutableArray", "ToFrozenDictionary",
        ];
        var files = SourceTree.CSharpFiles.Where(file => file.StartsWith("src/", StringComparison.Ordinal))
            .Select(file => (File: file, Folder: Path.GetDirectoryName(file))).ToList();
        var concurrent = (
            from file in files
            from field in SourceTree.Nodes<FieldDeclarationSyntax>(file.File)
            where field.Declaration.Type is GenericNameSyntax { Identifier.Text: "ConcurrentDictionary" }
            from variable in field.Declaration.Variables
            select (file.Folder, variable.Identifier.Text)).ToHashSet();
        var found =
            from file in files
            from name in SourceTree.Nodes<IdentifierNameSyntax>(file.File)
            where concurrent.Contains((file.Folder, name.Identifier.Text))
            where name.Parent is SpreadElementSyntax
                || (name.Parent is MemberAccessExpressionSyntax access && access.Expression == name
                    && copying.Contains(access.Name.Identifier.Text))
            select $"{file.File}: {name.Parent}";

        Assert.NotEmpty(concurrent);
        Assert.Empty(found);
    }

    private static bool LacksAccessibility(MemberDeclarationSyntax member) => member switch
    {
        BaseNamespaceDeclarationSyntax or EnumMemberDeclarationSyntax or GlobalStatementSyntax
            or DestructorDeclarationSyntax or { Parent: InterfaceDeclarationSyntax }
            or MethodDeclarationSyntax { ExplicitInterfaceSpecifier: not null }
            or BasePropertyDeclarationSyntax { ExplicitInterfaceSpecifier: not null } => false,
        ConstructorDeclarationSyntax when member.Modifiers.Any(SyntaxKind.StaticKeyword) => false,
        MethodDeclarationSyntax when member.Modifiers.Any(SyntaxKind.PartialKeyword) => false,
        _ => !member.Modifiers.Any(word => word.Text is "public" or "internal" or "protected" or "private" or "file"),
    };
}
