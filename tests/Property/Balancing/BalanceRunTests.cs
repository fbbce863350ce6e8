using KRaftSharp.Client;
using KRaftSharp.Operations;
using KRaftSharp.Operations.Balancing.Execution;
using KRaftSharp.Protocol;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Quorum.Placement;
using TopicPartition = KRaftSharp.Protocol.Topics.TopicPartition;

namespace KRaftSharp.Tests.Property.Balancing;

/// <summary>Runs the executor on a model in which a fourth broker has joined, and an operator has set throttles.
/// </summary>
public sealed class BalanceRunTests
{
    private const long Rate = 10_000;
    private const long Size = 20_000;

    private static readonly ConfigResource Orders = ConfigResource.Topic("orders");

    private readonly List<string> _warnings = [];
    private ModelCluster _cluster = NewCluster();
    private Rest? _rest;

    private int[] Counts =>
        [.. _cluster.Brokers.Select(one => _cluster.Partitions.Values.Count(it => it.Replicas.Contains(one.Id)))];

    [Fact]
    public async Task Run_BrokerHasJoined_MovesAFewThrottledReplicasAtATime()
    {
        _cluster.Changing = () =>
        {
            RunRecord stored = RunRecord.Of(_cluster.ConfigsOf(ConfigResource.DefaultBroker).Keys);
            Assert.InRange(_cluster.Moves.Count, 0, MoveQueue.MaxMovesPerBroker);
            Assert.All(_cluster.Moves.Keys, id =>
            {
                Assert.Contains(id, stored.Moves.Keys);
                var topic = _cluster.ConfigsOf(ConfigResource.Topic(id.Topic));
                string[] listed = topic[ReassignmentThrottle.FollowerReplicas]!.Split(',');
                Assert.Contains($"{id.Partition}:4", listed);
                Assert.InRange(listed.Length, 1, MoveQueue.MaxMovesPerBroker);
                Assert.Equal(Rate, _cluster.RateOf(4));
            });
        };

        await RunAsync();

        AssertFinished();
        Assert.Equal(12, _cluster.Started.Count);
        Assert.Empty(_warnings);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    [Trait("Category", "Slow")]
    public async Task Run_FailsAtAnyChange_IsFinishedAndCleanedUp(bool isKilled)
    {
        for (int step = 1, changes = 1; step <= changes; step++)
        {
            (_cluster, changes) = (NewCluster(), 0);
            _cluster.Changing = () =>
            {
                if (++changes == step)
                {
                    throw isKilled ? new IOException("killed") : new KafkaException(ErrorCode.RequestTimedOut);
                }
            };

            if (await Record.ExceptionAsync(() => RunAsync()) is { } error)
            {
                Assert.IsType<IOException>(error);
                await RunAsync();
            }

            AssertFinished();
        }
    }

    [Fact]
    public async Task Run_Stopped_RestoresReplicasAndThrottles()
    {
        using CancellationTokenSource stop = new();
        string[] before = Assignments();
        WhenMoving(stop.Cancel);

        Assert.Equal(Rest.Stopped, (await RunAsync(stop: stop.Token)).Rest);

        Assert.Equal(before, Assignments());
        Assert.Equal(NewCluster().ConfigLines, _cluster.ConfigLines);
    }

    [Fact]
    public async Task Run_SecondOneStarts_GivesWay()
    {
        Task<BalanceRun>? second = null;
        WhenMoving(() => second = RunAsync());

        Assert.Equal(Rest.Replaced, (await RunAsync()).Rest);

        Assert.Null((await second!).Rest);
        AssertFinished();
    }

    [Fact]
    public async Task Run_BrokerThatLagsShowsNoRecord_Continues()
    {
        WhenMoving(() => _cluster.StaleReads = 3);

        Assert.Null((await RunAsync()).Rest);

        AssertFinished();
    }

    [Fact]
    public async Task Run_MovesEndInALongPauseAndTheMetadataLags_SkipsNone()
    {
        WhenMoving(() =>
        {
            _cluster.StalePartitions = new(_cluster.Partitions);
            _cluster.Pass(TimeSpan.FromMinutes(1));
            _cluster.Passed = _ => _cluster.StalePartitions = null;
        });

        Assert.Equal(0, (await RunAsync()).SkippedMoves);

        AssertFinished();
    }

    [Fact]
    public async Task Run_SwitchedOffWhileItPlansAgain_StartsNoFurtherMove()
    {
        int started = 0;
        WhenMoving(() =>
        {
            _cluster.Brokers.Add(new(5, null));
            _cluster.Surveying = () => (_rest, started) = (Rest.Off, _cluster.Started.Count);
        });

        Assert.Equal(Rest.Off, (await RunAsync()).Rest);

        Assert.Equal(started, _cluster.Started.Count);
        Assert.Equal(NewCluster().ConfigLines, _cluster.ConfigLines);
    }

    [Fact]
    public async Task Run_OperatorStartsAThrottledReassignment_LeavesItAlone()
    {
        TopicPartition other = new("orders", 99);
        WhenMoving(() =>
        {
            _cluster.Add(other, long.MaxValue / 4, 1, 2);
            _cluster.Reassign(other, [1, 3]);
            _cluster.ConfigsOf(Orders)[ReassignmentThrottle.FollowerReplicas] = "99:3";
            _cluster.ConfigsOf(ConfigResource.Broker(3))[ReassignmentThrottle.FollowerRate] = "5";
        });

        Assert.Equal(Rest.Reassignment, (await RunAsync()).Rest?.Cause);

        Assert.Equal([other], _cluster.Moves.Keys);
        Assert.Equal(MoveQueue.MaxMovesPerBroker + 1, _cluster.Started.Count);
        Assert.Equal(
            ["3 follower.replication.throttled.rate=5", "orders follower.replication.throttled.replicas=99:3"],
            _cluster.ConfigLines.Except(NewCluster().ConfigLines));
    }

    [Fact]
    public async Task Run_ThrottleBelowTheWriteRate_ReportsEachMoveOnce()
    {
        _cluster.WrittenBytesPerSecond = Rate;
        _cluster.Passed = nowMs => _cluster.WrittenBytesPerSecond = nowMs < 60_000 ? Rate : 0;

        await RunAsync();

        Assert.Equal(MoveQueue.MaxMovesPerBroker, _warnings.Count);
        Assert.All(_warnings, text => Assert.Contains("does not fall", text));
    }

    [Fact]
    public async Task Run_TargetDies_CancelsAndLeavesOnlyItsRateToASuccessor()
    {
        WhenMoving(() => _cluster.Fence(4));

        BalanceRun run = await RunAsync();

        Assert.Equal([16, 16, 16, 0], Counts);
        Assert.All(run.Record.Overrides.Keys, slot => Assert.Equal(ConfigResource.Broker(4), slot.Resource));
        _cluster.Brokers[3] = new(4, null);
        await RunAsync();
        AssertFinished();
    }

    [Fact]
    public async Task Run_TopicIsDeleted_PlansAgain()
    {
        WhenMoving(() => _cluster.Partitions.Keys.Where(id => id.Topic == "logs").ToList().ForEach(id =>
        {
            _cluster.Partitions.Remove(id);
            _cluster.Moves.Remove(id);
        }));

        await RunAsync();

        AssertFinished(share: 6);
    }

    [Fact]
    public async Task Run_OperatorCancelsAMove_DoesNotStartItAgain()
    {
        WhenMoving(() => _cluster.Reassign(_cluster.Started[0], null));

        Assert.Equal(1, (await RunAsync()).SkippedMoves);

        Assert.Single(_cluster.Started, id => id == _cluster.Started[0]);
    }

    [Fact]
    public async Task Run_DiskFillsUpMeanwhile_StartsNoMoveThatDoesNotFit()
    {
        WhenMoving(() => _cluster.Rooms[4] = (5 * Size) + 1);

        BalanceRun run = await RunAsync();

        Assert.Equal(5, Counts[3]);
        Assert.Contains(run.Report!.Notes(), note => note.Text.Contains("disk of broker 4", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Run_DeadBrokerIsDrained_StartsWithTheFewestReplicasInSync()
    {
        _cluster.Add(new("all", 0), Size, 1, 2, 3);
        _cluster.Add(new("all", 1), Size, 2, 3, 1);
        _cluster.Fence(1);

        BalanceRun run = await RunAsync(drained: [1]);

        Assert.Equal(0, Counts[0]);
        Assert.All(_cluster.Started.Take(16), id => Assert.NotEqual("all", id.Topic));
        Assert.Equal([1], run.Record.Cordons);
        Assert.Equal(BalanceCause.Heal, run.Record.Head!.Plan.Cause);
    }

    private static ModelCluster NewCluster()
    {
        ModelCluster cluster = new() { Brokers = { new(1, null), new(2, null), new(3, null), new(4, null) } };
        for (int i = 0; i < 24; i++)
        {
            cluster.Add(new(i < 12 ? "orders" : "logs", i % 12), Size, 1 + (i % 3), 1 + ((i + 1) % 3));
        }

        cluster.ConfigsOf(ConfigResource.Broker(1))[ReassignmentThrottle.LeaderRate] = "777";
        cluster.ConfigsOf(ConfigResource.Broker(2))[ReassignmentThrottle.FollowerRate] = $"{Rate}";
        cluster.ConfigsOf(Orders)[ReassignmentThrottle.FollowerReplicas] = "*";
        return cluster;
    }

    private async Task<BalanceRun> RunAsync(int[]? drained = null, CancellationToken stop = default)
    {
        RunHead? stored = RunRecord.Of(_cluster.ConfigsOf(ConfigResource.DefaultBroker).Keys).Head;
        BalanceRun run = new(
            new RunServices(_cluster, _cluster, _ => new(Rate) { Rest = _rest }, _warnings.Add),
            RunHead.After(stored, RunHead.Tool, Rate), drained ?? []);
        await run.RunAsync(stop);
        return run;
    }

    private void WhenMoving(Action action) => _cluster.Passed = _ =>
    {
        if (_cluster.Moves.Count > 0)
        {
            _cluster.Passed = null;
            action();
        }
    };

    private string[] Assignments() =>
        [.. _cluster.Partitions.Values.Select(one => $"{one.Id} {string.Join(',', one.Replicas)}")];

    private void AssertFinished(int share = 12)
    {
        Assert.Empty(_cluster.Moves);
        Assert.All(Counts, count => Assert.InRange(count, share * 0.9, share * 1.1));
        Assert.All(_cluster.Partitions.Values, one => Assert.Equal(one.Replicas[0], one.Leader));
        Assert.Equal(NewCluster().ConfigLines, _cluster.ConfigLines);
    }
}
