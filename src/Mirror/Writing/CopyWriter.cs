using KRaftSharp.Broker.Replication;
using KRaftSharp.Broker.Replication.Core;
using KRaftSharp.Broker.Replication.Partitions;
using KRaftSharp.Broker.Replication.Waiting;
using KRaftSharp.Log;
using KRaftSharp.Log.Space;
using KRaftSharp.Log.Storage;
using KRaftSharp.Mirror.State;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Records;
using KRaftSharp.Quorum.Metadata;
using Microsoft.Extensions.Logging;

namespace KRaftSharp.Mirror.Writing;

/// <summary>The only writer to closed topics: appends batches with their own offsets at a partition's leader, for
/// mirrors and restores. Followers replicate them like any others. Thread-safe.</summary>
/// <remarks>
/// <para>A copy must keep the offsets of its original, and a producer cannot choose offsets. So the leader of the copy
/// appends as a follower does, and the topic is closed, which means that it rejects all other writes. A batch with the
/// offsets 100 to 109 keeps them. Only its leader epoch and its producer id change, because they have a meaning only in
/// the source (<see cref="ForeignBatches"/>).</para>
/// <para>Each step reads the topic's phase on the partition's strand. So once a leader has reported its log in a later
/// phase, as for a <c>Promotion</c>, it copies nothing more until that phase has ended. See
/// docs/internals/mirror.md.</para>
/// </remarks>
internal sealed class CopyWriter(ReplicaManager replicas, ILogger logger)
{
    // Leaves room for the arithmetic on offsets, which no checksum covers.
    private const long MaxOffset = long.MaxValue / 2;

    private volatile bool _isClosed;

    public void Close() => _isClosed = true;

    /// <summary>Safe to repeat. Checks checksums and the order of offsets, but no size, timestamp or sequence.
    /// </summary>
    public Task<CopyResult> AppendAsync(Partition partition, CopyAppend append)
    {
        long start = Math.Max(append.LogStartOffset, partition.Log.LogStartOffset);
        return new LeaderStep<CopyResult>(state => Check(partition, state, append) ?? Append(partition, state, append))
        {
            MayFlush = start > 0 && start >= partition.Log.LogEndOffset,
        }.RunOn(partition);
    }

    /// <summary>Describes a log with its open transactions. Returns null if this replica does not lead.</summary>
    /// <param name="aborts">True to end them, if the topic will never follow its source again.</param>
    public Task<CopyReportData.Report?> InspectAsync(Partition partition, bool aborts) =>
        new LeaderStep<CopyReportData.Report?>(state => Leads(state) ? Inspect(partition, state, aborts) : null)
            .RunOn(partition);

    public static CopyReportData.Report OffsetsOf(Partition partition) => new()
    {
        TopicId = partition.TopicId,
        PartitionIndex = partition.TopicPartition.Partition,
        StartOffset = partition.Log.LogStartOffset,
        HighWatermark = partition.Log.HighWatermark,
        EndOffset = partition.Log.LogEndOffset,

        // A lost end is lag, because it is copied again.
        Damage = partition.Log.Damage.FirstOrDefault(static range => range.Kind != DamageKind.LostEnd) is { } first
            ? $"among offsets {first.FirstOffset} to {first.EndOffset - 1}"
            : partition.Log.RemoteDamage,
    };

    /// <summary>Adopts the batches from the log end on, and returns them.</summary>
    private static Memory<byte> Adopt(Memory<byte> bytes, long endOffset, int leaderEpoch, long shift)
    {
        int first = 0;
        for (RecordBatchEnumerator batches = new(bytes.Span); batches.MoveNext();)
        {
            if (batches.Position == first && batches.Current.LastOffset < endOffset
                && batches.Current.LastOffsetDelta >= 0)
            {
                first = batches.BytesUsed;
            }
            else
            {
                ForeignBatches.Adopt(bytes.Span[batches.Position..], leaderEpoch, shift);
            }
        }

        return bytes[first..];
    }

    /// <summary>Returns the batches before the first one that is damaged or cannot be stored.</summary>
    private static Memory<byte> ValidPart(Memory<byte> bytes, bool checksCrc)
    {
        int length = 0;
        RecordBatchEnumerator batches = new(bytes.Span);
        while (batches.MoveNext() && batches.Current is { IsLegacy: false, BaseOffset: >= 0 and <= MaxOffset }
            && (!checksCrc || batches.Current.IsCrcValid()))
        {
            length = batches.BytesUsed;
        }

        return bytes[..length];
    }

