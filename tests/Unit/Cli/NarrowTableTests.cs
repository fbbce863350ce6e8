using KRaftSharp.Cli.Output;

namespace KRaftSharp.Tests.Unit.Cli;

public sealed class NarrowTableTests
{
    [Theory]
    [InlineData(
        45, "node  log  detail", "      end", "   1  120  one two three four five six seven", "  22    5  -")]
    [InlineData(
        30, "node  log", "      end", "   1  120", "    detail: one two three four", "    five six seven", "  22    5")]
    public void Table_TooWideForBorders_KeepsItsColumnsAligned(int width, params string[] expected)
    {
        using StringWriter output = new();
        Report report = new("node", "log end", "detail");
        report.Add(1, 120, "one two three four five six seven");
        report.Add(22, 5, Cell.None);

        new Screen(new() { Output = output, IsOutputTerminal = true, Width = width }, OutputFormat.Text).Show(report);

        Assert.Equal(expected, Portable.Lines(output).TrimEnd().Split('\n'));
    }

    [Theory]
    [InlineData(
        34, "user   kind   name", "alice  topic  orders-of-last-year", "bob    group  billing",
        "carol  topic  orders-of-last-year")]
    [InlineData(30, "  user", "topic orders-of-last-year", "  alice", "  carol", "group billing", "  bob")]
    public void Table_WithAHeading_UsesItOnlyIfTooWide(int width, params string[] expected)
    {
        using StringWriter output = new();
        Report report = new("user", "kind", "name") { Heading = ["kind", "name"] };
        report.Add("alice", "topic", "orders-of-last-year");
        report.Add("bob", "group", "billing");
        report.Add("carol", "topic", "orders-of-last-year");

        new Screen(new() { Output = output, IsOutputTerminal = true, Width = width }, OutputFormat.Text).Show(report);

        Assert.Equal(expected, Portable.Lines(output).TrimEnd().Split('\n'));
    }

    [Fact]
    public void Table_OfShortCells_MovesItsZerosIntoOneLine()
    {
        using StringWriter output = new();
        Report report = new("topic", "replication", "size", "lost");
        report.Add("orders-of-the-last-year", 3, 0, 0);

        new Screen(new() { Output = output, IsOutputTerminal = true, Width = 40 }, OutputFormat.Text).Show(report);

        Assert.Matches(@"year +3\s+size: 0; lost: 0\s*$", output.ToString());
    }
}
