using KRaftSharp.Broker.Replication.Reading;
using KRaftSharp.Log;
using KRaftSharp.Mirror.Sources;
using KRaftSharp.Operations.ForeignLogs;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Records;

namespace KRaftSharp.Mirror.Fetching;

/// <summary>Decides from the source's responses whether the copy of a partition can continue.</summary>
/// <remarks>
/// <para>The question is whether the source still has the log that was copied. Say the copy ends at offset 110, in the
/// source's leader epoch 7. If that epoch now ends at 105 in the source, the source has lost five records, and will use
/// their offsets for others. A follower would truncate. A mirror stops instead, because it may have the only
/// copy.</para>
/// <para>A broker with old metadata can make the log look different for a moment. So a check returns the reason why the
/// copy cannot continue now, and sets <see cref="MirroredPartition.StopReason"/> only on proof that it never can. See
/// docs/internals/mirror.md.</para>
/// </remarks>
internal static class SourceChecks
{
    private const int PassingDisputes = 3;
    private const string Remedy =
        " The records here are kept. Run a failover, or delete the topic here to copy it again.";

    public static SourceError? CheckMetadata(MirroredPartition partition, SourceMetadata metadata, long nowMs)
    {
        MetadataResponse.MetadataResponseTopic topic = metadata.Topic(partition.Name.Topic);
        if (metadata.IsReplaced(partition.Name.Topic, partition.Topic.SourceTopicId))
        {
            return Stop(partition, "The topic was deleted and created again at the source.");
        }

        if (topic.ErrorCode == ErrorCode.UnknownTopicOrPartition)
        {
            return HasLasted(partition, nowMs)
                ? new(
                    "The topic was deleted at the source, or its brokers have no metadata yet. The copy continues if "
                    + $"the same topic returns.{Remedy}",
                    NeedsOperator: true)
                : new("The source does not know the topic.");
        }

        if (topic.ErrorCode != ErrorCode.None)
        {
            return ErrorOf(partition, topic.ErrorCode);
        }

        bool hasFallen = metadata.Partition(partition.Name) is not { } found
            || (found.LeaderEpoch >= 0 && found.LeaderEpoch < partition.SourceEpoch
                && partition.SourceErrorCode == ErrorCode.UnknownLeaderEpoch);
        partition.DoubtSinceMs = null;

        // The stop is not stored, because a broker that has lost its controller responds in the same way.
        if (hasFallen && partition.LastingError(nowMs) is not null)
        {
            return new(
                $"The source has an older state of {partition.Name} than the copy, so the topic may have been created "
                + $"again, or restored from a backup.{Remedy}",
                NeedsOperator: true);
        }

        return metadata.LeaderOf(partition.Name) is null
            ? new($"Partition {partition.Name} has no leader at the source.")
            : null;
    }

    /// <summary>Compares the end of our last epoch at the source with our end (KIP-320).</summary>
    public static SourceError? CheckEpochEnd(
        MirroredPartition partition, int epoch, OffsetForLeaderEpochResponse.EpochEndOffset end)
    {
        if (end.ErrorCode != ErrorCode.None)
        {
            return ForeignLog.HidesEpochs(end.ErrorCode) ? null : ErrorOf(partition, end.ErrorCode);
        }

        EpochVerdict verdict = ForeignLog.CompareEpochs(epoch, partition.EndOffset, end.LeaderEpoch, end.EndOffset);
        partition.AbsentEpoch = verdict == EpochVerdict.Absent ? epoch : -1;
        return verdict != EpochVerdict.Lost ? null : Stop(
            partition,
            $"The source has lost records of {partition.Name}: the copy ends at offset {partition.EndOffset} in "
            + $"the source's leader epoch {epoch}, and there epoch {end.LeaderEpoch} ends at {end.EndOffset}.");
    }

    /// <summary>Reads a response, and compares its first batch with the end of our log.</summary>
    public static ForeignRead Read(MirroredPartition partition, FetchResponse.PartitionData data)
    {
        ReadPosition from = partition.Position with
        {
            LastMark = partition.RepeatsLastBatch ? LastMarkOf(partition) : null,
        };
        ForeignRead read = new(from, ForeignResponse.Of(data), checksCrc: false);
        partition.Gap = read.Gap;
        if (read.HasCompared)
        {
            (partition.RepeatsLastBatch, partition.AbsentEpoch) = (false, -1);
        }

        return read;
    }

