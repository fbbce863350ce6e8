using KRaftSharp.Log.Epochs;
using KRaftSharp.Log.Indexes;
using KRaftSharp.Log.Producers;
using KRaftSharp.Log.Segments;
using KRaftSharp.Log.Storage;
using KRaftSharp.Protocol.Primitives;
using KRaftSharp.Protocol.Scheduling;

namespace KRaftSharp.Log;

/// <summary>Loads and recovers a log, keeping its flushed segments and the valid prefix of the others.</summary>
/// <remarks>
/// After an unclean shutdown, all segments from the recovery point on are scanned for valid checksums and increasing
/// offsets, and their indexes are rebuilt. The log is truncated at the first invalid batch. For all other segments only
/// the tails of the file and its indexes are checked. A segment that fails this check is scanned too, and as in
/// Kafka loses only its own invalid end.
/// </remarks>
internal sealed class LogLoader(LogOpenOptions openOptions)
{
    private readonly IStorage _storage = openOptions.Storage;
    private readonly string _directory = openOptions.Directory;
    private readonly long _nowMs = openOptions.Time.WallClockMs();
    private readonly LeaderEpochCache _epochs = new();
    private readonly LogDamage _damage = new(openOptions);
    private readonly HashSet<LogSegment> _reindexedWithMarkers = [];
    private List<LogSegment> _segments = [];
    private (long Offset, int Epoch)? _lastFlushed;

    private LossCheck Losses => field ??= new LossCheck(openOptions, _damage);

    public LoadedLog Load()
    {
        if (openOptions.IsNew)
        {
            long start = PrepareEnds();
            var none = new ProducerTable(openOptions.ProducerIdExpirationMs);
            none.Reset(start);
            return new LoadedLog(
                _segments, _epochs, none, new ProducerSnapshots(_storage, _directory, []), start, start, _damage);
        }

        _storage.CreateDirectory(_directory);
        IReadOnlyList<string> names = RemoveLeftovers(
            SegmentSwap.Recover(_storage, _directory, _storage.ListFiles(_directory)));
        string epochPath = SegmentFiles.Path(_directory, SegmentFiles.LeaderEpochCheckpoint);
        _epochs.Load(_storage, epochPath);
        bool hasEpochs = _epochs.LatestEpoch >= 0;
        OpenSegments(names);
        names = SetForeignAside(names);
        Losses.RestoreListed(
            _segments, isTiered: names.Contains(EpochFiles.CopyName),
            offset => LogSegment.Create(_storage, _directory, offset, 0, _nowMs, 0));
        if (names.Contains(LogDamage.FileName))
        {
            Losses.LoadKnown(_segments);
        }

        Losses.CheckRemoved(_segments, names);
        int firstToRecover = openOptions.HadCleanShutdown ? _segments.Count : FirstToRecover();
        if (firstToRecover < _segments.Count)
        {
            _epochs.TruncateFromEnd(_segments[firstToRecover].BaseOffset + 1);
        }

        CheckSegments(firstToRecover);
        _segments.ForEach(DateByFile);
        long localStart = PrepareEnds();
        long logStart = openOptions.MayBeTiered || openOptions.Options.IsTiered
            ? Math.Clamp(openOptions.LogStartOffset, 0, localStart)
            : localStart;
        long logEnd = _segments[^1].NextOffset;
        RestoreEpochs(logStart, logEnd, hasEpochs || (firstToRecover == 0 && !names.Contains(EpochFiles.CopyName)));
        var snapshots = new ProducerSnapshots(_storage, _directory, names);
        if (firstToRecover < _segments.Count)
        {
            snapshots.DeleteBeyond(_segments[firstToRecover].BaseOffset);
        }

        AbortedChecksums checksums = new(_storage, _directory);
        LoadAborted(firstToRecover, snapshots, checksums);

        ProducerTable producers = LoadProducers(snapshots, localStart, logEnd);
        WriteIndexes(firstToRecover);
        checksums.Update(_segments);
        long recoveryPoint = openOptions.HadCleanShutdown ? logEnd : Math.Min(openOptions.RecoveryPoint, logEnd);
        Losses.CheckEnd(_segments[^1]);
        return new LoadedLog(_segments, _epochs, producers, snapshots, logStart, recoveryPoint, _damage)
        {
            IsMarkedFlushed = names.Contains(FlushMarker.FileName) && Losses.ConfirmFlushMarker(logEnd),
        };
    }

