using KRaftSharp.Log.Producers;
using KRaftSharp.Log.Segments;
using KRaftSharp.Log.Storage;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Primitives;
using KRaftSharp.Protocol.Records;

namespace KRaftSharp.Log;

/// <summary>Stages batches one by one, writes them together, and rolls segments. On the owner's strand.</summary>
internal sealed class LogAppender(LogState log, LogFlusher flusher, LogTruncator truncator) : IDisposable
{
    private readonly List<ReadOnlyMemory<byte>> _stagedBytes = [];
    private readonly List<BatchInfo> _stagedBatches = [];
    private readonly RecordBatchValidator _validator = new();
    private AppendRules? _rules; // created by the first append: many logs never get one
    private int _stagedSize;

    private const string OfflineMessage = "The log's disk has failed, or the log is closed";

    public void AppendAsLeader(ReadOnlySpan<LeaderAppend> appends, int leaderEpoch, Span<LogAppendResult> results)
    {
        if (!log.IsOffline && !log.IsClosed)
        {
            try
            {
                long nowMs = log.NowMs();
                long nextOffset = log.EndOffset;
                for (int i = 0; i < appends.Length; i++)
                {
                    results[i] = Stage(appends[i], leaderEpoch, nowMs, i == appends.Length - 1, ref nextOffset);
                }

                WriteStaged(nextOffset);
                return;
            }
            catch (StorageException error)
            {
                log.Fail(error);
            }
            finally
            {
                _validator.ReleaseBuffers();
            }
        }

        results[..appends.Length].Fill(LogAppendResult.Failed(
            ErrorCode.KafkaStorageError, OfflineMessage, log.StartOffset));
    }

    public LogAppendResult AppendAsFollower(ReadOnlyMemory<byte> records, int maxEpoch, bool holdsRolls)
    {
        if (log.IsOffline || log.IsClosed)
        {
            return LogAppendResult.Failed(ErrorCode.KafkaStorageError, OfflineMessage, log.StartOffset);
        }

        if (ValidateReplicated(records.Span, maxEpoch, out long firstOffset, out long lastOffset) is { } rejection)
        {
            return rejection;
        }

        try
        {
            bool startsInBatch = firstOffset < log.EndOffset;
            if (startsInBatch)
            {
                truncator.RestartFilesAt(firstOffset);
            }

            long nowMs = log.NowMs();
            var batches = new RecordBatchEnumerator(records.Span);
            int runStart = 0;
            while (batches.MoveNext())
            {
                RecordBatchView batch = batches.Current;
                BatchInfo info = BatchInfo.Of(batch);
                if (MustRoll(info, nowMs))
                {
                    StageRun(records, runStart, batches.Position);
                    runStart = batches.Position;
                    RollBefore(info, holdsRolls);
                }

                log.Segments.Active.IndexIfAborted(log.Producers.Append(ProducerHeader.Of(batch.Bytes), batch.Bytes));
                _stagedBatches.Add(info);
                _stagedSize += info.SizeBytes;
            }

            StageRun(records, runStart, batches.BytesUsed);
            WriteStaged(lastOffset + 1);
            log.Damage.OnReplicated();
            if (batches.BytesUsed > 0 && batches.Current.IsLegacy)
            {
                // A message of format 0 or 1 has no leader epoch. If this follower reported an earlier epoch for it,
                // the leader would see a divergence (KAFKA-7897). So the follower forgets all epochs.
                log.Epochs.TruncateFromEnd(0);
            }

            if (startsInBatch)
            {
                log.Epochs.TruncateFromStart(log.StartOffset);
            }
        }
        catch (StorageException error)
        {
            log.Fail(error);
            return LogAppendResult.Failed(ErrorCode.KafkaStorageError, OfflineMessage, log.StartOffset);
        }

        return new LogAppendResult
        {
            BaseOffset = firstOffset,
            LastOffset = lastOffset,
            LogAppendTimeMs = -1,
            LogStartOffset = log.StartOffset,
        };
    }

    public void Roll() => log.Guard(() =>
    {
        if (log.Segments.Active.SizeBytes > 0)
        {
            RollTo(log.EndOffset);
        }

        return 0;
    });

    public void Dispose() => _validator.Dispose();

    private AppendRules Rules()
    {
        LogOptions options = log.Options;
        return _rules is { } rules && ReferenceEquals(rules.Options, options)
            ? rules
            : _rules = new AppendRules(options, log.OpenOptions.TopicPartition.ToString());
    }

