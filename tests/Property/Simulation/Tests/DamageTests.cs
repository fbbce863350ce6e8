using System.Buffers.Binary;
using KRaftSharp.Broker.Replication.Partitions;
using KRaftSharp.Log;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Records;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Tests.Property.Simulation.Clients;
using KRaftSharp.Tests.Property.Simulation.Cluster;
using KRaftSharp.Tests.Property.Simulation.Damage;
using KRaftSharp.Tests.Property.Simulation.Disk;
using KRaftSharp.Tests.Property.Simulation.Faults;
using KRaftSharp.Tests.Property.Simulation.World;
using static KRaftSharp.Tests.Property.Simulation.Damage.DamageCluster;

namespace KRaftSharp.Tests.Property.Simulation.Tests;

/// <summary>Damaged replicas are repaired, and the repair destroys nothing when it has no good source.</summary>
[Trait("Category", "Slow")]
public sealed class DamageTests
{
    private const string Segment = "/logs/plain-0/00000000000000000000.log";
    private const int RetriedMs = 11_000;

    private readonly SimWorld _world = new(new Scenario(1, DamageCluster.NodeCount, 0, []), isVerbose: false);
    private int _minIsr = 2;
    private long _reserveBytes;

    private DamageCluster Cluster => field ??= Filled();

    private PartitionRegistration State => Cluster.Machines[0].Image!.Topics.Partition("plain", 0)!;

    [Fact]
    public void Files_OfOneNodeAreDamaged_AllReplicasGetAllRecords() =>
        SimulationAssert.Seeds(new DamageSimulation(), first: 1, count: 4, minAcknowledged: 50);

    [Fact]
    public void Replicas_RollCompactAndUploadAtDifferentOffsets_AreNeverSuspected()
    {
        DamageCluster cluster = new(_world);
        for (int step = 0; step < 150; step++)
        {
            cluster.Run(100);
            ClusterMachine machine = cluster.Machines[step % DamageCluster.NodeCount];
            foreach (Partition partition in step % 7 == 0 ? machine.Partitions : [])
            {
                machine.Process!.Time.CreateTimer(
                    _ => partition.Post(partition.Log.Roll), null, TimeSpan.Zero, Timeout.InfiniteTimeSpan);
            }

            Assert.Empty(cluster.Machines.SelectMany(one => one.Partitions).SelectMany(one => one.Log.Damage));
        }

        Assert.All(cluster.Machines, machine => Assert.NotNull(machine.Node!.Scan!.CompletedMs));
    }

    [Fact]
    public void Follower_HasARaisedLastOffsetAfterAKill_FetchesItAgainBeforeItJoins()
    {
        (PartitionLog log, ClusterMachine machine) = (LogOf(1), Cluster.Machines[1]);
        using LogSlice last = log.Locate(log.LogEndOffset - 1, 1, long.MaxValue, minOneBatch: true);
        (SimFile file, long end) = (machine.Disk.Now.Files[log.Segments[^1].File.Path], log.LogEndOffset);
        machine.KillProcess();
        Cluster.Run(3000);
        machine.Disk.IsDamaged = true;
        FileFaults.Flip(file, last.Position + 5);
        machine.Start();

        _world.RunUntil(60_000, () => State.Isr.Contains(1));

        Assert.Equal((end, end), (LogOf(1).FetchOffset, LogOf(1).LogEndOffset));
        AssertWhole();
    }

    [Theory]
    [InlineData(2)]
    [InlineData(3)]
    public void OldestSegment_IsRemovedWithItsIndexes_MovesTheStartOnlyIfNoReplicaHasIt(int nodes)
    {
        long second = LogOf(0).Segments[1].BaseOffset;
        foreach (ClusterMachine machine in Cluster.Machines)
        {
            machine.Stop(() => FileFaults.Remove(
                machine.Disk, name => machine.Id < nodes && name.Contains(Segment[..^3])));
        }

        _world.RunUntil(120_000, () => !Cluster.Machines.Any(machine => machine.IsRunning));
        Cluster.Run(100);
        Cluster.Settle();

        Assert.Empty(_world.Violations.Found);
        Assert.All([0, 1, 2], node => Assert.Equal(nodes == 3 ? second : 0, LogOf(node).LogStartOffset));
    }

