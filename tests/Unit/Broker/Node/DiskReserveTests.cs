using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Records;
using KRaftSharp.Tests.Unit.Broker.Mirroring;
using KRaftSharp.Tests.Unit.Broker.Tiering;
using KRaftSharp.Tests.Unit.Client;
using KRaftSharp.Tests.Unit.Log;

namespace KRaftSharp.Tests.Unit.Broker.Node;

public sealed class DiskReserveTests
{
    // Of a disk of 1 TiB, whose reserve is 1024 MiB.
    private const int PlentyMb = 5000;
    private const int LowMb = 900;
    private const int VeryLowMb = 100;

    [Fact]
    public void Produce_AllDisksAreFull_IsRefusedWithTheReasonUntilThereIsRoom()
    {
        ManualCluster cluster = new ManualCluster().WithOrders().Fill(1);
        SetFree(cluster, LowMb, 1, 2, 3);

        ProduceResponse.PartitionProduceResponse refused = cluster.Connect().Produce().Result();
        cluster.Advance(3000);

        Assert.Equal(ErrorCode.KafkaStorageError, refused.ErrorCode);
        Assert.StartsWith("The disk of broker 1 is full", refused.ErrorMessage);
        Assert.Equal([0], cluster.Connect().Fetch(Orders.From(0)).Result().Offsets());
        SetFree(cluster, 1100, 1, 2, 3);
        Assert.Equal(ErrorCode.KafkaStorageError, cluster.Connect().Produce().Result().ErrorCode);
        SetFree(cluster, PlentyMb, 1, 2, 3);
        Assert.Equal(ErrorCode.None, cluster.Connect().Produce(acks: 1).Result().ErrorCode);
    }

    [Fact]
    public void Produce_ReserveIsDisabled_IgnoresTheNumbers()
    {
        ManualCluster cluster = new ManualCluster("kraftsharp.disk.reserve.bytes=0").WithOrders();
        SetFree(cluster, 0, 1);

        Assert.Equal(ErrorCode.None, cluster.Connect().Produce(acks: 1).Result().ErrorCode);
    }

    [Theory]
    [InlineData(new[] { 1 }, 2)]
    [InlineData(new[] { 1, 2 }, 1)]
    public void Leader_IsFull_HandsOverOnlyIfEnoughReplicasHaveRoom(int[] full, int leader)
    {
        ManualCluster cluster = new ManualCluster().WithOrders("min.insync.replicas=2");
        SetFree(cluster, LowMb, full);
        cluster.Connect().Produce();
        cluster.Advance(15_000);
        Assert.Equal(leader, Leader());

        SetFree(cluster, PlentyMb, full);
        cluster.AdvanceUntil(() => Leader() == 1);

        int Leader() => cluster.Nodes[0].Image.Topics.Partition(Orders.Name, 0)!.Leader;
    }

    [Fact]
    public void Follower_IsFull_CopiesNothingButStillDeletes()
    {
        ManualCluster cluster = new ManualCluster().WithOrders().Fill(2);
        SetFree(cluster, VeryLowMb, 3);
        Assert.Equal(ErrorCode.None, cluster.Connect().Produce().Await().Responses[0].PartitionResponses[0].ErrorCode);

        cluster.Call<DeleteRecordsResponse>(new DeleteRecordsRequest
        {
            TimeoutMs = 10_000,
            Topics = [new() { Name = Orders.Name, Partitions = [new() { Offset = 1 }] }],
        });

        Assert.Equal((1, 2), (cluster.Log(3).LogStartOffset, cluster.Log(3).LogEndOffset));
        SetFree(cluster, PlentyMb, 3);
        cluster.AdvanceUntil(() => cluster.Log(3).LogEndOffset == 3);
    }

    [Fact]
    public void OffsetsAndMarkers_AllDisksAreFull_AreWritten()
    {
        ManualCluster cluster = new ManualCluster().WithOrders();
        SetFree(cluster, VeryLowMb, 1, 2, 3);

        OffsetCommitResponse commit = cluster.Call<OffsetCommitResponse>(
            new OffsetCommitRequest { GroupId = "g", Topics = [new() { Name = Orders.Name, Partitions = [new()] }] },
            cluster.Coordinator("g"), 8);
        cluster.Call<WriteTxnMarkersResponse>(new WriteTxnMarkersRequest
        {
            Markers = [new() { ProducerId = 5, Topics = [new() { Name = Orders.Name, PartitionIndexes = [0] }] }],
        });

        Assert.Equal(ErrorCode.None, commit.Topics[0].Partitions[0].ErrorCode);
        Assert.Equal(1, cluster.Log(3).LogEndOffset);
    }

