using KRaftSharp.Broker.Replication.Partitions;
using KRaftSharp.Broker.Replication.Stalls;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Scheduling;

namespace KRaftSharp.Tests.Unit.Broker.Replication.Stalls;

/// <summary>What a broker does while one of its replicas hangs, and afterwards.</summary>
public sealed class DiskMonitorTests : IDisposable
{
    private const int TickMs = DiskMonitor.TickMs;

    // The first tick only notes the call that hangs.
    private const int HandoverMs = MonitoredBroker.TimeoutMs + TickMs;

    private readonly MonitoredBroker _node = new();

    private LoneBroker Broker => _node.Broker;

    public void Dispose() => _node.Dispose();

    [Fact]
    public void Leader_HandsOver_ShowsItsSuccessorAndClosesStuckConnectionsWhileItStillHangs()
    {
        Broker.Assign(leader: 1);

        _node.Hang(HandoverMs, () =>
        {
            Assert.Equal([false], _node.Freed.Distinct());
            _node.Decide(leaderId: 2, leaderEpoch: 1);
            _node.Advance(TickMs);

            Assert.Equal((2, 1), (Broker.Partition.View.LeaderId, Broker.Partition.View.LeaderEpoch));
            Assert.True(_node.Freed[^1]);
            Assert.Empty(_node.Handovers);
        });
    }

    [Fact]
    public void Handover_IsInFlight_IsNotSentAgain()
    {
        Broker.Assign(leader: 1);

        _node.Hang(HandoverMs + 2000);

        Assert.Single(_node.Handovers);
        Assert.Equal([MonitoredBroker.PeerController], _node.PeerControllers.Distinct());
    }

    [Theory]
    [InlineData(ErrorCode.InvalidRequest, 30_000)]
    [InlineData(ErrorCode.IneligibleReplica, TickMs)]
    public void Handover_IsRejected_WaitsLongOnlyIfTheControllerDoesNotKnowIt(ErrorCode error, int pauseMs)
    {
        Broker.Assign(leader: 1);

        _node.Hang(HandoverMs, () =>
        {
            _node.Decide(-1, -1, error);
            _node.Advance(pauseMs - 1);
            Assert.Empty(_node.Handovers);
            _node.Advance(1);
            Assert.Single(_node.Handovers);
        });
    }

    [Fact]
    public void Leader_HangsAndNobodyCanTakeOver_IsReportedUntilItsDiskWorks()
    {
        Broker.Assign(leader: 1);
        _node.CanPeerWrite = false;

        _node.Hang(HandoverMs + 3000, () => Assert.Equal(["disk-hanging", "writes-blocked"], Broker.Codes));
        _node.Advance(TickMs);

        Assert.Empty(Broker.Codes);
        Assert.Empty(_node.Handovers);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Disk_IsSlow_IsReportedOnlyIfAPeerHasComparedItsOwn(bool compares)
    {
        Broker.LogOptions = Broker.LogOptions with { FlushMessages = 1 };
        Broker.Assign(leader: 1).Disk.Memory.OnFlush = _ => Broker.Time.DelayAsync(400);
        _node.DoesPeerCompare = compares;

        Broker.Produce();
        _node.Advance(30_000);

        Assert.Equal(compares, Broker.Codes.Contains("disk-slow"));
    }

    [Fact]
    public void Follower_Hangs_FetchesAgainOnlyWhenItsDiskWorks()
    {
        Broker.Assign(leader: 2);

        _node.Hang(2000);
        Assert.True(Broker.SentFetch().IsCut);
        _node.Advance(TickMs);

        Assert.Single(Broker.Peers.Open<FetchRequest>(), static sent => !sent.IsCut);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Replica_Hangs_TheOthersOfItsDirectoryCountAsHangingIfATestWriteHangsToo(bool hangs)
    {
        Broker.Assign(leader: 1).Assign(leader: 1, partition: 1);
        _node.DropsSpawned = hangs;

        _node.Hang(3000);

        Assert.Equal(hangs, Broker[1].Fitness.IsHanging);
    }

    [Fact]
    public void Leadership_WasHandedOver_IsTakenBackAfterAWaitThatDoublesUntilTheDiskHasBeenCalmForLong()
    {
        Broker.Assign(leader: 1);

        Assert.Equal(10_000, HandOverAndReclaim());
        Assert.Equal(20_000, HandOverAndReclaim());
        _node.Advance(640_000);
        Assert.Equal(10_000, HandOverAndReclaim());
    }

    [Theory]
    [InlineData(long.MaxValue, new string[0])]
    [InlineData(1, new[] { "/a/.flush-test", "/a/orders-0/.flush-test" })]
    public async Task WriteCheck_IsAnsweredAtTheNextTick_AfterAFlushIfTheRecordsNeedOne(long messages, string[] flushed)
    {
        Broker.LogOptions = Broker.LogOptions with { FlushMessages = messages };
        Broker.Assign(leader: 2).Disk.Flushed.Clear();

        Task<WriteCheck> answer = Check();
        Assert.False(answer.IsCompleted);
        _node.Advance(TickMs);

        Assert.Equal(flushed, Broker.Disk.Flushed);
        Assert.True(answer.IsCompleted);
        Assert.Single((await answer).Replicas);
    }

    [Fact]
    public async Task Monitor_HasEnded_AnswersAtOnceThatNothingCanBeWritten()
    {
        Broker.Assign(leader: 2);
        _node.Monitor.Dispose();

        Task<WriteCheck> answer = Check();

        Assert.True(answer.IsCompleted);
        Assert.Empty((await answer).Replicas);
    }

    [Fact]
    public async Task Monitor_HasEnded_HandsNothingOverOnDemandOrAtALateTick()
    {
        Broker.Assign(leader: 1).Partition.ChangeRepair(static state => state with { Cause = StepBackCause.Damaged });
        _node.Monitor.Dispose();

        Task<bool> hasLeft = _node.Monitor.WithdrawAsync(Broker.Partition);
        _node.Advance(TickMs);

        Assert.Empty(_node.Handovers);
        Assert.False(await hasLeft);
    }

    private Task<WriteCheck> Check() =>
        _node.Monitor.RespondAsync(new WriteCheck(MonitoredBroker.PeerController, [(Broker.TopicId, 0)]));

    /// <summary>Returns the time from the end of the stall until the broker asks for its leadership.</summary>
    private int HandOverAndReclaim()
    {
        int epoch = Broker.Partition.View.LeaderEpoch;
        _node.Hang(HandoverMs, () => _node.Decide(leaderId: 2, epoch + 1));
        Broker.Assign(leader: 2);
        int waitedMs = 0;
        for (; _node.Handovers.Count == 0 && waitedMs < 60_000; waitedMs += TickMs)
        {
            _node.Advance(TickMs);
        }

        _node.Decide(leaderId: 1, epoch + 2);
        Broker.Assign(leader: 1);
        return waitedMs;
    }
}
