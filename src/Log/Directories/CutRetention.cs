using KRaftSharp.Log.Checkpoints;
using KRaftSharp.Log.Segments;
using KRaftSharp.Log.Storage;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Primitives;
using KRaftSharp.Protocol.Topics;

namespace KRaftSharp.Log.Directories;

/// <summary>Deletes the stray logs that truncations have left (<c>CutKeeper</c>), when their topic would have deleted
/// the records. The code calls such a stray log a cut.</summary>
/// <remarks>People rely on retention, tombstones and a topic's deletion to erase personal data. The id in the name of
/// such a stray log begins with a mark, because all other strays stay: those of earlier releases, and whole logs that
/// the metadata does not assign. Any thread.</remarks>
public sealed class CutRetention(IStorage storage, Action<string>? report)
{
    private const long Mark = 0x6375_7400_0000_0000; // "cut"
    private const long CompactedKeepMs = 7 * 86_400_000L;

    private readonly Lock _gate = new();
    private readonly Lock _deleting = new();
    private volatile Cut[] _cuts = [];

    public bool IsEmpty => _cuts.Length == 0;

    /// <summary>Lets the next <see cref="Apply"/> delete all cuts of a topic.</summary>
    public void OnDeleted(Uuid topicId) => Array.ForEach(_cuts, cut => cut.IsDeleted |= cut.TopicId == topicId);

    /// <summary>Deletes the segments that have expired, the oldest first. Blocks on the disk.</summary>
    /// <param name="find">Returns the options and the log start of a partition, or null if it is not known.</param>
    public void Apply(long nowMs, Func<Uuid, int, (LogOptions Options, long StartOffset)?> find)
    {
        lock (_deleting)
        {
            foreach (Cut cut in _cuts)
            {
                try
                {
                    Expire(cut, nowMs, find(cut.TopicId, cut.Partition.Partition));
                }
                catch (StorageException)
                {
                    // An operator is deleting it, or the logs report a disk that has failed. The next call tries again.
                }
            }
        }
    }

    // Returns the id for the name of a new cut: the mark, a zero digit, and random digits. In the ids of release 0.5
    // that digit is 8 to b, so a start can tell its cuts from newer ones.
    internal static Uuid NewId(Prng random) => new(Mark, random.NextUuid().Low >>> 4);

    internal void AddIfCut(string path, TopicPartition partition)
    {
        ReadOnlySpan<char> id = path.AsSpan(path.LastIndexOf('.'));
        if (id.StartsWith($".{Mark:x16}"))
        {
            Cut cut = new(path, partition, PartitionMetadata.Read(storage, path))
            {
                ExpiresIfCompacted = id.StartsWith($".{Mark:x16}0"),
            };
            lock (_gate)
            {
                _cuts = [.. _cuts, cut];
            }
        }
    }

    private void Expire(Cut cut, long nowMs, (LogOptions Options, long StartOffset)? topic)
    {
        if (storage.DirectoryExists(cut.Path))
        {
            bool isOver = cut.IsDeleted
                || (topic is ({ IsCompacted: true } compacted, _) && HasOutlivedCompaction(cut, nowMs, compacted))
                || (topic is ({ IsDeleted: true } options, long start) && TryEmpty(cut, nowMs, options, start));
            if (!isOver)
            {
                return;
            }

            storage.DeleteDirectory(cut.Path);
            report?.Invoke($"{cut.Partition}: deleted {cut.Path}, because its "
                + (cut.IsDeleted ? "topic was deleted" : "records have expired"));
        }

        lock (_gate)
        {
            _cuts = Array.FindAll(_cuts, other => other != cut);
        }
    }

    // The cleaner never sees a stray log, so no tombstone erases a value there, and the whole cut must expire. Its age
    // counts from the cut: a record of a compacted topic can be years old and still current, and an operator needs time
    // to rescue it.
    private bool HasOutlivedCompaction(Cut cut, long nowMs, LogOptions options)
    {
        cut.MadeAtMs ??= ReadMadeAtMs(cut, nowMs);
        return cut.ExpiresIfCompacted && nowMs - cut.MadeAtMs > Math.Max(CompactedKeepMs, options.MinCompactionLagMs);
    }

    // The cut wrote partition.metadata, whereas the segments that it moved have kept their older times. If that file
    // has no time, or one in the future, the age counts from now.
    private long ReadMadeAtMs(Cut cut, long nowMs)
    {
        string path = SegmentFiles.Path(cut.Path, SegmentFiles.PartitionMetadata);
        long writtenMs = storage.InfoOf(path).WrittenAt.ToUnixTimeMilliseconds();
        return writtenMs > 0 ? Math.Min(writtenMs, nowMs) : nowMs;
    }

    private bool TryEmpty(Cut cut, long nowMs, LogOptions options, long startOffset)
    {
        foreach (long baseOffset in SegmentFiles.BaseOffsets(storage, cut.Path))
        {
            string path = SegmentFiles.Path(cut.Path, baseOffset, SegmentFiles.Log);
            (long lastOffset, long newestMs) = cut.Oldest ??= Measure(path, baseOffset);
            if (lastOffset >= startOffset && (options.RetentionMs < 0 || nowMs - newestMs <= options.RetentionMs))
            {
                return false;
            }

            storage.Delete(path);
            cut.Oldest = null;
        }

        return true;
    }

    // A stray log has no indexes. The time of its file stands for the records behind damage.
    private (long LastOffset, long NewestMs) Measure(string path, long baseOffset)
    {
        (long lastOffset, long newestMs) = (baseOffset, -1);
        using IStorageFile file = storage.Open(path, StorageOpenMode.Read);
        using BatchScanner scanner = new(file, 0, file.Length);
        while (scanner.MoveNext())
        {
            (lastOffset, newestMs) = (scanner.LastOffset, Math.Max(newestMs, scanner.MaxTimestampMs));
        }

        long writtenMs = scanner.IsTorn || newestMs < 0 ? storage.InfoOf(path).WrittenAt.ToUnixTimeMilliseconds() : 0;
        return (lastOffset, Math.Max(newestMs, writtenMs));
    }

    private sealed record Cut(string Path, TopicPartition Partition, Uuid TopicId)
    {
        public bool IsDeleted { get; set; }

        /// <summary>False for a cut of release 0.5. It could cut an intact compacted log after a kill, so the stray log
        /// may be the only copy, and an upgrade must not delete it.</summary>
        public bool ExpiresIfCompacted { get; init; }

        public long? MadeAtMs { get; set; }

        public (long LastOffset, long NewestMs)? Oldest { get; set; }
    }
}