    /// <summary>Rebuilds the producer state from the latest snapshot and the batches after it.</summary>
    public static void ReplayProducers(
        ProducerTable producers, ProducerSnapshots snapshots, IReadOnlyList<LogSegment> segments, long logStart,
        long logEnd, long nowMs, LogDamage damage, long highWatermark = long.MaxValue)
    {
        snapshots.DeleteBeyond(logEnd);
        snapshots.LoadLatest(producers, logStart, nowMs, highWatermark);
        foreach (LogSegment segment in segments)
        {
            Replay(producers, segment, damage);
        }

        producers.AdvanceEndOffset(logEnd);
    }

    /// <summary>Applies the batches of a segment that the producer state does not have yet.</summary>
    public static void Replay(ProducerTable producers, LogSegment segment, LogDamage damage)
    {
        long from = producers.EndOffset;
        if (segment.NextOffset <= from || segment.SizeBytes == 0)
        {
            return;
        }

        using BatchScanner scanner = SegmentReader.OpenBefore(segment, from, segment.SizeBytes, out BatchLocation at);
        for (; scanner.MoveNext(); at = new BatchLocation((int)scanner.Position, scanner.LastOffset + 1))
        {
            ReadOnlySpan<byte> marker = scanner.IsControl ? scanner.ReadBatch() : default;
            if (scanner.IsControl && !SegmentCheck.HasValidChecksum(marker))
            {
                damage.NoteUnreadable(segment, segment.Version, at);
            }

            if (scanner.LastOffset >= from)
            {
                segment.IndexIfAborted(producers.Append(ProducerHeader.Of(scanner.Header), marker));
            }
        }

        if (scanner.IsTorn)
        {
            damage.NoteUnreadable(segment, segment.Version, at);
        }
    }

    private List<string> RemoveLeftovers(IReadOnlyList<string> names)
    {
        List<string> kept = [];
        foreach (string name in names)
        {
            if (name.EndsWith(SegmentFiles.Deleted, StringComparison.Ordinal)
                || name.EndsWith(SegmentFiles.Temporary, StringComparison.Ordinal))
            {
                _storage.Delete(SegmentFiles.Path(_directory, name));
            }
            else
            {
                kept.Add(name);
            }
        }

        return kept;
    }

    private void OpenSegments(IReadOnlyList<string> names)
    {
        foreach (string name in names)
        {
            if (!SegmentFiles.TryParse(name, SegmentFiles.Log, out long baseOffset))
            {
                RemoveOrphan(name, names);
                continue;
            }

            _segments.Add(LogSegment.Open(
                _storage, _directory, baseOffset, _nowMs, Jitter(openOptions.Options, openOptions.Random)));
        }
    }

    internal static long Jitter(LogOptions options, Prng? random) => options.SegmentJitterMs <= 0 || random is null
        ? 0
        : random.Below((int)Math.Clamp(Math.Min(options.SegmentJitterMs, options.SegmentMs), 1, int.MaxValue));

    /// <summary>Deletes an index without a segment, which a later segment of that name would otherwise use.</summary>
    private void RemoveOrphan(string name, IReadOnlyList<string> names)
    {
        foreach (string suffix in (ReadOnlySpan<string>)
            [SegmentFiles.OffsetIndex, SegmentFiles.TimeIndex, SegmentFiles.TransactionIndex])
        {
            if (SegmentFiles.TryParse(name, suffix, out _)
                && !names.Contains(string.Concat(name.AsSpan(0, name.Length - suffix.Length), SegmentFiles.Log)))
            {
                _storage.Delete(SegmentFiles.Path(_directory, name));
            }
        }
    }

    /// <summary>Moves the files that contradict the manifest to a stray log, and returns the remaining names.</summary>
    private IReadOnlyList<string> SetForeignAside(IReadOnlyList<string> names)
    {
        if (Losses.FindForeign(_segments) is not [_, ..] foreign || openOptions.Cutting is null)
        {
            return names;
        }

        _segments.RemoveAll(foreign.Contains);
        ForeignSegments.SetAside(openOptions, foreign);
        return _storage.ListFiles(_directory);
    }

    /// <summary>Returns the index of the segment with the recovery point. Earlier segments are fully flushed.</summary>
    private int FirstToRecover()
    {
        int found = _segments.FindLastIndex(segment => segment.BaseOffset <= openOptions.RecoveryPoint);
        return Math.Max(found, 0);
    }

