using System.Buffers.Binary;
using KRaftSharp.Log.Segments;
using KRaftSharp.Log.Storage;
using KRaftSharp.Protocol.Records;

namespace KRaftSharp.Log;

/// <summary>Finds the flushed records that a log lacks when it is loaded.</summary>
/// <remarks>Compaction, mirrors and restores leave gaps, so a gap counts only with a second sign of a loss.</remarks>
internal sealed class LossCheck(LogOpenOptions openOptions, LogDamage damage)
{
    // The default limit of a request. A log does not know its own limit before the metadata is read.
    private const int MaxBatchBytes = 100 * 1024 * 1024;

    private SortedDictionary<long, (long Size, long? OffsetSum)> _listed = [];

    /// <summary>Puts an empty segment in the place of each one that only the manifest still has.</summary>
    public void RestoreListed(List<LogSegment> segments, Func<long, LogSegment> create)
    {
        _listed = new SegmentManifest(openOptions.Storage, openOptions.Directory, () => openOptions.CleanedTo).Read();
        foreach (long offset in _listed.Keys.Except(segments.ConvertAll(static one => one.BaseOffset)).Reverse())
        {
            if (segments.FindIndex(segment => segment.BaseOffset > offset) is >= 0 and int next
                && segments[next].BaseOffset > openOptions.LogStartOffset && !HasBatchFrom(segments, offset))
            {
                segments.Insert(next, create(offset));
            }
        }
    }

    /// <summary>Returns the end that the log had at its clean shutdown, if the current batch is the last of its file
    /// and would end there without a gap. Otherwise that checkpoint may be old, and limits nothing.</summary>
    public long CleanEnd(BatchScanner batch, long expected, long fileBytes) =>
        openOptions.HadCleanShutdown && batch.Position == fileBytes
        && expected + batch.LastOffset - batch.BaseOffset + 1 == openOptions.RecoveryPoint
            ? openOptions.RecoveryPoint
            : long.MaxValue;

    /// <summary>Writes the offset of the last batch again, if the batch before it and the end of the clean shutdown
    /// agree on another one. No checksum covers it, so its records are intact, and may have no other copy.</summary>
    public void RestoreLastOffset(LogSegment last)
    {
        (long at, long expected, long length) = (0, last.BaseOffset, last.File.Length);
        using BatchScanner before = new(last.File, 0, length, checksCrc: true);
        while (before.MoveNext() && before.Position < length)
        {
            (at, expected) = (before.Position, before.LastOffset + 1);
        }

        // The scanner would refuse a negative offset.
        byte[] bytes = new byte[length - at <= MaxBatchBytes ? length - at : 0];
        if (openOptions.HadCleanShutdown && last.File.Read(bytes, at) == bytes.Length
            && RecordBatchView.TryParse(bytes, out RecordBatchView batch) && batch.SizeInBytes == bytes.Length
            && batch.IsCrcValid() && batch.BaseOffset != expected
            && expected + batch.LastOffsetDelta + 1 == openOptions.RecoveryPoint)
        {
            openOptions.Warn?.Invoke($"{last.File.Path}: the last batch has the damaged offset {batch.BaseOffset}, "
                + $"and gets its offset {expected} again. No record is lost. Check the disk.");
            BinaryPrimitives.WriteInt64BigEndian(bytes, expected);
            last.File.Write(bytes.AsSpan(0, sizeof(long)), at);
            last.File.Flush();
        }
    }

    /// <summary>True if the last segment ends elsewhere than at the clean shutdown. Only a scan shows whether that
    /// checkpoint is old or an offset has changed; see <see cref="CleanEnd"/>.</summary>
    public bool MissesCleanEnd(LogSegment last) => openOptions.HadCleanShutdown
        && openOptions.RecoveryPoint > last.BaseOffset && last.NextOffset != openOptions.RecoveryPoint;

    public bool IsShortened(LogSegment segment) =>
        segment.SizeBytes < _listed.GetValueOrDefault(segment.BaseOffset).Size;