    private LogAppendResult Stage(
        LeaderAppend append, int leaderEpoch, long nowMs, bool isLast, ref long nextOffset)
    {
        RecordValidationResult valid = _validator.Validate(
            append.Records, Rules().For(append.Origin, append.Records.Span), nextOffset, leaderEpoch, nowMs);
        if (!valid.IsValid)
        {
            return LogAppendResult.Failed(AppendRules.ErrorOf(valid.Error), valid.Message, log.StartOffset) with
            {
                RecordErrors = valid.RecordErrors,
            };
        }

        ReadOnlyMemory<byte> bytes = valid.Batch;
        if (bytes.Length > log.Options.SegmentBytes)
        {
            return LogAppendResult.Failed(
                ErrorCode.RecordListTooLarge,
                $"Message batch size is {bytes.Length} bytes in append to partition {log.OpenOptions.TopicPartition}, "
                + $"which exceeds the maximum configured segment size of {log.Options.SegmentBytes}.",
                log.StartOffset);
        }

        ProducerHeader producer = ProducerHeader.Of(bytes.Span);
        ProducerCheckResult result = log.Producers.Check(producer, bytes.Span, append);
        if (result.Duplicate is { } duplicate)
        {
            return new LogAppendResult
            {
                BaseOffset = duplicate.FirstOffset,
                LastOffset = duplicate.LastOffset,
                LogAppendTimeMs = duplicate.TimestampMs,
                LogStartOffset = log.StartOffset,
                IsDuplicate = true,
            };
        }

        if (result.Error != ErrorCode.None)
        {
            return LogAppendResult.Failed(result.Error, result.Message, log.StartOffset);
        }

        var info = new BatchInfo(
            valid.FirstOffset, valid.LastOffset, bytes.Length, producer.MaxTimestampMs, leaderEpoch);
        if (MustRoll(info, nowMs))
        {
            WriteStaged(nextOffset);
            RollTo(nextOffset);
        }

        // A rewritten batch is in the validator's buffer, which the next batch overwrites.
        _stagedBytes.Add(valid.IsRewritten && !isLast ? bytes.ToArray() : bytes);
        _stagedBatches.Add(info);
        _stagedSize += bytes.Length;
        log.Segments.Active.IndexIfAborted(log.Producers.Append(producer, bytes.Span, append.BumpsEpoch));
        nextOffset = valid.LastOffset + 1;
        return new LogAppendResult
        {
            BaseOffset = valid.FirstOffset,
            LastOffset = valid.LastOffset,
            LogAppendTimeMs = valid.LogAppendTimeMs,
            LogStartOffset = log.StartOffset,
        };
    }

    /// <summary>Validates replicated batches. Returns null if all complete batches are valid.</summary>
    private LogAppendResult? ValidateReplicated(
        ReadOnlySpan<byte> records, int maxEpoch, out long firstOffset, out long lastOffset)
    {
        long expected = log.EndOffset;
        firstOffset = expected;
        lastOffset = expected - 1;
        bool isFirst = true;
        var batches = new RecordBatchEnumerator(records);
        while (batches.MoveNext())
        {
            RecordBatchView batch = batches.Current;
            if (batch.LastOffsetDelta < 0 || !batch.IsCrcValid())
            {
                return LogAppendResult.Failed(
                    ErrorCode.CorruptMessage, $"A batch at offset {batch.BaseOffset} is corrupt", log.StartOffset);
            }

            if (batch.PartitionLeaderEpoch > maxEpoch)
            {
                return LogAppendResult.Failed(
                    ErrorCode.FencedLeaderEpoch,
                    $"A batch at offset {batch.BaseOffset} has the later epoch {batch.PartitionLeaderEpoch}",
                    log.StartOffset);
            }

            // DeleteRecords can move the log start into a batch. A copy that begins there gets the whole batch.
            bool isStart = expected == log.StartOffset;
            long? next = batch.BaseOffset == expected ? null : BatchOrder.BaseOffsetOf(records[batches.BytesUsed..]);
            if (BatchOrder.Judge(expected, batch.BaseOffset, batch.LastOffset, next: next, isStart: isStart)
                == OrderVerdict.Damaged)
            {
                return LogAppendResult.Failed(
                    ErrorCode.OffsetOutOfRange,
                    $"A batch at offset {batch.BaseOffset} cannot be appended at {expected}",
                    log.StartOffset);
            }

            firstOffset = isFirst ? batch.BaseOffset : firstOffset;
            isFirst = false;
            lastOffset = batch.LastOffset;
            expected = lastOffset + 1;
        }

        return batches.Error == RecordErrorKind.None ? null : LogAppendResult.Failed(
            AppendRules.ErrorOf(batches.Error), "The record batches are malformed", log.StartOffset);
    }

