using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace KRaftSharp.Tests.Unit.Architecture;

/// <summary>Rejects a conditional expression as a branch of another: use statements or a switch expression.</summary>
public sealed class ConditionalTests
{
    [Fact]
    public void Sources_ChainNoConditionalExpressions()
    {
        string found = string.Join(
            Environment.NewLine,
            from file in SourceTree.CSharpFiles
            where file.StartsWith("src/", StringComparison.Ordinal)
            from chain in SourceTree.Nodes<ConditionalExpressionSyntax>(file).Where(IsChain)
            select $"{file}:{chain.GetLocation().GetLineSpan().StartLinePosition.Line + 1}: a chain of ?:");

        Assert.True(found.Length == 0, found);
    }

    [Theory]
    [InlineData("a ? 1 : b ? 2 : 3", true)]
    [InlineData("a ? b ? 1 : 2 : 3", true)]
    [InlineData("a ? 1 : ((b ? 2 : 3))", true)]
    [InlineData("a ? 1 : 2", false)]
    [InlineData("(a ? 1 : 2) + (b ? 3 : 4)", false)]
    [InlineData("a ? 1 : F(b ? 2 : 3)", false)]
    public void Chains_AreBranchesThatAreConditionalsThemselves(string expression, bool isChain) =>
        Assert.Equal(isChain, SyntaxFactory.ParseExpression(expression).DescendantNodesAndSelf()
            .OfType<ConditionalExpressionSyntax>().Any(IsChain));

    private static bool IsChain(ConditionalExpressionSyntax one) =>
        IsConditional(one.WhenTrue) || IsConditional(one.WhenFalse);

    private static bool IsConditional(ExpressionSyntax branch) => branch is ParenthesizedExpressionSyntax inner
        ? IsConditional(inner.Expression)
        : branch is ConditionalExpressionSyntax;
}
