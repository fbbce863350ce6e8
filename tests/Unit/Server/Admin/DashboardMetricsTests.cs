using System.Buffers;
using System.Globalization;
using System.Text;
using KRaftSharp.Broker.Node;
using KRaftSharp.Server.Admin.Metrics;
using KRaftSharp.Tests.Unit.Broker;

namespace KRaftSharp.Tests.Unit.Server.Admin;

/// <summary>The values that dashboards show. Node 0 is the controller, and nodes 1 to 3 are brokers.</summary>
public sealed class DashboardMetricsTests
{
    private const string Partition = "kafka_topic_partition_";

    [Fact]
    public void Exporter_LeaderChanges_ReportsEachSeriesOnce()
    {
        ManualCluster cluster = new ManualCluster().WithOrders(partitions: 2);
        cluster.Connect().Produce();
        cluster.Advance(1000);
        Assert.Equal([1, 1, 1], Exported(cluster, "kafka_broker_info"));
        Assert.Equal([1, 1], Exported(cluster, Partition + "leader_is_preferred"));
        Assert.Equal([0, 0], Exported(cluster, Partition + "under_replicated_partition"));
        Assert.Equal([1, 0], Exported(cluster, Partition + "current_offset"));
        Assert.Equal([0, 0], Exported(cluster, Partition + "oldest_offset"));

        cluster.Fence(1);

        Assert.Equal([1, 1], Exported(cluster, "kafka_broker_info"));
        Assert.Equal([2], Exported(cluster, "kafka_topic_partitions"));
        Assert.Equal([0, 0], Exported(cluster, Partition + "leader_is_preferred"));
        Assert.Equal([1, 1], Exported(cluster, Partition + "under_replicated_partition"));
        Assert.Equal([2, 2], Exported(cluster, Partition + "in_sync_replica"));
    }

    [Fact]
    public void Exporter_PartitionWithoutLeader_IsReportedOnceEvenWithoutBrokers()
    {
        ManualCluster cluster = new ManualCluster().WithOrders(replicas: 1);
        for (int broker = 1; broker <= 3; broker++)
        {
            cluster.Fence(broker);

            Assert.Equal([1], Exported(cluster, Partition + "under_replicated_partition"));
            Assert.Equal([-1], Exported(cluster, Partition + "leader"));
            Assert.Empty(Exported(cluster, Partition + "current_offset"));
        }
    }

    [Theory]
    [InlineData(true, 0)]
    [InlineData(false, 1)]
    public void Elections_LeaderIsFenced_OnlyTheControllerCountsUncleanOnes(bool isInSync, int expected)
    {
        ManualCluster cluster = new ManualCluster("replica.lag.time.max.ms=2000", "min.insync.replicas=1")
            .WithOrders("unclean.leader.election.enable=true", replicas: 2);
        List<ElectionMetrics> sources = [];
        cluster.Run(() => sources.AddRange(cluster.Nodes.Select(node => new ElectionMetrics(node, cluster.Time))));
        if (!isInSync)
        {
            cluster.PauseReplication(2);
            cluster.Connect().Produce(acks: 1);
            cluster.AdvanceUntil(() => cluster.Nodes[0].Image.Topics.Partition(Orders.Name, 0)!.Isr.Length == 1);
        }

        cluster.Fence(1);
        cluster.Advance(1000);

        Assert.Equal(
            [expected, 0, 0, 0], Values("kafka_controller_controllerstats_uncleanleaderelections_total", sources));
    }

    [Fact]
    public void Quorum_LeaderAndObserver_ReportStateVoteAndTraffic()
    {
        List<KafkaNode> nodes = new ManualCluster().WithOrders().Nodes;
        QuorumMetrics[] both = [new(nodes[0]), new(nodes[1])];

        Assert.Equal([1, 1], Values("kafka_server_raftmetrics_current_state", both));
        Assert.Contains("current_state=\"leader\"", Text(both[0]));
        Assert.Contains("current_state=\"observer\"", Text(both[1]));
        Assert.Equal([0, -1], Values("kafka_server_raftmetrics_current_vote", both));
        Assert.True(Values("kafka_server_raftmetrics_fetch_records_rate", both) is [0, > 0]);
        Assert.All(
            (string[])["request", "response", "incoming_byte", "outgoing_byte"],
            name => Assert.True(Values($"kafka_server_raftchannelmetrics_{name}_total", both) is [0, > 0]));
    }

    [Fact]
    public void Idle_BusyThenQuiet_CoversTheTimeSinceTheLastScrape()
    {
        ManualTime time = new();
        (double, double) busy = (100, 100);
        IdleMetrics idle = new(time, () => busy);
        busy = (103, 101);
        time.Advance(4000);
        Assert.Equal([0.25], Values(IdleMetrics.Handlers, idle));
        Assert.Equal([0.75], Values(IdleMetrics.Network, idle));

        time.Advance(1000);

        Assert.Equal([1], Values(IdleMetrics.Handlers, idle));
        Assert.Equal([2e9], Values("kafka_server_kafkarequesthandlerpool_requesthandleravgidlepercent_total", idle));
    }

    [Fact]
    public void SocketSeconds_WholeOrCutLine_ReadsOnlyCompleteTimes()
    {
        const string Line = "7 (.NET Sockets) S 1 7 7 0 -1 4194368 9 0 0 0 145 5";

        Assert.Equal(1.5, ProcFiles.SocketSeconds(Line + " 0 0 20"));
        Assert.Null(ProcFiles.SocketSeconds(Line.Replace("Sockets", "Timer")));
        Assert.All(Enumerable.Range(0, Line.Length), length => Assert.Null(ProcFiles.SocketSeconds(Line[..length])));
    }

    [Theory]
    [InlineData("confluent", "persec", "persec_total")]
    [InlineData("strimzi-reporter", "persec_total", "persec")]
    public void Aliases_OneSet_AddsOnlyItsNames(string set, string suffix, string other)
    {
        const string Name = "kafka_server_brokertopicmetrics_messagesin";
        ManualCluster cluster = new ManualCluster().WithOrders();
        cluster.Connect().Produce();

        AliasedMetrics source = new(new TopicMetrics(cluster.Nodes[1]), [set]);

        Assert.Equal([1], Values(Name + "_total", source));
        Assert.Contains(Name + suffix + "{topic=\"orders\"} 1\n", Text(source));
        Assert.Empty(Values(Name + other, source));
    }

    private static List<double> Exported(ManualCluster cluster, string name) =>
        Values(name, cluster.Nodes.Select(node => new ExporterMetrics(node)));

    internal static List<double> Values(string name, params IEnumerable<IMetricsSource> sources) =>
    [
        .. sources.SelectMany(source => Text(source).Split('\n')).Where(line => line.Split('{', ' ')[0] == name)
            .Select(line => double.Parse(line.Split(' ')[^1], CultureInfo.InvariantCulture)),
    ];

    private static string Text(IMetricsSource source)
    {
        ArrayBufferWriter<byte> bytes = new();
        PrometheusText text = new(bytes);
        source.Write(text);
        return Encoding.UTF8.GetString(bytes.WrittenSpan);
    }
}