    /// <summary>Gives a closed segment the sum that it had when it was written.</summary>
    public void RestoreOffsetSum(LogSegment segment)
    {
        if (_listed.GetValueOrDefault(segment.BaseOffset) is (long size, long sum) && size == segment.SizeBytes)
        {
            segment.OffsetSum = sum;
        }
    }

    /// <summary>Loads the known damage, without the holes whose records an operator has put back.</summary>
    public void LoadKnown(List<LogSegment> segments) => damage.Load(range =>
        segments.Count == 0 || range.EndOffset <= segments[0].BaseOffset
        || (range.Kind == DamageKind.Hole && HasBatchFrom(segments, range.FirstOffset)));

    /// <summary>Checks a flushed segment after its scan, and before its invalid end is cut.</summary>
    /// <param name="limitOffset">The base offset of the next segment.</param>
    /// <param name="indexedOffset">The highest offset in its old indexes.</param>
    public void CheckScanned(LogSegment segment, long limitOffset, long indexedOffset)
    {
        bool wasLonger = segment.SizeBytes < segment.File.Length || IsShortened(segment)
            || (indexedOffset >= segment.NextOffset && indexedOffset < limitOffset
                && limitOffset > openOptions.CleanedTo);
        if (wasLonger && segment.NextOffset < limitOffset)
        {
            damage.NoteLoss(new DamagedRange(DamageKind.Hole, segment.BaseOffset, segment.NextOffset, limitOffset));
        }
    }

    /// <summary>Finds segments of which only the index is left. A crash during a deletion leaves such files too.
    /// </summary>
    public void CheckRemoved(List<LogSegment> segments, IReadOnlyList<string> names)
    {
        HashSet<long> present = [.. segments.Select(static segment => segment.BaseOffset)];
        foreach (string name in openOptions.HadCleanShutdown ? names : [])
        {
            if (SegmentFiles.TryParse(name, SegmentFiles.OffsetIndex, out long offset) && !present.Contains(offset)
                && segments.FindIndex(segment => segment.BaseOffset > offset) is > 0 and int next
                && !HasBatchFrom(segments, offset) && damage.Find(DamageKind.Hole, offset, offset + 1) is null)
            {
                damage.NoteLoss(new DamagedRange(DamageKind.Hole, offset, offset, segments[next].BaseOffset));
            }
        }
    }

    /// <summary>Finds an end that was removed after a clean shutdown, or cut at known damage.</summary>
    public void CheckEnd(LogSegment last)
    {
        long end = last.NextOffset;
        DamagedRange? cut = Array.FindLast(damage.Ranges, range => range.FirstOffset >= end);
        if (cut is not null || (openOptions.HadCleanShutdown && end < openOptions.RecoveryPoint))
        {
            damage.NoteLoss(new DamagedRange(
                DamageKind.LostEnd, last.BaseOffset, end, Math.Max(cut?.EndOffset ?? 0, openOptions.RecoveryPoint)));
            damage.OnTruncated(end);
        }
    }

    /// <summary>Deletes the <see cref="FlushMarker"/> of a log that has lost records, and then returns false.</summary>
    public bool ConfirmFlushMarker(long logEnd)
    {
        bool isWhole = !damage.HasNewLoss && logEnd >= openOptions.RecoveryPoint;
        if (!isWhole)
        {
            FlushMarker.Delete(openOptions.Storage, openOptions.Directory);
        }

        return isWhole;
    }

    private static bool HasBatchFrom(List<LogSegment> segments, long offset)
    {
        if (segments.FindLast(segment => segment.BaseOffset <= offset) is not { } floor)
        {
            return false;
        }

        using BatchScanner scanner = new(floor.File, 0, floor.SizeBytes, checksCrc: true);
        while (scanner.MoveNext())
        {
            if (scanner.LastOffset >= offset)
            {
                return true;
            }
        }

        return false;
    }
}
