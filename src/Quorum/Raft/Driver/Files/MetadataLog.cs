using KRaftSharp.Log;
using KRaftSharp.Log.Storage;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Primitives;
using KRaftSharp.Protocol.Records;
using KRaftSharp.Protocol.Topics;

namespace KRaftSharp.Quorum.Raft.Driver.Files;

/// <summary>The metadata log on disk: a partition log, and the snapshots that replace its deleted prefix.</summary>
internal sealed class MetadataLog : IRaftLogView
{
    public const string TopicName = "__cluster_metadata";
    public const string DirectoryName = TopicName + "-0";

    private const int ScanBytes = 1024 * 1024;

    private readonly PartitionLog _log;
    private readonly SecondWriterCheck _foreignWriter;
    private readonly RaftOptions _options;
    private readonly IStorage _storage;
    private readonly FlushPointFile _flushPoint;
    private InUseLink? _inUse;
    private volatile VoterHistory _voters;

    /// <summary>The offset from which this process has appended only no-op records.</summary>
    private long _noOpsFrom;

    private MetadataLog(RaftOptions options, IStorage storage, PartitionLog log, SnapshotStore snapshots)
    {
        _options = options;
        _storage = storage;
        _log = log;
        _flushPoint = new FlushPointFile(storage, log.Directory)
        {
            Copy = new FlushPointFile(storage, log.Directory[..^(DirectoryName.Length + 1)], FlushPointFile.CopyName),
        };
        Histories = new HistoryFiles(storage, log.Directory);
        _foreignWriter = new SecondWriterCheck(log);
        Snapshots = snapshots;
        _voters = new VoterHistory(options.Voters);
    }

    public SnapshotStore Snapshots { get; }

    public HistoryFiles Histories { get; }

    public long KnownCommitted => Histories.Committed;

    /// <summary>The directory of the log, its snapshots and quorum-state.</summary>
    public string Directory => _log.Directory;

    public long StartOffset => _log.LogStartOffset;

    public long EndOffset => _log.LogEndOffset;

    public int LastEpoch => _log.LatestEpoch is >= 0 and var epoch ? epoch : Snapshots.Latest?.Epoch ?? 0;

    /// <summary>The voter history. Any thread.</summary>
    public VoterHistory Voters => _voters;

    public LogPoint? EarliestSnapshot => Snapshots.Earliest;

    public LogPoint? LatestSnapshot => Snapshots.Latest;

    /// <summary>Opens and recovers the log; it is durable up to its end when this returns.</summary>
    /// <remarks>It cuts at the first invalid batch, so <c>StartupRepair</c> must run first.</remarks>
    public static async ValueTask<MetadataLog> OpenAsync(
        RaftOptions options, IStorage storage, string parentDirectory, TimeProvider time)
    {
        string directory = parentDirectory + "/" + DirectoryName;
        storage.CreateDirectory(directory);
        SnapshotStore snapshots = new(storage, directory);
        PartitionLog log = PartitionLog.Open(new LogOpenOptions
        {
            Storage = storage,
            Directory = directory,
            TopicPartition = new TopicPartition(TopicName, 0),
            TopicId = Uuid.MetadataTopicId,
            Time = time,
            Options = new LogOptions
            {
                SegmentBytes = options.SegmentBytes,
                SegmentMs = options.SegmentMs,
                RetentionMs = -1,
                MaxMessageBytes = int.MaxValue,
            },
        });
        MetadataLog opened = new(options, storage, log, snapshots);
        opened.Reconcile();
        opened.LoadVoters();
        await log.FlushAsync();
        opened._flushPoint.Set(opened.PointAt(opened.EndOffset));
        opened.Histories.Load(opened.LatestSnapshot?.EndOffset ?? 0, opened.EndOffset, opened.DeriveHistory());
        storage.SyncDirectory(directory);
        opened._inUse = InUseLink.TryCreate(storage, directory);
        return opened;
    }

    public LogPoint EndOffsetForEpoch(int epoch)
    {
        LogPoint end = _log.EndOffsetForEpoch(epoch);
        if (end.Epoch < 0 || end.EndOffset < 0)
        {
            return new LogPoint(LastEpoch, EndOffset);
        }

        // For an epoch older than the log, the earliest snapshot provides the correct epoch.
        return Snapshots.Earliest is { } earliest && end.EndOffset == earliest.EndOffset ? earliest : end;
    }

