using KRaftSharp.Operations;

namespace KRaftSharp.Tests.Unit.Server;

public sealed class ReassignmentThrottleTests
{
    [Fact]
    public void OfTopic_RunningAndPlannedMoves_ListsOldReplicasAsLeadersAndNewOnesAsFollowers()
    {
        ThrottledMove running = new(0, [3, 2, 1], Adding: [3]);
        ThrottledMove planned = new(1, [1, 2], Adding: [], Planned: [2, 4]);
        ThrottledMove redirected = new(2, [3, 1], Adding: [3], Planned: [5]);

        Assert.Equal(
            [
                ("leader.replication.throttled.replicas", "0:1,0:2,1:1,1:2,2:1"),
                ("follower.replication.throttled.replicas", "0:3,1:4,2:5"),
            ],
            ReassignmentThrottle.OfTopic([planned, running, redirected]));
    }

    [Fact]
    public void OfBroker_WithRate_LimitsOnlyTheNetwork() => Assert.Equal(
        [("leader.replication.throttled.rate", "7"), ("follower.replication.throttled.rate", "7")],
        ReassignmentThrottle.OfBroker(7));

    [Fact]
    public void Removal_DeletesEveryKey()
    {
        var all = ReassignmentThrottle.OfBroker(rate: null).Concat(ReassignmentThrottle.OfTopic([])).ToList();

        Assert.Equal(5, all.DistinctBy(one => one.Key).Count());
        Assert.All(all, one => Assert.Null(one.Value));
    }
}
