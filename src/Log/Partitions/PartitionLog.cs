using KRaftSharp.Log.Epochs;
using KRaftSharp.Log.Producers;
using KRaftSharp.Log.Segments;
using KRaftSharp.Log.Storage;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Records;
using KRaftSharp.Protocol.Topics;

namespace KRaftSharp.Log;

/// <summary>One partition's log on disk, in Kafka's file format.</summary>
/// <remarks>
/// Single writer: all changes run on the owner's strand. Any thread may read, without locks and without blocking
/// appends. A disk failure sets <see cref="IsOffline"/> permanently. Appends and reads then return
/// <see cref="ErrorCode.KafkaStorageError"/>, and other operations throw <see cref="StorageException"/>.
/// </remarks>
public sealed class PartitionLog : IDisposable
{
    private readonly LogState _state;
    private readonly LogReader _reader;
    private readonly LogFlusher _flusher;
    private readonly LogAppender _appender;
    private readonly LogTruncator _truncator;
    private readonly LogRetention _retention;

    private PartitionLog(LogOpenOptions openOptions, LoadedLog loaded)
    {
        TopicId = openOptions.TopicId;
        CheckpointedStartOffset = openOptions.LogStartOffset;
        _state = new LogState(this, openOptions, loaded);
        _reader = new LogReader(_state);
        _flusher = new LogFlusher(_state);
        _truncator = new LogTruncator(_state, _flusher);
        _appender = new LogAppender(_state, _flusher, _truncator);
        _retention = new LogRetention(_state, _appender, _flusher);
        FlushMarker = new FlushMarker(_state, loaded.IsMarkedFlushed);
    }

    public TopicPartition TopicPartition => _state.OpenOptions.TopicPartition;

    public string Directory => _state.Directory;

    /// <summary>Zero when it is not known.</summary>
    public Uuid TopicId { get; private set; }

    public LogOptions Options => _state.Options;

    /// <summary>The first offset that can be read, here or from tiered storage.</summary>
    public long LogStartOffset => _state.StartOffset;

    /// <summary>The part of <see cref="LogStartOffset"/> that is checkpointed, and so survives a crash.</summary>
    public long DurableStartOffset => Math.Min(LogStartOffset, CheckpointedStartOffset);

    /// <summary>The first offset on this disk. A read between the log start and it returns
    /// <see cref="ErrorCode.OffsetMovedToTieredStorage"/>.</summary>
    public long LocalStartOffset => _state.LocalStartOffset;

    /// <summary>The highest offset in tiered storage; -1 if there is none, or it is not known.</summary>
    public long HighestTieredOffset => _state.Tiered?.HighestOffset ?? -1;

    /// <summary>True once this replica has compared its log with the segments in the store.</summary>
    public bool IsTierKnown => _state.Tiered is not null;

    /// <summary>The offset the next record gets.</summary>
    public long LogEndOffset => _state.EndOffset;

    public long HighWatermark => _state.HighWatermark;

    /// <summary>The offset up to which read_committed consumers read.</summary>
    public long LastStableOffset => _state.LastStableOffset;

    /// <summary>The offset below which all records are flushed.</summary>
    public long RecoveryPoint => _state.Recovery.Point;

    /// <summary>About the size of the records that a start after a crash would have to read: those after the last
    /// resume point (<c>ResumePoints</c>). 0 if there are none. Any thread.</summary>
    public long UnsavedBytes => Segments is [.., var active]
        ? Math.Max(active.SizeBytes - active.SavedBytes, RecoveryPoint < LogEndOffset ? 1 : 0)
        : 0;

    /// <summary>True when flush.messages is reached. The owner must flush before it acknowledges records beyond the
    /// <see cref="RecoveryPoint"/>.</summary>
    public bool IsFlushDue => LogEndOffset - RecoveryPoint >= Options.FlushMessages;

    /// <summary>The recovery point in the checkpoint file. Starts at the maximum, because the file may describe an
    /// earlier log of this name.</summary>
    internal long CheckpointedRecoveryPoint { get; set; } = long.MaxValue;

