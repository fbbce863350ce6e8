using FsCheck;
using FsCheck.Xunit;
using KRaftSharp.Log.Storage;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Primitives;
using KRaftSharp.Protocol.Records;
using KRaftSharp.Quorum.Raft;
using KRaftSharp.Quorum.Raft.Driver.Files;
using KRaftSharp.Quorum.Raft.Recovery;
using KRaftSharp.Tests.Property.Simulation.Disk;

namespace KRaftSharp.Tests.Property.MetadataDamage;

/// <summary>A start has all flushed metadata, or knows that it has not.</summary>
[Trait("Category", "Slow")]
public sealed class DamageAtStartTests
{
    private const string Segment = MetadataWorld.Folder + "/00000000000000000000.log";
    private const string FlushPoint = MetadataWorld.Folder + "/" + FlushPointFile.FileName;

    [Property(MaxTest = 300)]
    public void PowerLoss_AtAnyWrite_IsNoDamage(DoNotSize<ulong> seed)
    {
        MetadataWorld world = new(seed.Item, voters: 1);
        world.Start();
        for (int life = 0; life < 4; life++)
        {
            world.LosePowerAfter(world.Rng.Between(1, 100));
            world.Work(30);
            world.Close();
            world.Crash((CrashLoss)world.Rng.Below(5));

            world.Start();

            Assert.InRange(world.Flushed, 0, world.Log.EndOffset);
            world.AssertNothingIsWrong();
        }
    }

    [Property(MaxTest = 1000)]
    public void Damage_OnOneOfThreeVoters_CostsNothingOrIsRemembered(DoNotSize<ulong> seed)
    {
        (MetadataWorld world, ElectionState before, string path) = Damaged(seed.Item, voters: 3);
        world.LosePowerAfter(world.Rng.Between(1, 20));
        world.Start();
        world.Crash((CrashLoss)world.Rng.Below(5));

        world.Start();

        world.AssertNothingIsWrong();
        Assert.True(world.Log.EndOffset >= world.Flushed || world.State.Amnesia == Amnesia.LostRecords, path);
        Assert.True(path.EndsWith("quorum-state", StringComparison.Ordinal) || before.SameVote(world.State), path);
    }

    [Property(MaxTest = 300)]
    public void Damage_OnTheOnlyVoter_CostsNothingOrWaitsForTheOperator(DoNotSize<ulong> seed)
    {
        (MetadataWorld world, _, string path) = Damaged(seed.Item, voters: 1);
        string[] before = world.Contents();

        if (Xunit.Record.Exception(world.Start) is { } refusal)
        {
            Assert.Contains("recover-quorum", Assert.IsType<StorageException>(refusal).Message);
            Assert.Matches("(log|checkpoint)$", path);
            Assert.Equal(before, world.Contents());
            Recover(world);
        }
        else
        {
            Assert.Equal(world.Flushed, world.Log.EndOffset);
        }

        world.AssertNothingIsWrong();
    }

    [Theory]
    [InlineData(".log")]
    [InlineData(".checkpoint")]
    [InlineData("quorum-state")]
    public void Damage_ThatOtherFilesCover_CostsNothingAndIsKept(string suffix)
    {
        MetadataWorld world = Written(voters: 1, hasSnapshot: true);
        string path = world.Files(suffix)[0];
        world.Flip(path, 10, bit: 7);
        world.Flip(path, 0);
        byte[] damaged = world.Storage.ReadAllBytes(path);

        world.Start();

        Assert.Equal(world.Flushed, world.Log.EndOffset);
        Assert.Equal(suffix == "quorum-state" ? Amnesia.NoState : Amnesia.None, world.State.Amnesia);
        Assert.Equal(damaged, world.Storage.ReadAllBytes($"{MetadataWorld.Folder}/damaged_1/{Path.GetFileName(path)}"));
    }

    [Theory]
    [InlineData(150, Amnesia.LostRecords)]
    [InlineData(-1, Amnesia.None)]
    public void Damage_WithoutAFlushPoint_IsALossIfIntactBatchesFollow(int position, Amnesia expected)
    {
        MetadataWorld world = Written(voters: 3);
        world.Storage.Delete(FlushPoint);
        world.Flip(Segment, position < 0 ? world.Storage.ReadAllBytes(Segment).Length + position : position);

        world.Start();

        Assert.Equal(expected, world.State.Amnesia);
        Assert.Equal(2, world.Files(".log").Length);
    }