    private void CheckSegments(int firstToRecover)
    {
        for (int i = 0; i < _segments.Count; i++)
        {
            bool isLast = i == _segments.Count - 1;
            long limit = isLast ? long.MaxValue : _segments[i + 1].BaseOffset;
            if (i < firstToRecover)
            {
                CheckFlushed(_segments[i], limit, isLast);
            }
            else if (Recover(_segments[i], limit, isUnflushed: true) && !isLast)
            {
                Discard(_segments[(i + 1)..]);
                isLast = true;
            }

            LogSegment segment = _segments[i];
            if (i < firstToRecover && segment.SizeBytes > 0)
            {
                _lastFlushed = (segment.NextOffset - 1, segment.LastEpoch);
            }

            if (!isLast)
            {
                segment.AddFinalTimeEntry();
                segment.MarkSealed(limit);
                Losses.RestoreOffsetSum(segment);
            }
        }
    }

    /// <summary>Repairs a segment that no crash can have torn. Its damage says nothing about later segments.</summary>
    private void CheckFlushed(LogSegment segment, long limitOffset, bool isLast)
    {
        if (!TryAccept(segment, limitOffset, isLast) || Losses.IsShortened(segment))
        {
            Recover(segment, limitOffset, isUnflushed: false);
        }
        else if (segment is { SizeBytes: > 0, FirstTimestampMs: null })
        {
            _damage.NoteUnreadable(segment, segment.Version, new BatchLocation(0, segment.BaseOffset));
        }
    }

    /// <summary>Gives a segment without timestamps the age of its file, as Kafka does. Otherwise each start would make
    /// messages of format 0 young again.</summary>
    private void DateByFile(LogSegment segment)
    {
        if (segment is { SizeBytes: > 0, MaxTimestampMs: < 0 }
            && _storage.InfoOf(segment.File.Path).WrittenAt.ToUnixTimeMilliseconds() is > 0 and long writtenMs)
        {
            segment.CreatedMs = Math.Min(writtenMs, _nowMs);
        }
    }

    /// <summary>Accepts a segment without a full scan if its tail and indexes are consistent.</summary>
    private bool TryAccept(LogSegment segment, long limitOffset, bool isLast)
    {
        if (isLast && segment.SizeBytes == 0)
        {
            return true; // its indexes are irrelevant
        }

        bool hasIndexes = segment.Offsets.File.TryLoad(isSealed: !isLast)
            & segment.Times.File.TryLoad(isSealed: !isLast);
        return hasIndexes
            && segment.File.Length == segment.SizeBytes
            && IndexCheck.IsPlausible(
                segment, limitOffset, openOptions.Options.IndexIntervalBytes, isThorough: !openOptions.HadCleanShutdown)
            && segment.RestoreTail(openOptions.Options.IndexIntervalBytes)
            && segment.NextOffset <= limitOffset
            && !(isLast && Losses.MissesCleanEnd(segment));
    }

    /// <summary>Scans a segment, truncates it at the first invalid batch and rebuilds its indexes.</summary>
    /// <param name="isUnflushed">True if the checkpoint may lack its epochs, and damage ends the log.</param>
    /// <returns>True if records are missing at the end, so later segments must be discarded.</returns>
    private bool Recover(LogSegment segment, long limitOffset, bool isUnflushed)
    {
        long length = segment.File.Length;
        long indexedOffset = Math.Max(segment.Offsets.Last?.Offset ?? -1, segment.Times.Last?.Offset ?? -1);
        segment.Reset();
        using var scanner = new BatchScanner(segment.File, 0, Math.Min(length, int.MaxValue), checksCrc: true);
        long expected = segment.BaseOffset;
        BatchLocation? afterGap = null;
        while (scanner.MoveNext())
        {
            BatchInfo batch = scanner.Info;
            afterGap = batch.BaseOffset == expected ? null : new BatchLocation((int)scanner.BatchPosition, expected);
            if (!scanner.IsInOrder(expected, limitOffset, length)
                || batch.LastOffset - segment.BaseOffset > int.MaxValue)
            {
                scanner.RejectCurrent();
                break;
            }

            segment.IndexBatch(batch, (int)scanner.BatchPosition, openOptions.Options.IndexIntervalBytes);
            if (isUnflushed)
            {
                _epochs.Confirm(batch.LeaderEpoch, batch.BaseOffset);
            }
            else if (scanner.IsControl)
            {
                _reindexedWithMarkers.Add(segment);
            }

            expected = batch.LastOffset + 1;
        }

        bool isTorn = scanner.Position < length;
        BatchLocation? odd = afterGap ?? (isTorn ? new BatchLocation((int)scanner.Position, expected) : null);
        if (limitOffset == long.MaxValue && odd is { } place && Losses.JudgeLastBatch(segment.File, place))
        {
            return Recover(segment, limitOffset, isUnflushed);
        }

        segment.Publish((int)scanner.Position, expected);
        segment.IsDirty = true;
        if (!isUnflushed && limitOffset != long.MaxValue)
        {
            Losses.CheckScanned(segment, limitOffset, indexedOffset);
        }

        _damage.Forget(range => range.Kind is DamageKind.Unreadable or DamageKind.Hole
            && range.Segment == segment.BaseOffset && range.FirstOffset < expected);
        if (!isTorn && !EndsEarly(segment, limitOffset))
        {
            return false;
        }

        CutAfter(segment, limitOffset, isUnflushed, isTorn ? scanner.Position : null);
        return true;
    }