    /// <summary>The log start in the checkpoint file. Any thread.</summary>
    internal long CheckpointedStartOffset { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    /// <summary>The latest appended or assigned leader epoch, or -1.</summary>
    public int LatestEpoch => Epochs.LatestEpoch;

    public long SizeBytes => _state.Segments.SizeBytes;

    public int SegmentCount => _state.Segments.All.Length;

    /// <summary>The number of aborted transactions in the local segments. Any thread.</summary>
    public long AbortedCount => Segments.Sum(static segment => (long)segment.Aborted.Count);

    /// <summary>The greatest timestamp in the last segment that has records, or -1. Any thread.</summary>
    public long MaxTimestampMs =>
        Array.FindLast(_state.Segments.All, static segment => segment.SizeBytes > 0)?.MaxTimestampMs ?? -1;

    /// <summary>True after a disk failure. The log is then unusable.</summary>
    public bool IsOffline => Failure is not null;

    public StorageException? Failure => _state.Failure;

    /// <summary>The known damage, in offset order. The rest of the log stays in service. Any thread.</summary>
    public IReadOnlyList<DamagedRange> Damage => _state.Damage.Ranges;

    /// <summary>The offset from which a follower fetches. It is the log end, unless the last batches are
    /// <see cref="DamageKind.Unproven"/>. Any thread.</summary>
    public long FetchOffset => _state.Damage.NoteOf(DamageKind.Unproven) is { } doubt
        ? Math.Min(Math.Max(doubt.FirstOffset, LocalStartOffset), LogEndOffset)
        : LogEndOffset;

    /// <summary>The offset below which this log may lack tombstones and markers, and has nothing that they would
    /// delete. In a copy that is still catching up, it can lie beyond the log end. Set on the owner's strand.</summary>
    public long RemovedTo
    {
        get => _state.RemovedTo;
        set
        {
            _state.Segments.IsDirectoryDirty |= value != _state.RemovedTo; // so that the next flush stores it
            _state.RemovedTo = value;
        }
    }

    /// <summary>The reason why records that only the object store should have cannot be read, or null. Any thread.
    /// </summary>
    public string? RemoteDamage { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    public LeaderEpochCache Epochs => _state.Epochs;

    public FlushMarker FlushMarker { get; }

    public ProducerStateView Producers => new(_state.Producers);

    /// <summary>The monotonic time at which this log last began at an offset above 0, or null. It may never have seen
    /// the batches that the partition took and deleted before then. On the owner's strand.</summary>
    public long? SkippedAtMs => _state.SkippedAtMs;

    /// <summary>Completes when no flush is in progress.</summary>
    internal Task PendingFlush => _flusher.Pending;

    /// <summary>The first offset that was never cleaned, or -1 before the first cleaning. Any thread.</summary>
    public long CleanedTo => _state.CleanedTo;

    /// <summary>The number of truncations. A long-running reader must restart when it changes.</summary>
    public int Truncations => _state.Recovery.Truncations;

    public bool IsClosed => _state.IsClosed;

    /// <summary>A snapshot of the segments, in order; the last is the active one. Any thread.</summary>
    internal LogSegment[] Segments => _state.Segments.All;

    /// <inheritdoc cref="RetentionClaim.Listing"/>
    public Task PendingRetention => _retention.Claim?.Listing ?? Task.CompletedTask;

    internal LogState State => _state;

    internal LogFlusher Flusher => _flusher;

    /// <summary>Opens the log in a directory, or creates it; recovers it when the last stop was unclean.</summary>
    /// <exception cref="StorageException">The disk failed.</exception>
    public static PartitionLog Open(LogOpenOptions openOptions) =>
        new(openOptions, new LogLoader(openOptions).Load());

    /// <summary>Returns the largest epoch not above <paramref name="epoch"/> and its end offset (KIP-101,
    /// KIP-279).</summary>
    public LogPoint EndOffsetForEpoch(int epoch) =>
        Epochs.EndOffsetFor(epoch, LogEndOffset) is var (found, end) ? new LogPoint(found, end) : LogPoint.Undefined;

    /// <summary>Starts a leader epoch at the log end, before it has any batch.</summary>
    public void AssignEpochStart(int leaderEpoch)
    {
        Epochs.Assign(leaderEpoch, LogEndOffset);
        RemovedTo = Math.Min(RemovedTo, LogEndOffset);

        // The followers will copy these batches as they are.
        _state.Damage.Forget(static range => range.Kind == DamageKind.Unproven, isDurable: false);
    }

    /// <summary>Validates one batch, gives it offsets and epoch in place, and writes it.</summary>
    public LogAppendResult AppendAsLeader(
        Memory<byte> records, int leaderEpoch, AppendOrigin origin = AppendOrigin.Client) =>
        AppendAsLeader(new LeaderAppend(records, origin), leaderEpoch);

    /// <summary>Validates one batch, gives it offsets and epoch in place, and writes it.</summary>
    public LogAppendResult AppendAsLeader(in LeaderAppend append, int leaderEpoch)
    {
        LogAppendResult result = default;
        AppendAsLeader([append], leaderEpoch, new Span<LogAppendResult>(ref result));
        return result;
    }

    /// <summary>Validates several batches independently and appends them in one write.</summary>
    public void AppendAsLeader(ReadOnlySpan<LeaderAppend> appends, int leaderEpoch, Span<LogAppendResult> results) =>
        _appender.AppendAsLeader(appends, leaderEpoch, results);

    /// <summary>Appends batches in one write, with their offsets and epochs unchanged.</summary>
    /// <remarks>
    /// Validates checksums, format and offsets, and writes nothing if a check fails. Offsets must increase from the log
    /// end on, but compaction may have left gaps. A trailing partial batch is ignored. Control batches are allowed.
    /// Duplicates and sequences are not checked. An empty log also takes a batch that contains its start offset.
    /// </remarks>
    /// <param name="records">The batches.</param>
    /// <param name="maxEpoch">The epoch of the sender. An Apache Kafka leader sends from its file, so after a loss of
    /// leadership it can send records that it has since copied from its successor (KAFKA-18723).</param>
    /// <param name="holdsRolls">True if the caller will flush the log, and a roll must not begin a flush before that.
    /// </param>
    public LogAppendResult AppendAsFollower(
        ReadOnlyMemory<byte> records, int maxEpoch = int.MaxValue, bool holdsRolls = false) =>
        _appender.AppendAsFollower(records, maxEpoch, holdsRolls);

    /// <summary>Starts a new segment at the log end, unless the active one is empty.</summary>
    public void Roll() => _appender.Roll();

    /// <summary>Reads from the batch that contains <paramref name="startOffset"/>. The last batch may be
    /// partial.</summary>
    /// <param name="maxBytes">The size limit. Only the first batch may exceed it.</param>
    /// <param name="upperBoundOffset">The exclusive upper bound: high watermark, last stable offset or log end.</param>
    /// <param name="minOneBatch">True to return a first batch that exceeds <paramref name="maxBytes"/>. False returns
    /// no records in that case.</param>
    /// <param name="deferFromBytes">Reads of at least this size from an operating system file return unread
    /// <see cref="FileBytes"/>.</param>
    public LogReadResult Read(
        long startOffset, int maxBytes, long upperBoundOffset, bool minOneBatch, int deferFromBytes = int.MaxValue) =>
        _reader.Read(startOffset, maxBytes, upperBoundOffset, minOneBatch, deferFromBytes, checksAll: false);

    /// <summary>Like <see cref="Read"/>, but also notes leader epochs that a follower would reject.</summary>
    public LogReadResult ReadChecked(long startOffset, int maxBytes, long upperBoundOffset, bool minOneBatch) =>
        _reader.Read(startOffset, maxBytes, upperBoundOffset, minOneBatch, int.MaxValue, checksAll: true);

    /// <summary>Like <see cref="Read"/>, but returns only the file range.</summary>
    public LogSlice Locate(long startOffset, int maxBytes, long upperBoundOffset, bool minOneBatch) =>
        _reader.Locate(startOffset, maxBytes, upperBoundOffset, minOneBatch);

    /// <summary>Tests, without waiting for the disk, if a read from an offset may have to. Any thread.</summary>
    public bool MayBeUncached(long offset) => _reader.MayBeUncached(offset);

    /// <summary>The first record whose timestamp is at least <paramref name="timestampMs"/>; null if none.</summary>
    /// <exception cref="StorageException">The disk failed; the log is offline.</exception>
    public TimestampedOffset? FindOffsetByTimestamp(long timestampMs) =>
        new LogTimeSearch(_state).FindFirst(timestampMs);

    /// <summary>The first record that has the greatest timestamp of the log; null when it is empty.</summary>
    /// <remarks>As in Kafka, the record may be below the log start offset while its segment exists.</remarks>
    /// <exception cref="StorageException">The disk failed; the log is offline.</exception>
    public TimestampedOffset? FindMaxTimestamp() => new LogTimeSearch(_state).FindMax();

    /// <summary>Returns the aborted transactions that may overlap a read from <paramref name="startOffset"/>. Any
    /// thread.</summary>
    /// <remarks>As in Kafka, the upper bound is the next offset index entry after the read. The result may have extra
    /// transactions but never misses one.</remarks>
    public IReadOnlyList<AbortedTransaction> AbortedTransactions(long startOffset, in LogReadResult read) =>
        _reader.AbortedTransactions(startOffset, read);

    /// <summary>True if a local abort marker lies at or after an offset. Any thread.</summary>
    public bool HasAbortsFrom(long offset) => SegmentList.HasAbortsFrom(Segments, offset);

    /// <summary>Starts verifying a produce request with the transaction coordinator.</summary>
    /// <returns>The token for the append. 0 if the transaction is already open in this log and needs no verification.
    /// Null if the producer has written with a newer epoch.</returns>
    /// <remarks>On the owner's strand.</remarks>
    public long? StartVerification(long producerId, short epoch, int firstSequence, bool bumpsEpoch) =>
        _state.Producers switch
        {
            var known when known.HasLaterEpoch(producerId, epoch) => null,
            var known when known.HasOpenTransaction(producerId, epoch) => 0,
            var known => known.Verifications.Start(producerId, epoch, firstSequence, bumpsEpoch, _state.NowMs()),
        };

    /// <summary>True if this log checks the producer's sequence numbers. On the owner's strand.</summary>
    public bool KnowsSequence(long producerId, short epoch) => _state.Producers.KnowsSequence(producerId, epoch);

    /// <summary>True if a producer's batch is the retry of one that this log has. On the owner's strand.</summary>
    public bool IsDuplicate(ReadOnlySpan<byte> batch) => _state.Producers.IsDuplicate(ProducerHeader.Of(batch));

    /// <summary>True if the producer has an open transaction in this log. On the owner's strand.</summary>
    public bool HasOpenTransaction(long producerId, short epoch) =>
        _state.Producers.HasOpenTransaction(producerId, epoch);

    /// <summary>Flushes up to the current log end. Completes on any thread.</summary>
    /// <remarks>Call on the owner's strand. Flushes of one log run sequentially.</remarks>
    /// <exception cref="StorageException">The disk failed; the log is offline.</exception>
    public ValueTask FlushAsync() => _flusher.FlushAsync(recordsOnly: false);

    /// <summary>Like <see cref="FlushAsync"/>, but skips files that recovery rebuilds.</summary>
    public ValueTask FlushRecordsAsync() => _flusher.FlushAsync(recordsOnly: true);

    /// <summary>Flushes, and lets a recovery after a crash begin at the current log end. On the owner's strand.
    /// </summary>
    /// <exception cref="StorageException">The disk failed; the log is offline.</exception>
    public Task SaveResumePointAsync() => FlushIfWritableAsync(() => _flusher.SaveResumePoint(isLast: false));

    /// <summary>Like <see cref="SaveResumePointAsync"/>, but writes no producer snapshot, so a recovery still begins at
    /// the previous resume point.</summary>
    internal Task FlushIdleAsync() => FlushIfWritableAsync(_flusher.FlushIdle);

    private Task FlushIfWritableAsync(Func<Task> flush) => _state.Guard(() =>
        _state.OpenOptions.Space?.IsLow == true || _state.RestoreFolder() ? Task.CompletedTask : flush());

    /// <summary>Returns null if the log cannot flush together with others now. On the owner's strand.</summary>
    public FlushShare? TryShareFlush() => _flusher.NeedsOnlyRecords ? new FlushShare(_state, _flusher) : null;

    /// <summary>Removes everything from <paramref name="offset"/> on. Returns false when there is nothing.</summary>
    /// <remarks>A batch that spans the offset is removed entirely, and the log then ends at its base offset. A log
    /// of a log manager first keeps the removed part as a stray log if it may have been committed.</remarks>
    /// <exception cref="StorageException">The disk failed, and the log is offline. Or the cut is
    /// <see cref="StorageErrorKind.Postponed"/>.</exception>
    public bool TruncateTo(long offset, OwnCut? own = null) => _truncator.TruncateTo(offset, own);

    /// <summary>Removes the records from an offset on, so that the replica fetches them again. It must not be in the
    /// ISR. Until they are back, they count as a lost end.</summary>
    /// <inheritdoc cref="TruncateTo" path="/exception"/>
    public void GiveUp(long offset, OwnCut cut) => _truncator.GiveUp(offset, cut);

    /// <summary>Removes all records of a replica that is behind the high watermark, and keeps its start.</summary>
    /// <inheritdoc cref="TruncateTo" path="/exception"/>
    public void StartEmpty(OwnCut cut) => _truncator.TruncateFullyAndStartAt(LogStartOffset, own: cut);

    /// <summary>Removes everything and starts at <paramref name="offset"/>.</summary>
    /// <remarks>An offset at or beyond the log end declares all records deleted. A lower one is a cut, as in
    /// <see cref="TruncateTo"/>.</remarks>
    /// <exception cref="StorageException">The disk failed; the log is offline.</exception>
    public void TruncateFullyAndStartAt(long offset, long? highWatermark = null) =>
        _truncator.TruncateFullyAndStartAt(offset, highWatermark);

    /// <summary>Removes all local records and continues after those of a prefix, which are in tiered storage.</summary>
    /// <returns>False while a flush is in progress. Nothing was changed then.</returns>
    /// <exception cref="StorageException">The disk failed; the log is offline.</exception>
    public bool TryStartAfter(LogPrefix prefix) => _truncator.TryStartAfter(prefix);

    /// <summary>Advances the log start offset, but not beyond the high watermark. Returns true if it moved.
    /// <see cref="ApplyRetention"/> deletes the files.</summary>
    public bool AdvanceLogStartOffset(long offset) => _retention.AdvanceLogStartOffset(offset);

    /// <summary>Drops segments by time, size and log start. A tiered log drops only those that are in the store, and
    /// keeps its start.</summary>
    /// <returns>The number of deleted segments.</returns>
    /// <exception cref="StorageException">The disk failed; the log is offline.</exception>
    public int ApplyRetention(long nowMs, RetentionReport? report = null) => _retention.ApplyRetention(nowMs, report);

    /// <inheritdoc cref="LogRetention.ReadAges"/>
    public void ReadAges(long nowMs) => _retention.ReadAges(nowMs);

    /// <summary>Lets retention delete segments in a later callback, after another thread has done its flushes.
    /// Retention by time then needs <see cref="ReadAges"/> before it.</summary>
    /// <param name="post">Posts to the owner's strand.</param>
    public void DeferRetention(Action<Action> post) => _retention.Claim = new RetentionClaim(_state, _flusher, post);

    /// <summary>Sets the callback for each change of the log start and each truncation. It runs on the owner's strand,
    /// before that change is complete.</summary>
    public void WatchRemovals(Action onRemoved) => _state.OnRemoved = onRemoved;

    /// <summary>Cancels a pending deletion by retention and finishes a swap of the cleaner, before the files pass to
    /// another owner. It may block on a flush.</summary>
    public void Release()
    {
        _retention.Claim?.Cancel();
        _state.Swap?.Finish();
    }

    /// <summary>Forgets producers whose last record is older than producer.id.expiration.ms.</summary>
    public void RemoveExpiredProducers(long nowMs) => _state.Producers.RemoveExpired(nowMs);

    /// <summary>Returns the offset up to which local retention would drop segments if all had a copy.</summary>
    public long LocalRetentionEnd(long nowMs) => _retention.LocalRetentionEnd(nowMs);

    /// <summary>Deletes the segments that are entirely below the log start offset, and returns their count.</summary>
    /// <exception cref="StorageException">The disk failed; the log is offline.</exception>
    public int DeleteSegmentsBelowLogStart() => _retention.DeleteSegmentsBelowLogStart();

    /// <summary>Sets the high watermark, clamped to the log, and returns it.</summary>
    public long SetHighWatermark(long offset) => _state.SetHighWatermark(offset);

    /// <exception cref="StorageException">The disk failed.</exception>
    public void UpdateOptions(LogOptions options)
    {
        if (options.FlushMessages != 1)
        {
            FlushMarker.Clear();
        }

        if (options.IsTiered && !Options.IsTiered)
        {
            Epochs.Replace([.. Epochs.Entries]); // so that the next flush writes their second file
        }

        _state.Options = options;
        if (!options.IsTiered)
        {
            _retention.ForgetRemoteRecords();
        }
    }

    /// <summary>Flushes, takes a producer snapshot and closes all files.</summary>
    public async ValueTask CloseAsync()
    {
        if (!IsOffline && !IsUntouched())
        {
            await _state.Guard(() => _flusher.SaveResumePoint(isLast: true));
        }

        Dispose();
    }

    /// <summary>Closes all files without flushing, like a process crash.</summary>
    public void Dispose()
    {
        _state.Segments.Dispose();
        _appender.Dispose();
    }

    /// <summary>Sets the topic id of a log that was loaded without one.</summary>
    internal void AdoptTopicId(Uuid topicId)
    {
        TopicId = topicId;
        _state.IsIdentityDirty = true;
        _state.Segments.IsDirectoryDirty = true;
    }

    /// <summary>Prepares for a rename of the directory. A flush in progress must not write into a new directory with
    /// the old name.</summary>
    internal void MoveTo(string directory) => _state.Segments.MoveTo(directory);

    /// <summary>Reports a disk failure that was seen outside the log. Any thread.</summary>
    internal void GoOffline(StorageException error) => _state.Fail(error);

    /// <summary>True if the log was never written. It needs no flush, because it loads as empty with or without its
    /// files.</summary>
    private bool IsUntouched() => _state.EndOffset == 0 && _state.StartOffset == 0
        && Segments is [{ SizeBytes: 0 }] && _state.Snapshots.Latest is null && !_state.Options.IsPreallocated;
}
