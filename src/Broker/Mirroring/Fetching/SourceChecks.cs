using KRaftSharp.Broker.Mirroring.Sources;
using KRaftSharp.Broker.Replication.Reading;
using KRaftSharp.Log;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Records;

namespace KRaftSharp.Broker.Mirroring.Fetching;

/// <summary>Decides from the source's responses if a partition can continue. A check returns the cause for which it
/// cannot now, and sets <see cref="MirroredPartition.StopReason"/> if it never can.</summary>
internal static class SourceChecks
{
    // A broker's metadata can be old. Within this time others are asked too.
    private const int DoubtMs = 4000;

    private const string Remedy =
        " The records here are kept. Run a failover, or delete the topic here to copy it again.";

    public static SourceError? CheckMetadata(MirroredPartition partition, SourceMetadata metadata, long nowMs)
    {
        MetadataResponse.MetadataResponseTopic topic = metadata.Topic(partition.Name.Topic);
        bool hasId = !partition.Topic.SourceTopicId.IsZero;
        if (metadata.IsReplaced(partition.Name.Topic, partition.Topic.SourceTopicId))
        {
            return Stop(partition, "The topic was deleted and created again at the source.");
        }

        if (topic.ErrorCode == ErrorCode.UnknownTopicOrPartition)
        {
            // Without an id, a new topic of this name might not be noticed later.
            return (!hasId && partition.Stored is not null) || HasLasted(partition, nowMs)
                ? Stop(partition, "The topic was deleted at the source.")
                : new("The source does not know the topic.");
        }

        if (topic.ErrorCode != ErrorCode.None)
        {
            return ErrorOf(partition, topic.ErrorCode);
        }

        bool hasFallen = metadata.Partition(partition.Name) is not { } found
            || (found.LeaderEpoch >= 0 && found.LeaderEpoch < partition.SourceEpoch
                && partition.SourceErrorCode == ErrorCode.UnknownLeaderEpoch);
        if (hasId || !hasFallen)
        {
            partition.DoubtSinceMs = null;
        }
        else if (HasLasted(partition, nowMs))
        {
            return Stop(partition, "The topic was created again at the source: its epoch or its size has fallen.");
        }

        // The stop is not stored, because a broker that has lost its controller responds in the same way.
        if (hasId && hasFallen && partition.LastingError(nowMs) is not null)
        {
            return new(
                $"The source has an older state of {partition.Name} than the copy, so it may have been restored from a "
                + $"backup and have lost records.{Remedy}",
                NeedsOperator: true);
        }

        return metadata.LeaderOf(partition.Name) is null
            ? new($"Partition {partition.Name} has no leader at the source.")
            : null;
    }

    /// <summary>Compares the end of our last epoch at the source with our end (KIP-320).</summary>
    public static SourceError? CheckEpochEnd(
        MirroredPartition partition, int epoch, OffsetForLeaderEpochResponse.EpochEndOffset end) => end switch
        {
            // Kafka 2.1 and 2.2 tell this only to brokers. A falling end still shows a loss.
            { ErrorCode: ErrorCode.ClusterAuthorizationFailed } => null,
            { ErrorCode: not ErrorCode.None } => ErrorOf(partition, end.ErrorCode),
            _ when end.LeaderEpoch == epoch && end.EndOffset >= partition.EndOffset => null,
            _ => Stop(
                partition,
                $"The source has lost records of {partition.Name}: the copy ends at offset {partition.EndOffset} in "
                + $"the source's leader epoch {epoch}, and there epoch {end.LeaderEpoch} ends at {end.EndOffset}."),
        };

    /// <summary>True if equal epochs prove too little: a new topic without an id repeats them, and so does a source
    /// that was restored from a copy of its disks.</summary>
    public static bool NeedsLastBatch(MirroredPartition partition) =>
        partition.Partition.Log.LogStartOffset < partition.EndOffset
        && (partition.FetchId.IsZero || partition.SourceEpoch <= partition.Stored?.SourceEpoch);

    /// <summary>Compares the batch that the source has repeated with ours, and removes it from the response.</summary>
    public static SourceError? CheckLastBatch(MirroredPartition partition, FetchResponse.PartitionData data)
    {
        if (data.Records is not { } records || !RecordBatchView.TryParse(records.Span, out RecordBatchView theirs))
        {
            return null;
        }

        partition.RepeatsLastBatch = false;
        if (theirs.BaseOffset >= partition.EndOffset)
        {
            return null;
        }

        // Some servers cut their batches for each fetch. The next one shows if this batch really spans our end.
        data.Records = records[(theirs.NextOffset == partition.EndOffset ? theirs.SizeInBytes : records.Length)..];
        using LogReadResult read = PartitionReader.ForReplica(partition.Partition)
            .Read(partition.EndOffset - 1, maxBytes: 0, minOneBatch: true);
        return RecordBatchView.TryParse(read.Records.Span, out RecordBatchView ours) && IsWhole(ours) && IsWhole(theirs)
            && ours.LastOffset == theirs.LastOffset && ours.MaxTimestamp != theirs.MaxTimestamp && theirs.IsCrcValid()
            ? Stop(
                partition,
                $"The source has lost records of {partition.Name}, or the topic was created again: it has another "
                + $"record at offset {ours.LastOffset}.")
            : null;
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

        if (start.Offset > partition.FetchOffset)
        {
            partition.SkipTo = start.Offset;
            return null;
        }

        // A new topic without an id may have grown past our end since the fetch.
        bool hasFallen = partition.FetchId.IsZero
            ? partition.SkipTo <= partition.EndOffset
            : end is { ErrorCode: ErrorCode.None } && end.Offset < partition.EndOffset;
        return hasFallen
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

        return error == ErrorCode.TopicAuthorizationFailed
            ? new($"The mirror's user needs READ on topic {partition.Name.Topic} at the source.", NeedsOperator: true)
            : new($"The source has responded with {ErrorCodes.KafkaName(error)} for {partition.Name}.");
    }

    private static bool IsWhole(RecordBatchView batch) => batch.RecordCount > batch.LastOffsetDelta;

    private static bool HasLasted(MirroredPartition partition, long nowMs) =>
        nowMs - (partition.DoubtSinceMs ??= nowMs) >= DoubtMs;

    private static SourceError Stop(MirroredPartition partition, string cause) =>
        new(partition.StopReason = cause + Remedy);
}
