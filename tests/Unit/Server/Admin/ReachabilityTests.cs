using KRaftSharp.Server.Admin.Health;
using KRaftSharp.Server.Admin.Json;

namespace KRaftSharp.Tests.Unit.Server.Admin;

/// <summary>The rule that says whether the metadata of node 1 is current.</summary>
public sealed class ReachabilityTests
{
    private static readonly HealthReason Fenced = new(HealthStatus.Yellow, "fenced-brokers", "1 broker is fenced", []);

    [Theory]
    [InlineData("123", "23", "1 of 3 voters. Start node 2 or 3,")]
    [InlineData("12", "2", "1 of 2 voters. Start node 2,")]
    [InlineData("12345", "345", "2 of 5 voters. Start node 3, 4 or 5,")]
    [InlineData("12345", "2345", "1 of 5 voters. Start 2 of the nodes 2, 3, 4 and 5,")]
    [InlineData("234", "34", "1 of 3 voters. Start node 3 or 4,")]
    [InlineData("2", "2", "0 of 1 voters. Start node 2,")]
    public void Outage_MajorityIsLostButRaftStillNamesALeader_SaysWhatToStart(string voters, string lost, string text)
    {
        ControllerOutage outage = View(voters, lost, leader: voters[0] - '0').Outage!;

        Assert.True(outage.IsMajorityLost);
        Assert.StartsWith($"No majority: node 1 reaches {text}", outage.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(null)]
    [InlineData(3)]
    public void Outage_MajorityWithoutAReachableLeader_IsAnElection(int? leader) =>
        Assert.False(View("123", "3", leader).Outage!.IsMajorityLost);

    [Fact]
    public void Outage_AVoterHasANewDisk_NamesItAndTheAwaitedOne()
    {
        string message = (View("123", "3", leader: null) with { Forgetful = [2] }).Outage!.Message;

        Assert.Contains("The vote of node 2 does not count", message, StringComparison.Ordinal);
        Assert.Contains("The quorum waits for node 3", message, StringComparison.Ordinal);
    }

    [Fact]
    public void Outage_VotersAreLostOnlyToThisNode_IsNone() =>
        Assert.Null((View("12345", "345", leader: 2) with { StillCommits = true }).Outage);

    [Fact]
    public void Health_OneVoterIsLost_IsYellowAndCurrent()
    {
        HealthResult health = View("123", "3", leader: 2).Health([Fenced], []);

        Assert.Equal((HealthStatus.Yellow, null), (health.Status, health.Outage));
        Assert.Equal(Fenced, health.Reasons[1]);
        Assert.Equal(["Node 3 does not respond, unreachable since 1970-01-01 00:01:03Z"], health.Reasons[0].Details!);
    }

    [Fact]
    public void Health_MajorityIsLost_PutsTheCauseFirstAndMarksOldFindings()
    {
        HealthResult health = (View("123", "23", leader: null) with { MetadataTimeMs = 7 }).Health([Fenced], []);

        Assert.Equal((HealthStatus.Red, 7), (health.Status, health.Outage!.MetadataTimeMs));
        Assert.Equal(["no-controller", "unreachable-nodes", "fenced-brokers"], health.Reasons.Select(one => one.Code));
        Assert.Equal("Last known: 1 broker is fenced", health.Reasons[2].Message);
    }

    // Each digit is a node id.
    private static Reachability View(string voters, string lost, int? leader) => new(
        1, Ids(voters), leader, [1, .. Ids(voters).Except(Ids(lost))],
        [.. Ids(lost).Select(id => new UnreachableNode(id, 60_000 + (id * 1000), "does not respond"))]);

    private static int[] Ids(string digits) => [.. digits.Select(digit => digit - '0')];
}