    [Fact]
    public void Uploads_AllDisksAreFull_MakeRoom()
    {
        using RecordingLoggers log = new();
        ManualCluster cluster = TieredOrders.Cluster(log).WithTieredOrders("retention.ms=-1").Fill(5);
        Assert.Equal(0, cluster.Log(1).LocalStartOffset);
        SetFree(cluster, VeryLowMb, 1, 2, 3);

        cluster.AdvanceUntil(() => cluster.Log(1).LocalStartOffset == 4);
    }

    [Fact]
    public void Mirror_AllDisksAreFull_Pauses()
    {
        MirroredCluster mirror = new MirroredCluster().Start();
        SetFree(mirror.Cluster, LowMb, 1, 2, 3);
        mirror.Cluster.Run(() => mirror.Source.Add(5));

        AssertWaitsForRoom(mirror.Cluster, () => mirror.Cluster.Log(1).LogEndOffset > 0);
    }

    [Fact]
    public void Move_TargetIsFull_Pauses()
    {
        ManualCluster cluster = new ManualCluster("log.dirs=/a,/b").WithOrders().Fill(1);
        string target = cluster.Log(1).Directory.StartsWith("/a", StringComparison.Ordinal) ? "/b" : "/a";
        SetFree(cluster, LowMb, 1);
        cluster.Call<AlterReplicaLogDirsResponse>(new AlterReplicaLogDirsRequest
        {
            Dirs = [new() { Path = target, Topics = [new() { Name = Orders.Name, Partitions = [0] }] }],
        });

        AssertWaitsForRoom(cluster, () => cluster.Disks[1].DirectoryExists($"{target}/orders-0"));
    }

    [Fact]
    public void Cleaner_HalfOfTheReserveIsUsed_PutsOffALargeCopyAndSaysSo()
    {
        ManualCluster cluster = WithObsoleteRecord(valueBytes: 700_000);

        cluster.Advance(8000);

        Assert.Contains(cluster.Nodes[1].Conditions.Read(), one => one.Code == "compaction-failing");
        AssertWaitsForRoom(cluster, () => IsCompacted(cluster));
    }

    [Fact]
    public void Cleaner_HalfOfTheReserveIsUsed_MakesASmallCopy()
    {
        ManualCluster cluster = WithObsoleteRecord(valueBytes: 700);

        cluster.Advance(8000);

        Assert.True(IsCompacted(cluster));
    }

    /// <summary>The first segment has an obsolete record and two live ones. The disk is very low.</summary>
    private static ManualCluster WithObsoleteRecord(int valueBytes)
    {
        ManualCluster cluster = new ManualCluster("log.cleaner.backoff.ms=6000").WithOrders(
            $"cleanup.policy=compact internal.segment.bytes={(3 * valueBytes) + 500} min.cleanable.dirty.ratio=0");
        foreach (byte key in (byte[])[0, 1, 2, 0, 3, 4, 5])
        {
            using RecordBatchBuilder builder = new();
            builder.Append(0, new[] { key }, new byte[valueBytes]);
            cluster.Connect().Produce(builder.Build().ToArray()).Await();
        }

        SetFree(cluster, VeryLowMb, 1);
        return cluster;
    }

    private static bool IsCompacted(ManualCluster cluster) => LogFixture.Offsets(cluster.Log(1), 0)[0] > 0;

    private static void AssertWaitsForRoom(ManualCluster cluster, Func<bool> isDone)
    {
        cluster.Advance(8000);
        Assert.False(isDone());
        SetFree(cluster, PlentyMb, 1, 2, 3);
        cluster.AdvanceUntil(isDone);
    }

    private static void SetFree(ManualCluster cluster, long freeMb, params int[] brokers)
    {
        Array.ForEach(brokers, id => cluster.Disks[id].OnSpace = (size, _) => (size, freeMb << 20));
        cluster.Advance(1000);
    }
}
