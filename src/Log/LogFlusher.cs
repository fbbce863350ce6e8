using KRaftSharp.Log.Epochs;
using KRaftSharp.Log.Segments;
using KRaftSharp.Log.Storage;

namespace KRaftSharp.Log;

/// <summary>Makes a log durable and advances its recovery point, one flush at a time.</summary>
internal sealed class LogFlusher(LogState log)
{
    private Task _flush = Task.CompletedTask;
    private long _lastFlushMs = log.NowMs();

    /// <summary>True until a flush has covered partition.metadata and the directory's own name.</summary>
    public bool IsIdentityDirty { get; set; } = true;

    /// <summary>The last flush that was started.</summary>
    public Task Pending => _flush;

    /// <summary>The time at which the last flush ended, or the log was opened. Any thread.</summary>
    public long LastFlushMs => Volatile.Read(ref _lastFlushMs);

    /// <summary>True if a flush of the active segment's file would make all records durable.</summary>
    public bool NeedsOnlyRecords => !log.IsOffline && !log.IsClosed && _flush.IsCompletedSuccessfully
        && !log.Segments.IsDirectoryDirty && !log.Epochs.HasChanges
        && log.Recovery.Point >= log.Segments.Active.BaseOffset;

    public ValueTask FlushAsync(bool recordsOnly)
    {
        log.ThrowIfOffline();
        return Start(recordsOnly) is { } flush ? new ValueTask(flush) : default;
    }

    /// <summary>Starts a flush up to the current log end. Returns null if everything is flushed.</summary>
    /// <remarks>A failure also takes the log offline, so the task need not be awaited.</remarks>
    /// <param name="recordsOnly">True to skip the active segment's transaction index, which recovery rebuilds.</param>
    public Task? Start(bool recordsOnly = false)
    {
        // At a shutdown, the closing thread flushes too.
        lock (log.Recovery)
        {
            return StartLocked(recordsOnly);
        }
    }

    private Task? StartLocked(bool recordsOnly)
    {
        List<LogSegment>? dirty = null;
        List<(LogSegment Segment, byte[] Bytes)>? aborted = null;
        foreach (LogSegment segment in log.Segments.All)
        {
            if ((segment.IsDirty || segment.Aborted.IsChanged) && segment.TryAcquire())
            {
                segment.IsDirty = false;
                if ((segment.IsSealed || !recordsOnly) && segment.Aborted.TakeChanges() is { } entries)
                {
                    (aborted ??= []).Add((segment, entries));
                }

                (dirty ??= new List<LogSegment>(1)).Add(segment);
            }
        }

        byte[]? epochs = log.Epochs.TakeChanges();
        if (dirty is null && epochs is null && !log.Segments.IsDirectoryDirty && _flush.IsCompletedSuccessfully
            && (log.Recovery.Point >= log.EndOffset || log.IsClosed))
        {
            return null;
        }

        var work = new FlushWork(
            dirty, aborted, epochs, log.Segments.IsDirectoryDirty, IsIdentityDirty, log.EndOffset,
            log.Recovery.Truncations, SnapshotToFlush());
        IsIdentityDirty &= !log.Segments.IsDirectoryDirty;
        log.Segments.IsDirectoryDirty = false;
        return _flush = RunFlushAsync(_flush, work);
    }

    /// <summary>Returns the offset of the last roll's snapshot. In a tiered log it outlives the batches before it, so
    /// recovery could not rebuild it.</summary>
    private long? SnapshotToFlush() =>
        log.Options.IsTiered && log.Segments is { IsDirectoryDirty: true, All: [_, .., var active] }
            ? active.BaseOffset
            : null;

    private async Task RunFlushAsync(Task previous, FlushWork work)
    {
        try
        {
            if (!previous.IsCompletedSuccessfully)
            {
                await previous;
            }

            long start = log.OpenOptions.Time.GetTimestamp();
            await FlushFilesAsync(work.Segments);
            if (work.Aborted is not null || work.Epochs is not null || work.IsDirectoryDirty)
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
        if (work.Aborted is { } aborted)
        {
            aborted.ForEach(index => log.Segments.WriteAborted(index.Segment, index.Bytes));
            log.Segments.WriteAbortedChecksums();
        }

        if (work.Epochs is { } epochs && !log.IsClosed)
        {
            EpochFiles.Write(log.OpenOptions.Storage, log.Directory, epochs, log.Options.IsTiered);
        }

        if (work.SnapshotOffset is { } offset && !log.IsClosed)
        {
            log.Snapshots.Flush(offset);
        }

        if (work.IsDirectoryDirty && !log.IsClosed)
        {
            SyncNames(log.Directory, work.IsIdentityDirty);
            log.Segments.WriteManifest();
        }
    });

    public void RecordFlush(long start)
    {
        Volatile.Write(ref _lastFlushMs, log.NowMs());
        log.OpenOptions.Flushed?.Invoke(log.OpenOptions.Time.GetElapsedTime(start));
    }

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
            SyncNames(log.Directory, withIdentity: true); // a flush in progress may not have reached it
            log.Segments.IsDirectoryDirty = false;
        }
    }

    /// <param name="withIdentity">True to flush also partition.metadata and the parent directory.</param>
    private void SyncNames(string directory, bool withIdentity)
    {
        string metadata = SegmentFiles.Path(directory, SegmentFiles.PartitionMetadata);
        if (withIdentity && log.OpenOptions.Storage.FileExists(metadata))
        {
            using IStorageFile file = log.OpenOptions.Storage.Open(metadata, StorageOpenMode.Existing);
            file.Flush();
        }

        log.OpenOptions.Storage.SyncDirectory(directory);
        int slash = directory.LastIndexOf('/');
        if (withIdentity && slash > 0)
        {
            log.OpenOptions.Storage.SyncDirectory(directory[..slash]);
        }
    }

    /// <summary>The work of one flush, captured on the owner's strand.</summary>
    private sealed record FlushWork(
        List<LogSegment>? Segments,
        List<(LogSegment Segment, byte[] Bytes)>? Aborted,
        byte[]? Epochs,
        bool IsDirectoryDirty,
        bool IsIdentityDirty,
        long EndOffset,
        int Truncations,
        long? SnapshotOffset);
}
