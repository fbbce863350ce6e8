using KRaftSharp.Protocol.Messages;

namespace KRaftSharp.Tests.Unit.Broker.Groups;

public sealed class OffsetLifetimeTests
{
    private const string ThirtyDays = "retention.ms=2592000000";
    private const string Unset = "num.io.threads=8";

    [Theory]
    [InlineData(Unset, ThirtyDays, 36, 38)]
    [InlineData(Unset, $"{ThirtyDays} segment.ms=1000", 29, 31)]
    [InlineData("log.retention.hours=720", null, 36, 38)]
    [InlineData(Unset, null, 13, 15)]
    [InlineData(Unset, "retention.ms=1000", 6, 8)]
    [InlineData(Unset, "retention.ms=-1", 5000, null)]
    [InlineData(Unset, "cleanup.policy=compact", 5000, null)]
    [InlineData("offsets.retention.minutes=10080", ThirtyDays, 6, 8)]
    public void Offset_OfAnEmptyGroup_OutlivesTheRecordsUnlessItsRetentionIsSet(
        string ofBroker, string? ofTopic, int keptDays, int? goneDays)
    {
        ManualCluster cluster = new ManualCluster(
            "offsets.retention.check.interval.ms=100", "kraftsharp.clock.max.skew.ms=0", ofBroker).WithOrders(ofTopic);
        int node = cluster.Coordinator("g");
        cluster.Connect(node).CommitOffsets("g");

        Assert.True(IsKeptAfter(keptDays));
        Assert.Equal(goneDays is null, IsKeptAfter(goneDays ?? 2 * keptDays));

        bool IsKeptAfter(int days)
        {
            Array.Fill(cluster.ClockErrors, TimeSpan.FromDays(days));
            cluster.Advance(1000);
            return cluster.Call<ListGroupsResponse>(new ListGroupsRequest(), node).Groups.Count == 1;
        }
    }
}
