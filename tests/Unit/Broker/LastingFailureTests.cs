using KRaftSharp.Broker.Node;
using KRaftSharp.Log.Checkpoints;
using KRaftSharp.Log.Cleaning;
using KRaftSharp.Log.Conditions;
using KRaftSharp.Log.Segments;
using KRaftSharp.Log.Storage;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Records;
using KRaftSharp.Testing.Storage;
using KRaftSharp.Tests.Unit.Broker.Tiering;
using KRaftSharp.Tests.Unit.Client;

namespace KRaftSharp.Tests.Unit.Broker;

/// <summary>The background work of nodes, as their boards show it.</summary>
public sealed class LastingFailureTests : IDisposable
{
    private const int LongMs = 2 * (int)ConditionKind.FailoverMs;

    private readonly RecordingLoggers _log = new();
    private readonly ManualCluster _cluster;

    public LastingFailureTests() => _cluster = TieredOrders.Cluster(_log);

    public void Dispose() => _log.Dispose();

    [Fact]
    [Trait("Category", "Slow")]
    public void Broker_IsFenced_RaisesNothing()
    {
        _cluster.WithOrders().Fill(3);

        _cluster.Fence(1);
        _cluster.Advance(LongMs);

        Assert.All(_cluster.Nodes, node => Assert.Empty(node.Conditions.Read()));
    }

    [Fact]
    public void Replica_FolderIsTaken_IsReportedUntilTheFolderIsFree()
    {
        KafkaNode node = _cluster.Nodes[1];
        string folder = $"{node.Config.LogDirectories[0]}/orders-0";
        _cluster.Disks[1].CreateDirectory(folder);
        PartitionMetadata.Write(_cluster.Disks[1], folder, new(7, 7), isDurable: false);

        _cluster.Call<CreateTopicsResponse>(new CreateTopicsRequest
        {
            Topics = [new() { Name = "orders", NumPartitions = 1, ReplicationFactor = 3 }],
            TimeoutMs = 5000,
        });
        _cluster.Advance(1000);
        Assert.Contains("orders-0", Assert.Single(node.Conditions.Read(), IsRefusal).Cause);

        _cluster.Disks[1].DeleteDirectory(folder);
        _cluster.Advance(6000);
        Assert.DoesNotContain(node.Conditions.Read(), IsRefusal);

        static bool IsRefusal(Condition one) => one.Code == "replica-refused";
    }

    [Fact]
    public void Cleaner_MeetsAnUnexpectedError_ReportsItAndCleansOnceItIsGone()
    {
        _cluster.WithOrders("cleanup.policy=compact segment.ms=1");
        for (int round = 0; round < 3; round++)
        {
            using RecordBatchBuilder builder = new();
            builder.Append(1000 * round, "key"u8.ToArray(), "value"u8.ToArray());
            _cluster.Connect().Produce(builder.Build().ToArray()).Await();
            _cluster.Advance(100);
        }

        bool fails = true;
        ConditionBoard board = _cluster.Nodes[1].Conditions;
        LogCleaner cleaner = new(new LogCleanerServices
        {
            Time = _cluster.Time,
            Options = new() { BackoffMs = 100, DedupeBufferBytes = 100_000 },
            Targets = () =>
                [new(_cluster.Log(1), work => (fails ? throw new InvalidOperationException("odd") : work)())],
            WriteCheckpoint = static _ => { },
            Conditions = board,
            Failed = static error => Assert.Fail(error.Message),
        });

        _cluster.Run(cleaner.Start);
        _cluster.Advance(500);
        Assert.Equal("orders-0: compaction failed: odd.", Assert.Single(board.Read()).Cause);

        fails = false;
        _cluster.Advance(2000);
        Assert.Empty(board.Read());
    }

    [Fact]
    public void Deletion_FailsForAWhile_IsRepeatedAndReportedMeanwhile()
    {
        ManualTime time = new();
        ConditionBoard board = new(time, static _ => { });
        using DelayedDeletion deletion = new(new MemoryStorage(), time, board);
        int attempts = 0;

        deletion.Schedule(["/a/b"], (_, _) => attempts += attempts < 2 ? Fail() : 1, 0);
        Assert.Empty(board.Read());
        time.Advance(15_000);
        Assert.Equal("Cannot delete /a/b: denied.", Assert.Single(board.Read()).Cause);

        time.Advance(60_000);
        Assert.Equal((3, 0), (attempts, board.Read().Count));

        int Fail()
        {
            attempts++;
            throw new StorageException("denied");
        }
    }
}
