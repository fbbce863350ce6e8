using KRaftSharp.Broker.Replication;
using KRaftSharp.Broker.Replication.Partitions;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;

namespace KRaftSharp.Tests.Unit.Broker.Replication;

/// <summary>A write waits for follower 3 while the leader's log is closed and opened again.</summary>
public sealed class ReopenedReplicaTests
{
    private readonly ManualCluster _cluster = new ManualCluster("log.dirs=/a,/b").WithOrders();
    private readonly Pending<ProduceResponse> _write;

    public ReopenedReplicaTests()
    {
        _cluster.Connect().Produce().Await();
        _cluster.PauseReplication(3);
        _write = _cluster.Connect().Produce();
    }

    private ReplicaManager Replicas => _cluster.Nodes[1].Replicas!;

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void Write_ReplicaMovesToAnotherDisk_IsAcknowledgedOnceItIsReplicated(int moves)
    {
        for (int i = 0; i < moves; i++)
        {
            Move();
        }

        Assert.Null(_write.Response);
        _cluster.ResumeReplication(3);
        _write.Await();
        Assert.Equal((ErrorCode.None, 1), (_write.Result().ErrorCode, _write.Result().BaseOffset));
    }

    [Fact]
    public void Write_FollowerStaysAwayAfterTheMove_TimesOut()
    {
        Move();

        _write.Await();
        Assert.Equal(ErrorCode.RequestTimedOut, _write.Result().ErrorCode);
    }

    [Theory]
    [InlineData(1, ErrorCode.None)]
    [InlineData(2, ErrorCode.NotLeaderOrFollower)]
    public void Write_RepairGivesUpRecords_FailsOnlyIfItCanBeAmongThem(long lostEnd, ErrorCode expected)
    {
        Partition old = Detach();
        _cluster.Run(() => Replicas.Attach(old.TopicPartition, lostEnd));
        _cluster.ResumeReplication(3);

        _write.Await();
        Assert.Equal(expected, _write.Result().ErrorCode);
    }

    [Fact]
    public void Write_LogComesBackShorter_Fails()
    {
        Partition old = Detach();
        old.Log.TruncateTo(1);
        _cluster.Run(() => Replicas.Attach(old.TopicPartition));

        Assert.Equal(ErrorCode.NotLeaderOrFollower, _write.Result().ErrorCode);
    }

    [Fact]
    public void Write_LeaderChangesMeanwhile_Fails()
    {
        Partition old = Detach();
        _cluster.Fence(1);
        _cluster.Run(() => Replicas.Attach(old.TopicPartition));

        Assert.Equal(ErrorCode.NotLeaderOrFollower, _write.Result().ErrorCode);
    }

    [Fact]
    public void Write_TopicIsDeletedMeanwhile_Fails()
    {
        Partition old = Detach();
        _cluster.Call<DeleteTopicsResponse>(
            new DeleteTopicsRequest { TimeoutMs = 1000, Topics = [new() { Name = Orders.Name }] });
        _cluster.AdvanceUntil(() => !Replicas.Image.Topics.TryGet(Orders.Name, out _));
        _cluster.Run(() => Replicas.Attach(old.TopicPartition));

        Assert.Equal(ErrorCode.NotLeaderOrFollower, _write.Result().ErrorCode);
    }

    private Partition Detach()
    {
        Partition partition = Replicas.Partitions.Single();
        _cluster.Run(() => Assert.True(Replicas.DetachAsync(partition).IsCompletedSuccessfully));
        return partition;
    }

    private void Move()
    {
        string target = _cluster.Log(1).Directory.StartsWith("/a", StringComparison.Ordinal) ? "/b" : "/a";
        _cluster.Call<AlterReplicaLogDirsResponse>(new AlterReplicaLogDirsRequest
        {
            Dirs = [new() { Path = target, Topics = [new() { Name = Orders.Name, Partitions = [0] }] }],
        });
        _cluster.AdvanceUntil(() => Replicas.Partitions is [{ View.IsLeader: true } moved]
            && moved.Log.Directory.StartsWith(target, StringComparison.Ordinal));
    }
}
