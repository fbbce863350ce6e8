using KRaftSharp.Log.Storage;
using KRaftSharp.Protocol.Primitives;
using KRaftSharp.Protocol.Scheduling;
using KRaftSharp.Tests.Property.Simulation.Clock;
using KRaftSharp.Tests.Property.Simulation.Disk;

namespace KRaftSharp.Tests.Property.Simulation.SelfTests;

public sealed class SimStorageTests
{
    private readonly SimScheduler _scheduler = new(new SimTrace());
    private readonly SimDisk _disk = new();
    private readonly SimContext _life;
    private readonly SimStorage _storage;

    public SimStorageTests()
    {
        _life = new SimContext(_scheduler, "node", 1);
        _storage = new SimStorage(_scheduler, _life, _disk, new Prng(3));
        _storage.CreateDurably("/data/log");
    }

    [Fact]
    public void Flush_InAnOrdinaryCallbackOfAStrand_Fails()
    {
        List<Exception> failures = [];
        Strand strand = new() { OnFatalError = failures.Add };

        strand.PostFlushing(() => _storage.SyncDirectory("/data"));
        strand.Post(() => _storage.WriteAtomically("/data/a", [1], isDurable: false));
        Assert.Empty(failures);

        strand.Post(() => _storage.SyncDirectory("/data"));
        strand.PostSlow(() => _storage.WriteAtomically("/data/a", [1]));
        Assert.Equal(2, failures.Count);
    }

    [Fact]
    public void FileOfAnUnsyncedDirectory_IsGoneAfterPowerLoss()
    {
        using (IStorageFile file = _storage.Open("/data/log/a", StorageOpenMode.OpenOrCreate))
        {
            file.Write([1, 2], 0);
            file.Flush();
        }

        _disk.LoseMachine(CrashLoss.Everything, new Prng(1));

        Assert.False(_storage.FileExists("/data/log/a"));
        Assert.True(_storage.DirectoryExists("/data/log"));
    }

    [Fact]
    public void AtomicWrite_Durable_SurvivesPowerLoss()
    {
        _storage.WriteAtomically("/data/log/a", [1, 2]);
        _storage.WriteAtomically("/data/log/a", [3], isDurable: false);

        _disk.LoseMachine(CrashLoss.Everything, new Prng(1));

        Assert.Equal([1, 2], _storage.ReadAllBytes("/data/log/a"));
        Assert.Equal(["a"], _storage.ListFiles("/data/log"));
    }

    [Fact]
    public void FlushAsync_CoversWhatWasWrittenBefore()
    {
        using IStorageFile file = _storage.Open("/data/log/a", StorageOpenMode.OpenOrCreate);
        _storage.SyncDirectory("/data/log");
        file.Write([1, 2], 0);
        Task flushed = file.FlushAsync().AsTask();
        file.Write([3], 2);
        Assert.False(flushed.IsCompleted);

        _scheduler.RunUntil(TimeSpan.FromSeconds(1).Ticks);
        _disk.LoseMachine(CrashLoss.Everything, new Prng(1));

        Assert.True(flushed.IsCompletedSuccessfully);
        Assert.Equal([1, 2], _storage.ReadAllBytes("/data/log/a"));
    }

    [Fact]
    public void MissingDisk_FailsWhateverTouchesIt_AndComesBackAsItWas()
    {
        _storage.CreateDirectory("/spare");
        _storage.SyncDirectory("/");
        using IStorageFile file = _storage.Open("/spare/a", StorageOpenMode.OpenOrCreate);
        file.Write([1], 0);

        _disk.Missing = "/spare";

        foreach (Action touch in (Action[])
            [
                () => file.Write([2], 1), () => file.Read(new byte[1], 0), file.Flush,
                () => _storage.Open("/spare/b", StorageOpenMode.OpenOrCreate), () => _storage.ListFiles("/spare"),
            ])
        {
            Assert.Equal(StorageErrorKind.Io, Assert.Throws<StorageException>(touch).Kind);
        }

        _storage.WriteAtomically("/data/log/a", [3]);
        _disk.Heal();

        Assert.Equal([1], _storage.ReadAllBytes("/spare/a"));
        Assert.Equal([3], _storage.ReadAllBytes("/data/log/a"));
    }

    [Fact]
    public void PowerLossAmidWrites_NothingReachesTheDiskAfterIt()
    {
        using IStorageFile file = _storage.Open("/data/log/a", StorageOpenMode.OpenOrCreate);
        _disk.WritesUntilPowerLoss = 2;
        _disk.PowerLost = _life.Freeze;

        file.Write([1], 0);
        file.Write([2], 1);
        file.Write([3], 2);
        _storage.Delete("/data/log/a");

        Assert.Equal([1, 2], _storage.ReadAllBytes("/data/log/a"));
    }

    [Fact]
    public void FullDisk_RefusesWritesAndRemembersIt()
    {
        using IStorageFile file = _storage.Open("/data/log/a", StorageOpenMode.OpenOrCreate);
        _disk.IsFull = true;

        var refused = Assert.Throws<StorageException>(() => file.Write([1], 0));

        Assert.Equal(StorageErrorKind.NoSpace, refused.Kind);
        Assert.True(_disk.HasFailed);
    }
}
