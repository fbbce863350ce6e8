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
    public void Lines_InAPipe_StayFlat() => Assert.Equal(
        ["Yellow unreachable-nodes: Lost: 2", "Red    leaderless: None: a, b, c, d", "Yellow clock-skew: Late"],
        HealthCommand.Lines(Reasons, isTerminal: false));
}
