using System.Diagnostics;
using KRaftSharp.Benchmarks.Load;
using KRaftSharp.Broker.Peers;
using KRaftSharp.Client;
using KRaftSharp.Log.Checkpoints;
using KRaftSharp.Log.Epochs;
using KRaftSharp.Log.Remote;
using KRaftSharp.Log.Storage;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Records;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Quorum.Topics;
using KRaftSharp.Tiering.Catalog;

namespace KRaftSharp.Benchmarks.Tiered;

/// <summary>Restarts one node with a few remote segments and with very many, and compares time and memory.</summary>
/// <remarks>The many segments hold one record each. They are written into the metadata topic and have no objects,
/// because a start reads none.</remarks>
internal static class StartWithSegments
{
    private const int MetadataPartitions = 50;
    private const int SegmentsPerBatch = 1000;
    private const double MaxExtraMs = 1000;
    private const double MaxExtraMegabytes = 100;

    // Long enough for some rounds of retention over all segments.
    private static readonly TimeSpan Settling = TimeSpan.FromSeconds(2.5);

    public static async Task<bool> RunAsync(TieredOptions options)
    {
        int segments = options.Number("--segments", 100_000);
        using TieredCluster few = new(options);
        using TieredCluster many = new(options);
        await PrepareAsync(few, segments, listed: 0);
        await PrepareAsync(many, segments, listed: segments);
        (List<Start> before, List<Start> after) = ([], []);
        for (int round = 0; round < options.Rounds; round++)
        {
            before.Add(await MeasureAsync(few));
            after.Add(await MeasureAsync(many));
        }

        File.Delete(Path.Combine(many.DataOf(1), SnapshotFile.Name));
        Start replayed = await MeasureAsync(many);
        (Start plain, Start large) = (Start.Median(before), Start.Median(after));
        Console.WriteLine("| remote segments | serves after | knows the tier after | memory | peak memory |");
        Console.WriteLine("|---|---|---|---|---|");
        Console.WriteLine($"| a few | {plain} |");
        Console.WriteLine($"| {segments:N0} | {large} |");
        Console.WriteLine($"| {segments:N0}, without the snapshot | {replayed} |");
        return large.KnowsMs - plain.KnowsMs <= MaxExtraMs
            && large.PeakMegabytes - plain.PeakMegabytes < MaxExtraMegabytes;
    }

    private static TieredTopic TopicOf(TieredCluster cluster) => new(cluster, "history");

    private static async Task PrepareAsync(TieredCluster cluster, int records, int listed)
    {
        await cluster.StartAsync();
        TieredTopic topic = TopicOf(cluster)
            .Create("remote.storage.enable=true", "retention.ms=-1", "local.retention.bytes=0");
        Uuid id = PartitionMetadata.Read(new DiskStorage(), Path.Combine(cluster.DataOf(1), $"{topic.Name}-0"));
        foreach (int[] offsets in Enumerable.Range(0, listed).Chunk(SegmentsPerBatch))
        {
            List(cluster, new RemotePartition(topic.Name, id, 0), offsets);
        }

        await topic.FillAsync(megabytes: (records / 1000) + 2);
        await topic.WaitUntilTieredAsync();
        await cluster.StopAsync();
        cluster.Properties.Add("remote.log.manager.task.interval.ms=1000");
    }

    private static void List(TieredCluster cluster, RemotePartition partition, int[] offsets)
    {
        using RecordBatchBuilder builder = new();
        long nowMs = DateTimeOffset.UtcNow.ToUnixTimeMilliseconds();
        foreach (int offset in offsets)
        {
            RemoteSegment segment = new()
            {
                Partition = partition,
                Id = new Uuid(Random.Shared.NextInt64(), offset),
                StartOffset = offset,
                EndOffset = offset,
                MaxTimestampMs = nowMs,
                SizeBytes = 1 << 30,
                Epochs = [new EpochEntry(0, offset)],
                BrokerId = 1,
            };
            builder.Append(nowMs, null, SegmentRecords.Encode(segment));
            segment = segment with { State = RemoteSegmentState.CopyFinished };
            builder.Append(nowMs, null, SegmentRecords.Encode(segment));
        }

        ProduceRequest request = PeerMessages.Produce(
            new TopicImage(Uuid.Zero, TopicNames.RemoteLogMetadata),
            CoordinatorPartition.OfRemoteLog(partition.TopicId, partition.Index, MetadataPartitions), builder.Build(),
            TimeSpan.FromSeconds(30));
        LoadTopic.Retry(() =>
        {
            using LoadConnection connection = new(BrokerAddress.Parse(cluster.AddressOf(1)));
            connection.Send(LoadConnection.Encode(request));
            connection.ReceiveAcknowledgement();
            return true;
        });
    }

    private static async Task<Start> MeasureAsync(TieredCluster cluster)
    {
        TimeSpan serves = await cluster.StartAsync();
        Stopwatch loading = Stopwatch.StartNew();
        while (TopicOf(cluster).OffsetAt(TieredTopic.LastTiered) < 0)
        {
            await Task.Delay(loading.Elapsed.TotalMinutes < 2 ? 10 : throw new TimeoutException("no tiered offset"));
        }

        TimeSpan knows = serves + loading.Elapsed;
        await Task.Delay(Settling);
        Process node = cluster.ProcessOf(1);
        Start start = new(
            serves.TotalMilliseconds, knows.TotalMilliseconds, node.WorkingSet64 / 1e6, node.PeakWorkingSet64 / 1e6);
        await cluster.StopAsync();
        return start;
    }

    /// <param name="KnowsMs">The time until ListOffsets shows the last tiered offset.</param>
    private sealed record Start(double ServesMs, double KnowsMs, double Megabytes, double PeakMegabytes)
    {
        public static Start Median(List<Start> all)
        {
            return new(Of(one => one.ServesMs), Of(one => one.KnowsMs), Of(one => one.Megabytes),
                Of(one => one.PeakMegabytes));

            double Of(Func<Start, double> figure) => all.Select(figure).Median();
        }

        public override string ToString() =>
            $"{ServesMs:F0} ms | {KnowsMs:F0} ms | {Megabytes:F0} MB | {PeakMegabytes:F0} MB";
    }
}
