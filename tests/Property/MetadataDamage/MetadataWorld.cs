using KRaftSharp.Log;
using KRaftSharp.Log.Storage;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Primitives;
using KRaftSharp.Quorum.Raft;
using KRaftSharp.Quorum.Raft.Driver.Files;
using KRaftSharp.Quorum.Raft.Driver.Repair;
using KRaftSharp.Quorum.Transport;
using KRaftSharp.Tests.Property.Simulation.Clock;
using KRaftSharp.Tests.Property.Simulation.Disk;
using Microsoft.Extensions.Logging.Abstractions;

namespace KRaftSharp.Tests.Property.MetadataDamage;

/// <summary>One replica's metadata folder on a simulated disk, and a list of the batches that it should hold.</summary>
internal sealed class MetadataWorld
{
    public const string Root = "/data";
    public const string Folder = Root + "/" + MetadataLog.DirectoryName;

    private readonly SimScheduler _scheduler = new(new SimTrace());
    private readonly SimDisk _disk = new();
    private readonly List<(long Offset, LogPoint End, byte[] Bytes)> _batches = [];
    private SimContext _life;
    private int _epoch;

    public MetadataWorld(ulong seed, int voters)
    {
        Rng = new Prng(seed);
        _life = new SimContext(_scheduler, "node", 1);
        Storage = new SimStorage(_scheduler, _life, _disk, Rng.Fork());
        Storage.CreateDurably(Root);
        Options = new RaftOptions
        {
            NodeId = 1,
            DirectoryId = new Uuid(1, 1),
            ClusterId = "cluster",
            Voters = VoterSet.FromEndpoints(Enumerable.Range(1, voters).Select(id => new PeerEndpoint(id, "h", id))),
            SegmentBytes = Rng.Below(2) == 0 ? 2000 : 1_000_000,
        };
    }

    public Prng Rng { get; }

    public RaftOptions Options { get; set; }

    public SimStorage Storage { get; private set; }

    public TimeProvider Time => new SimTimeProvider(_scheduler, _life, TimeSpan.Zero, 0);

    public MetadataLog Log { get; private set; } = null!;

    /// <summary>The offset up to which the replica may have acknowledged records.</summary>
    public long Flushed { get; private set; }

    public bool HasPower => !_life.IsFrozen;

    public ElectionState State => new QuorumStateFile(Storage, Folder).Read();

    public static VersionedRecord Topic(int length) => new(new TopicRecord { Name = new string('t', length) }, 0);

    public string[] Files(string suffix = "") =>
        [.. _disk.Now.Files.Keys.Where(path => path.EndsWith(suffix, StringComparison.Ordinal))];

    public string[] Contents() => [.. Files().Select(path => path + Convert.ToHexString(Storage.ReadAllBytes(path)))];

    /// <summary>Runs work on the node, and lets 100 ms pass. Errors after a power loss mean nothing.</summary>
    public void Run(Func<Task> work)
    {
        Task? task = null;
        _scheduler.Schedule(_life, TimeSpan.Zero, () => task = RunAsync());
        _scheduler.Schedule(_scheduler.World, TimeSpan.FromMilliseconds(100), static () => { });
        _scheduler.RunUntil(_scheduler.NowTicks + (100 * TimeSpan.TicksPerMillisecond));
        if (HasPower)
        {
            Assert.True(task!.IsCompleted);
            task.GetAwaiter().GetResult();
        }

        async Task RunAsync() => await work();
    }

    public void Do(Action work) => Run(() =>
    {
        work();
        return Task.CompletedTask;
    });

    public void Start() => Run(async () =>
    {
        new StartupRepair(Options, Storage, new MetadataCheck(Options, Storage, Root)).RunOrRefuse(NullLogger.Instance);
        Log = await MetadataLog.OpenAsync(Options, Storage, Root, Time);
    });

    public void Close() => Run(async () => await Log.CloseAsync());

    public void LosePowerAfter(int writes) => (_disk.WritesUntilPowerLoss, _disk.PowerLost) = (writes, _life.Freeze);

    public void Crash(CrashLoss loss)
    {
        _disk.PowerLost = null;
        _life.End();
        _disk.LoseMachine(loss, Rng);
        _life = new SimContext(_scheduler, "node", 1);
        Storage = new SimStorage(_scheduler, _life, _disk, Rng.Fork());
    }

