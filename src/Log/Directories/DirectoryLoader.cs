using KRaftSharp.Log.Checkpoints;
using KRaftSharp.Log.Storage;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Topics;

namespace KRaftSharp.Log.Directories;

/// <summary>Loads the logs of all log directories at a start, and handles the leftovers of the last process.</summary>
internal sealed class DirectoryLoader(
    LogManager manager, LogManagerOptions openOptions, IDictionary<TopicPartition, LogDirectory> interruptedMoves)
{
    private static readonly TimeSpan ProgressInterval = TimeSpan.FromSeconds(5);

    private readonly IStorage _storage = manager.Storage;
    private readonly List<DirectoryScan> _scans = [];
    private StorageException? _failure;
    private bool _isDamaged;

    /// <returns>The broker epoch of a clean shutdown; null if the logs may lack records that they had.</returns>
    public long? Load()
    {
        foreach (string path in openOptions.Directories.Select(static path => path.TrimEnd('/')))
        {
            Attempt(path, () => Scan(path));
        }

        OpenLogs();
        _scans.RemoveAll(static scan => !scan.Directory.IsOnline);
        _scans.ForEach(scan => Attempt(scan.Directory.Path, () => HandleLeftovers(scan)));
        if (_failure is not null && !manager.Directories.Any(static directory => directory.IsOnline))
        {
            throw _failure;
        }

        // After a crash, a checkpoint may still have a log that has moved to a directory which is offline now.
        long? epoch = _scans is [var first, ..] && _scans.TrueForAll(scan => scan.CleanEpoch == first.CleanEpoch)
            ? first.CleanEpoch
            : null;
        if (epoch is not null || _failure is null)
        {
            _scans.ForEach(scan => Attempt(scan.Directory.Path, () => KeepAbsent(scan)));
        }

        return _isDamaged ? null : epoch;
    }

    /// <summary>Keeps the checkpoints of the logs that were not found, and warns of those that had records.</summary>
    private void KeepAbsent(DirectoryScan scan)
    {
        LogDirectory directory = scan.Directory;
        foreach ((TopicPartition partition, LogCheckpoint checkpoint) in scan.MissingIn(manager))
        {
            directory.Absent = directory.Absent.Add(partition, checkpoint);
            if (checkpoint.RecoveryPoint > 0)
            {
                // An unclean start costs every partition of this broker its claim to the leadership, so one absent log
                // causes that only once.
                _isDamaged |= !scan.WasAbsentBefore(partition);
                openOptions.Warn?.Invoke(manager.Owners.NameConflict(directory.Path, partition) is { } conflict
                    ? $"{partition}: the log is not loaded yet, because {conflict}"
                    : $"{partition}: the log was removed while the node was stopped. Only another replica can supply "
                        + "its records.");
            }
        }
    }

    private void Attempt(string path, Action step)
    {
        try
        {
            step();
        }
        catch (StorageException error) when (openOptions.Directories.Count > 1)
        {
            openOptions.Warn?.Invoke($"{path} is offline: {error.Message}");
            _failure = error;
            manager.TakeOffline(manager.GetOrAddDirectory(path, Uuid.Zero), error.Kind);
        }
    }

    private void Scan(string path)
    {
        if (openOptions.Failures?.GetValueOrDefault(path) is { } failure)
        {
            throw failure;
        }

        _storage.CreateDurably(path);
        Uuid id = MetaProperties.Read(_storage, path)?.LogDirectoryId ?? Uuid.Zero;
        _scans.Add(new DirectoryScan(_storage, manager.GetOrAddDirectory(path, id)));
    }

    /// <summary>Opens the logs of all directories at once. The manager is changed only by the calling thread.</summary>
    private void OpenLogs()
    {
        List<OpeningLogs> all = [];
        _scans.ForEach(scan => Attempt(scan.Directory.Path, () => all.Add(new OpeningLogs(scan, Prepare(scan)))));
        using (openOptions.Time.CreateTimer(_ => ReportProgress(all), null, ProgressInterval, ProgressInterval))
        {
            openOptions.ForEachDirectory(all.Count, i => all[i].Open(openOptions.ForEach, _scans));
        }

        all.ForEach(logs => Attempt(logs.Scan.Directory.Path, () => Add(logs.Scan, logs.Result())));
    }

    private void ReportProgress(List<OpeningLogs> all)
    {
        foreach (OpeningLogs logs in all.Where(static logs => logs.OpenedCount < logs.Count))
        {
            openOptions.Report?.Invoke($"{logs.Scan.Directory.Path}: loaded {logs.OpenedCount} of {logs.Count} logs"
                + (logs.Scan.CleanEpoch is null ? " after an unclean stop" : ""));
        }
    }

    private LogOpenOptions[] Prepare(DirectoryScan scan)
    {
        if (CleanShutdownMarker.Exists(_storage, scan.Directory.Path))
        {
            if (scan.CleanEpoch is null)
            {
                openOptions.Warn?.Invoke($"{scan.Directory.Path} has other files than at its clean shutdown, so the "
                    + "shutdown counts as unclean.");
            }

            CleanShutdownMarker.Delete(_storage, scan.Directory.Path);
            _storage.SyncDirectory(scan.Directory.Path);
        }

        return [.. Find(scan)];
    }

    private void Add(DirectoryScan scan, PartitionLog[] opened)
    {
        foreach (PartitionLog log in opened)
        {
            _isDamaged |= log.State.Damage.HasNewLoss;
            if (scan.CleanEpoch is null && log.LogEndOffset > 0)
            {
                openOptions.Report?.Invoke($"{log.TopicPartition}: recovered "
                    + $"{log.LocalStartOffset}..{log.LogEndOffset} after an unclean stop");
            }

            PartitionLog? other = manager.Get(log.TopicPartition);
            PartitionLog kept = other is null || IsNewer(log, other) ? log : other;
            manager.Add(kept);
            if (other is not null)
            {
                manager.SetAside(kept == log ? other : log, $"{kept.Directory} replaces it");
            }
        }
    }

    private bool IsNewer(PartitionLog log, PartitionLog other) => log.TopicId == other.TopicId
        ? (log.LatestEpoch, log.LogEndOffset).CompareTo((other.LatestEpoch, other.LogEndOffset)) > 0
        : ReplacementMarker.Exists(_storage, log.Directory);

    /// <summary>Finds the logs, and removes deleted ones first, since recovery may need their space.</summary>
    private IEnumerable<LogOpenOptions> Find(DirectoryScan scan)
    {
        string topic = "";
        foreach (string name in scan.Names)
        {
            string path = $"{scan.Directory.Path}/{name}";
            if (DirectoryNames.HasSuffix(name, DirectoryNames.Deleted))
            {
                manager.Discard(path);
            }
            else if (DirectoryNames.TryParse(name, out TopicPartition partition))
            {
                if (manager.Owners.LinkedFolder(path) is { } other)
                {
                    openOptions.Warn?.Invoke($"{path} is not loaded, because it is a link to {other}. Remove it.");
                    continue;
                }

                // The logs of a topic are adjacent, and share its name. Their settings come later, with the metadata.
                topic = partition.Topic == topic ? topic : partition.Topic;
                yield return manager.OpenOptionsOf(
                    scan.Directory, path, new TopicPartition(topic, partition.Partition), Uuid.Zero,
                    LogOptions.Default);
            }
        }
    }

    private bool IsOfSameTopic(string path, PartitionLog log) =>
        PartitionMetadata.Read(_storage, path) is var id && (id.IsZero || id == log.TopicId);

    private void HandleLeftovers(DirectoryScan scan)
    {
        int strays = 0;
        foreach (string name in scan.Names)
        {
            string path = $"{scan.Directory.Path}/{name}";
            bool isFuture = DirectoryNames.TryParse(name, DirectoryNames.Future, out TopicPartition moving);
            if (isFuture && manager.Get(moving) is { } source && IsOfSameTopic(path, source)
                && (source.LogEndOffset > 0 || StrayLog.SizeOf(_storage, path) == 0))
            {
                interruptedMoves[moving] = scan.Directory;
                _storage.DeleteDirectory(path);
            }
            else if (isFuture && _failure is null)
            {
                // The source of the move is gone, so this may be the only copy.
                _storage.Rename(path, manager.NewPath(scan.Directory.Path, moving, DirectoryNames.Stray));
                strays++;
            }
            else if (DirectoryNames.TryParse(name, DirectoryNames.Stray, out TopicPartition strayed))
            {
                manager.Cuts.Load(path, strayed);
                manager.CutRetention.AddIfCut(path, strayed);
                strays++;
            }
            else if (_failure is null && _scans.Count > 1 && ReplacementMarker.Exists(_storage, path))
            {
                ReplacementMarker.Delete(_storage, path);
            }
        }

        if (strays > 0)
        {
            openOptions.Warn?.Invoke($"{scan.Directory.Path} holds {strays} stray log(s). {StrayLog.Advice}");
        }
    }
}
