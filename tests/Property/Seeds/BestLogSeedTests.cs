using KRaftSharp.Protocol;
using KRaftSharp.Tests.Property.Simulation.Recovery;

namespace KRaftSharp.Tests.Property.Seeds;

/// <summary>The counter-examples of tests/Models/best-log.pml and their relatives, on whole nodes.</summary>
[Trait("Category", "Slow")]
public sealed class BestLogSeedTests
{
    [Fact]
    public void EligibleReplica_LosesRecords_IsNotElected()
    {
        ScriptedPartition partition = new();
        partition.Stop(2);
        partition.Write("a");
        partition.CutPower(1);
        partition.Stop(0);

        partition.Start(1);
        Assert.Equal(0, partition.LogOf(1).LogEndOffset);
        Assert.False(partition.State.HasLeader);

        partition.Start(0);
        Assert.Equal(["a"], partition.Read());
    }

    [Fact]
    public void LostBranch_HasTheLatestEpoch_Loses()
    {
        ScriptedPartition partition = WithLostBranch();
        partition.Kill(0, 2);

        partition.Start(0, 1, 2);

        Assert.Equal(["committed"], partition.Read());
    }

    [Theory]
    [InlineData("1", false)]
    [InlineData("3", false)]
    [InlineData("1", true)]
    public void LostBranch_AfterAConfigChange_Loses(string minIsr, bool isOfCluster)
    {
        ScriptedPartition partition = WithLostBranch();
        partition.Kill(0, 2);
        partition.Start(0);

        partition.SetMinIsr(minIsr, isOfCluster);
        partition.Start(1, 2);

        Assert.Equal(["committed"], partition.Read());
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void RestoredDisk_StartsFirst_Waits(bool isBesideANewDisk)
    {
        ScriptedPartition partition = new(flushes: true);
        partition.Write("a");
        Action restore = partition.TakeSnapshot(0);
        partition.Write("b");
        partition.Kill(2);
        partition.Kill(0, 1);
        restore();
        if (isBesideANewDisk)
        {
            partition.ReplaceDisk(2);
            partition.Start(2);
        }

        partition.Start(0);
        Assert.True(partition.LogOf(0).FlushMarker.IsSet);
        Assert.False(partition.State.HasLeader);

        partition.Start(1);
        Assert.Equal(["a", "b"], partition.Read());
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Deletion_AllAreKilledAtOnce_Lasts(bool losesPower)
    {
        ScriptedPartition partition = new(flushes: losesPower);
        partition.Write("a");
        partition.Write("b");
        Assert.Equal(ErrorCode.None, partition.DeleteBefore(1));
        Action<int[]> crash = losesPower ? partition.CutPower : partition.Kill;
        crash([0, 1, 2]);

        // Each starts alone first, so that it cannot learn the log start from another.
        for (int id = 0; id < 3; id++)
        {
            partition.Start(id);
            Assert.Equal(1, partition.LogOf(id).LogStartOffset);
            partition.Kill(id);
        }

        partition.Start(0, 1, 2);
        Assert.Equal(["b"], partition.Read());
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Deletion_OneReplicaMissedIt_Lasts(bool hasElr)
    {
        ScriptedPartition partition = new(hasElr: hasElr);
        partition.Write("a");
        partition.Write("b");
        partition.Stop(0);
        Assert.Equal(ErrorCode.None, partition.DeleteBefore(1));
        partition.Kill(1, 2);

        partition.Start(0, 1, 2);

        Assert.Equal(["b"], partition.Read());
    }

    [Theory]
    [InlineData(true, 1)]
    [InlineData(true, 2)]
    [InlineData(false, 1)]
    [InlineData(false, 2)]
    public void EmptiedLog_BesideAStaleOne_Wins(bool hasElr, int end)
    {
        ScriptedPartition partition = new(hasElr: hasElr);
        partition.Write("a");
        partition.Stop(0);
        if (end == 2)
        {
            partition.Write("b");
        }

        Assert.Equal(ErrorCode.None, partition.DeleteBefore(end));
        partition.Kill(1, 2);
        partition.Start(1, 2);
        partition.SetMinIsr("1");

        partition.Start(0);

        Assert.Empty(partition.Read());
        Assert.Equal(end, partition.LogOf(0).LogEndOffset);
    }

    [Fact]
    public void OnlyMember_LosesARecord_OtherCopyIsSetAside()
    {
        ScriptedPartition partition = WithLostBranch();
        partition.SetMinIsr("1");
        partition.Kill(0);
        partition.CutPower(2);

        partition.Start(0, 1, 2);

        Assert.Equal(["lost"], partition.Read());
        Assert.True(partition.HasStrayLog(0));
    }

    [Fact]
    public void AllMembers_GetNewDisks_OtherCopyIsSetAside()
    {
        ScriptedPartition partition = WithLostBranch();
        partition.Kill(2);
        partition.ReplaceDisk(2);

        // Broker 2 copies the record again, but its leader cannot add it to the ISR.
        partition.ControllerIds.ToList().ForEach(id => partition.SetLink(0, id, isCut: true));
        partition.Start(2);
        Assert.Equal(1, partition.LogOf(2).LogEndOffset);
        partition.Kill(0, 2);
        partition.ReplaceDisk(0);
        partition.ControllerIds.ToList().ForEach(id => partition.SetLink(0, id, isCut: false));

        partition.Start(0, 1, 2);

        Assert.Equal(["lost"], partition.Read());
        Assert.True(partition.HasStrayLog(2));
    }

    /// <summary>Brokers 0 and 2 have committed a record. Broker 1 is down, with one of a later epoch in its place.
    /// </summary>
    private static ScriptedPartition WithLostBranch()
    {
        ScriptedPartition partition = new();
        partition.Stop(2);
        partition.SetLink(0, 1, isCut: true);
        partition.Write("committed", acks: 1);
        partition.Stop(0);
        partition.Write("lost", acks: 1);
        partition.Stop(1);
        partition.SetLink(0, 1, isCut: false);
        partition.Start(0, 2);
        Assert.Equal(["committed"], partition.Read());
        return partition;
    }
}
