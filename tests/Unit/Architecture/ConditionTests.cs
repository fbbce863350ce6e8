using System.Text.RegularExpressions;
using KRaftSharp.Log.Conditions;
using KRaftSharp.Server.Admin.Json;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace KRaftSharp.Tests.Unit.Architecture;

/// <summary>Keeps a node from logging a lasting failure while its health is Green, and from losing an exception.
/// </summary>
public sealed partial class ConditionTests
{
    private const string Advice = "Use the ConditionBoard or OwnedBy, or give the reason in OffBoard";

    // A new project counts as a part of the node until it is named here.
    private static IEnumerable<string> NodeFiles => SourceTree.CSharpFiles.Where(file =>
        file.StartsWith("src/", StringComparison.Ordinal) && !OutsideTheNode().IsMatch(file));

    [Fact]
    public void Warnings_OfANode_ComeFromTheBoardOrHaveAReason()
    {
        var warnings =
            from method in NodesOf<MethodDeclarationSyntax>()
            from attribute in method.AttributeLists.SelectMany(list => list.Attributes)
            where attribute.Name.ToString() == "LoggerMessage" && !QuietOrFatal().IsMatch(attribute.ToString())
            select $"{method.FirstAncestorOrSelf<TypeDeclarationSyntax>()!.Identifier}.{method.Identifier}";

        AssertListed(
            warnings.Except(["ConditionLog.Lasts"]), [.. OffBoard.Events.Values, .. OffBoard.Judged.Values]);
    }

    [Fact]
    public void Messages_WithoutAnAttribute_DoNotExist() => Assert.Empty(
        from call in NodesOf<InvocationExpressionSyntax>()
        where call.Expression is MemberAccessExpressionSyntax access && DirectLogging().IsMatch(access.ToString())
        select $"{call.SyntaxTree.FilePath}: {call.Expression}");

    [Fact]
    public void Tasks_OfANode_HaveAnOwner()
    {
        var ownerless =
            from discard in NodesOf<AssignmentExpressionSyntax>()
            where discard.Left is IdentifierNameSyntax { Identifier.Text: "_" }
            from Match call in TaskCall().Matches(discard.Right.ToString())
            where !discard.SyntaxTree.GetRoot().DescendantNodes().OfType<CatchClauseSyntax>().Any(clause =>
                clause.Filter is null && $"{clause.Declaration?.Type}" == nameof(Exception)
                && clause.FirstAncestorOrSelf<MethodDeclarationSyntax>()?.Identifier.Text == call.Value)
            select Path.GetFileNameWithoutExtension(discard.SyntaxTree.FilePath);

        AssertListed(ownerless, OffBoard.Tasks.Values);
    }

    [Fact]
    public void Codes_OfAllFindingsAndJudgedWarnings_AreInTheManual()
    {
        string[] listed = [.. MarkdownPage.Read(SourceTree.Root, "docs/troubleshoot/health-codes.md").Anchors];
        var ofKinds = Kinds().Select(kind => kind.DescendantNodes().OfType<ArgumentSyntax>().First());

        // Only these two files make findings from codes that the page has by its construction.
        var ofFindings =
            from creation in NodesOf<BaseObjectCreationExpressionSyntax>()
            where Path.GetFileName(creation.SyntaxTree.FilePath) is not ("Findings.cs" or "ConditionHealth.cs")
            let arguments = creation.ArgumentList?.Arguments ?? default
            where creation is ObjectCreationExpressionSyntax { Type: IdentifierNameSyntax type }
                ? type.Identifier.Text == nameof(HealthReason)
                : arguments.Count == 4 && arguments[0].ToString().Contains(nameof(HealthStatus))
            select arguments[1];

        Assert.NotEmpty(ofKinds);
        Assert.Empty(ofKinds.Concat(ofFindings).Select(code => code.ToString().Trim('"')).Concat(OffBoard.Judged.Keys)
            .Except(listed));
    }

    private static IEnumerable<T> NodesOf<T>() =>
        NodeFiles.SelectMany(SourceTree.Nodes<T>);

    private static IEnumerable<FieldDeclarationSyntax> Kinds() => NodesOf<FieldDeclarationSyntax>()
        .Where(field => field.Declaration.Type.ToString() == nameof(ConditionKind));

    private static void AssertListed(IEnumerable<string> found, IEnumerable<string[]> lists)
    {
        (string[] all, string[] listed) = ([.. found], [.. lists.SelectMany(names => names)]);
        Assert.True(!all.Except(listed).Any(), $"{Advice}: {string.Join(", ", all.Except(listed))}");
        Assert.True(!listed.Except(all).Any(), $"Remove from OffBoard: {string.Join(", ", listed.Except(all))}");
    }

    [GeneratedRegex("^src/(Protocol|Client|Cli/|Testing/|Aspire|Schemas/|CloudStores/)|/Backup/")]
    private static partial Regex OutsideTheNode();

    [GeneratedRegex(@"\b(?!Cancel|Dispose)\w+Async\b|\bTask\.Run\b")]
    private static partial Regex TaskCall();

    [GeneratedRegex(@"LogLevel\.(Trace|Debug|Information|Critical)")]
    private static partial Regex QuietOrFatal();

    [GeneratedRegex(@"\.Log(Warning|Error)$|[lL]og(ger)?\.Log$|^LoggerMessage\.Define")]
    private static partial Regex DirectLogging();
}