    private CopyResult Append(Partition partition, ReplicationState state, CopyAppend append)
    {
        PartitionLog log = partition.Log;
        (long startBefore, long endBefore) = (log.LogStartOffset, log.LogEndOffset);
        try
        {
            if (append.LogStartOffset > endBefore)
            {
                // The markers of open transactions may be among the skipped records, so no producer state may stay.
                log.TruncateFullyAndStartAt(append.LogStartOffset);
                log.AssignEpochStart(state.LeaderEpoch);
            }

            CopyResult? failed =
                Write(partition, Adopt(append.Batches, log.LogEndOffset, state.LeaderEpoch, ShiftOf(partition)));
            log.AdvanceLogStartOffset(Math.Min(append.LogStartOffset, log.HighWatermark));
            if (log.LogEndOffset > endBefore || log.LogStartOffset > startBefore)
            {
                Replicate(partition);
            }

            if (log.LogStartOffset > startBefore)
            {
                partition.ShortenPolls();
            }

            return failed ?? new CopyResult(ErrorCode.None, null, log.LogEndOffset)
            {
                IsReplicated = log.LogStartOffset >= append.LogStartOffset && state.IsReplicated(log.LogStartOffset),
            };
        }
        catch (StorageException)
        {
            return new CopyResult(ErrorCode.KafkaStorageError, "The disk of the leader has failed.", -1);
        }
    }

    /// <summary>Writes all batches, or those before a bad one. Returns null on success.</summary>
    private static CopyResult? Write(Partition partition, Memory<byte> batches)
    {
        if (batches.IsEmpty)
        {
            return null;
        }

        PartitionLog log = partition.Log;
        long endBefore = log.LogEndOffset;
        Memory<byte> valid = ValidPart(batches, checksCrc: false);
        LogAppendResult result = log.AppendAsFollower(valid);
        if (result.Error == ErrorCode.CorruptMessage)
        {
            valid = ValidPart(valid, checksCrc: true);
            result = log.AppendAsFollower(valid);
        }

        partition.Traffic.Produced(result.IsSuccess ? valid.Length : 0, log.LogEndOffset - endBefore);
        if (result.IsSuccess && valid.Length == batches.Length)
        {
            return null;
        }

        string cause = result.ErrorMessage ?? $"The first batch from offset {log.LogEndOffset} on is corrupt";
        return new CopyResult(ErrorCode.CorruptMessage, $"{cause} in {log.TopicPartition}.", log.LogEndOffset);
    }

    private static void Replicate(Partition partition)
    {
        using WakeScope wakes = WakeList.Open();
        partition.OnGrown(wakes);
    }

    private bool Leads(ReplicationState state) => !_isClosed && state.Role == PartitionRole.Leader;

    private CopiedTopic? CopyOf(Partition partition) => replicas.Image.Mirrors.Closed(partition.TopicId);

    private long ShiftOf(Partition partition) => replicas.Image.Mirrors.ProducerIdShift(partition.TopicId);

    private CopyResult? Check(Partition partition, ReplicationState state, CopyAppend append)
    {
        if (!Leads(state) || state.LeaderEpoch != append.LeaderEpoch)
        {
            return new CopyResult(ErrorCode.NotLeaderOrFollower, null, -1);
        }

        long end = partition.Log.LogEndOffset;
        (ErrorCode error, string? cause) = CopyOf(partition) switch
        {
            var copy when copy?.Phase != CopyPhase.Copying || copy.Owner != append.Owner =>
                (ErrorCode.PolicyViolation, $"is not being written by {append.Owner}"),
            _ when append.LogStartOffset > MaxOffset => (ErrorCode.CorruptMessage, "cannot start at this offset"),
            _ when append.FromOffset > Math.Max(end, append.LogStartOffset) =>
                (ErrorCode.OffsetOutOfRange, $"ends at offset {end}, before these records"),
            _ when state.IsUnderMinIsr && (!append.Batches.IsEmpty || append.LogStartOffset > end) =>
                (ErrorCode.NotEnoughReplicas, "has fewer in-sync replicas here than min.insync.replicas"),
            _ when !append.Batches.IsEmpty && !partition.Space.Admit(SpaceUse.NewData, append.Batches.Length) =>
                (ErrorCode.KafkaStorageError, "waits for free space, because the disk of its leader is full"),
            _ => (ErrorCode.None, (string?)null),
        };
        return cause is null ? null : new CopyResult(error, $"Partition {partition.TopicPartition} {cause}.", end);
    }

    private CopyReportData.Report Inspect(Partition partition, ReplicationState state, bool aborts)
    {
        CopyReportData.Report report = OffsetsOf(partition);
        report.IsReplicated = !partition.Log.IsOffline && state.IsReplicated(report.StartOffset);
        report.Open =
        [
            .. ForeignBatches.OpenTransactions(partition.Log).Select(open => new CopyReportData.OpenTransaction
            {
                ProducerId = open.ProducerId - ShiftOf(partition),
                FirstOffset = open.CurrentTxnStartOffset,
            }),
        ];
        if (aborts && report.Open.Count > 0 && CopyOf(partition) is { Phase: CopyPhase.Aborting or CopyPhase.Stopped })
        {
            ForeignBatches.AbortOpenTransactions(partition.Log, state.LeaderEpoch);
            Replicate(partition);
            report.Open.ForEach(open =>
                MirrorLogMessages.Aborted(logger, open.ProducerId, partition.TopicPartition, open.FirstOffset));
        }

        return report;
    }
}
