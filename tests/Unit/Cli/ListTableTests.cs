using KRaftSharp.Cli.Output;

namespace KRaftSharp.Tests.Unit.Cli;

public sealed class ListTableTests
{
    private const string Name = "shop.billing.invoices.of.the.last.year";

    [Theory]
    [InlineData("订单", "订单     1")]
    [InlineData("e\u0301", "e\u0301        1")]
    [InlineData("🚀", "🚀       1")]
    public void List_WithWideOrCombiningCharacters_IsAlignedInCells(string name, string line)
    {
        using StringWriter output = new();
        Report report = new("group", "lag") { Expendable = [] };
        report.Add(name, 1);

        new Screen(new() { Output = output, IsOutputTerminal = true }, OutputFormat.Text).Show(report);

        Assert.Equal(["group  lag", line], Portable.Lines(output).Split('\n')[..2]);
    }

    [Fact]
    public void Cut_InsideAWideCharacter_LeavesItOut() =>
        Assert.Equal(("订", "🚀"), (TextWidth.Start("订单🚀", 3), TextWidth.End("订单🚀", 3)));

    [Theory]
    [InlineData(100, "topic +partitions +reads", "  shop.orders.created,shop.orders.paid")]
    [InlineData(75, "topic +partitions +reads", "  shop.orders.created +1")]
    [InlineData(60, "topic +reads", "  ...orders.created +1")]
    public void List_AtAnyWidth_HasOneLineForEachNameThatFits(int width, string titles, string end)
    {
        using StringWriter output = new();
        Report report = new("topic", "partitions", "reads") { Expendable = ["partitions"] };
        report.Add(Name, 3, (string[])["shop.orders.created", "shop.orders.paid"]);
        report.Add(new string('x', 200), 1, (string[])[]);

        new Screen(new() { Output = output, IsOutputTerminal = true, Width = width }, OutputFormat.Text).Show(report);

        string[] lines = Portable.Lines(output).Split('\n');
        Assert.Matches($"^{titles}$", lines[0]);
        Assert.StartsWith(Name, lines[1]);
        Assert.EndsWith(end, lines[1]);
        Assert.Equal(new string('x', 200), lines[2]);
        Assert.StartsWith(new string(' ', Name.Length), lines[3]);
        Assert.All(lines.Except([lines[2]]), line => Assert.InRange(line.Length, 0, width));
        Assert.Equal(width < 100, lines[4].StartsWith("--output tsv", StringComparison.Ordinal));
    }
}
