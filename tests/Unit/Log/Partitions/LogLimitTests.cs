using KRaftSharp.Log;
using KRaftSharp.Quorum.Configs;
using KRaftSharp.Tests.Unit.Broker;
using KRaftSharp.Tests.Unit.Broker.Config;

namespace KRaftSharp.Tests.Unit.Log.Partitions;

/// <summary>The limits of size and age hold without a setting for the segments.</summary>
public sealed class LogLimitTests
{
    private const int MiB = 1 << 20;
    private const string Tiered = "remote.storage.enable=true";

    [Theory]
    [InlineData("", "", 1024)]
    [InlineData("retention.bytes=104857600", "", 25)]
    [InlineData("", "log.retention.bytes=104857600", 25)]
    [InlineData("retention.bytes=0", "", 1)]
    [InlineData("retention.bytes=9223372036854775807", "", 1024)]
    [InlineData("retention.bytes=1~cleanup.policy=compact", "", 1024)]
    [InlineData("retention.bytes=1~segment.bytes=1073741824", "", 1024)]
    [InlineData("retention.bytes=1~internal.segment.bytes=2097152", "", 2)]
    [InlineData("retention.bytes=1", "log.segment.bytes=1073741824", 1024)]
    [InlineData($"{Tiered}~local.retention.bytes=104857600", "", 25)]
    [InlineData($"{Tiered}~retention.bytes=104857600", "", 25)]
    [InlineData($"{Tiered}~local.retention.bytes=1", "", 8)]
    public void RollBytes_WithTheseSettings_FollowsTheLimitUnlessItIsSet(string ofTopic, string ofBroker, int mib) =>
        Assert.Equal(mib * MiB, OptionsOf(ofTopic, ofBroker).RollBytes);

    [Theory]
    [InlineData("num.io.threads=8", true)]
    [InlineData("log.retention.check.interval.ms=300000", false)]
    public void Partition_OutgrowsItsLimit_ShrinksSoonUnlessTheIntervalIsSet(string ofBroker, bool shrinks)
    {
        ManualCluster cluster = new ManualCluster(ofBroker)
            .WithOrders($"retention.ms=-1 retention.bytes={MiB}", replicas: 2);
        for (int i = 0; i < 12; i++)
        {
            cluster.Connect().Produce(Orders.Batch(MiB / 3)).Await();
        }

        cluster.Advance(10_000);

        Assert.All(
            [cluster.Log(1), cluster.Log(2)],
            log => Assert.InRange(log.SizeBytes, shrinks ? MiB : 4 * MiB, shrinks ? 2 * MiB : 5 * MiB));
    }

    [Theory]
    [InlineData("retention.ms=10000", "", true)]
    [InlineData("retention.ms=10000~segment.ms=604800000", "", false)]
    [InlineData("retention.ms=10000", "log.roll.hours=168", false)]
    [InlineData("retention.ms=-1", "", false)]
    public async Task Partition_GetsRecordsSlowly_LosesExpiredOnesUnlessTheRollTimeIsSet(
        string ofTopic, string ofBroker, bool loses)
    {
        using MemoryLogs node = new();
        node.Assign(OptionsOf(ofTopic, ofBroker));
        for (int second = 0; second < 25; second++)
        {
            node.Append(Batches.Ten(timeMs: node.Clock.NowMs));
            node.Clock.Advance(1000);
            node.Log.ApplyRetention(node.Clock.NowMs);
            await node.Log.PendingRetention;
        }

        Assert.Equal((loses ? 110 : 0, loses ? 2 : 1), (node.Log.LogStartOffset, node.Log.SegmentCount));
    }

    internal static LogOptions OptionsOf(string ofTopic, string ofBroker = "") =>
        TopicConfigs.ToLogOptions(TestConfigs.Properties(ofTopic), TestConfigs.Properties(ofBroker));
}
