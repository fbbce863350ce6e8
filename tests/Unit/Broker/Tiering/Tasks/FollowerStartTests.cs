using KRaftSharp.Log.Remote;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Records;

namespace KRaftSharp.Tests.Unit.Broker.Tiering.Tasks;

/// <summary>Replicas that take the state of the tiered records from the store (KIP-405, KIP-1023).</summary>
public sealed class FollowerStartTests : TieredCase
{
    private const int Tail = 3 * PerSegment;

    private static readonly byte[] Idempotent = Orders.Batch(
        1000, new RecordBatchOptions { ProducerId = 7, ProducerEpoch = 0, BaseSequence = 0 });

    [Theory]
    [InlineData("local.retention.bytes=1")]
    [InlineData("local.retention.bytes=-2")]
    public void NewReplica_CopiesOnlyWhatIsNotTiered_AndKnowsTheProducersAsLeader(string retention)
    {
        Fill(retention);

        Move(3, 1, 2);

        Assert.Equal(Tail, Cluster.Log(3).LocalStartOffset);
        Assert.Equal(0, Send([.. Idempotent]));
        AssertReadsBack();
    }

    [Fact]
    public void NewReplica_ShouldHaveAWarmDisk_CopiesWhatTheLeaderHas()
    {
        StartNodes("follower.fetch.last.tiered.offset.enable=false");
        Fill("local.retention.bytes=1");
        AwaitTiered();
        Configure("local.retention.bytes=-2");
        Write(2 * PerSegment);
        Cluster.Advance(3 * RoundMs);

        Move(3, 1, 2);

        Assert.Equal(Tail, Cluster.Log(3).LocalStartOffset);
        AssertReadsBack();
    }

    [Fact]
    public void NewReplica_StoreIsDown_CopiesTheLeadersDisk()
    {
        Fill("local.retention.bytes=-2");
        Faults.Outage = ObjectStoreError.Unavailable;

        Move(3, 1, 2);

        Assert.Equal(0, Cluster.Log(3).LocalStartOffset);
    }

    [Fact]
    public void Follower_WasAwayForLong_ContinuesFromTheStore()
    {
        Create(replicas: 2, "min.insync.replicas=1");
        Write(1);
        Cluster.PauseReplication(2);
        Cluster.Fence(2);
        Write(Tail, content: 2);
        Cluster.AdvanceUntil(() => LeaderLog.LocalStartOffset == Tail);

        Cluster.ResumeReplication(2);
        Cluster.Run(() => Cluster.Nodes[2].SetOperatorFence(false));
        Move(2, 1);

        Assert.Equal(Tail, Cluster.Log(2).LocalStartOffset);
        AssertReadsBack();
    }

    [Fact]
    public void UncleanElection_NoReplicaStartsFromTheLostBranch_OrDeletesTheCommonHistory()
    {
        Create(2, "min.insync.replicas=1");
        Write(PerSegment + 2);
        AwaitTiered();
        Cluster.PauseReplication(2);
        Cluster.Fence(2);
        Write(4 * PerSegment, content: 2);
        AwaitTiered();

        Cluster.Fence(1);
        Cluster.Run(() => Cluster.Nodes[2].SetOperatorFence(false));
        Cluster.AdvanceUntil(() => !Cluster.Nodes[2].Image.Cluster.Broker(2)!.IsFenced);
        Elect(2, isUnclean: true);
        Cluster.ResumeReplication(2);
        Written.RemoveRange(PerSegment + 2, 4 * PerSegment);
        Write(PerSegment, content: 3);
        AwaitTiered();
        Cluster.Run(() => Cluster.Nodes[1].SetOperatorFence(false));

        foreach (int[] replicas in new int[][] { [3, 2, 1], [1, 2, 3] })
        {
            Move(replicas);
            Cluster.Advance(3 * RoundMs);
            AssertReadsBack();
        }
    }

    [Fact]
    public void Replica_MovesToAnotherDirectory_KeepsItsHistoryAndProducers()
    {
        StartNodes("log.dirs=/a,/b");
        Fill("local.retention.bytes=1");
        AwaitTiered();
        string target = LeaderLog.Directory.StartsWith("/a", StringComparison.Ordinal) ? "/b" : "/a";

        Cluster.Call<AlterReplicaLogDirsResponse>(new AlterReplicaLogDirsRequest
        {
            Dirs = [new() { Path = target, Topics = [new() { Name = Orders.Name, Partitions = [0] }] }],
        });
        Cluster.Advance(1000);

        Assert.Equal(($"{target}/orders-0", Tail), (LeaderLog.Directory, LeaderLog.LocalStartOffset));
        Assert.Equal(0, Send([.. Idempotent]));
        AssertReadsBack();
    }

    /// <summary>Tiers three segments of two replicas. Only the first batch has a producer.</summary>
    private void Fill(string retention)
    {
        Create(2, retention);
        Send([.. Idempotent]);
        Written.Add(0);
        Write(Tail);
        Cluster.AdvanceUntil(() => LeaderLog.HighestTieredOffset == Tail - 1);
        Cluster.Advance(2 * RoundMs);
    }
}