    /// <summary>Rolls so that a gap in the offsets begins the new segment. At the end of the old one, recovery would
    /// take it for lost records.</summary>
    private void RollBefore(in BatchInfo batch, bool holdsFlush)
    {
        if (_stagedBatches.Count > 0)
        {
            WriteStaged(_stagedBatches[^1].LastOffset + 1);
        }

        if (batch.LastOffset - log.EndOffset <= int.MaxValue)
        {
            RollTo(log.EndOffset, holdsFlush);
            return;
        }

        // An index cannot span this gap. Recovery accepts it, so the records before it must not be lost.
        log.Segments.Active.File.Flush();
        RollTo(batch.BaseOffset);
    }

    private void StageRun(ReadOnlyMemory<byte> records, int start, int end)
    {
        if (end > start)
        {
            _stagedBytes.Add(records[start..end]);
        }
    }

    private bool MustRoll(in BatchInfo batch, long nowMs)
    {
        LogSegment active = log.Segments.Active;
        int size = active.SizeBytes + _stagedSize;
        if (size == 0)
        {
            return batch.LastOffset - active.BaseOffset > int.MaxValue;
        }

        if (size > log.Options.RollBytes - batch.SizeBytes
            || batch.LastOffset - active.BaseOffset > int.MaxValue
            || active.Offsets.IsFull(log.Options.SegmentIndexBytes)
            || active.Times.IsFull(log.Options.SegmentIndexBytes))
        {
            return true;
        }

        long firstMs = active.FirstTimestampMs ?? (_stagedBatches is [var first, ..] ? first.MaxTimestampMs : -1);
        long waitedMs = firstMs >= 0 ? batch.MaxTimestampMs - firstMs : nowMs - active.CreatedMs;
        return waitedMs > log.Options.RollMs - JitterMsOf(active);
    }

    /// <summary>Returns the share of segment.jitter.ms by which a segment rolls earlier. It follows from the segment's
    /// identity, so it also holds for one that a start has loaded before it knew the topic's settings.</summary>
    private long JitterMsOf(LogSegment segment)
    {
        long limitMs = Math.Min(log.Options.SegmentJitterMs, log.Options.SegmentMs);
        long seed = log.TopicId.Low ^ ((long)log.OpenOptions.TopicPartition.Partition << 40) ^ segment.BaseOffset;
        return limitMs > 0 ? (long)(new Prng((ulong)seed).NextDouble() * limitMs) : 0;
    }

    /// <summary>Writes all staged batches in one call, then updates indexes and epochs and publishes the new
    /// end.</summary>
    private void WriteStaged(long nextOffset)
    {
        if (_stagedBatches.Count == 0)
        {
            return;
        }

        Invariant.Require(nextOffset > log.EndOffset, "an append raises the log's end", nextOffset, log.EndOffset);
        LogSegment active = log.Segments.Active;
        try
        {
            if (_stagedBytes.Count == 1)
            {
                active.Write(_stagedBytes[0].Span);
            }
            else
            {
                active.Write(_stagedBytes);
            }

            int position = active.SizeBytes;
            long nowMs = log.LastAppendMs = log.NowMs();
            if (position == 0)
            {
                active.FirstAppendMs = nowMs;
            }

            active.Fresh.OnAppended(position, active.NextOffset, nowMs);
            foreach (BatchInfo batch in _stagedBatches)
            {
                active.IndexBatch(batch, position, log.Options.IndexIntervalBytes);
                log.Epochs.Assign(batch.LeaderEpoch, batch.BaseOffset);
                position += batch.SizeBytes;
            }

            active.Publish(position, nextOffset);
            log.Segments.Grow(_stagedSize);
            log.PublishFirstUnstableOffset();
            log.EndOffset = nextOffset;
        }
        finally
        {
            _stagedBytes.Clear();
            _stagedBatches.Clear();
            _stagedSize = 0;
        }
    }

    public void RollTo(long baseOffset, bool holdsFlush = false)
    {
        LogSegment old = log.Segments.Active;
        if (old.BaseOffset == baseOffset)
        {
            // Only an empty segment can start where the next one would.
            return;
        }

        LogSegment next = log.CreateSegment(baseOffset);
        try
        {
            old.AddFinalTimeEntry();
            old.Seal();
        }
        catch (StorageException)
        {
            next.Dispose();
            throw;
        }

        log.Segments.Add(next);
        if (holdsFlush)
        {
            flusher.HoldRoll(baseOffset);
        }
        else
        {
            flusher.StartWithSnapshot(baseOffset);
        }
    }
}