    [Fact]
    public void Truncation_BySoftwareWithoutAFlushPoint_IsNoDamage()
    {
        MetadataWorld world = Written(voters: 3);
        byte[] stale = world.Storage.ReadAllBytes(FlushPoint);
        world.Start();
        world.Do(() => world.Log.TruncateTo(1));
        world.Do(() => world.BeginEpoch());
        world.Close();
        world.Storage.WriteAtomically(FlushPoint, stale);

        world.Start();

        Assert.Equal((2L, Amnesia.None), (world.Log.EndOffset, world.State.Amnesia));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public void Folder_IsReplacedByAnOlderCopy_IsALoss(int voters)
    {
        MetadataWorld world = Written(voters);
        var older = world.Files().Where(path => path.StartsWith(MetadataWorld.Folder, StringComparison.Ordinal))
            .ToDictionary(path => path, world.Storage.ReadAllBytes);
        world.Start();
        world.Do(world.Append);
        world.Flush();
        world.Close();
        older.ToList().ForEach(file => world.Storage.WriteAtomically(file.Key, file.Value));

        if (voters == 1)
        {
            Assert.Contains("is an older copy", Assert.Throws<StorageException>(world.Start).Message);
            QuorumRecovery recovery = new(world.Options, world.Storage, MetadataWorld.Root, world.Time);
            world.Run(async () => await recovery.ExecuteAsync(await recovery.PlanAsync(null)));
        }

        world.Start();

        Assert.Equal(voters == 1 ? Amnesia.None : Amnesia.LostRecords, world.State.Amnesia);
    }

    [Fact]
    public void Start_WithoutDamage_KeepsTheRecordsBeforeTheSnapshot()
    {
        MetadataWorld world = Written(voters: 3, hasSnapshot: true);

        world.Start();

        Assert.InRange(world.Log.LatestSnapshot!.Value.EndOffset, 1, world.Log.EndOffset - 1);
        Assert.Equal(0, world.Log.StartOffset);
    }

    [Theory]
    [InlineData(1, Amnesia.NoState)]
    [InlineData(3, Amnesia.LostRecords)]
    public void Folder_FormattedAgainBesidePartitions_FoundsOnlyAsTheSoleVoter(int voters, Amnesia expected)
    {
        MetadataWorld world = new(1, voters);
        world.Options = world.Options with { FindPartition = () => "orders-0" };
        BootstrapFile.Write(world.Storage, MetadataWorld.Root, [], null, 0, new ManualTime());

        world.Start();

        Assert.Equal(expected, world.State.Amnesia);
    }

    [Fact]
    public void Damage_OnABroker_DoesNotStopIt()
    {
        MetadataWorld world = Written(voters: 0);
        world.Options = world.Options with { IsBrokerOnly = true };
        world.Flip(Segment, 150);

        world.Start();

        Assert.Equal(1, world.Log.EndOffset);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public void Folder_GoneBesidePartitions_WaitsForTheOperator(int staticVoters)
    {
        MetadataWorld world = new(1, staticVoters);
        world.Options = world.Options with { FindPartition = () => "orders-0", OwnListeners = VoterOf(1).Listeners };

        Assert.Contains("orders-0", Assert.Throws<StorageException>(world.Start).Message);

        Recover(world);
        Assert.Equal(1, Assert.Single(world.Log.Voters.Current.All).Id);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Damage_BeforeASecondVoterJoined_LeavesItsAddress(bool isItsRecordLost)
    {
        MetadataWorld world = new(1, voters: 0);
        KnownVotersFile known = new(world.Storage, MetadataWorld.Folder);
        world.Start();
        world.Do(() => world.BeginEpoch(new VoterSet([VoterOf(1)])));
        world.Do(world.Append);
        int length = world.Storage.ReadAllBytes(Segment).Length;
        world.Do(() => world.BeginEpoch(new VoterSet([VoterOf(1), VoterOf(2)])));
        world.Close();
        if (isItsRecordLost)
        {
            known.Update(world.Log.Voters);
        }

        world.Flip(Segment, length + (isItsRecordLost ? 70 : -1));

        world.Start();

        Assert.Equal((1, Amnesia.LostRecords), (world.Log.Voters.Current.Count, world.State.Amnesia));
        Assert.Equal([VoterOf(2).Endpoint], known.AddAsServers(world.Options).BootstrapServers);
    }

    [Fact]
    public void OldBootstrapFile_Damaged_StopsOnlyANewNode()
    {
        MetadataWorld world = Written(voters: 1);
        world.Storage.WriteAtomically(MetadataWorld.Root + "/bootstrap.checkpoint", [1, 2, 3]);
        Assert.Null(BootstrapFile.Read(world.Storage, MetadataWorld.Root));

        world.Storage.DeleteDirectory(MetadataWorld.Folder);
        Assert.Throws<StorageException>(() => BootstrapFile.Read(world.Storage, MetadataWorld.Root));
    }

    private static Voter VoterOf(int id) => Voter.TryCreate(
        new ReplicaKey(id, new Uuid(1, 1)), [new VoterListener("CONTROLLER", "h", id)], "CONTROLLER", 0, 1)!.Value;

    private static void Recover(MetadataWorld world)
    {
        QuorumRecovery recovery = new(world.Options, world.Storage, MetadataWorld.Root, world.Time);
        world.Run(async () =>
        {
            RecoveryPlan plan = await recovery.PlanAsync(null);
            Assert.Contains(MetadataWorld.Folder, plan.Damage);
            await recovery.ExecuteAsync(plan);
        });
        world.Start();
        Assert.Equal(Amnesia.None, world.State.Amnesia);
    }

    private static MetadataWorld Written(int voters, bool hasSnapshot = false)
    {
        MetadataWorld world = new(1, voters);
        world.Start();
        world.Do(() => world.BeginEpoch());
        world.Do(world.Append);
        if (hasSnapshot)
        {
            world.Do(() => world.Snapshot(dropsLog: false));
        }

        world.Do(world.Append);
        world.Flush();
        world.Close();
        return world;
    }

    private static (MetadataWorld World, ElectionState Before, string Path) Damaged(ulong seed, int voters)
    {
        MetadataWorld world = new(seed, voters);
        world.Start();
        world.Work(world.Rng.Below(40));
        world.Flush();
        if (world.Rng.Below(2) == 0)
        {
            world.Close();
        }

        ElectionState before = world.State;
        string[] files = world.Files(world.Rng.Below(2) == 0 ? ".log" : "");
        string path = files[world.Rng.Below(files.Length)];
        Damage(world, path, world.Rng);
        world.Crash(CrashLoss.Nothing);
        return (world, before, path);
    }

    private static void Damage(MetadataWorld world, string path, Prng random)
    {
        byte[] bytes = world.Storage.ReadAllBytes(path);
        List<int> starts = [0];
        foreach (RecordBatchView batch in new RecordBatchEnumerator(bytes))
        {
            starts.Add(starts[^1] + batch.SizeInBytes);
        }

        int start = starts[random.Below(Math.Max(starts.Count - 1, 1))];
        int any = random.Below(Math.Max(bytes.Length, 1));
        switch (bytes.Length == 0 ? 0 : random.Below(8))
        {
            case 0:
                world.Storage.Delete(path);
                break;
            case 1:
                string kind = Path.HasExtension(path) ? Path.GetExtension(path) : path;
                Array.ForEach(world.Files(kind), world.Storage.Delete);
                break;
            case 2:
                world.Storage.WriteAtomically(path, bytes.AsSpan(0, random.Below(2) == 0 ? start : any));
                break;
            case 3:
                bytes.AsSpan(any, Math.Min(SimFile.SectorBytes, bytes.Length - any)).Clear();
                world.Storage.WriteAtomically(path, bytes);
                break;
            case 4:
                world.Flip(path, any, random.Below(8));
                break;
            case 5:
                world.Flip(path, (start + random.Below(RecordBatchLayout.CrcAt)) % bytes.Length, random.Below(8));
                break;
            default:
                // A small change of the base offset, the length or the epoch, which no checksum covers.
                world.Flip(path, (start + 7 + (4 * random.Below(3))) % bytes.Length, random.Below(3));
                break;
        }
    }
}