    /// <summary>Returns the cause for which the rest of a response cannot be copied.</summary>
    public static SourceError? CheckEnd(MirroredPartition partition, ForeignRead read) => read.End switch
    {
        ReadEnd.Exhausted => null,
        ReadEnd.OtherLog => Stop(
            partition,
            $"The source has lost records of {partition.Name}, or the topic was created again: it has other records "
            + $"around offset {read.NextOffset}, at which the copy ends."),
        ReadEnd.NewEpoch => new($"The source has a newer leader epoch of {partition.Name} than its metadata shows."),
        ReadEnd.Disputed => new(
            $"The batch at offset {read.DamagedOffset} of {partition.Name} is corrupt at the source: its offsets lie "
            + "beyond the end of the log, or other batches contradict them.",
            NeedsOperator: partition.Failures >= PassingDisputes),
        _ => Damaged(partition, read.DamagedOffset),
    };

    /// <summary>Stops the topic if a gap in the source's offsets may hide the marker of an open transaction.</summary>
    /// <param name="producers">The producers whose open transactions were copied before a long pause.</param>
    public static SourceError? CheckMarkers(SourceBatches piece, IEnumerable<long> producers)
    {
        piece.Partition.LacksMarker = piece.Read.MayHideMarker(producers);
        return !piece.Partition.LacksMarker ? null : Stop(
            piece.Partition,
            $"The copy of {piece.Partition.Name} paused inside a transaction for longer than delete.retention.ms, and "
            + "the source has compacted the offsets after it. Its result is not known, so it counts as aborted here.");
    }

    /// <summary>Handles OFFSET_OUT_OF_RANGE: skips to the source's log start, or finds that its end has fallen.
    /// </summary>
    public static SourceError? CheckRange(
        MirroredPartition partition, ListOffsetsResponse.ListOffsetsPartitionResponse? start,
        ListOffsetsResponse.ListOffsetsPartitionResponse? end)
    {
        if (start is not { ErrorCode: ErrorCode.None })
        {
            return ErrorOf(partition, start?.ErrorCode ?? ErrorCode.UnknownServerError);
        }

        if (start.Offset > partition.FirstOffset)
        {
            partition.SkipTo = start.Offset;
            return null;
        }

        // Kafka can give this error at a roll (KAFKA-9543). If the log has grown again, the last batch shows a loss.
        return end is { ErrorCode: ErrorCode.None } && end.Offset < partition.EndOffset
            ? Stop(
                partition,
                $"The source has lost records of {partition.Name}, or the topic was created again: its log ends before "
                + $"offset {partition.EndOffset}, at which the copy ends.")
            : ErrorOf(partition, ErrorCode.OffsetOutOfRange);
    }

    public static SourceError ErrorOf(MirroredPartition partition, ErrorCode error)
    {
        partition.SourceErrorCode = error;
        if (error == ErrorCode.FencedLeaderEpoch && partition.SourceEpoch >= 0)
        {
            // With ZooKeeper, the metadata keeps an older epoch during a reassignment (KAFKA-9212).
            partition.SourceEpoch++;
        }

        string response = $"The source has responded with {ErrorCodes.KafkaName(error)} for {partition.Name}.";
        return error switch
        {
            ErrorCode.TopicAuthorizationFailed => new(
                $"The mirror's user needs READ on topic {partition.Name.Topic} at the source.", NeedsOperator: true),
            ErrorCode.CorruptMessage => Damaged(partition, partition.Position.Offset),
            _ => new(response),
        };
    }

    private static SourceError Damaged(MirroredPartition partition, long offset) =>
        new($"The batch at offset {offset} of {partition.Name} is corrupt at the source.", NeedsOperator: true);

    private static long? LastMarkOf(MirroredPartition partition)
    {
        using LogReadResult read = PartitionReader.ForReplica(partition.Partition)
            .Read(partition.EndOffset - 1, maxBytes: 0, minOneBatch: true);
        return RecordBatchView.TryParse(read.Records.Span, out RecordBatchView last)
            && last.NextOffset == partition.EndOffset
                ? ForeignLog.MarkOf(last)
                : null;
    }

    private static bool HasLasted(MirroredPartition partition, long nowMs) =>
        nowMs - (partition.DoubtSinceMs ??= nowMs) >= ForeignLog.DoubtMs;

    private static SourceError Stop(MirroredPartition partition, string cause) =>
        new(partition.StopReason = cause + Remedy);
}
