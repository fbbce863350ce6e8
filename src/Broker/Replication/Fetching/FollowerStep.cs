using System.Buffers.Binary;
using KRaftSharp.Broker.Replication.Core;
using KRaftSharp.Broker.Replication.Partitions;
using KRaftSharp.Log;
using KRaftSharp.Log.Integrity;
using KRaftSharp.Log.Storage;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Quorum.Metadata;
using Microsoft.Extensions.Logging;

namespace KRaftSharp.Broker.Replication.Fetching;

/// <summary>Applies one partition of a fetch response: it appends the records, or truncates the log. Runs on the
/// partition's strand.</summary>
/// <remarks>
/// <para>Each fetch names the follower's log end and its last leader epoch. Say the follower has epoch 4 up to offset
/// 120, but in the leader's log epoch 4 ends at 100. The leader then sends that point in place of records, and the
/// follower truncates to 100. The 20 records came from a former leader, and were not committed unless the election was
/// unclean.</para>
/// <para>Otherwise the follower appends the bytes as they are, and takes over the leader's high watermark and log start
/// as far as its own log reaches. See src/Broker/Replication/README.md.</para>
/// </remarks>
internal sealed class FollowerStep(
    FetchedPartition fetched, FetchResponse.PartitionData data, FetchRound round, ILogger logger) : IFollowerStep
{
    private readonly long? _removedTo = OwnMessages.RemovedTo.Read(data.UnknownTags);

    public FetchedPartition Fetched => fetched;

    /// <summary>The error of the append or truncation. Set before the round is notified.</summary>
    public ErrorCode Error { get; private set; }

    /// <summary>The reason for which the log has refused the records, or null.</summary>
    public string? Refusal { get; private set; }

    /// <summary>The bytes that the step has appended and left for a later flush.</summary>
    public int UnflushedBytes { get; private set; }

    /// <summary>True if the step may wait for the disk, and so must not run on a socket thread. That is so if it
    /// truncates or empties the log, or if its records may replace lost ones, which changes the file that lists the
    /// log's damage. It is also so for a replica that catches up, because the operating system makes fast writers
    /// wait.</summary>
    public bool MayFlush => HasDiverged || StartsInBatch || HasUnprovenEnd || fetched.MustStartEmpty
        || (data.Records is { Length: > 0 } && (!fetched.IsInSync || fetched.Partition.Log.Damage.Count > 0));

    private int BrokerId => fetched.Partition.Services.Options.BrokerId;

    private bool HasDiverged => data.DivergingEpoch.EndOffset >= 0 || data.DivergingEpoch.Epoch >= 0;

    // The log ends in records whose offsets may be corrupt. The fetcher has asked from before them, so they are
    // truncated and copied again.
    private bool HasUnprovenEnd => fetched.Partition.Log.FetchOffset < fetched.Partition.Log.LogEndOffset;

    /// <summary>True if the leader's log starts at the requested offset, inside its first batch.</summary>
    private bool StartsInBatch => data.LogStartOffset >= fetched.SentOffset
        && data.Records is { Length: >= sizeof(long) } records
        && BinaryPrimitives.ReadInt64BigEndian(records.Span) < fetched.SentOffset;

    public void Run(ReplicationState state)
    {
        PartitionLog log = fetched.Partition.Log;
        try
        {
            // The log end or the epoch may have changed while the request was in flight.
            if (state.Role == PartitionRole.Follower && state.LeaderEpoch == fetched.LeaderEpoch
                && log.FetchOffset == fetched.SentOffset && !fetched.IsAbandoned)
            {
                if (HasDiverged)
                {
                    Truncate(log);
                }
                else if (HasUnprovenEnd)
                {
                    bool keeps = data.HighWatermark < log.LogEndOffset;
                    log.TruncateTo(log.FetchOffset, new OwnCut("their offsets may be corrupt", keeps));
                    log.Forget(DamageKind.Unproven);
                }
                else if (fetched.MustStartEmpty)
                {
                    StartEmpty(log, state);
                }
                else
                {
                    Append(log, state);
                }
            }
        }
        catch (StorageException error)
        {
            Error = ErrorCode.KafkaStorageError;
            Refusal = error.Kind == StorageErrorKind.Postponed ? error.InnerException?.Message : null;
        }
        finally
        {
            round.StepDone();
        }
    }

    /// <summary>
    /// Returns the offset where the logs diverge, as far as one response shows (KIP-101, KIP-279, KIP-595). The
    /// follower's high watermark lags behind the committed records, so it is used only if the leader sends no offset.
    /// </summary>
    internal static long TruncationPoint(LogPoint leaders, LogPoint own, long logEndOffset, long highWatermark)
    {
        if (leaders.EndOffset < 0)
        {
            return highWatermark;
        }

        if (own.Epoch < 0)
        {
            return Math.Min(leaders.EndOffset, logEndOffset);
        }

        long cut = own.Epoch == leaders.Epoch ? Math.Min(own.EndOffset, leaders.EndOffset) : own.EndOffset;
        return Math.Min(cut, logEndOffset);
    }

    private void Truncate(PartitionLog log)
    {
        var leaders = new LogPoint(data.DivergingEpoch.Epoch, data.DivergingEpoch.EndOffset);
        long end = log.LogEndOffset;
        long cut = TruncationPoint(leaders, log.EndOffsetForEpoch(leaders.Epoch), end, log.HighWatermark);
        if (cut < end && cut >= fetched.CutEnd)
        {
            // The leader asks to truncate records that it has sent itself since the last truncation. It would send them
            // again at once, and each round would set aside another copy of them. So this counts as an error, which
            // pauses the partition, and no copy is kept.
            (Error, Refusal) = (ErrorCode.OffsetOutOfRange, $"the leader disowns the records from offset {cut} on, "
                + "which it has sent itself");
        }

        cut = Refusal is null ? fetched.Partition.Removals.CutFor(cut) : cut;
        log.TruncateTo(cut, Refusal is null ? null : new OwnCut(Refusal, Keeps: false));
        fetched.CutEnd = log.LogEndOffset;
        if (cut < end)
        {
            ReplicationLogMessages.Truncated(logger, log.TopicPartition, end, cut, leaders.Epoch);
            fetched.Partition.RecordEvent("truncated", truncatedFrom: end);
        }
    }

    // Emptying the log is safe, because this replica lacks committed records: no election can choose it, and no delayed
    // fetch can put it into the ISR. The records are kept as a stray log only if too few other replicas are in sync.
    private void StartEmpty(PartitionLog log, ReplicationState state)
    {
        long end = log.LogEndOffset;
        bool isPartialCopy = log.RemovedTo > end;
        bool keeps = !isPartialCopy && !IsrRules.CanSpare(state.Isr, BrokerId, state.EffectiveMinIsr);
        log.StartEmpty(new OwnCut("they may include deleted keys, and too few other replicas are in sync", keeps));
        fetched.MustStartEmpty = false;
        ReplicationLogMessages.StartsEmpty(logger, log.TopicPartition, end);
        fetched.Partition.RecordEvent("truncated", truncatedFrom: end);
    }

    private void OnCopied(PartitionLog log, int bytes)
    {
        fetched.Partition.Traffic.Replicated(bytes);
        fetched.Partition.Fitness.CopiedBytes += fetched.IsInSync ? 0 : bytes;
        if (log.IsFlushDue && fetched.MaySkipFlush)
        {
            UnflushedBytes = bytes;
        }
        else
        {
            fetched.Partition.FlushIfDue(round.Wakes);
        }
    }

    private void Append(PartitionLog log, ReplicationState state)
    {
        ReplicaRemovals removals = fetched.Partition.Removals;
        if (data.Records is { Length: > 0 } next && removals.HasMissed(_removedTo, next.Span, data.HighWatermark))
        {
            fetched.MustStartEmpty = true;
            return;
        }

        bool lacksRoom = data.Records is { Length: > 0 } offered
            && !fetched.Partition.Space.AdmitAsFollower(offered.Span, fetched.Partition.View, log);
        if (!lacksRoom && data.Records is { Length: > 0 } records)
        {
            if (StartsInBatch && log.LogStartOffset < log.LogEndOffset)
            {
                // The leader's first batch begins before the end of this log, so the logs have diverged below the
                // leader's log start. All local records lie below that start, so empty the log.
                log.TruncateFullyAndStartAt(log.LogEndOffset);
            }

            removals.OnCopying(_removedTo, records.Span, data.LastStableOffset, data.HighWatermark);

            // The flush of a roll would pass the CopyTurns. So it joins the flush that these records need anyway.
            bool holdsRolls = !fetched.IsInSync && log.Options.FlushMessages == 1;
            LogAppendResult result = log.AppendAsFollower(records, fetched.LeaderEpoch, holdsRolls);
            if (!result.IsSuccess)
            {
                (Error, Refusal) = (result.Error, result.ErrorMessage ?? "the log refuses the records");
                return;
            }

            OnCopied(log, records.Length);
        }

        long high = Math.Min(data.HighWatermark, log.LogEndOffset);
        if (high > log.HighWatermark)
        {
            log.SetHighWatermark(high);
            fetched.Partition.Consumers.Wake(round.Wakes);
        }

        if (data.LogStartOffset > log.LogStartOffset && data.LogStartOffset <= log.HighWatermark)
        {
            log.AdvanceLogStartOffset(data.LogStartOffset);
        }

        if (lacksRoom)
        {
            fetched.Partition.Fitness.OnNoRoom(state);
        }
        else if (!fetched.IsInSync && log.LogEndOffset >= data.HighWatermark)
        {
            // The last flush of a copy can be long, and the fetchers of the ISR must not wait for it.
            fetched.Partition.Flush(_ => OnCaughtUp(state));
        }
    }

    private void OnCaughtUp(ReplicationState state)
    {
        if (state.LeaderEpoch == fetched.LeaderEpoch)
        {
            fetched.Partition.Fitness.OnCaughtUp(state);
        }
    }
}
