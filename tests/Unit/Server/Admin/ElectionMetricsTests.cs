using KRaftSharp.Protocol.Messages;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Server.Admin.Metrics;
using KRaftSharp.Tests.Unit.Broker;

namespace KRaftSharp.Tests.Unit.Server.Admin;

public sealed class ElectionMetricsTests
{
    private const string Flushed = "flush.messages=1";

    [Theory]
    [InlineData("flush.messages=1000", 2, true, 7.0)]
    [InlineData(Flushed, 2, true, null)]
    [InlineData(Flushed, 3, true, 7.0)]
    [InlineData(Flushed, 2, false, 7.0)]
    public void Age_UncleanElection_IsReportedIfTheLeaderCanLackRecords(
        string config, int leader, bool isOurs, double? seconds)
    {
        ManualCluster cluster = new ManualCluster().WithOrders(config);
        ElectionMetrics metrics = null!;
        cluster.Run(() => metrics = new ElectionMetrics(cluster.Nodes[1], cluster.Time));
        MetadataImage image = cluster.Nodes[1].Image;
        image = isOurs ? image : image with { Mirrors = MirrorsImage.Empty };

        Apply(new() { Leader = PartitionRegistration.NoLeader, Isr = [], LastKnownElr = [1, 2] });
        Assert.Null(Age());
        Apply(new() { Leader = leader, Isr = [leader], LeaderRecoveryState = (sbyte)LeaderRecoveryState.Recovering });
        cluster.Advance(7000);
        Apply(new() { LastKnownElr = [] });

        Assert.Equal(seconds, Age());

        double? Age() => DashboardMetricsTests.Values("kraftsharp_unclean_election_age_seconds", [metrics])
            .Cast<double?>().SingleOrDefault();

        void Apply(PartitionChangeRecord change)
        {
            change.TopicId = image.Topics.ByName[Orders.Name];
            change.PartitionId = 0;
            MetadataDelta delta = new(image);
            delta.Replay(change);
            image = delta.Apply(image.Provenance, 0);
            metrics.OnMetadataUpdate(delta, image);
        }
    }
}
