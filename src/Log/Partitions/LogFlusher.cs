using KRaftSharp.Log.Epochs;
using KRaftSharp.Log.Producers;
using KRaftSharp.Log.Segments;
using KRaftSharp.Log.Storage;

namespace KRaftSharp.Log;

/// <summary>Makes a log durable and advances its recovery point, one flush at a time.</summary>
internal sealed class LogFlusher(LogState log)
{
    private Task _flush = Task.CompletedTask;
    private volatile bool _isClosing;

    // The producer snapshots of the rolls that wait for the next flush. Null if no roll waits.
    private volatile List<TakenSnapshot>? _heldRolls;

    // The number of truncations when the epoch file was last brought up to date.
    private int _truncationsOfEpochs;

    /// <summary>True once the last flush has begun, which can be on another thread.</summary>
    public bool IsClosing => _isClosing;

    /// <summary>The last flush that was started.</summary>
    public Task Pending => _flush;

    /// <summary>True if no flush is running, and no roll waits for one.</summary>
    public bool IsIdle => _flush.IsCompleted && _heldRolls is null;

    /// <summary>True if a flush of the active segment's file would make all records durable.</summary>
    public bool NeedsOnlyRecords => !log.IsOffline && !log.IsClosed && _flush.IsCompletedSuccessfully
        && !log.Segments.IsDirectoryDirty && (!log.Epochs.HasChanges || CanEpochsWait)
        && log.Recovery.Point >= log.Segments.Active.BaseOffset;

    /// <summary>True if the epoch file may lack the new epochs until the next resume point.</summary>
    /// <remarks>A recovery reads the active segment from its last resume point, and takes the epochs from the batches.
    /// It does not read earlier segments, so the recovery point passes a roll only with the file. After a truncation,
    /// the file can list epochs that the log no longer has.</remarks>
    private bool CanEpochsWait =>
        log.Recovery.Point >= log.Segments.Active.BaseOffset && log.Recovery.Truncations == _truncationsOfEpochs;

    public ValueTask FlushAsync(bool recordsOnly)
    {
        log.ThrowIfOffline();
        return Start(recordsOnly) is { } flush ? new ValueTask(flush) : default;
    }

    /// <summary>Starts a flush up to the current log end. Returns null if everything is flushed.</summary>
    /// <remarks>A failure also takes the log offline, so the task need not be awaited.</remarks>
    /// <param name="recordsOnly">True to skip what recovery rebuilds: the active segment's transaction index, and its
    /// leader epochs.</param>
    public Task? Start(bool recordsOnly = false, TakenSnapshot? snapshot = null)
    {
        // At a shutdown, the closing thread flushes too.
        lock (log.Recovery)
        {
            return StartLocked(recordsOnly, snapshot);
        }
    }

    /// <summary>Starts a flush that also writes the manifest. A long log lists its rolls only from time to time, and an
    /// idle log may never roll again.</summary>
    public Task FlushIdle()
    {
        lock (log.Recovery)
        {
            if (_isClosing || log.IsClosed)
            {
                return _flush;
            }

            log.Segments.MakeManifestDue();
            return Start() ?? Task.CompletedTask;
        }
    }

    /// <summary>Starts a flush after which a recovery resumes at the current log end.</summary>
    /// <param name="isLast">True if the log closes. That can be on another thread, so later calls do nothing.</param>
    public Task SaveResumePoint(bool isLast)
    {
        lock (log.Recovery)
        {
            if (_isClosing || log.IsClosed || log.Segments.All is not [.., var active])
            {
                return _flush;
            }

            if (isLast)
            {
                active.AddFinalTimeEntry();
                active.Trim();
                log.Segments.IsDirectoryDirty = _isClosing = true;
            }

            log.Segments.MakeManifestDue();
            active.WriteIndexes();
            active.SavedBytes = active.SizeBytes;
            return StartWithSnapshot(log.EndOffset) ?? Task.CompletedTask;
        }
    }

    /// <summary>Starts a flush that ends with a producer snapshot. The indexes must be written.</summary>
    public Task? StartWithSnapshot(long endOffset) => Start(recordsOnly: false, TakeSnapshot(endOffset));

    /// <summary>Like <see cref="StartWithSnapshot"/>, but leaves the work to the next flush.</summary>
    public void HoldRoll(long endOffset)
    {
        lock (log.Recovery)
        {
            _heldRolls = With(_heldRolls, TakeSnapshot(endOffset)) ?? [];
        }
    }

    /// <summary>Runs further flushes on another thread, after those that were started. A closed log skips them.
    /// </summary>
    public Task Enqueue(Action flushes)
    {
        lock (log.Recovery)
        {
            return _flush = RunAfterAsync(_flush, flushes);
        }
    }

    private static List<TakenSnapshot>? With(List<TakenSnapshot>? snapshots, TakenSnapshot? one)
    {
        if (one is not null)
        {
            (snapshots ??= []).Add(one);
        }

        return snapshots;
    }

    private TakenSnapshot? TakeSnapshot(long endOffset)
    {
        log.Snapshots.Prune(log.SettledOffset, offset => SegmentList.HasBaseOffset(log.Segments.All, offset));
        log.Producers.AdvanceEndOffset(endOffset);
        return log.Snapshots.Take(log.Producers);
    }

    private async Task RunAfterAsync(Task previous, Action flushes)
    {
        try
        {
            await previous;
            await (log.IsClosed ? Task.CompletedTask : log.OpenOptions.Storage.RunFlushesAsync(flushes));
        }
        catch (StorageException error) when (!log.IsClosed)
        {
            log.Fail(error);
            throw;
        }
        catch (StorageException)
        {
            // The log was deleted or moved meanwhile.
        }
    }

