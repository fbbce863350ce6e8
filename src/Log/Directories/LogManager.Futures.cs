using System.Collections.Concurrent;
using KRaftSharp.Log.Checkpoints;
using KRaftSharp.Log.Storage;
using KRaftSharp.Protocol.Topics;

namespace KRaftSharp.Log.Directories;

/// <content>Logs that are copied to another log directory while they serve (KIP-113).</content>
public sealed partial class LogManager
{
    private readonly ConcurrentDictionary<TopicPartition, PartitionLog> _futures = new();
    private readonly ConcurrentDictionary<TopicPartition, LogDirectory> _interrupted = new();

    /// <summary>Returns the future log of a move in progress, or null. Any thread.</summary>
    public PartitionLog? Future(TopicPartition partition) => _futures.GetValueOrDefault(partition);

    /// <summary>Removes and returns the target of a move that a restart interrupted, or null.</summary>
    public LogDirectory? TakeInterruptedMove(TopicPartition partition) =>
        _interrupted.TryRemove(partition, out LogDirectory? directory) ? directory : null;

    /// <summary>Starts an empty copy of a log, in a directory named {topic}-{partition}.{id}-future.</summary>
    /// <exception cref="StorageException">The disk failed.</exception>
    public PartitionLog CreateFuture(PartitionLog current, LogDirectory directory)
    {
        TopicPartition partition = current.TopicPartition;
        string path = NewPath(directory.Path, partition, DirectoryNames.Future);
        _storage.CreateDirectory(path);
        if (!current.TopicId.IsZero)
        {
            PartitionMetadata.Write(_storage, path, current.TopicId, isDurable: false);
        }

        PartitionLog future = PartitionLog.Open(
            OpenOptionsOf(directory, path, partition, current.TopicId, current.Options) with
            {
                HadCleanShutdown = true,
                LogStartOffset = current.LogStartOffset,
                Cutting = null, // the source keeps what it loses
            });
        _futures[partition] = future;
        current.State.Future = future;
        return future;
    }

    /// <summary>Deletes a future log that is no longer in use, unless it has been promoted.</summary>
    public void DropFuture(PartitionLog? future)
    {
        if (future is not null && _futures.TryRemove(KeyValuePair.Create(future.TopicPartition, future)))
        {
            future.Dispose();
            string garbage = NewPath(ParentOf(future), future.TopicPartition, DirectoryNames.Deleted);
            try
            {
                _storage.Rename(future.Directory, garbage); // or a start would continue the move
                Discard(garbage);
            }
            catch (StorageException)
            {
                Discard(future.Directory);
            }
        }
    }

    /// <summary>Tests that a log can get its name in another directory, and warns if not. Any thread.</summary>
    /// <exception cref="StorageException">The disk failed.</exception>
    public bool CanMove(PartitionLog log, LogDirectory target)
    {
        string path = SegmentFiles.Path(target.Path, log.TopicPartition.ToString());
        string? conflict = Owners.Conflict(target.Path, log.TopicPartition, log.TopicId, () => Logs)
            ?? (_storage.DirectoryExists(path)
                ? $"{path} exists. Move that directory out of the log directory."
                : null);
        if (conflict is not null)
        {
            _options.Warn?.Invoke($"{log.TopicPartition}: the log stays in {log.Directory}, because {conflict}");
        }

        return conflict is null;
    }

    /// <summary>Replaces a log by its complete future log, which must no longer be in use. On the manager's
    /// strand.</summary>
    /// <exception cref="StorageException">The disk failed.</exception>
    public async Task PromoteFutureAsync(TopicPartition partition, Func<bool>? isCancelled = null)
    {
        if (!_futures.TryGetValue(partition, out PartitionLog? future) || Get(partition) is not { } current)
        {
            return;
        }

        if (future.IsOffline || future.LogEndOffset < current.LogEndOffset)
        {
            _options.Warn?.Invoke($"{partition}: move cancelled, because the log could not be copied past offset "
                + $"{future.LogEndOffset}. It stays in {current.Directory}.");
            DropFuture(future);
            return;
        }

        LogDirectory directory = DirectoryOf(future.Directory)!;
        if (future.TopicId != current.TopicId || !CanMove(current, directory))
        {
            DropFuture(future);
            return;
        }

        string path = SegmentFiles.Path(directory.Path, partition.ToString());
        (long logStart, long highWatermark) = (current.LogStartOffset, current.HighWatermark);
        await future.CloseAsync();
        if (isCancelled?.Invoke() == true)
        {
            DropFuture(future);
            return;
        }

        _futures.TryRemove(partition, out _);
        try
        {
            // A crash must not leave the copy without its log start, or deleted records would return.
            directory.Arriving[partition] = current;
            _checkpoints.WriteLogStarts(directory);

            // Rename the copy first. If a crash leaves both logs, the next start keeps the longer one.
            ReplacementMarker.Write(_storage, future.Directory);
            _storage.Rename(future.Directory, path);
            _storage.SyncDirectory(directory.Path);
            Delete(partition);
            ReplacementMarker.Delete(_storage, path);
            PartitionLog moved = PartitionLog.Open(
                OpenOptionsOf(directory, path, partition, future.TopicId, current.Options) with
                {
                    HadCleanShutdown = true,
                    LogStartOffset = logStart,
                    HighWatermark = highWatermark,
                    UnconfirmedEnd = current.State.UnconfirmedEnd,
                    CleanedTo = current.CleanedTo,
                });
            moved.RemovedTo = current.RemovedTo;
            Add(moved);
        }
        finally
        {
            directory.Arriving.TryRemove(partition, out _);
        }

        _checkpoints.WriteAll(directory);
        if (current.CleanedTo >= 0)
        {
            _checkpoints.WriteCleanedTo(directory);
        }
    }
}
