using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Scheduling;
using KRaftSharp.Quorum.Metadata;

namespace KRaftSharp.Tests.Unit.Broker.Replication;

/// <summary>Four partitions of 2 MB move between the directories of one broker.</summary>
public sealed class MoveThrottleTests
{
    private const int Partitions = 4;

    private readonly ManualCluster _cluster =
        new ManualCluster("log.dirs=/a,/b").WithOrders(null, Partitions, replicas: 1);

    private readonly List<string> _targets = [];

    private int Moved => _targets.Where((path, i) => _cluster.Disks[1].DirectoryExists($"{path}/orders-{i}")).Count();

    [Theory]
    [InlineData("1000000000")]
    [InlineData(null)]
    public void Rate_RaisedOrDeleted_AppliesToRunningMoves(string? rate)
    {
        StartMoves("10");
        _cluster.Advance(2000);
        Assert.Equal(0, Moved);

        SetRate(rate);
        _cluster.Advance(1000);

        Assert.Equal(Partitions, Moved);
    }

    [Fact]
    public void Rate_Lowered_AppliesToRunningMoves()
    {
        StartMoves("2000000");

        SetRate("10");
        _cluster.Advance(6000);

        Assert.Equal(0, Moved);
    }

    [Fact]
    public void Moves_OfGrowingPartitions_ShareTheRateAndEnd()
    {
        StartMoves("1000000");

        int elapsedMs = 0;
        for (; Moved < Partitions && elapsedMs < 20_000; elapsedMs += 100)
        {
            ProduceToAll(valueBytes: 1);
            _cluster.Advance(100);
        }

        Assert.InRange(elapsedMs, 7500, 9000);
    }

    [Fact]
    public void Pacer_WokenWithAHigherRate_ForgetsTheFormerWait()
    {
        using SlicePacer pacer = new(_cluster.Time) { MaxBytesPerSecond = 1 };
        _ = pacer.NextSliceAsync(1000);
        pacer.MaxBytesPerSecond = 100_000;
        pacer.Wake();

        Task next = pacer.NextSliceAsync(1000);
        _cluster.Advance(20);

        Assert.True(next.IsCompleted);
    }

    private void ProduceToAll(int valueBytes)
    {
        for (int i = 0; i < Partitions; i++)
        {
            _cluster.Connect().Produce(Orders.Batch(valueBytes), partition: i);
        }
    }

    private void StartMoves(string rate)
    {
        ProduceToAll(1_000_000);
        ProduceToAll(1_000_000);
        SetRate(rate);
        for (int i = 0; i < Partitions; i++)
        {
            _targets.Add(_cluster.Log(1, i).Directory.StartsWith("/a", StringComparison.Ordinal) ? "/b" : "/a");
            _cluster.Call<AlterReplicaLogDirsResponse>(new AlterReplicaLogDirsRequest
            {
                Dirs = [new() { Path = _targets[i], Topics = [new() { Name = Orders.Name, Partitions = [i] }] }],
            });
        }
    }

    private void SetRate(string? rate)
    {
        const string Key = "replica.alter.log.dirs.io.max.bytes.per.second";
        _cluster.Call<AlterConfigsResponse>(new AlterConfigsRequest
        {
            Resources =
            [
                new()
                {
                    ResourceType = (sbyte)ConfigResourceType.Broker,
                    ResourceName = "1",
                    Configs = rate is null ? [] : [new() { Name = Key, Value = rate }],
                },
            ],
        });
    }
}
