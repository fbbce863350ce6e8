using KRaftSharp.Log.Checkpoints;
using KRaftSharp.Log.Segments;
using KRaftSharp.Log.Storage;

namespace KRaftSharp.Log.Directories;

/// <summary>Keeps the records that a truncation removes from a log, as a stray log: a folder beside the log that no
/// partition uses.</summary>
/// <remarks>
/// <para>A follower truncates the records that its leader lacks, and Kafka deletes them. But say the follower has the
/// offsets up to 120, and an unclean election has chosen a leader that has only those up to 100. The follower may then
/// hold the last copy of 20 acknowledged records, which an operator may want to rescue.</para>
/// <para>The code calls such a truncation a cut (<see cref="LogCut"/>). After a crash at any step, each batch is in the
/// log or in the stray log. <see cref="CommittedCuts"/> reports the stray log if it has committed records, and
/// <see cref="CutRetention"/> deletes it in the end. See docs/internals/log.md.</para>
/// </remarks>
internal static class CutKeeper
{
    /// <param name="path">The directory to create, beside that of the log.</param>
    /// <returns>The first offset that was kept, or null if the cut has no batches.</returns>
    /// <exception cref="StorageException">The disk failed or lacks room. The log must not be cut.</exception>
    public static long? Keep(IStorage storage, LogCut cut, string path)
    {
        List<LogSegment> segments =
        [
            .. cut.Segments.Where(segment => segment.SizeBytes > 0
                && storage.FileExists(SegmentFiles.Path(cut.Directory, segment.BaseOffset, SegmentFiles.Log))),
        ];
        if ((cut.Tail?.BaseOffset ?? segments.FirstOrDefault()?.BaseOffset) is not { } baseOffset)
        {
            return null;
        }

        long start = Math.Max(baseOffset, cut.LogStartOffset);
        try
        {
            Create(storage, cut, path, start);
        }
        catch (StorageException error) when (error.Kind == StorageErrorKind.NoSpace)
        {
            storage.DeleteDirectory(path); // the log still has everything
            throw NoRoom(cut);
        }

        // The newest first, so that a crash leaves no gap in the log. A rename needs neither time nor space.
        foreach (LogSegment segment in Enumerable.Reverse(segments))
        {
            if (segment.File.Length > segment.SizeBytes)
            {
                segment.File.Truncate(segment.SizeBytes);
            }

            segment.File.Flush();
            storage.Rename(
                SegmentFiles.Path(cut.Directory, segment.BaseOffset, SegmentFiles.Log),
                SegmentFiles.Path(path, segment.BaseOffset, SegmentFiles.Log));
            storage.SyncDirectory(path);
            storage.SyncDirectory(cut.Directory);
        }

        return start;
    }

    public static StorageException NoRoom(LogCut cut) => new(StorageErrorKind.Postponed, cut.Directory,
        new IOException("the disk lacks the free space to keep the records that must be truncated; "
            + "delete stray logs or other data"));

    private static void Create(IStorage storage, LogCut cut, string path, long start)
    {
        storage.CreateDirectory(path);
        if (!cut.TopicId.IsZero)
        {
            PartitionMetadata.Write(storage, path, cut.TopicId, isDurable: true);
        }

        StrayLog.WriteOrigin(storage, path, cut.Partition, start, isDurable: true);
        if (cut.Tail is { } tail)
        {
            string name = SegmentFiles.Path(path, tail.BaseOffset, SegmentFiles.Log);
            using (IStorageFile copy = storage.Open(name + SegmentFiles.Temporary, StorageOpenMode.CreateOrTruncate))
            {
                tail.CopyTo(copy);
            }

            storage.Rename(name + SegmentFiles.Temporary, name);
            storage.SyncDirectory(path);
        }

        storage.SyncDirectory(path[..path.LastIndexOf('/')]);
    }
}
