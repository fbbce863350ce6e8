using KRaftSharp.Broker.Node;
using KRaftSharp.Server.Admin.Health;
using KRaftSharp.Server.Admin.Json;

namespace KRaftSharp.Tests.Unit.Server.Admin;

public sealed class ResourceHealthTests
{
    [Fact]
    public void Health_HealthyResources_GivesNoReason()
    {
        NodeSample sample = Sample(new DiskState("/data", true, 1000, 60));
        Assert.Empty(ResourceHealth.Reasons([sample], Quorum(lag: 0, caughtUpMs: 1)));
        Assert.Empty(ResourceHealth.Reasons([sample], Quorum(lag: 7, caughtUpMs: 95_000)));
        Assert.Empty(ResourceHealth.Reasons([], null));
    }

    [Fact]
    public void Health_FailedOrNearlyFullDisks_NamesThem()
    {
        NodeSample sample = Sample(new DiskState("/a", false, 0, 0), new DiskState("/b", true, 1000, 49));
        HealthReason[] reasons = [.. ResourceHealth.Reasons([sample], null)];
        Assert.Equal(["offline-dirs", "disk-nearly-full"], reasons.Select(reason => reason.Code));
        Assert.Equal(["3:/a", "3:/b 4.9% free"], reasons.SelectMany(reason => reason.Examples));
    }

    [Theory]
    [InlineData(true, "is full. Enlarge it")]
    [InlineData(false, "has failed. Repair")]
    public void Health_OfflineDirectory_AdvisesByTheCause(bool isFull, string advice) => Assert.Contains(
        advice, ResourceHealth.Reasons([Sample(new DiskState("/a", false, 0, 0, isFull))], null).First().Details![0]);

    [Fact]
    public void Health_DamagedLog_NamesItsReplicaAndFile()
    {
        NodeSample sample = Sample(new DiskState("/a", true, 1000, 900, Damaged: [new("t-0", "0.log is damaged.")]));
        HealthReason reason = Assert.Single(ResourceHealth.Reasons([sample], null));
        Assert.Equal(("damaged-logs", "3:t-0"), (reason.Code, reason.Examples[0]));
        Assert.Equal("Node 3: 0.log is damaged.", reason.Details![0]);
    }

    [Fact]
    public void Health_VoterLagsTenSeconds_NamesIt()
    {
        HealthReason reason = Assert.Single(ResourceHealth.Reasons([], Quorum(lag: 7, caughtUpMs: 89_000)));
        Assert.Equal("quorum-lag", reason.Code);
        Assert.Equal(["2"], reason.Examples);
        Assert.Null(reason.Details);
    }

    [Fact]
    public void Health_VoterThatReturnedWithANewDisk_IsCalledAnObserver()
    {
        QuorumData quorum = Quorum(lag: 7, caughtUpMs: 89_000) with { Observers = [new(2, "new", 7, 0, null, null)] };
        Assert.Contains("remove-voter 2", Assert.Single(ResourceHealth.Reasons([], quorum)).Details![0]);
    }

    [Fact]
    public void Reasons_NodeWithUnsignedTokens_IsReported() => Assert.Equal(
        "unsigned-tokens", ResourceHealth.Reasons([Sample() with { AcceptsUnsignedTokens = true }], null).First().Code);

    [Theory]
    [InlineData(false, "Yellow")]
    [InlineData(true, "Red")]
    public void Reasons_DiskBelowTheReserve_IsRedIfNoneHasRoom(bool areBothFull, string status)
    {
        DiskState full = new("/a", true, 1000, 60) { IsBelowReserve = true };

        HealthReason reason = Assert.Single(
            ResourceHealth.Reasons([Sample(full, full with { IsBelowReserve = areBothFull })], null));

        Assert.Equal(("disk-full", status), (reason.Code, reason.Status.ToString()));
    }

    private static NodeSample Sample(params DiskState[] disks) =>
        new(3, 0, 0, 0, 0, 0, default, default, 0, 0, 0, 0, false, false, 0, null, disks);

    /// <summary>Node 1 leads, at 100 s; node 2 follows.</summary>
    private static QuorumData Quorum(long lag, long caughtUpMs) => new(
        1, 1, 10,
        [new(1, "", 10, 0, 100_000, 100_000), new(2, "", 10 - lag, lag, 100_000, caughtUpMs)], []);
}