    /// <summary>Appends, flushes, truncates, and writes and installs snapshots, at random.</summary>
    public void Work(int steps)
    {
        Do(() => BeginEpoch());
        for (int i = 0; i < steps && HasPower; i++)
        {
            int draw = Rng.Below(40);
            if (draw < 8)
            {
                Flush();
                continue;
            }

            Do(draw switch
            {
                < 12 => () => BeginEpoch(),
                < 14 => Truncate,
                < 16 => () => Snapshot(dropsLog: Rng.Below(3) == 0),
                < 17 => Install,
                _ => Append,
            });
        }
    }

    public void BeginEpoch(VoterSet? voters = null)
    {
        _epoch += Rng.Between(1, 4);
        new QuorumStateFile(Storage, Folder).Write(
            new ElectionState(_epoch, null, new ReplicaKey(1, default)), Options.Voters, 0);
        Add(MetadataBatches.LeaderChange(
            new LogPoint(_epoch, Log.EndOffset), 0, 1, [1], [1], voters is null ? null : (voters, 1)));
    }

    public void Append() => Add(MetadataBatches.Encode(
        new LogPoint(_epoch, Log.EndOffset), 0, [Topic(Rng.Below(300)), Topic(1)], 0, Rng.Between(1, 2)));

    public void AppendNoOp() =>
        Add(MetadataBatches.Encode(new LogPoint(_epoch, Log.EndOffset), 0, [new(new NoOpRecord(), 0)], 0, 1));

    public void Flush() => Run(async () =>
    {
        await Log.FlushAsync();
        Flushed = HasPower ? Log.EndOffset : Flushed;
        Log.NoteFlushed(Log.EndOffset);
    });

    public void Snapshot(bool dropsLog)
    {
        LogPoint id = new(Log.LastEpoch, Log.EndOffset);
        Publish(id);
        Log.Snapshots.Add(id);
        if (dropsLog)
        {
            Log.DropBefore(id.EndOffset);
        }
    }

    public void Flip(string path, long position, int bit = 0)
    {
        using IStorageFile file = Storage.Open(path, StorageOpenMode.Existing);
        file.Write([(byte)(Storage.ReadAllBytes(path)[position] ^ (1 << bit))], position);
        file.Flush();
    }

    /// <summary>Checks that the log continues its snapshot, and holds exactly the bytes that were written.</summary>
    public void AssertNothingIsWrong()
    {
        Assert.InRange(Log.LatestSnapshot?.EndOffset ?? 0, Log.StartOffset, Log.EndOffset);
        Assert.True(Log.LatestSnapshot is not { } id || Log.Snapshots.IsIntact(id));
        for (long offset = Log.StartOffset; offset < Log.EndOffset;)
        {
            (_, LogPoint end, byte[] bytes) = _batches.FindLast(batch => batch.Offset == offset);
            using LogReadResult read = Log.Read(offset, 1, Log.EndOffset);
            Assert.Equal(bytes, read.Records.ToArray());
            offset = end.EndOffset;
        }
    }

    private void Add(byte[] batch)
    {
        long offset = Log.EndOffset;
        if (HasPower)
        {
            Assert.True(Log.TryAppend(batch, _epoch));
            _batches.RemoveAll(old => old.Offset >= offset);
            _batches.Add((offset, new LogPoint(_epoch, Log.EndOffset), batch));
        }
    }

    private void Truncate()
    {
        long offset = _batches[^Rng.Between(1, Math.Min(_batches.Count, 6))].Offset;
        if (offset >= (Log.LatestSnapshot?.EndOffset ?? 0))
        {
            Flushed = Math.Min(Flushed, offset);
            Log.TruncateTo(offset);
            BeginEpoch();
        }
    }

    private void Install()
    {
        LogPoint id = new(_epoch, Log.EndOffset + Rng.Between(1, 9));
        Publish(id);
        Log.StartAt(id);
    }

    private void Publish(LogPoint id)
    {
        using IStorageFile file = Log.Snapshots.CreatePart(id);
        using SnapshotFileWriter writer = new(id, file, 0, 10_000, Time, (null, 0), static _ => { }, static _ => { });
        writer.Append([Topic(20)]);
        writer.Freeze();
        file.Flush();
        Log.Snapshots.Publish(file.Path, id);
    }
}
