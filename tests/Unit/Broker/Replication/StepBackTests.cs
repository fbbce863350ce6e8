using KRaftSharp.Broker.Node;
using KRaftSharp.Broker.Replication.Partitions;
using KRaftSharp.Log.Checkpoints;
using KRaftSharp.Log.Conditions;
using KRaftSharp.Log.Directories;
using KRaftSharp.Log.Storage;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Scheduling;
using KRaftSharp.Protocol.Topics;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Tests.Unit.Client;
using KRaftSharp.Tests.Unit.Reference;

namespace KRaftSharp.Tests.Unit.Broker.Replication;

/// <summary>A replica that cannot serve gives up its leadership, or else the health is Red. The theories take their
/// cases from the fields of <see cref="StepBackCause"/>, so a new cause fails until <see cref="Start"/> can bring it
/// about and it follows both rules.</summary>
public sealed class StepBackTests : IDisposable
{
    private const string Folder = "/a/orders-0";
    private const string Blocked = "writes-blocked";

    // Longer than the stall timeout and a handover, and shorter than replica.lag.time.max.ms.
    private const int SoonMs = 10_000;

    private readonly RecordingLoggers _log = new();
    private ManualCluster _cluster;

    public StepBackTests() => _cluster = new ManualCluster(_log, []);

    public static TheoryData<string> Causes => [.. typeof(StepBackCause).GetFields().Select(one => one.Name)];

    public static TheoryData<string> BlockingCauses =>
        [.. typeof(StepBackCause).GetFields().Select(one => one.Name).Where(name => CauseOf(name).BlocksWrites)];

    private PartitionRegistration Orders0 => _cluster.Nodes[0].Image.Topics.Partition(Orders.Name, 0)!;

    private LogDirectory FirstDirectory => Members.FieldOf<BrokerRole>(_cluster.Nodes[1]).Logs.Directories[0];

    public void Dispose() => _log.Dispose();

    [Theory]
    [MemberData(nameof(Causes))]
    public void Leader_CannotServe_HandsOver(string cause)
    {
        Start(cause, replicas: 3);
        _cluster.Advance(SoonMs);

        Assert.Equal(2, Orders0.Leader);
        AssertTakesWrites();
        Assert.Contains(_log.Messages, line => line.Contains($"left the ISR because {CauseOf(cause).Reason}"));
        Assert.DoesNotContain(_log.Messages, line => line.Contains("cannot write, because"));
    }

    [Theory]
    [MemberData(nameof(BlockingCauses))]
    public void OnlyReplica_CannotWrite_IsRedUntilItCan(string cause)
    {
        Action repair = Start(cause, replicas: 1);
        _cluster.Advance(SoonMs);

        Condition blocked = Assert.Single(Conditions(1), one => one.Code == Blocked);
        Assert.Equal((true, "orders-0"), (blocked.IsRed, blocked.Subject));
        Assert.Contains(CauseOf(cause).Reason, blocked.Cause);

        _cluster.Run(repair);
        _cluster.Advance(SoonMs);
        Assert.Contains(_log.Messages, line => line.Contains(Blocked) && line.Contains("ended"));
        Assert.Empty(Conditions(1));
        AssertServedBy(1);
    }

    [Fact]
    public void Follower_HasNoFolder_LeavesTheIsrAndReturnsWithIt()
    {
        _cluster.Disks[2].CreateDirectory(Folder);
        PartitionMetadata.Write(_cluster.Disks[2], Folder, new Uuid(7, 7), isDurable: false);

        _cluster.WithOrders();
        AssertServedBy(1, 3);

        _cluster.Disks[2].DeleteDirectory(Folder);
        _cluster.Advance(SoonMs);
        AssertServedBy(1, 2, 3);
        Assert.Equal(2, _cluster.Log(2).LogEndOffset);
    }

    [Fact]
    public void Leader_NextReplicaHasNoFolderEither_HandsOverToTheThird()
    {
        TakeFolder(1, 2);

        _cluster.WithOrders("min.insync.replicas=1").Advance(2000);

        AssertServedBy(3);
    }

    [Fact]
    public void Replicas_NoneHasAFolder_StayAndAreRed()
    {
        TakeFolder(1, 2, 3);

        _cluster.WithOrders().Advance(2000);

        Assert.Equal((1, 3), (Orders0.Leader, Orders0.Isr.Length));
        Assert.Contains(Conditions(1), one => one.Code == Blocked);
    }

    [Fact]
    public void Follower_HasNoFolderAndMinIsrNeedsIt_IsRed()
    {
        TakeFolder(2);

        _cluster.WithOrders("min.insync.replicas=3").Advance(2000);

        Assert.Contains(Conditions(2), one => one.Code == Blocked);
    }