    /// <summary>Appends batches unchanged. Their offsets must be contiguous with the log, and their epochs must not
    /// decrease or exceed <paramref name="epoch"/>. Ignores a partial batch at the end.</summary>
    /// <returns>False if the batches break these rules or are corrupt. Nothing is written then.</returns>
    public bool TryAppend(ReadOnlyMemory<byte> batches, int epoch)
    {
        if (!Continues(batches.Span, epoch))
        {
            return false;
        }

        // InUseLink does not keep out an Apache Kafka that runs in another container. That process would overwrite the
        // tail of this log, and the next start would discard every record after that point.
        if (_foreignWriter.IsDetected())
        {
            throw new StorageException($"Another process has changed the metadata log in {Directory}, probably Apache "
                + "Kafka started on the same directories. Stop that process, then start this node again.");
        }

        LogAppendResult result = _log.AppendAsFollower(batches);
        if (result.Error == ErrorCode.KafkaStorageError)
        {
            throw _log.Failure ?? new StorageException("the metadata log failed");
        }

        if (result.IsSuccess)
        {
            ReplayVoters(batches.Span);
            foreach (RecordBatchView batch in new RecordBatchEnumerator(batches.Span))
            {
                _noOpsFrom = batch.IsControl || !MetadataBatches.IsIdle(batch) ? batch.NextOffset : _noOpsFrom;
            }
        }

        return result.IsSuccess;
    }

    /// <summary>Reads whole batches up to the first damaged one. The result is empty if that is the first.</summary>
    public LogReadResult Read(long startOffset, int maxBytes, long upperBoundOffset)
    {
        LogReadResult result = _log.Read(startOffset, maxBytes, upperBoundOffset, minOneBatch: true);
        if (result.Error == ErrorCode.CorruptMessage)
        {
            return result with { Error = ErrorCode.None };
        }

        return result.Error == ErrorCode.KafkaStorageError
            ? throw _log.Failure ?? new StorageException("the metadata log failed")
            : result with { Records = result.Records[..IntactBytes(result.Records.Span, startOffset)] };
    }

    /// <summary>Tests if an offset lies inside an intact batch, and not at its start. No replica's log ends there.
    /// </summary>
    public bool IsInsideBatch(long offset) => FindIntact(offset)?.BaseOffset < offset;

    public uint? ChecksumBefore(long offset) => FindIntact(offset - 1)?.Checksum;

    public bool IsIdle(long startOffset, long endOffset)
    {
        // The caller wants to truncate the log to startOffset. At least one batch must remain, so that the leader can
        // compare it with its own. If the log's prefix is deleted, a snapshot of that prefix must remain too.
        bool isIdle = startOffset > StartOffset && (StartOffset == 0 || startOffset >= EarliestSnapshot?.EndOffset);
        for (long next = startOffset; isIdle && next < endOffset;)
        {
            using LogReadResult read = Read(next, ScanBytes, endOffset);
            isIdle = !read.Records.IsEmpty;
            foreach (RecordBatchView batch in new RecordBatchEnumerator(read.Records.Span))
            {
                isIdle &= MetadataBatches.IsIdle(batch);
                next = batch.NextOffset;
            }
        }

        return isIdle;
    }

    /// <summary>Returns the time of the last batch, or null if the log has none.</summary>
    public long? LastTimestampMs()
    {
        using LogReadResult last = _log.Read(EndOffset - 1, 1, EndOffset, minOneBatch: true);
        return RecordBatchView.TryParse(last.Records.Span, out RecordBatchView batch) ? batch.MaxTimestamp : null;
    }

    /// <summary>Returns the path of the segment with an offset.</summary>
    public string PathOf(long offset)
    {
        LogFolder folder = new(_storage, Directory);
        return folder.PathOf(folder.Segments.LastOrDefault(segment => segment <= offset));
    }

    public ValueTask FlushAsync() => _log.FlushAsync();

    /// <summary>Records the end of a flush during which the log was not truncated.</summary>
    /// <remarks>No-op records do not move the flush point. So a backup can copy the files of an idle node one after the
    /// other, and the copied flush point still fits the copied log. The first record of an epoch does move it, because
    /// that record commits the records before it.</remarks>
    public void NoteFlushed(long endOffset)
    {
        if (_noOpsFrom > _flushPoint.Point.EndOffset)
        {
            _flushPoint.Raise(PointAt(Math.Min(endOffset, _noOpsFrom)));
        }
    }

    public void Roll() => _log.Roll();

