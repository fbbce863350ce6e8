using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace KRaftSharp.Tests.Unit.Architecture;

public sealed class SizeTests
{
    private const int TypeLines = 600;
    private const int MethodLines = 70;
    private const int ConstructorParameters = 8;
    private const int LineColumns = 120;

    /// <summary>Counts all parts of a partial type, so splitting a file does not evade the limit.</summary>
    [Fact]
    public void Types_StayWithin600Lines() => AssertNone(
        from file in SourceTree.CSharpFiles
        where file.StartsWith("src/", StringComparison.Ordinal) && !Exceptions.Tables.ContainsKey(file)
        from type in SourceTree.Parse(file).DescendantNodes(node => node is not TypeDeclarationSyntax)
            .OfType<TypeDeclarationSyntax>()
        group LineCount(type) by $"{Path.GetDirectoryName(file)}: {type.Identifier}" into parts
        where parts.Sum() > TypeLines
        select $"{parts.Key}: {parts.Sum()} lines");

    [Fact]
    public void Tables_Exist() =>
        AssertNone(Exceptions.Tables.Keys.Except(SourceTree.CSharpFiles).Select(file => $"{file}: is gone"));

    [Fact]
    public void Lines_StayWithin120Columns() => AssertNone(
        from file in SourceTree.CSharpFiles
        from line in SourceTree.Lines(file).Select((text, index) => (text, number: index + 1))
        where line.text.Length > LineColumns && !line.text.Contains("https://", StringComparison.Ordinal)
        select $"{file}:{line.number}: {line.text.Length} columns");

    [Fact]
    public void Methods_StayWithin70Lines()
    {
        var found = (
            from file in SourceTree.CSharpFiles
            where !Exceptions.Tables.ContainsKey(file)
            from method in SourceTree.Nodes<SyntaxNode>(file).Where(node =>
                node is BaseMethodDeclarationSyntax or LocalFunctionStatementSyntax or AccessorDeclarationSyntax)
            let lines = LineCount(method)
            where lines > MethodLines
            select (Key: $"{file}: {NameOf(method)}", Lines: lines)).ToList();

        AssertNone(found.Where(entry => !Exceptions.LongMethods.ContainsKey(entry.Key))
            .Select(entry => $"{entry.Key}: {entry.Lines} lines"));
        AssertNone(Exceptions.LongMethods.Keys.Except(found.Select(entry => entry.Key))
            .Select(key => $"{key}: no exception needed any more"));
    }

    /// <summary>Records are exempt: their parameters are data, not things a class depends on.</summary>
    [Fact]
    public void Constructors_TakeUpTo8Parameters()
    {
        var found = (
            from file in SourceTree.CSharpFiles
            from node in SourceTree.Nodes<SyntaxNode>(file)
            let parameters = node switch
            {
                ClassDeclarationSyntax { ParameterList: { } primary } => primary.Parameters.Count,
                ConstructorDeclarationSyntax constructor => constructor.ParameterList.Parameters.Count,
                _ => 0,
            }
            where parameters > ConstructorParameters
            select (Key: $"{file}: {NameOf(node)}", Count: parameters)).ToList();

        AssertNone(found.Where(entry => !Exceptions.WideConstructors.ContainsKey(entry.Key))
            .Select(entry => $"{entry.Key}: {entry.Count} parameters"));
        AssertNone(Exceptions.WideConstructors.Keys.Except(found.Select(entry => entry.Key))
            .Select(key => $"{key}: no exception needed any more"));
    }

    /// <summary>Counts the lines with code from the signature to the closing brace, so that an explanation costs
    /// nothing.</summary>
    private static int LineCount(SyntaxNode method)
    {
        SyntaxToken first = method.ChildTokens().First();
        return method.SyntaxTree.GetText().ToString(new(first.SpanStart, method.Span.End - first.SpanStart)).Split('\n')
            .Count(line => line.AsSpan().Trim() is not ([] or ['/', '/', ..]));
    }

    private static string NameOf(SyntaxNode node) => node switch
    {
        MethodDeclarationSyntax method => method.Identifier.Text,
        LocalFunctionStatementSyntax local => local.Identifier.Text,
        ConstructorDeclarationSyntax constructor => constructor.Identifier.Text,
        ClassDeclarationSyntax type => type.Identifier.Text,
        _ => node.Parent is null ? node.Kind().ToString() : $"{node.Kind()} of {NameOf(node.Parent)}",
    };

    private static void AssertNone(IEnumerable<string> violations)
    {
        List<string> found = [.. violations];
        Assert.True(found.Count == 0, string.Join(Environment.NewLine, found));
    }
}
