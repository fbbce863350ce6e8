using System.Buffers;
using KRaftSharp.Log.Checkpoints;
using KRaftSharp.Log.Segments;
using KRaftSharp.Log.Storage;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Primitives;
using KRaftSharp.Protocol.Topics;

namespace KRaftSharp.Log.Directories;

/// <summary>Makes a copy of a stray log the log of a partition. The caller holds the directories' locks.</summary>
/// <remarks>The stray log stays: replication or retention may still remove the restored records.</remarks>
public sealed class StrayRestorer(IStorage storage, IReadOnlyList<string> directories, TimeProvider time, Prng random)
{
    /// <summary>Restores a stray log under the topic id of the partition's current log, if there is one.</summary>
    /// <param name="replaces">True to set aside a current log that has records.</param>
    /// <exception cref="InvalidOperationException">The log cannot be restored; nothing was changed.</exception>
    public async Task<RestoreResult> RestoreAsync(StrayLog stray, TopicPartition target, bool replaces)
    {
        FolderOwners owners = new(storage, directories);
        if (directories.Select(each => owners.NameConflict(each, target)).OfType<string>().FirstOrDefault() is { } why)
        {
            throw new FolderTakenException($"{stray.Name} was not restored into {target}: {why}");
        }

        string? current = directories.FirstOrDefault(each => storage.DirectoryExists($"{each}/{target}"));
        string directory = current ?? stray.Directory;
        string path = $"{directory}/{target}";
        Uuid topicId = current is null ? stray.TopicId : PartitionMetadata.Read(storage, path);
        bool isNewTopic = topicId != stray.TopicId;
        bool hasRecords = current is not null && StrayLog.SizeOf(storage, path) > 0;
        string? error = target switch
        {
            _ when current is null && target != stray.Partition =>
                $"this node has no replica of {target}. Create it with 'kraftsharp topics create' first.",
            _ when hasRecords && !replaces =>
                $"{path} has records. Add --replace to set them aside, or --topic to restore into another topic.",
            { Topic: "__transaction_state" or "__share_group_state" } when isNewTopic =>
                "its records refer to producer ids and topic ids of the lost metadata.",
            _ => null,
        };
        if (error is not null)
        {
            throw new InvalidOperationException($"{stray.Name} was not restored: {error}");
        }

        // The next start removes an unfinished copy by this suffix.
        string temporary = NewPath(DirectoryNames.Deleted);
        using PartitionLog copy = PartitionLog.Open(new LogOpenOptions
        {
            Storage = storage,
            Directory = temporary,
            TopicPartition = target,
            Time = time,
            LogStartOffset = SegmentFiles.BaseOffsets(storage, stray.Path).FirstOrDefault(),
        });
        LogPrefix? prefix = isNewTopic ? null : PrefixOf(stray, copy.LogEndOffset);
        bool keepsHistory = prefix is not null && copy.TryStartAfter(prefix);
        long skipped = SegmentFiles.BaseOffsets(storage, stray.Path).Sum(offset =>
            CopySegment(SegmentFiles.Path(stray.Path, offset, SegmentFiles.Log), copy, isNewTopic));
        if (isNewTopic)
        {
            ForeignBatches.AbortOpenTransactions(copy, leaderEpoch: 0);
            copy.State.ThrowIfOffline();
        }

        PartitionMetadata.Write(storage, temporary, topicId, isDurable: true);
        await copy.CloseAsync();
        if (current is not null)
        {
            string aside = NewPath(hasRecords ? DirectoryNames.Stray : DirectoryNames.Deleted);
            storage.Rename(path, aside);
            StrayLog.WriteOrigin(storage, aside, target, OffsetCheckpoint.Read(
                storage, directory, OffsetCheckpoint.LogStarts).GetValueOrDefault(target));
        }

        long start = keepsHistory ? copy.LogStartOffset : Math.Min(stray.LogStartOffset, copy.LogEndOffset);
        SetCheckpoints(directory, target, start, copy.LogEndOffset);
        storage.Rename(temporary, path);
        storage.SyncDirectory(directory);
        return new RestoreResult(path, start, copy.LogEndOffset, current is not null, skipped);

        string NewPath(string suffix) => $"{directory}/{DirectoryNames.WithSuffix(target, random.NextUuid(), suffix)}";
    }

    /// <summary>Returns the epochs and the producer state that connect a tiered log to its records in the object store,
    /// or null. Without them, the replica would delete those records when it leads.</summary>
    private LogPrefix? PrefixOf(StrayLog stray, long firstOffset)
    {
        long start = OffsetCheckpoint.Read(storage, stray.Path, OffsetCheckpoint.LogStarts)
            .GetValueOrDefault(stray.Partition, firstOffset);
        string epochs = SegmentFiles.Path(stray.Path, SegmentFiles.LeaderEpochCheckpoint);
        string snapshot = SegmentFiles.Path(stray.Path, firstOffset, SegmentFiles.ProducerSnapshot);
        return start < firstOffset && storage.FileExists(epochs) && storage.FileExists(snapshot)
            ? LogPrefix.TryParse(start, firstOffset, storage.ReadAllBytes(epochs), storage.ReadAllBytes(snapshot))
            : null;
    }

    /// <summary>Copies up to the first invalid batch, and returns the number of bytes from there on.</summary>
    private long CopySegment(string path, PartitionLog copy, bool isNewTopic)
    {
        copy.Roll();
        using IStorageFile file = storage.Open(path, StorageOpenMode.Read);
        using var scanner = new BatchScanner(file, 0, file.Length, checksCrc: true);
        while (scanner.MoveNext())
        {
            using IMemoryOwner<byte> buffer = MemoryPool<byte>.Shared.Rent(scanner.SizeBytes);
            Memory<byte> batch = buffer.Memory[..scanner.SizeBytes];
            scanner.ReadBatch().CopyTo(batch.Span);
            if (isNewTopic)
            {
                ForeignBatches.Adopt(batch.Span, leaderEpoch: 0); // the new topic counts its epochs from 0
            }

            if (!TryAppend(copy, batch))
            {
                scanner.RejectCurrent();
            }
        }

        return file.Length - scanner.Position;
    }

    private static bool TryAppend(PartitionLog copy, ReadOnlyMemory<byte> batch)
    {
        bool isAppended = copy.AppendAsFollower(batch).IsSuccess;
        copy.SetHighWatermark(copy.LogEndOffset); // releases the state of ended transactions
        return copy.Failure is { } failure ? throw failure : isAppended;
    }

    private void SetCheckpoints(string directory, TopicPartition partition, long start, long end)
    {
        long? cleanEpoch = CleanShutdownMarker.ReadBrokerEpoch(storage, directory);
        SetCheckpoint(directory, OffsetCheckpoint.RecoveryPoints, partition, end);
        SetCheckpoint(directory, OffsetCheckpoint.LogStarts, partition, start);
        SetCheckpoint(directory, OffsetCheckpoint.HighWatermarks, partition, start);
        SetCheckpoint(directory, OffsetCheckpoint.CleanedTo, partition, 0);
        if (cleanEpoch is { } epoch)
        {
            CleanShutdownMarker.Write(storage, directory, epoch); // it holds only for the checkpoints of now
        }
    }

    private void SetCheckpoint(string directory, string name, TopicPartition partition, long offset)
    {
        Dictionary<TopicPartition, long> offsets = OffsetCheckpoint.Read(storage, directory, name);
        if (offsets.GetValueOrDefault(partition) != offset)
        {
            offsets[partition] = offset;
            OffsetCheckpoint.Write(storage, directory, name, offsets);
        }
    }
}