    public void TruncateTo(long endOffset)
    {
        if (endOffset < LatestSnapshot?.EndOffset)
        {
            Snapshots.Delete(id => id.EndOffset > endOffset);
            _storage.SyncDirectory(Directory);
            LoadVoters();
        }

        Histories.OnTruncated(endOffset);
        _noOpsFrom = Math.Min(_noOpsFrom, endOffset);
        if (endOffset < _flushPoint.Point.EndOffset)
        {
            _flushPoint.Set(PointAt(endOffset)); // first, or a crash would make the truncation look like a loss
        }

        _log.TruncateTo(endOffset);
        _voters = _voters.TruncateTo(endOffset);
    }

    /// <summary>Notes a commit in the files. The replica tracks its own high watermark.</summary>
    public void NoteHighWatermark(long highWatermark)
    {
        _log.SetHighWatermark(highWatermark);
        Histories.OnCommitted(highWatermark, DeriveHistory);
    }

    /// <summary>Discards the log and restarts it at the end of a published snapshot.</summary>
    public void StartAt(LogPoint snapshot)
    {
        Snapshots.Add(snapshot);
        _flushPoint.Set(snapshot);
        _noOpsFrom = 0;
        _log.TruncateFullyAndStartAt(snapshot.EndOffset, snapshot.EndOffset);
        Snapshots.DeleteBefore(snapshot.EndOffset);
        LoadVoters();
    }

    /// <summary>Applies size and time retention to the snapshots and the log. Always keeps the latest
    /// snapshot.</summary>
    /// <param name="ageOf">Returns the age of a snapshot's last record in milliseconds.</param>
    public void Clean(Func<LogPoint, long> ageOf)
    {
        if (_options.RetentionBytes >= 0 && _log.SizeBytes > _options.RetentionBytes / 4)
        {
            _log.Roll(); // retention deletes only whole segments
        }

        while (Snapshots.Ids is [var oldest, var next, ..])
        {
            long size = _log.SizeBytes + Snapshots.Ids.Sum(Snapshots.SizeOf);
            bool isTooLarge = _options.RetentionBytes >= 0 && size > _options.RetentionBytes;
            LogPoint dated = oldest.EndOffset > 0 ? oldest : next; // The snapshot from formatting has no time.
            bool isTooOld = _options.RetentionMs >= 0 && ageOf(dated) > _options.RetentionMs;
            if (!isTooLarge && !isTooOld)
            {
                break;
            }

            DropBefore(next.EndOffset);
        }

        // If the log is still too large, drop the prefix that the latest snapshot covers.
        if (Snapshots.Latest is { } latest && latest.EndOffset > StartOffset && _options.RetentionBytes >= 0
            && _log.SizeBytes > _options.RetentionBytes)
        {
            DropBefore(latest.EndOffset);
        }
    }

    /// <summary>Deletes the records and snapshots before the end of a snapshot.</summary>
    public void DropBefore(long endOffset)
    {
        _log.SetHighWatermark(Math.Max(_log.HighWatermark, endOffset));
        _log.AdvanceLogStartOffset(endOffset);
        _log.DeleteSegmentsBelowLogStart();
        Snapshots.DeleteBefore(endOffset);
        _voters = _voters.ForgetBefore(endOffset);
    }

    public async ValueTask CloseAsync()
    {
        using (_flushPoint)
        using (Histories)
        {
            await _log.CloseAsync();
            NoteFlushed(_log.RecoveryPoint);
            _flushPoint.Set(_flushPoint.Point, isClosed: _log.RecoveryPoint >= EndOffset);
        }

        _inUse?.Dispose();
    }

    public void Abandon()
    {
        _log.Dispose();
        _flushPoint.Dispose();
        Histories.Dispose();
        _inUse?.Dispose();
    }

    /// <summary>Returns the header of the batch with an offset, or null if it is deleted or damaged.</summary>
    private (long BaseOffset, uint Checksum, long TimestampMs)? FindIntact(long offset)
    {
        if (offset < StartOffset || offset >= EndOffset)
        {
            return null;
        }

        using LogReadResult found = _log.Read(offset, 1, EndOffset, minOneBatch: true);
        if (!RecordBatchView.TryParse(found.Records.Span, out RecordBatchView batch) || batch.BaseOffset > offset)
        {
            return null;
        }

        // A batch's checksum does not cover its base offset, and a damaged one can point into an earlier batch. So read
        // again from that base offset, and check that this finds the same batch.
        using LogReadResult whole = Read(batch.BaseOffset, 1, EndOffset);
        return !whole.Records.IsEmpty && whole.Position == found.Position
            && whole.SegmentBaseOffset == found.SegmentBaseOffset
                ? (batch.BaseOffset, batch.Crc, batch.MaxTimestamp)
                : null;
    }