    private Task? StartLocked(bool recordsOnly, TakenSnapshot? snapshot)
    {
        bool skipsEpochs = recordsOnly && _heldRolls is null && !log.IsClosed && CanEpochsWait;
        _truncationsOfEpochs = log.Recovery.Truncations;
        FlushWork work = new(
            log.EndOffset, log.Recovery.Truncations, log.Segments.IsDirectoryDirty, log.IsIdentityDirty)
        {
            Epochs = skipsEpochs ? null : log.Epochs.TakeChanges(),
            Snapshots = With(_heldRolls, snapshot),
        };

        // Only a start, a roll or a truncation leaves work in closed segments, and each of them marks the directory.
        LogSegment[] segments = log.Segments.All;
        foreach (LogSegment segment in segments.AsSpan(work.IsDirectoryDirty ? 0 : Math.Max(0, segments.Length - 1)))
        {
            work.Take(segment, withAborted: work.IsDirectoryDirty || !recordsOnly);
        }

        if (work is { Segments: null, HasSmallFiles: false } && _flush.IsCompletedSuccessfully
            && (log.Recovery.Point >= log.EndOffset || log.IsClosed))
        {
            return null;
        }

        log.IsIdentityDirty &= !log.Segments.IsDirectoryDirty;
        log.Segments.IsDirectoryDirty = false;
        _flush = RunFlushAsync(_flush, work);
        _heldRolls = null;
        return _flush;
    }

    private async Task RunFlushAsync(Task previous, FlushWork work)
    {
        try
        {
            if (!previous.IsCompletedSuccessfully)
            {
                await previous;
            }

            long start = log.OpenOptions.Time.GetTimestamp();
            await (work.IsDirectoryDirty ? FlushWithNamesAsync(work) : FlushFilesAsync(work.Segments));
            if (work.HasSmallFiles)
            {
                // Without a dirty segment, this is still the thread of the append.
                await FlushSmallFilesAsync(work);
            }

            log.Recovery.Advance(work.EndOffset, work.Truncations);
            RecordFlush(start);
        }
        catch (StorageException error)
        {
            log.Fail(error);
            throw;
        }
        finally
        {
            work.Segments?.ForEach(static segment => segment.Dispose());
        }
    }

    private Task FlushSmallFilesAsync(FlushWork work) => log.OpenOptions.Storage.RunFlushesAsync(() =>
    {
        work.Indexes?.ForEach(log.OpenOptions.Storage.FlushIfPresent);
        if (work.Aborted is { } aborted)
        {
            aborted.ForEach(index => log.Segments.WriteAborted(index.Segment, index.Changes));
            log.Segments.WriteAbortedChecksums();
        }

        if (work.Epochs is { } epochs && !log.IsClosed)
        {
            EpochFiles.Write(log.OpenOptions.Storage, log.Directory, epochs, log.Options.IsTiered);
        }

        if (work.Snapshots is { } snapshots && !log.IsClosed)
        {
            snapshots.ForEach(snapshot => log.Snapshots.Publish(snapshot, () => log.IsClosed));
        }

        if (work.IsDirectoryDirty && !log.IsClosed)
        {
            if (work.WritesFiles)
            {
                log.OpenOptions.Storage.SyncDirectory(log.Directory);
            }

            log.Segments.WriteManifestIfDue();
        }
    });

    /// <summary>Flushes the records and the names that lead to them side by side. In a row, the first record of a log
    /// would wait for four flushes. No order is needed, because the operating system may write them in any order too.
    /// </summary>
    private Task FlushWithNamesAsync(FlushWork work)
    {
        List<Task> flushes = [FlushFilesAsync(work.Segments)];
        foreach (Action flush in NameFlushes(withFolder: !work.WritesFiles, work.IsIdentityDirty))
        {
            flushes.Add(log.OpenOptions.Storage.RunFlushesAsync(() =>
            {
                if (!log.IsClosed)
                {
                    flush();
                }
            }));
        }

        return Task.WhenAll(flushes);
    }

    public void RecordFlush(long start) => log.OpenOptions.Flushed?.Invoke(log.OpenOptions.Time.GetElapsedTime(start));

    /// <summary>Flushes the files in parallel. Usually there is only one.</summary>
    private static Task FlushFilesAsync(List<LogSegment>? segments) => segments switch
    {
        null => Task.CompletedTask,
        [LogSegment only] => only.File.FlushAsync().AsTask(),
        _ => Task.WhenAll(segments.Select(static segment => segment.File.FlushAsync().AsTask())),
    };

    public void SyncNamesIfDirty()
    {
        if (log.Segments.IsDirectoryDirty)
        {
            // A flush in progress may not have reached the identity.
            foreach (Action flush in NameFlushes(withFolder: true, withIdentity: true))
            {
                flush();
            }

            log.Segments.IsDirectoryDirty = false;
        }
    }

    /// <param name="withIdentity">True to flush partition.metadata and the parent directory.</param>
    private IEnumerable<Action> NameFlushes(bool withFolder, bool withIdentity)
    {
        IStorage storage = log.OpenOptions.Storage;
        if (withIdentity)
        {
            yield return () => storage.FlushIfPresent(SegmentFiles.Path(log.Directory, SegmentFiles.PartitionMetadata));
        }

        if (withFolder)
        {
            yield return () => storage.SyncDirectory(log.Directory);
        }

        if (withIdentity && log.Directory.LastIndexOf('/') is > 0 and int slash)
        {
            string parent = log.Directory[..slash];
            yield return () => storage.SyncDirectory(parent);
        }
    }
}