    [Theory]
    [InlineData(0, 2)]
    [InlineData(1, 2)]
    [InlineData(0, 3)]
    [InlineData(1, 3)]
    public void Replica_HasAnotherIntactRecord_IsOutvotedAndKeepsItsCopyAsAStray(int node, int minIsr)
    {
        _minIsr = minIsr;
        Forge(node, offset: 1);
        Cluster.Run(RetriedMs);

        AssertWhole();
        Assert.All(Cluster.Machines, machine => Assert.Equal(machine.Id == node ? 1 : 0, StraysOf(machine).Count));
    }

    [Theory]
    [InlineData(0, 1)]
    [InlineData(1, 0)]
    [InlineData(1, 2)]
    public void Replicas_TwoDifferAtDifferentOffsets_AreBothOutvoted(int early, int late)
    {
        Forge(early, offset: 1);
        Forge(late, offset: 6);
        Cluster.Run(3 * RetriedMs);

        AssertWhole();
        Assert.Empty(StraysOf(Cluster.Machines[3 - early - late]));
    }

    [Fact]
    public void Replicas_DifferWithoutAMajority_DeleteNothingUntilTheThirdReturns()
    {
        _minIsr = 1; // else neither could leave the ISR anyway
        Cluster.Machines[2].KillProcess();
        Forge(0, offset: 1);
        (SimFile first, SimFile second) = (FileOf(0), FileOf(1));
        Cluster.Run(2 * RetriedMs);

        Assert.Equal((first, second), (FileOf(0), FileOf(1)));
        Assert.All([0, 1], node => Assert.Equal([new(DamageKind.Differs, 1, 1, 2)], LogOf(node).Damage));
        AssertWhole();
        Assert.Empty(StraysOf(Cluster.Machines[1]));
    }

    [Fact]
    public void Leader_IsDamaged_HandsOverAndReturns()
    {
        Damage(0, offset: 1);
        int epoch = State.LeaderEpoch;

        AssertWhole();
        Assert.True(State.LeaderEpoch > epoch);
    }

    [Fact]
    public void LogStart_HasAFlippedBitInItsCheckpoint_DeletesNothing()
    {
        ClusterMachine machine = Cluster.Machines[0];
        machine.Stop(() =>
        {
            SimFile file = machine.Disk.Now.Files["/logs/log-start-offset-checkpoint"];
            byte[] text = new byte[file.Length];
            file.Read(text, 0);
            FileFaults.Flip(file, text.AsSpan().IndexOf("plain 0 0"u8) + "plain 0 ".Length, bit: 3);
        });

        AssertWhole();
    }

    [Fact]
    public void ReadError_Passes_MovesNoLeader()
    {
        int epoch = State.LeaderEpoch;
        long position = Damage(0, offset: 1);
        FileFaults.Flip(FileOf(0), position);

        AssertWhole();
        Assert.Equal(epoch, State.LeaderEpoch);
    }

    [Fact]
    public void AllReplicas_AreDamagedAtDifferentOffsets_RepairEachOther()
    {
        Array.ForEach(Cluster.Machines, machine => Damage(machine.Id, offset: 2 * machine.Id));

        AssertWhole();
    }

    [Fact]
    public void AllReplicas_AreDamagedAtOneOffset_ChangeNothingUntilTheLossIsAccepted()
    {
        (int epoch, SimFile file) = (State.PartitionEpoch, FileOf(0));
        Array.ForEach(Cluster.Machines, machine => Damage(machine.Id, offset: 1));
        Cluster.Run(RetriedMs);
        Assert.Equal((epoch, file), (State.PartitionEpoch, FileOf(0)));

        AcceptLoss();
        Cluster.Check();

        Assert.Matches(@"lacks \[1:\d+=1\] and adds \[\]", Assert.Single(_world.Violations.Found));
    }