    private QuorumHistory? DeriveHistory()
    {
        if (FindIntact(StartOffset) is { } first)
        {
            return new QuorumHistory(first.TimestampMs, StartOffset == 0 ? first.Checksum : null);
        }

        if (Snapshots.Latest is not { EndOffset: > 0 } latest)
        {
            return null;
        }

        using SnapshotFileReader reader = new(latest, Snapshots.Open(latest));
        return reader.LastContainedTimestampMs > 0 ? new QuorumHistory(reader.LastContainedTimestampMs, null) : null;
    }

    private bool Continues(ReadOnlySpan<byte> batches, int epoch)
    {
        RecordBatchEnumerator walk = new(batches);
        long next = EndOffset;
        int last = LastEpoch;
        while (walk.MoveNext())
        {
            RecordBatchView batch = walk.Current;
            if (batch.BaseOffset != next || batch.LastOffsetDelta < 0 || batch.PartitionLeaderEpoch < last
                || batch.PartitionLeaderEpoch > epoch)
            {
                return false;
            }

            next = batch.NextOffset;
            last = batch.PartitionLeaderEpoch;
        }

        return walk.Error == RecordErrorKind.None && next > EndOffset;
    }

    private LogPoint PointAt(long endOffset) => Snapshots.Latest is { } latest && latest.EndOffset >= endOffset
        ? latest
        : new LogPoint(Math.Max(_log.Epochs.EpochOf(endOffset - 1), 0), endOffset);

    // A batch's checksum covers neither its base offset nor its epoch. So both are compared with the values that the
    // log has in memory.
    private int IntactBytes(ReadOnlySpan<byte> batches, long offset)
    {
        RecordBatchEnumerator walk = new(batches);
        int size = 0;
        while (walk.MoveNext() && walk.Current.BaseOffset == offset && walk.Current.IsCrcValid()
            && walk.Current.PartitionLeaderEpoch == _log.Epochs.EpochOf(offset))
        {
            offset = walk.Current.NextOffset;
            size += walk.Current.SizeInBytes;
        }

        return size;
    }

    /// <summary>Rebuilds the voter history from the latest snapshot and the log after it.</summary>
    private void LoadVoters()
    {
        VoterHistory history = _voters.Clear();
        long next = StartOffset;
        if (Snapshots.Latest is { } latest)
        {
            using SnapshotFileReader reader = new(latest, Snapshots.Open(latest));
            history = reader.ReplayVoters(history, latest.EndOffset - 1, _options.ControllerListenerName);
            next = Math.Max(next, latest.EndOffset);
        }

        _voters = history;
        while (next < EndOffset)
        {
            using LogReadResult read = Read(next, ScanBytes, EndOffset);
            next = ReplayVoters(read.Records.Span);
        }
    }

    /// <returns>The offset after the batches.</returns>
    private long ReplayVoters(ReadOnlySpan<byte> batches)
    {
        VoterHistory history = _voters;
        long next = EndOffset;
        RecordBatchEnumerator walk = new(batches);
        while (walk.MoveNext())
        {
            next = walk.Current.NextOffset;
            VoterSet before = history.Current;
            bool wasInLog = history.Offset >= 0 && history.KRaftVersion > 0;
            history = VoterRecords.Replay(history, walk.Current, null, _options.ControllerListenerName);
            Invariant.Require(
                !wasInLog || before.MajoritiesOverlap(history.Current),
                "voters change one at a time", before, history.Current);
        }

        _voters = history;
        return next;
    }

    // Recovers from a crash between publishing a snapshot and updating the log.
    private void Reconcile()
    {
        if (Snapshots.Latest is { } latest
            && (latest.Epoch > _log.LatestEpoch || latest.EndOffset > EndOffset)
            && latest.EndOffset > 0)
        {
            StartAt(latest);
        }

        Invariant.Require(
            StartOffset == 0 || Snapshots.Ids.Any(id => id.EndOffset >= StartOffset),
            "a snapshot covers the deleted prefix of the metadata log", StartOffset, Snapshots.Latest);
        if (StartOffset > 0)
        {
            Snapshots.DeleteBefore(StartOffset);
        }
    }
}
