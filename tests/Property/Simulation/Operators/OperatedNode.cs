using KRaftSharp.Log;
using KRaftSharp.Log.Storage;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Quorum.Raft;
using KRaftSharp.Quorum.Raft.Driver;
using KRaftSharp.Quorum.Raft.Driver.Files;
using KRaftSharp.Quorum.Raft.Recovery;
using KRaftSharp.Tests.Property.Simulation.Disk;
using KRaftSharp.Tests.Property.Simulation.Network;
using KRaftSharp.Tests.Property.Simulation.World;

namespace KRaftSharp.Tests.Property.Simulation.Operators;

/// <summary>A replica of the metadata log whose volume and configuration an operator changes.</summary>
/// <remarks>Each record names the one before it, so a log with records of two histories has a broken chain.</remarks>
internal sealed class OperatedNode(SimWorld world, int id, Chart chart) : SimMachine(world, id), IQuorumListener
{
    public const string OneHistory = "all nodes that serve have one history";
    public const string KeepsData = "no node with data loses it without a command";
    private const string Directory = "/data";

    private readonly List<string> _applied = [];
    private RaftDriver? _driver;
    private CommittedBatch? _last;
    private (int Epoch, string? LastName)? _term;

    /// <summary>The committed records that this volume has held.</summary>
    public List<string> Data { get; } = [];

    /// <summary>The reason why the last process ended or did not start.</summary>
    public string? Refusal { get; private set; }

    public string? Complaint => _driver?.Conflict ?? Refusal;

    public bool Serves => _driver?.HasWorkingLeader == true;

    public bool IsLeader => IsRunning && _driver?.Role == nameof(RaftRole.Leader);

    public bool MayHaveLostCommits => _driver?.MayHaveLostCommits == true;

    public string State => $"node {Id} has {Data.Count} records from {Data.FirstOrDefault()}, {_driver?.Role}, "
        + $"{_driver?.Leader}, {Complaint ?? _driver?.Wait?.ToString()}";

    public void ReplaceVolume()
    {
        KillProcess();
        Say("gets a new volume");
        Disk.Change(tree => tree.DeleteDirectory(Directory));
        Disk.SyncNames();
        Data.Clear();
        Refusal = null;
    }

    /// <summary>Copies the volume, and returns the action that restores it while the node is down.</summary>
    public Action BackUp()
    {
        SimStorage storage = new(World.Scheduler, World.Scheduler.World, Disk, World.Rng.Fork());
        var files = Disk.Now.Files.Keys.ToDictionary(path => path, storage.ReadAllBytes);
        string[] data = [.. Data];
        return () =>
        {
            ReplaceVolume();
            storage.CreateDirectory($"{Directory}/{MetadataLog.DirectoryName}");
            files.ToList().ForEach(file => storage.WriteAtomically(file.Key, file.Value));
            Data.AddRange(data);
        };
    }

    public void LeaveHistory()
    {
        KillProcess();
        SimStorage storage = new(World.Scheduler, World.Scheduler.World, Disk, World.Rng.Fork());
        if (storage.DirectoryExists($"{Directory}/{MetadataLog.DirectoryName}"))
        {
            Say("leaves its history");
            new HistoryExit(storage, Directory).Execute(chart.OptionsOf(Id).Voters);
        }

        Data.Clear();
        Refusal = null;
    }

    /// <summary>Appends a record as the leader, and sometimes writes a snapshot. In the node's context.</summary>
    public void Work(bool writesSnapshot)
    {
        if (chart.IsIdle && _term is { } term)
        {
            _driver!.TryAppend(term.Epoch, [new VersionedRecord(new NoOpRecord(), 0)]);
        }
        else if (_term is (int epoch, var previous))
        {
            string name = $"{chart.NextRecord()}<{previous?.Split('<')[0]}";
            _driver!.TryAppend(epoch, [new VersionedRecord(new TopicRecord { Name = name }, 0)]);
            _term = (epoch, name);
        }

        if (writesSnapshot && _last is { } last)
        {
            using ISnapshotWriter? writer =
                _driver!.CreateSnapshot(new LogPoint(last.Epoch, last.LastOffset + 1), last.AppendTimestampMs);
            writer?.Append([.. _applied.Select(name => new VersionedRecord(new TopicRecord { Name = name }, 0))]);
            writer?.Freeze();
        }
    }

    public void HandleCommit(IReadOnlyList<CommittedBatch> batches)
    {
        Apply(batches.SelectMany(batch => batch.Records).OfType<TopicRecord>());
        _last = batches[^1];
    }

    public void HandleLoadSnapshot(ISnapshotReader reader)
    {
        using ISnapshotReader owned = reader;
        _applied.Clear();
        _last = null;
        while (owned.ReadBatch() is { } records)
        {
            Apply(records.OfType<TopicRecord>());
        }
    }

    public void HandleLeaderChange(LeaderAndEpoch leader) =>
        _term = leader.IsLeader(Id) ? (leader.Epoch, _applied.LastOrDefault()) : null;

    protected override void Launch(SimProcess process)
    {
        process.Storage.CreateDurably(Directory);
        if (chart.IsDynamic && !process.Storage.DirectoryExists($"{Directory}/{MetadataLog.DirectoryName}"))
        {
            BootstrapFile.Write(process.Storage, Directory, [], chart.InitialControllers(Id), 1, process.Time);
        }

        _driver = new RaftDriver(
            chart.OptionsOf(Id), process.Storage, Directory, process.Transport, process.Time, process.Rng,
            new SimLogger(World, this, "Raft"))
        {
            Faulted = End,
        };
        _ = Guard(StartAsync(_driver, process, chart.Port));
    }

    protected override Task ShutdownAsync() => _driver?.ShutdownAsync() ?? Task.CompletedTask;

    protected override void Forget()
    {
        (_driver, _term, _last) = (null, null, null);
        _applied.Clear();
    }

    private async Task StartAsync(RaftDriver driver, SimProcess process, int port)
    {
        try
        {
            await driver.StartAsync();
        }
        catch (HistoryConflictException refusal)
        {
            End(refusal);
            return;
        }

        driver.Register(this);
        process.Host.Listeners[port] = new ApiListener((request, version, respond) =>
            driver.Handle(request, version, (response, buffer) =>
            {
                respond(response);
                buffer?.Dispose();
            }));
    }

    private void End(Exception error)
    {
        if (error is not HistoryConflictException)
        {
            OnFault(error);
            return;
        }

        Say($"exits: {Refusal = error.Message}");
        int life = Life;
        _term = null;
        _last = null;
        World.After(0, () =>
        {
            if (life == Life)
            {
                KillProcess();
            }
        });
    }

    private void Apply(IEnumerable<TopicRecord> records)
    {
        foreach (string name in records.Select(record => record.Name))
        {
            string previous = _applied.LastOrDefault()?.Split('<')[0] ?? "";
            int at = _applied.Count;
            World.Violations.Require(
                name.Split('<')[1] == previous, OneHistory, () => $"node {Id} is handed {name} after '{previous}'");
            World.Violations.Require(
                at >= Data.Count || Data[at] == name, KeepsData, () => $"node {Id} had {Data[at]}, and gets {name}");
            _applied.Add(name);
            if (at == Data.Count)
            {
                Data.Add(name);
            }
        }
    }
}
