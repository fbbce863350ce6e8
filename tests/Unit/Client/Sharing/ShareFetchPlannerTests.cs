using KRaftSharp.Client.Sharing;

namespace KRaftSharp.Tests.Unit.Client.Sharing;

public sealed class ShareFetchPlannerTests
{
    [Fact]
    public void Demand_OnlySetsTheStart_GetsAFetchForNoRecordsOnceASecond()
    {
        ShareFetchPlanner planner = new(new() { BootstrapServers = "localhost:9092", GroupId = "g" }, new());
        ShareNode node = new(id: 1) { FetchedAtMs = 5000 };
        long nextMs = long.MaxValue;

        Assert.Null(planner.Plan(node, [node], ShareDemand.OnlyStart, nowMs: 5999, ref nextMs));
        Assert.Equal(6000, nextMs);
        Assert.Equal(0, planner.Plan(node, [node], ShareDemand.OnlyStart, nowMs: 6000, ref nextMs)?.MaxRecords);
    }
}
