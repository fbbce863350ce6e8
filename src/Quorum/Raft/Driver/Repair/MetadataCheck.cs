using KRaftSharp.Log;
using KRaftSharp.Log.Storage;
using KRaftSharp.Protocol.Records;
using KRaftSharp.Quorum.Raft.Driver.Files;

namespace KRaftSharp.Quorum.Raft.Driver.Repair;

/// <summary>Examines the metadata folder before it is opened: what is damaged, whether records are lost, and who has
/// other copies. <see cref="StartupRepair"/> acts on the result.</summary>
/// <remarks>A crash can tear the last write, and a start may cut that write, because the node has never acknowledged
/// it. Corruption looks the same, but the quorum may have counted on those records. If the <see cref="FlushPointFile"/>
/// says 100, invalid bytes at offset 105 are a torn write, and invalid bytes at offset 90 are lost records. A voter
/// with lost records gets <see cref="Amnesia"/>. See docs/internals/metadata-damage.md.</remarks>
internal sealed class MetadataCheck
{
    private readonly RaftOptions _options;
    private readonly IStorage _storage;
    private readonly SnapshotStore _snapshots;
    private readonly List<string> _findings = [];
    private readonly List<string> _damagedFiles = [];
    private readonly LogPoint? _snapshot;

    /// <param name="parentDirectory">metadata.log.dir.</param>
    public MetadataCheck(RaftOptions options, IStorage storage, string parentDirectory)
    {
        _options = options;
        _storage = storage;
        Directory = $"{parentDirectory}/{MetadataLog.DirectoryName}";
        storage.CreateDirectory(Directory);
        _snapshots = new SnapshotStore(storage, Directory);
        _snapshot = FindIntactSnapshot();
        State = ReadState();
        Folder = new LogFolder(storage, Directory);
        (LogPoint Point, bool IsClosed)? flushed = FlushPointFile.Read(storage, Directory);
        var copy = FlushPointFile.Read(storage, parentDirectory, FlushPointFile.CopyName);
        bool isOlder = copy?.Point > flushed?.Point;
        Log = new MetadataSurvey(Folder, _snapshot ?? default, isOlder ? copy : flushed);
        if (BootstrapFile.FindDamaged(storage, parentDirectory) is { } bootstrap)
        {
            AddDamaged(bootstrap);
        }

        if (Log.HasCoveredDamage)
        {
            _findings.Add($"{DescribeEnd(Log.FromStart)}, before the snapshot at offset {Log.Snapshot.EndOffset}");
        }

        if (FindLoss(hasFlushPoint: flushed is not null) is { } loss)
        {
            HasLostRecords = true;
            _findings.Add(isOlder && Log.End >= flushed?.Point
                ? $"{Directory} is an older copy: it ends at offset {Log.End.EndOffset}, but this node has flushed "
                    + $"up to {copy?.Point.EndOffset}"
                : loss);
        }
        else if (!Log.ExpectsTornWrite && Log.Needed.Count > 0 && Log.HasBytesAfter(Log.Needed))
        {
            _findings.Add($"{DescribeEnd(Log.Needed)}, probably by a crash during its last write");
        }
    }

    public string Directory { get; }

    public LogFolder Folder { get; }

    public MetadataSurvey Log { get; }

    public ElectionState State { get; }

    /// <summary>True if records that this node may have acknowledged are damaged or missing.</summary>
    public bool HasLostRecords { get; }

    /// <summary>The damage in words, with the files. Null if there is none.</summary>
    public string? Damage => _findings.Count > 0 ? string.Join("; ", _findings) : null;

    /// <summary>The paths of the damaged files other than segments.</summary>
    public IReadOnlyList<string> DamagedFiles => _damagedFiles;

    /// <summary>Tests if no other voter can have a copy of the log.</summary>
    public bool IsOnlyVoter()
    {
        VoterHistory voters = NewestVoters();
        if (_options.IsBrokerOnly || voters.Current.All.Any(voter => voter.Id != _options.NodeId))
        {
            return false;
        }

        // The intact records name no other voter, but the lost records may have added one. That is ruled out if the
        // voters are static, if KnownVotersFile is intact, or if there is no other bootstrap server.
        return (voters.Offset is null && voters.Current.Count > 0) || KnownVoters() is not null
            || !_options.ServersBeside(VoterSet.Empty).Any();
    }

