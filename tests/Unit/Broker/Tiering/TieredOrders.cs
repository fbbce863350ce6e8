using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Records;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace KRaftSharp.Tests.Unit.Broker.Tiering;

/// <summary>The topic "orders" with tiered storage. Only its active segment stays on the disks.</summary>
internal static class TieredOrders
{
    public const int BatchesPerSegment = 4;
    public const int BatchBytes = 1070;

    private const int ValueBytes = 1000;

    /// <param name="configs">More lines of server.properties.</param>
    public static ManualCluster Cluster(ILoggerFactory? loggers = null, params string[] configs) => new(
        loggers ?? NullLoggerFactory.Instance,
        [
            "remote.log.storage.system.enable=true", "remote.log.manager.task.interval.ms=100",
            "log.retention.check.interval.ms=100", "log.initial.task.delay.ms=100",
            "rlmm.config.remote.log.metadata.topic.num.partitions=1", .. configs,
        ]);

    /// <param name="config">More topic configs as key=value, with spaces between them.</param>
    public static ManualCluster WithTieredOrders(
        this ManualCluster cluster, string config = "retention.ms=-1", int partitions = 1, int replicas = 3) =>
        cluster.WithOrders(
            $"remote.storage.enable=true internal.segment.bytes=5000 local.retention.bytes=1 {config}", partitions,
            replicas);

    /// <summary>Appends batches of one record. Its time is ten times its offset, unless one is given.</summary>
    public static ManualCluster Fill(this ManualCluster cluster, int batches, int partition = 0, long? timeMs = null)
    {
        int leader = cluster.Nodes[0].Image.Topics.Partition(Orders.Name, partition)!.Leader;
        ManualConnection connection = cluster.Connect(leader);
        for (int i = 0; i < batches; i++)
        {
            using RecordBatchBuilder builder = new();
            builder.Append(timeMs ?? (10 * cluster.Log(leader, partition).LogEndOffset), null, new byte[ValueBytes]);
            Pending<ProduceResponse> produce = connection.Produce(builder.Build().ToArray(), partition: partition);
            produce.Await();
            Assert.Equal(ErrorCode.None, produce.Result().ErrorCode);
        }

        return cluster;
    }

    /// <summary>Waits until each replica in sync has only its active segment.</summary>
    public static ManualCluster Tier(this ManualCluster cluster, int partition = 0)
    {
        cluster.AdvanceUntil(() => cluster.Nodes[0].Image.Topics.Partition(Orders.Name, partition)!.Isr.All(
            broker => cluster.Log(broker, partition).SegmentCount == 1));
        return cluster;
    }

    public static ListOffsetsResponse.ListOffsetsPartitionResponse OffsetAt(
        this ManualCluster cluster, long timestamp, int node = 1, int timeoutMs = 0) =>
        cluster.Call<ListOffsetsResponse>(
            new ListOffsetsRequest
            {
                ReplicaId = -1,
                TimeoutMs = timeoutMs,
                Topics = [new() { Name = Orders.Name, Partitions = [new() { Timestamp = timestamp }] }],
            },
            node).Topics[0].Partitions[0];
}