    /// <param name="tornAt">The position from which the file has no valid batch, if it has such a part.</param>
    private void CutAfter(LogSegment segment, long limitOffset, bool isUnflushed, long? tornAt)
    {
        LogCut cut = new(
            openOptions.TopicPartition, openOptions.TopicId, _directory,
            $"the log is corrupt or incomplete at offset {segment.NextOffset}")
        {
            LogStartOffset = openOptions.LogStartOffset,
            Segments = isUnflushed ? _segments[(_segments.IndexOf(segment) + 1)..] : [],
        };
        if (!TryKeepIntactRest(segment, cut))
        {
            Recover(KeepWhole(segment, cut), limitOffset, isUnflushed);
        }
        else if (tornAt is { } position)
        {
            segment.File.Truncate(position);
        }
    }

    /// <summary>Tests for a gap after the last batch. Only compaction leaves one legitimately, and a copy of a
    /// gap that is too wide for a segment.</summary>
    private bool EndsEarly(LogSegment segment, long limitOffset) =>
        limitOffset != long.MaxValue && limitOffset - segment.NextOffset is > 0 and < int.MaxValue / 2
        && limitOffset > Math.Max(openOptions.CleanedTo, openOptions.RecoveryPoint)
        && (!openOptions.Options.IsCompacted || IsLastWithBatches(segment) || Losses.IsShortened(segment));

    /// <summary>Returns false if the rest cannot be copied, because the disk cannot read it or has no room.</summary>
    private bool TryKeepIntactRest(LogSegment segment, LogCut cut)
    {
        bool wasFlushed = segment.NextOffset < openOptions.RecoveryPoint;
        try
        {
            if (segment.File is not WornFile { HasBadBlock: true })
            {
                openOptions.Cutting?.Invoke(
                    cut with { Tail = LogCut.TailAfterDamage(segment.File, segment.SizeBytes, wasFlushed) });
                return true;
            }
        }
        catch (StorageException error) when (error.Kind == StorageErrorKind.Postponed)
        {
            // The whole file can leave without a copy.
        }

        return false;
    }

    /// <summary>Moves a segment's file to the stray log, and returns a copy of its intact part. Without room, that copy
    /// is empty.</summary>
    private LogSegment KeepWhole(LogSegment old, LogCut cut)
    {
        SegmentTail intact = new(old.File, 0, old.SizeBytes, old.BaseOffset);
        old.SetLoadedSize((int)Math.Min(old.File.Length, int.MaxValue));
        openOptions.Cutting!(cut with { Segments = [old, .. cut.Segments] });
        using (old)
        {
            var copy = LogSegment.Create(_storage, _directory, old.BaseOffset, 0, _nowMs, 0);
            _segments[_segments.IndexOf(old)] = copy;
            if (openOptions.Space?.HasRoomToTidy(intact.End) != false)
            {
                intact.CopyTo(copy.File);
            }

            Losses.ExpectSize(old);
            return copy;
        }
    }

    private bool IsLastWithBatches(LogSegment segment) =>
        _segments.Skip(_segments.IndexOf(segment) + 1).All(static later => later.File.Length == 0);

    /// <summary>Loads the transaction indexes of fully flushed segments. The others, and those that may be lost or
    /// damaged, are rebuilt by replaying batches from an earlier producer snapshot.</summary>
    private void LoadAborted(int firstToRecover, ProducerSnapshots snapshots, AbortedChecksums checksums)
    {
        for (int i = 0; i < _segments.Count; i++)
        {
            LogSegment segment = _segments[i];
            string path = SegmentFiles.Path(_directory, segment.BaseOffset, SegmentFiles.TransactionIndex);
            if (i < firstToRecover
                && segment.Aborted.TryLoad(_storage, path, segment.BaseOffset, segment.NextOffset)
                && !checksums.Contradicts(segment)
                && (segment.Aborted.Count > 0 || !_reindexedWithMarkers.Contains(segment)))
            {
                continue;
            }

            segment.Aborted.Clear();
            segment.IsDirty = true;
            snapshots.DeleteBeyond(segment.BaseOffset);
        }
    }