    [Fact]
    public void Loss_IsAcceptedWhileTheIntactReplicaIsDown_IsRefused()
    {
        Cluster.Machines[2].KillProcess();
        Damage(0, offset: 1);
        Damage(1, offset: 1);

        AcceptLoss();

        Assert.NotEmpty(LogOf(0).Damage);
        AssertWhole();
    }

    [Fact]
    public void Disk_HasNoRoomForTheRewrite_FetchesTheRecordsAgain()
    {
        SimFile file = FileOf(0);
        Cluster.Machines[0].Disk.ReportsNoSpace = true;
        Damage(0, offset: 1);

        AssertWhole();
        Assert.Same(file, FileOf(0));
    }

    [Fact]
    public void Disk_StaysBelowItsReserve_FetchesTheRecordsAgain()
    {
        _reserveBytes = 1 << 30;
        SimDisk disk = Cluster.Machines[1].Disk;
        disk.ForeignBytes = disk.TotalBytes - (900L << 20);
        Cluster.Run(RetriedMs);
        Assert.All(Cluster.Machines[1].Partitions, partition => Assert.True(partition.Space.IsLow));
        Damage(1, offset: 1);

        Cluster.Settle();

        Assert.Empty(_world.Violations.Found);
    }

    [Fact]
    public void Power_FailsDuringARepair_LosesNothing()
    {
        ClusterMachine machine = Cluster.Machines[1];
        for (int writes = 1; writes < 40; writes += 3)
        {
            Damage(machine.Id, offset: 3);
            machine.KillMachineAfterWrites(writes, CrashLoss.Torn, static () => true, machine.Start);
            Cluster.Run(1000);
            machine.Disk.PowerLost = null;
            AssertWhole();
        }
    }

    private DamageCluster Filled()
    {
        DamageCluster cluster = new(_world, _minIsr, _reserveBytes);
        cluster.Run(4500);
        cluster.Settle();
        return cluster;
    }

    private SimFile FileOf(int node) => Cluster.Machines[node].Disk.Now.Files[Segment];

    private PartitionLog LogOf(int node) =>
        Cluster.Machines[node].Partitions.Single(one => one.TopicPartition.Topic == "plain").Log;

    /// <summary>Flips a bit of a batch, lets the node read it, and returns its position.</summary>
    private long Damage(int node, long offset)
    {
        using LogSlice batch = LogOf(node).Locate(offset, 1, long.MaxValue, minOneBatch: true);
        FileFaults.Flip(FileOf(node), batch.Position + batch.Length - 1);
        DamageCluster.ReadAll(Cluster.Machines[node]);
        Assert.NotEmpty(LogOf(node).Damage);
        return batch.Position + batch.Length - 1;
    }

    /// <summary>Changes the value of a record, and gives its batch the right checksum.</summary>
    private void Forge(int node, long offset)
    {
        using LogSlice slice = LogOf(node).Locate(offset, 1, long.MaxValue, minOneBatch: true);
        byte[] batch = new byte[slice.Length];
        slice.ReadTo(batch);
        batch[^2] ^= 1;
        BinaryPrimitives.WriteUInt32BigEndian(
            batch.AsSpan(RecordBatchLayout.CrcAt), Crc32C.Compute(batch.AsSpan(RecordBatchLayout.AttributesAt)));
        FileOf(node).Write(batch, slice.Position);
    }

    private void AcceptLoss()
    {
        SimClient client = new(_world, 200, ClusterSetup.BrokerPort);
        AcceptLossData data = new() { Topic = "plain", Partitions = [0], Executes = true };
        client.Start(() => client.CallAsync(0, OwnRequests.AcceptLoss(data), 4));
        Cluster.Run(RetriedMs);
    }

    private void AssertWhole()
    {
        Cluster.Check();
        Assert.True(_world.Violations.Found.Count == 0, string.Join('\n', _world.Violations.Found));
    }
}
