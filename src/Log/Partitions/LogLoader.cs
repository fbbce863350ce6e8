using System.Runtime.InteropServices;
using KRaftSharp.Log.Epochs;
using KRaftSharp.Log.Producers;
using KRaftSharp.Log.Segments;
using KRaftSharp.Log.Storage;
using KRaftSharp.Protocol.Scheduling;

namespace KRaftSharp.Log;

/// <summary>Loads and recovers a log, keeping its flushed segments and the valid prefix of the others.</summary>
/// <remarks>
/// After an unclean shutdown, the batches after the last resume point are scanned for valid checksums and increasing
/// offsets, and are indexed again. The log is truncated at the first invalid batch. Of the flushed segments, only the
/// last one and suspect ones are read, and only at their ends. One that fails this check is scanned too, and as in
/// Kafka loses only its own invalid end. See docs/internals/log.md.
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
    private HashSet<string> _names = [];
    private (long Offset, int Epoch)? _lastFlushed;

    // The producer state, which the recovery scan updates so that each batch is read only once. It becomes null if a
    // segment must be scanned again, and the state is then loaded separately.
    private ProducerReplay? _replay;

    private ProducerSnapshots Snapshots => field ??= new ProducerSnapshots(_storage, _directory, _names);

    private LossCheck Losses => field ??= new LossCheck(openOptions, _damage);

    public LoadedLog Load()
    {
        if (openOptions.IsNew)
        {
            long start = PrepareEnds();
            var none = new ProducerTable(openOptions.ProducerIdExpirationMs);
            none.Reset(start);
            return new LoadedLog(_segments, _epochs, none, Snapshots, start, start, _damage);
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
            offset => LogSegment.Create(_storage, _directory, offset, 0, _nowMs));
        if (names.Contains(LogDamage.FileName))
        {
            Losses.LoadKnown(_segments);
        }

        Losses.CheckRemoved(_segments, names);
        int firstToRecover = openOptions.HadCleanShutdown ? _segments.Count : FirstToRecover();
        CheckFlushed(firstToRecover);
        bool resumes = firstToRecover < _segments.Count && TryResume(firstToRecover);
        AbortedChecksums checksums = new(_storage, _directory);
        LoadAborted(firstToRecover, resumes, checksums);
        if (firstToRecover < _segments.Count)
        {
            RecoverFrom(firstToRecover);
        }

        long localStart = PrepareEnds();
        long logStart = openOptions.MayBeTiered || openOptions.Options.IsTiered
            ? Math.Clamp(openOptions.LogStartOffset, 0, localStart)
            : localStart;
        long logEnd = _segments[^1].NextOffset;
        bool hasScannedAll = firstToRecover == 0 && !resumes && !names.Contains(EpochFiles.CopyName);
        RestoreEpochs(logStart, logEnd, hasEpochs || hasScannedAll);
        ProducerTable producers = (_replay ?? LoadProducers(_segments.Count)).Producers;
        producers.AdvanceEndOffset(logEnd);
        producers.RemoveExpiredBelow(openOptions.CleanedTo, _nowMs);
        _segments[^1].SavedBytes = Snapshots.Latest == logEnd ? _segments[^1].SizeBytes : 0;
        WriteIndexes(firstToRecover);
        checksums.Update(_segments);
        long recoveryPoint = openOptions.HadCleanShutdown ? logEnd : Math.Min(openOptions.RecoveryPoint, logEnd);
        Losses.CheckEnd(_segments[^1]);
        return new LoadedLog(_segments, _epochs, producers, Snapshots, logStart, recoveryPoint, _damage)
        {
            IsMarkedFlushed = names.Contains(FlushMarker.FileName) && Losses.ConfirmFlushMarker(logEnd),
            RemovedTo = Losses.RemovedTo,
        };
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
        _names = [.. names];
        foreach (string name in names)
        {
            if (!SegmentFiles.TryParse(name, SegmentFiles.Log, out long baseOffset))
            {
                RemoveOrphan(name);
                continue;
            }

            _segments.Add(LogSegment.Open(_storage, _directory, baseOffset, _nowMs));
        }
    }

    /// <summary>Deletes an index without a segment, which a later segment of that name would otherwise use.</summary>
    private void RemoveOrphan(string name)
    {
        foreach (string suffix in (ReadOnlySpan<string>)
            [SegmentFiles.OffsetIndex, SegmentFiles.TimeIndex, SegmentFiles.TransactionIndex])
        {
            if (SegmentFiles.TryParse(name, suffix, out long baseOffset) && !HadFile(baseOffset, SegmentFiles.Log))
            {
                _storage.Delete(SegmentFiles.Path(_directory, name));
            }
        }
    }

    private bool HadFile(long baseOffset, string suffix) => _names.Contains(SegmentFiles.Name(baseOffset, suffix));

    private bool HadIndexes(LogSegment segment) =>
        HadFile(segment.BaseOffset, SegmentFiles.OffsetIndex) && HadFile(segment.BaseOffset, SegmentFiles.TimeIndex);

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

    private long LimitOf(int index) => index + 1 < _segments.Count ? _segments[index + 1].BaseOffset : long.MaxValue;

    /// <summary>Repairs segments that no crash can have torn. Their damage says nothing about later ones.</summary>
    private void CheckFlushed(int count)
    {
        Action<LogSegment> load = new DeferredSegments(openOptions, _damage).Load;

        // The last flushed batch shows whether the epoch file is current.
        int last = _segments.FindLastIndex(segment =>
            segment.SizeBytes > 0 && (openOptions.HadCleanShutdown || segment.BaseOffset < openOptions.RecoveryPoint));
        for (int i = 0; i < count; i++)
        {
            (LogSegment segment, long limit) = (_segments[i], LimitOf(i));

            // A segment ends where the next one begins, so that one must be credible too.
            if (i < last && HadIndexes(segment) && !Losses.Suspects(segment, limit)
                && (i + 1 == count || HadIndexes(_segments[i + 1])))
            {
                segment.Defer(load);
            }
            else
            {
                if (!TryAccept(segment, limit) || Losses.IsShortened(segment))
                {
                    Recover(segment, limit, isUnflushed: false);
                }

                NoteFlushed(_segments[i]);
            }

            Finish(i);
        }
    }

    /// <summary>Accepts a segment without a full scan if its tail and indexes are consistent.</summary>
    private bool TryAccept(LogSegment segment, long limitOffset)
    {
        bool isLast = limitOffset == long.MaxValue;
        return (isLast && segment.SizeBytes == 0) // its indexes are irrelevant
            || (TryAdopt(segment, IndexCheck.TryLoad(segment, limitOffset))
                && segment.File.Length == segment.SizeBytes
                && !(isLast && Losses.MissesCleanEnd(segment)));
    }

    private static bool TryAdopt(LogSegment segment, SegmentEnd? found)
    {
        if (found is { } end)
        {
            segment.Restore(end);
            segment.Publish(segment.SizeBytes, end.NextOffset);
            segment.OffsetSum = segment.SizeBytes == 0 ? 0 : null;
        }

        return found is not null;
    }

    private void NoteFlushed(LogSegment segment)
    {
        if (segment.SizeBytes > 0)
        {
            if (segment.FirstTimestampMs is null)
            {
                _damage.NoteUnreadable(segment, segment.Version, new BatchLocation(0, segment.BaseOffset));
            }

            _lastFlushed = segment.LastBatch;
        }
    }

    private void Finish(int index)
    {
        LogSegment segment = _segments[index];
        if (!segment.IsDeferred)
        {
            segment.DateByFile(_storage);
        }

        if (index + 1 < _segments.Count)
        {
            segment.AddFinalTimeEntry();
            segment.MarkSealed(LimitOf(index));
            Losses.RestoreOffsetSum(segment);
        }
    }

    /// <summary>Accepts the part of a segment before its last resume point, or else resets the segment.</summary>
    private bool TryResume(int index)
    {
        LogSegment segment = _segments[index];
        if (Snapshots.Floor(openOptions.RecoveryPoint) is { } offset && offset > segment.BaseOffset
            && TryAdopt(segment, IndexCheck.TryLoadUpTo(segment, offset)))
        {
            NoteFlushed(segment);
            return true;
        }

        segment.Reset();
        if (index > 0 && _segments[index - 1] is { IsDeferred: true } before)
        {
            NoteFlushed(before);
        }

        return false;
    }

    private void RecoverFrom(int first)
    {
        _epochs.TruncateFromEnd(_segments[first].NextOffset + 1);
        _replay = LoadProducers(first + 1);
        for (int i = first; i < _segments.Count; i++)
        {
            if (i > first)
            {
                _segments[i].Reset();
                RestoreSnapshotAt(_segments[i].BaseOffset);
            }

            if (ScanRest(_segments[i], LimitOf(i), isUnflushed: true))
            {
                Discard(_segments[(i + 1)..]);
            }

            Finish(i);
        }
    }

    /// <summary>Writes the snapshot of a roll again. After retention has deleted the earlier segments, the next start
    /// has no other source for their producers.</summary>
    private void RestoreSnapshotAt(long baseOffset)
    {
        if (openOptions.IsReplica && _replay?.Producers is { Count: > 0 } producers)
        {
            Snapshots.Write(baseOffset, ProducerSnapshotFile.Format(producers.Entries));
        }
    }

    /// <summary>Scans a whole segment.</summary>
    /// <inheritdoc cref="ScanRest"/>
    private bool Recover(LogSegment segment, long limitOffset, bool isUnflushed)
    {
        long indexedOffset = segment.IndexedOffset;
        segment.Reset();
        if (isUnflushed)
        {
            _replay = null;
            ForgetAborted(segment);
        }

        return ScanRest(segment, limitOffset, isUnflushed, indexedOffset);
    }

    /// <summary>Indexes the batches that a segment does not have yet, and truncates it at the first invalid one.
    /// </summary>
    /// <param name="isUnflushed">True if the checkpoint may lack its epochs, and damage ends the log.</param>
    /// <returns>True if records are missing at the end, so later segments must be discarded.</returns>
    private bool ScanRest(LogSegment segment, long limitOffset, bool isUnflushed, long indexedOffset = -1)
    {
        long length = segment.File.Length;
        if (isUnflushed)
        {
            // If a flush has failed, the page cache has records that the disk lacks, and no later flush writes them.
            segment.File.DropCache(segment.SizeBytes);
        }

        using BatchScanner scanner = new(
            segment.File, segment.SizeBytes, Math.Min(length, int.MaxValue), checksCrc: true);
        long first = segment.NextOffset;
        long expected = first;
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

            if (_replay is { } replay && batch.LastOffset >= replay.Producers.EndOffset)
            {
                replay.Add(segment, scanner);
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
            && range.Segment == segment.BaseOffset && range.FirstOffset >= first && range.FirstOffset < expected);
        if (!isTorn && !Losses.EndsEarly(segment, limitOffset, _segments))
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
            var copy = LogSegment.Create(_storage, _directory, old.BaseOffset, 0, _nowMs);
            _segments[_segments.IndexOf(old)] = copy;
            if (openOptions.Space?.HasRoomToTidy(intact.End) != false)
            {
                intact.CopyTo(copy.File);
            }

            Losses.ExpectSize(old);
            return copy;
        }
    }

    /// <summary>Loads the transaction indexes up to the resume point. The rest, and those that may be lost or
    /// damaged, are rebuilt by replaying batches from an earlier producer snapshot.</summary>
    private void LoadAborted(int firstToRecover, bool resumes, AbortedChecksums checksums)
    {
        for (int i = 0; i < _segments.Count; i++)
        {
            LogSegment segment = _segments[i];
            long limit = i < firstToRecover ? segment.NextOffset : long.MaxValue;
            if (i < firstToRecover + (resumes ? 1 : 0)
                && (!HadFile(segment.BaseOffset, SegmentFiles.TransactionIndex)
                    || segment.Aborted.TryLoad(_storage, AbortedPath(segment), segment.BaseOffset, limit))
                && !checksums.Contradicts(segment)
                && (segment.Aborted.Count > 0 || !_reindexedWithMarkers.Contains(segment)))
            {
                segment.Aborted.TruncateTo(segment.NextOffset);
            }
            else
            {
                ForgetAborted(segment);
            }
        }
    }

    private void ForgetAborted(LogSegment segment)
    {
        segment.Aborted.Clear();
        Snapshots.DeleteBeyond(segment.BaseOffset);
    }

    private string AbortedPath(LogSegment segment) =>
        SegmentFiles.Path(_directory, segment.BaseOffset, SegmentFiles.TransactionIndex);

    /// <summary>Writes the transaction indexes first. After a crash, the other indexes must not suggest that the
    /// rebuild was complete.</summary>
    private void WriteIndexes(int firstToRecover)
    {
        foreach (LogSegment segment in _segments.Take(firstToRecover))
        {
            segment.Aborted.TakeChanges()?.WriteTo(_storage, AbortedPath(segment));
        }

        _segments[..^1].FindAll(static segment => !segment.IsDeferred).ForEach(static segment => segment.Seal());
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
            _replay = null;
        }

        long start = Math.Max(openOptions.LogStartOffset, 0);
        _segments.Add(LogSegment.Create(_storage, _directory, start, openOptions.Options.PreallocatedBytes, _nowMs));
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
            // The epoch in the batch could be the damaged one, and not the file. So report an unclean stop. Once the
            // replica is outside the ISR, it truncates such a batch and fetches it again.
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

    /// <summary>Restores the producer state at the end of the first segments.</summary>
    private ProducerReplay LoadProducers(int count)
    {
        long logStart = Math.Max(openOptions.LogStartOffset, _segments[0].BaseOffset);
        long highWatermark = openOptions.HighWatermark > logStart ? openOptions.HighWatermark : long.MaxValue;
        ProducerReplay replay = new(new(openOptions.ProducerIdExpirationMs), _damage, openOptions.HighWatermark);
        Snapshots.DeleteBeyond(_segments[count - 1].NextOffset);
        Snapshots.LoadLatest(replay.Producers, _segments[0].BaseOffset, Losses.RemovedTo, _nowMs, highWatermark);
        Snapshots.Prune(
            highWatermark, offset => SegmentList.HasBaseOffset(CollectionsMarshal.AsSpan(_segments), offset));
        replay.Apply(CollectionsMarshal.AsSpan(_segments)[..count]);
        return replay;
    }
}