    /// <summary>Writes the transaction indexes first. After a crash, the other indexes must not suggest that the
    /// rebuild was complete.</summary>
    private void WriteIndexes(int firstToRecover)
    {
        foreach (LogSegment segment in _segments.Take(firstToRecover))
        {
            if (segment.Aborted.TakeChanges() is { } bytes)
            {
                AbortedIndex.Write(
                    _storage, SegmentFiles.Path(_directory, segment.BaseOffset, SegmentFiles.TransactionIndex), bytes);
            }
        }

        _segments[..^1].ForEach(static segment => segment.Seal());
    }

    private void Discard(List<LogSegment> segments)
    {
        foreach (LogSegment segment in segments)
        {
            segment.Dispose();
            foreach (string path in SegmentFiles.PathsOf(_directory, segment.BaseOffset))
            {
                _storage.Delete(path);
            }
        }

        _segments = [.. _segments.Except(segments)];
    }

    /// <summary>Ensures that a segment exists and that the log start offset is not beyond the log. Returns the
    /// first local offset.</summary>
    private long PrepareEnds()
    {
        if (_segments.Count > 0)
        {
            long logStart = Math.Max(openOptions.LogStartOffset, _segments[0].BaseOffset);
            if (logStart <= _segments[^1].NextOffset)
            {
                return logStart;
            }

            Discard(_segments);
        }

        long start = Math.Max(openOptions.LogStartOffset, 0);
        _segments.Add(LogSegment.Create(
            _storage, _directory, start, openOptions.Options.PreallocatedBytes, _nowMs,
            Jitter(openOptions.Options, openOptions.Random)));
        return start;
    }

    /// <param name="areComplete">False if the file was lost, so that only the recovered segments have epochs.</param>
    private void RestoreEpochs(long logStart, long logEnd, bool areComplete)
    {
        _epochs.TruncateFromEnd(logEnd);
        EpochEntry[] stored = [.. _epochs.Entries];
        bool isRefuted = areComplete && stored.Length > 0 && IsRefuted(logStart);
        if (!areComplete || stored.Length == 0 || isRefuted)
        {
            _epochs.Load(_storage, SegmentFiles.Path(_directory, EpochFiles.CopyName));
            _epochs.TruncateFromEnd(_segments[0].BaseOffset);
            foreach (LogSegment segment in _segments)
            {
                using var scanner = new BatchScanner(segment.File, 0, segment.SizeBytes);
                while (scanner.MoveNext())
                {
                    _epochs.Assign(scanner.LeaderEpoch, scanner.BaseOffset);
                }
            }
        }

        _epochs.TruncateFromStart(logStart);
        if (isRefuted && !_epochs.Entries.SequenceEqual(LeaderEpochCache.From(stored, logStart)))
        {
            // The batch could be the damaged one. Outside the ISR, the leader then has it cut and sends it again.
            _damage.HasNewLoss = true;
            openOptions.Warn?.Invoke($"{_directory}/{SegmentFiles.LeaderEpochCheckpoint} contradicts the records, and "
                + "is rebuilt from them. No record is lost.");
        }
    }

    /// <summary>True if the last flushed batch has another epoch than the file gives it, as an older copy of the file
    /// does. A vast difference is damage in that batch.</summary>
    private bool IsRefuted(long logStart) => openOptions.IsReplica
        && _lastFlushed is (long offset, >= 0 and int epoch) && offset >= logStart
        && Math.Abs((long)epoch - _epochs.EpochOf(offset)) is > 0 and < ushort.MaxValue;

    private ProducerTable LoadProducers(ProducerSnapshots snapshots, long logStart, long logEnd)
    {
        snapshots.DeleteBeyond(logEnd);
        snapshots.RemoveStrays(_segments.Select(static segment => segment.BaseOffset).ToHashSet());
        var producers = new ProducerTable(openOptions.ProducerIdExpirationMs);
        long highWatermark = openOptions.HighWatermark > logStart ? openOptions.HighWatermark : long.MaxValue;
        ReplayProducers(producers, snapshots, _segments, logStart, logEnd, _nowMs, _damage, highWatermark);
        return producers;
    }
}