    /// <summary>Returns the newest voters that any intact part of the folder names, also after the damage.</summary>
    public VoterHistory NewestVoters()
    {
        VoterHistory history = new(_options.Voters);
        if (_snapshot is { } id)
        {
            using SnapshotFileReader reader = new(id, _snapshots.Open(id));
            history = reader.ReplayVoters(history, id.EndOffset - 1, _options.ControllerListenerName);
        }

        foreach (BatchRun run in Log.Runs.Where(run => run.IsControl && run.BaseOffset >= Log.Snapshot.EndOffset))
        {
            if (RecordBatchView.TryParse(Folder.Read(run), out RecordBatchView batch))
            {
                history = VoterRecords.Replay(history, batch, null, _options.ControllerListenerName);
            }
        }

        return KnownVoters() is { } known && known.Offset > (history.Offset ?? -1) ? known : history;
    }

    private VoterHistory? KnownVoters() =>
        new KnownVotersFile(_storage, Directory).Read(_options.ControllerListenerName);

    private LogPoint? FindIntactSnapshot()
    {
        for (int i = _snapshots.Ids.Count - 1; i >= 0; i--)
        {
            if (_snapshots.IsIntact(_snapshots.Ids[i]))
            {
                return _snapshots.Ids[i];
            }

            AddDamaged(_snapshots.PathOf(_snapshots.Ids[i]));
        }

        return null;
    }

    private ElectionState ReadState()
    {
        QuorumStateFile file = new(_storage, Directory);
        try
        {
            return file.Read();
        }
        catch (InvalidDataException)
        {
            AddDamaged(file.Path);
            return QuorumStateFile.Missing;
        }
    }

    private void AddDamaged(string path)
    {
        _damagedFiles.Add(path);
        _findings.Add($"{path} is corrupt");
    }

    private string? FindLoss(bool hasFlushPoint)
    {
        long end = Log.End.EndOffset;
        if (Folder.Segments is [var first, ..] && first > end)
        {
            return $"no intact snapshot or segment has the records before {Folder.PathOf(first)}";
        }

        // A node creates its first segment before it stores its first epoch in quorum-state. So a stored epoch without
        // any segment shows a loss, even if the flush point is missing too.
        if (Log.HasLostRecords() || (!hasFlushPoint && Folder.Segments.Count == 0 && State.Epoch > 0))
        {
            return $"{DescribeEnd(Log.Needed.Count > 0 ? Log.Needed : Log.FromStart)}, and flushed records from "
                + $"offset {end} on cannot be read";
        }

        if (_snapshots.Latest is { } latest && latest != _snapshot && (latest.EndOffset > end || end == 0))
        {
            return "the log does not have the records of that snapshot";
        }

        if (State.Amnesia != Amnesia.NoState)
        {
            return null;
        }

        // The quorum-state file is lost, and it may have said that this node has yet to copy lost records again.
        // KnownVotersFile shows such a loss if it names a change of the voters that the log lacks.
        if (KnownVoters()?.Offset >= end)
        {
            return $"the log in {Directory} ends before the last change of the voters";
        }

        // A node gets partitions only from the metadata. So if it has a partition and an empty metadata log, it has
        // lost the log, and must not bootstrap a new cluster. The exception is an only voter that an operator has
        // formatted again, which the bootstrap snapshot shows: no other voter can have the old log.
        return end == 0 && !_options.IsBrokerOnly && _options.FindPartition?.Invoke() is { } found
            && (_snapshot is null || !IsOnlyVoter())
            ? $"{Directory} is missing or empty, although this node has partitions such as {found}"
            : null;
    }

    private string DescribeEnd(IReadOnlyList<BatchRun> runs) => (Log.FindBytesAfter(runs), runs) switch
    {
        (var (segment, position), _) when runs is not [.., var last] || segment <= last.End.EndOffset =>
            $"{Folder.PathOf(segment)} is corrupt at byte {position}",
        (_, [.., var last]) => $"{Folder.PathOf(last.Segment)} is too short, or the next segment is missing",
        _ => $"the segments in {Directory} are missing or empty",
    };
}
