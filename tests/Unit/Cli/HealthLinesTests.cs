using System.Text.Json;
using KRaftSharp.Cli.Cluster;

namespace KRaftSharp.Tests.Unit.Cli;

public sealed class HealthLinesTests
{
    private static readonly JsonElement[] Reasons =
    [
        .. JsonElement.Parse("""
            [{"status":"Yellow","code":"unreachable-nodes","message":"Lost","examples":["2"]},
             {"status":"Red","code":"leaderless","message":"None","examples":["a","b","c","d"],
              "cause":"unreachable-nodes"},
             {"status":"Yellow","code":"clock-skew","message":"Late","examples":[]}]
            """).EnumerateArray(),
    ];

    [Fact]
    public void Lines_OnATerminal_PutEffectsBelowTheirCause() => Assert.Equal(
        [
            "Red    unreachable-nodes: Lost: 2", "         As a result:", "         - leaderless: None: a, b, c, ...",
            "         See 'A node is down' in docs/troubleshoot/symptoms.md.", "Yellow clock-skew: Late",
        ],
        HealthCommand.Lines(Reasons, isTerminal: true));

    [Fact]
    public void Lines_OneSentenceForManyPartitions_HaveItOnceOnATerminal()
    {
        JsonElement[] reasons =
        [
            Reasons[0],
            .. JsonElement.Parse("""
                [{"status":"Red","code":"leaderless","message":"None","cause":"unreachable-nodes",
                  "details":["a-0: Waits for 2.","b-0: Waits for 3.","c-0: Waits for 2.","Start them."]},
                 {"status":"Yellow","code":"fenced-brokers","message":"One","cause":"unreachable-nodes"}]
                """).EnumerateArray(),
        ];

        Assert.Equal(
            ["a-0, c-0: Waits for 2.", "b-0: Waits for 3.", "Start them.", "- also fenced-brokers"],
            HealthCommand.Lines(reasons, isTerminal: true).Take(3..^1).Select(line => line.Trim()));
        Assert.Equal(7, HealthCommand.Lines(reasons, isTerminal: false).Count());
    }

    [Fact]
    public void Lines_InAPipe_StayFlat() => Assert.Equal(
        ["Yellow unreachable-nodes: Lost: 2", "Red    leaderless: None: a, b, c, d", "Yellow clock-skew: Late"],
        HealthCommand.Lines(Reasons, isTerminal: false));
}