    [Theory]
    [InlineData(nameof(StepBackCause.Offline), 2)]
    [InlineData(nameof(StepBackCause.Hanging), 1)]
    public void Leader_StallTimeoutIsOff_HandsOverOnlyIfItIsOffline(string cause, int leader)
    {
        _cluster = new ManualCluster("kraftsharp.disk.stall.timeout.ms=0");

        Start(cause, replicas: 3);
        _cluster.Advance(SoonMs);

        Assert.Equal((leader, leader == 1), (Orders0.Leader, Conditions(1).Any(one => one.Code == Blocked)));
    }

    [Fact]
    public void Leader_DiskFailsWhileItCreatesTheFolder_HandsOverAndUsesAnotherDisk()
    {
        _cluster = new ManualCluster("log.dirs=/a,/b", "metadata.log.dir=/metadata");
        _cluster.Disks[1].OnCreateDirectory = path =>
        {
            if (path == Folder)
            {
                throw new StorageException(StorageErrorKind.AccessDenied, path);
            }
        };

        _cluster.WithOrders().Advance(SoonMs);

        Assert.Equal("/b/orders-0", _cluster.Log(1).Directory);
        AssertServedBy(1, 2, 3);
    }

    [Fact]
    public void Leader_DirectoryFailsAndNoHeartbeatSaysSo_HandsOver()
    {
        _cluster.WithOrders();

        _cluster.Run(() => _cluster.Nodes[1].Replicas!.DirectoryFailed(FirstDirectory));
        _cluster.Advance(2000);

        AssertServedBy(2, 3);
    }

    [Fact]
    public void AbsentLog_IsNoLongerAssigned_LosesItsCheckpoints()
    {
        LogDirectory directory = FirstDirectory;
        TakeFolder(1);
        _cluster.WithOrders();
        directory.Absent = directory.Absent.Add(new(Orders.Name, 0), new()).Add(new("deleted", 0), new());

        _cluster.Fence(3);

        Assert.Equal([new(Orders.Name, 0)], directory.Absent.Keys);
    }

    private static StepBackCause CauseOf(string name) =>
        (StepBackCause)typeof(StepBackCause).GetField(name)!.GetValue(null)!;

    private IReadOnlyList<Condition> Conditions(int broker) => _cluster.Nodes[broker].Conditions.Read();

    private void AssertServedBy(params int[] isr)
    {
        Assert.Equal(isr, Orders0.Isr.Order());
        AssertTakesWrites();
    }

    private void AssertTakesWrites()
    {
        var produce = _cluster.Connect(Orders0.Leader).Produce();
        produce.Await();
        Assert.Equal(ErrorCode.None, produce.Result().ErrorCode);
    }

    private void TakeFolder(params int[] brokers) =>
        Array.ForEach(brokers, broker => _cluster.Disks[broker].WriteAtomically(Folder, "a file"u8));

    /// <summary>Creates the topic, with this cause on its leader. Returns the repair of a cause that blocks writes.
    /// </summary>
    private Action Start(string cause, int replicas)
    {
        var disk = _cluster.Disks[1];
        switch (cause)
        {
            case nameof(StepBackCause.Offline):
                TakeFolder(1);
                _cluster.WithOrders(replicas: replicas);
                return () => disk.Delete(Folder);
            case nameof(StepBackCause.Hanging):
                TaskCompletionSource flush = new();
                _cluster.WithOrders("flush.messages=1", replicas: replicas);
                disk.OnFlush = path => path.StartsWith(Folder, StringComparison.Ordinal)
                    ? flush.Task
                    : Task.CompletedTask;
                _cluster.Connect().Produce();
                return flush.SetResult;
            case nameof(StepBackCause.Slow):
                _cluster.WithOrders("flush.messages=1", replicas: replicas);
                disk.OnFlush = _ => _cluster.Time.DelayAsync(200);
                _cluster.Connect().Produce();
                _cluster.Advance(SoonMs + 2000);
                return () => disk.OnFlush = null;
            case nameof(StepBackCause.Full):
                var roomy = disk.OnSpace;
                disk.OnSpace = static (size, _) => (size, 100 << 20);
                _cluster.WithOrders(replicas: replicas).Advance(SoonMs);
                _cluster.Connect().Produce();
                return () => disk.OnSpace = roomy;
            case nameof(StepBackCause.Damaged) or nameof(StepBackCause.Renewing) or nameof(StepBackCause.UnreadableEnd):
                return StartRepair(CauseOf(cause), replicas);
            default:
                throw new NotSupportedException($"Add a case that gives the leader the cause {cause}.");
        }
    }

    // The simulation covers how a repair arrives at its cause. Here the replica only gets it.
    private Action StartRepair(StepBackCause cause, int replicas)
    {
        _cluster.WithOrders(replicas: replicas);
        Partition partition = _cluster.Nodes[1].Replicas!.Get(new TopicPartition(Orders.Name, 0))!;
        _cluster.Run(() => partition.ChangeRepair(state => state with { Cause = cause }, static () => { }));
        return static () => { };
    }
}
