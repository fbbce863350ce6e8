using KRaftSharp.Log.Conditions;
using KRaftSharp.Log.Indexes;
using KRaftSharp.Log.Producers;
using KRaftSharp.Log.Storage;

namespace KRaftSharp.Log.Segments;

/// <summary>The segments of a log and the names of their files.</summary>
/// <remarks>One writer publishes a new array for each change; any thread reads it.</remarks>
internal sealed class SegmentList(
    IStorage storage, TimeProvider time, ConditionBoard? conditions, string directory, LogSegment[] loaded)
    : IDisposable
{
    private const int ListedPerUnlisted = 32;

    /// <summary>Keeps a flush from writing for a dropped segment, whose successor may have the same name.</summary>
    /// <remarks>It is held during flushes, so only a caller that may flush takes it.</remarks>
    private readonly Lock _fileNames = new();

    private readonly DelayedDeletion _deletion = new(storage, time, conditions);
    private volatile LogSegment[] _segments = loaded;
    private volatile string _directory = directory;
    private volatile bool _isClosed;
    private volatile int _unlistedRolls;
    private long _sizeBytes = SizeOf(loaded);

    /// <summary>A snapshot of the segments, in order.</summary>
    public LogSegment[] All => _segments;

    public LogSegment Active => _segments[^1];

    public string Directory => _directory;

    public bool IsClosed => _isClosed;

    public long SizeBytes => Volatile.Read(ref _sizeBytes);

    /// <summary>True if file names have changed since the directory was last flushed.</summary>
    public bool IsDirectoryDirty { get; set; } = true;

    /// <summary>Null for a log that does not store its damage.</summary>
    public SegmentManifest? Manifest { get; init; }

    /// <summary>The last segment that starts at or before an offset; -1 if none does.</summary>
    public static int FindFloor(ReadOnlySpan<LogSegment> segments, long offset)
    {
        int low = 0;
        int high = segments.Length - 1;
        if (high >= 0 && segments[high].BaseOffset <= offset)
        {
            return high;
        }

        while (low <= high)
        {
            int middle = (low + high) >>> 1;
            if (segments[middle].BaseOffset <= offset)
            {
                low = middle + 1;
            }
            else
            {
                high = middle - 1;
            }
        }

        return high;
    }

    public static bool HasBaseOffset(ReadOnlySpan<LogSegment> segments, long offset) =>
        FindFloor(segments, offset) is >= 0 and int floor && segments[floor].BaseOffset == offset;

    public static bool HasAbortsFrom(ReadOnlySpan<LogSegment> segments, long offset)
    {
        foreach (LogSegment segment in segments[Math.Max(0, FindFloor(segments, offset))..])
        {
            if (segment.Aborted.Entries is [.., var last] && last.LastOffset >= offset)
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Returns the aborted transactions that may overlap an offset range.</summary>
    public static List<AbortedTransaction> AbortedBetween(ReadOnlySpan<LogSegment> segments, long start, long end)
    {
        List<AbortedTransaction> found = [];
        foreach (LogSegment segment in segments[Math.Max(0, FindFloor(segments, start))..])
        {
            AppendList<AbortedTransaction> entries = segment.Aborted.Entries;
            foreach (AbortedTransaction aborted in entries.Span[AbortedIndex.FirstFrom(entries, start)..])
            {
                if (aborted.FirstOffset < end)
                {
                    found.Add(aborted);
                }

                if (aborted.LastStableOffset >= end)
                {
                    return found;
                }
            }
        }

        return found;
    }

    public void Grow(int bytes) => Volatile.Write(ref _sizeBytes, _sizeBytes + bytes);

    public void UpdateSize() => Volatile.Write(ref _sizeBytes, SizeOf(_segments));

    public void Add(LogSegment segment)
    {
        IsDirectoryDirty = true;
        _segments = [.. _segments, segment];
        _unlistedRolls++;
    }

    /// <summary>Writes the manifest during a flush. After rolls, it waits until a 32nd of the segments are unlisted.
    /// Otherwise a new replica, which rolls all the time, would write the whole list once for each segment. A start
    /// accepts such an outdated file, because a crash can leave one too. Any thread.</summary>
    public void WriteManifestIfDue()
    {
        if (_unlistedRolls is int rolls && (rolls == 0 || rolls * ListedPerUnlisted >= _segments.Length))
        {
            _unlistedRolls = 0;
            WriteManifest();
        }
    }

    /// <summary>Lets the next flush list the rolls that were collected.</summary>
    public void MakeManifestDue()
    {
        IsDirectoryDirty |= _unlistedRolls > 0;
        _unlistedRolls = 0;
    }

    /// <summary>Lists the segments, and those among them that are about to change. Any thread.</summary>
    public void WriteManifest(params LogSegment[] leaving)
    {
        lock (_fileNames)
        {
            LogSegment[] segments = _segments;
            if (!_isClosed)
            {
                Manifest?.Update(segments, [.. segments.SkipLast(1).Where(one => one.IsLeaving).Union(leaving)]);
            }
        }
    }

    public void Drop(LogSegment[] segments, long deleteDelayMs)
    {
        if (segments.Length > 0)
        {
            Exchange(segments, () => [.. _segments.Except(segments)], deleteDelayMs);
        }
    }

    /// <summary>Drops the first segments without a flush. The manifest must have them as leaving.</summary>
    public void DropLeaving(int count, long deleteDelayMs) =>
        Remove(_segments[..count], () => _segments[count..], deleteDelayMs);

    /// <summary>Drops all segments, then creates the new first one, which may reuse a name.</summary>
    public void Reset(Func<LogSegment> create, long deleteDelayMs) =>
        Exchange(_segments, () => [create()], deleteDelayMs);

    /// <summary>Renames the files of the segments that a cleaned one replaces to .deleted. Readers that hold the
    /// segments can still read them.</summary>
    public void RemoveNames(LogSegment[] old, long deleteDelayMs)
    {
        Array.ForEach(old, static segment => segment.PinIndexes());

        // The first segment loses its records last, so that a crash cannot leave its indexes to the cleaned one.
        RenameToDeleted([.. PathsOf(old[..1]).Reverse(), .. PathsOf(old[1..])], deleteDelayMs);
    }

    /// <summary>Replaces adjacent sealed segments by a cleaned one, whose files have their final names.</summary>
    public void Replace(LogSegment[] old, LogSegment cleaned)
    {
        LogSegment[] now = _segments;
        int first = Array.IndexOf(now, old[0]);
        int next = first + old.Length;
        cleaned.Seal();
        cleaned.MarkSealed(now[next].BaseOffset);
        _segments = [.. now[..first], cleaned, .. now[next..]];
        UpdateSize();
        Release(old);
    }

    /// <summary>Writes a segment's transaction index, or deletes the file if the index is empty.</summary>
    public void WriteAborted(LogSegment segment, AbortedChanges changes)
    {
        lock (_fileNames)
        {
            if (_isClosed || !_segments.Contains(segment))
            {
                return;
            }

            string path = SegmentFiles.Path(Directory, segment.BaseOffset, SegmentFiles.TransactionIndex);
            changes.WriteTo(storage, path);
        }
    }

    public void WriteAbortedChecksums()
    {
        lock (_fileNames)
        {
            LogSegment[] segments = _segments;
            if (!_isClosed)
            {
                new AbortedChecksums(storage, Directory).Update(segments);
            }
        }
    }

    public void MoveTo(string path) => (_isClosed, _directory) = (true, path);

    public void Dispose()
    {
        _isClosed = true;
        _deletion.Dispose();
        Release(Interlocked.Exchange(ref _segments, []));
    }

    private static long SizeOf(LogSegment[] segments) => segments.Sum(static segment => (long)segment.SizeBytes);

    private static void Release(LogSegment[] segments) => Array.ForEach(segments, static each => each.Dispose());

    private IEnumerable<string> PathsOf(LogSegment[] segments) =>
        segments.SelectMany(segment => SegmentFiles.PathsOf(Directory, segment.BaseOffset));

    private void Exchange(LogSegment[] dropped, Func<LogSegment[]> remaining, long deleteDelayMs)
    {
        lock (_fileNames)
        {
            WriteManifest(dropped);
            Remove(dropped, remaining, deleteDelayMs);
        }
    }

    private void Remove(LogSegment[] dropped, Func<LogSegment[]> remaining, long deleteDelayMs)
    {
        Array.ForEach(dropped, static segment => segment.PinIndexes());
        RenameToDeleted(PathsOf(dropped), deleteDelayMs);
        _segments = remaining();
        UpdateSize();
        Release(dropped);
        IsDirectoryDirty = true;
    }

    private void RenameToDeleted(IEnumerable<string> paths, long deleteDelayMs)
    {
        List<string> found = [.. paths.Where(storage.FileExists)];
        found.ForEach(path => storage.Rename(path, path + SegmentFiles.Deleted));
        if (found.Count > 0)
        {
            _deletion.Schedule(
                found.ConvertAll(static path => path + SegmentFiles.Deleted), static (disk, path) => disk.Delete(path),
                deleteDelayMs);
        }
    }
}
