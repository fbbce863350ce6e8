using System.Runtime.InteropServices;
using KRaftSharp.Broker.Mirroring.Sources;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Records;

namespace KRaftSharp.Broker.Mirroring.Fetching;

/// <summary>One partition's whole batches in a response of the source, up to its high watermark. Reads only headers.
/// </summary>
internal sealed class FetchedPiece
{
    public FetchedPiece(MirroredPartition partition, FetchResponse.PartitionData data)
    {
        Partition = partition;
        Memory<byte> records = MemoryMarshal.AsMemory(data.Records ?? default);
        long next = partition.FetchOffset;
        RecordBatchEnumerator batches = new(records.Span);
        while (batches.MoveNext() && batches.Current.LastOffset < data.HighWatermark)
        {
            RecordBatchView batch = batches.Current;
            HasGap |= batch.BaseOffset > next || batch.RecordCount <= batch.LastOffsetDelta;
            next = batch.NextOffset;
            Batches = records[..batches.BytesUsed];

            // A former leader of Apache Kafka can send a batch of its successor (KAFKA-18723).
            if (batch.PartitionLeaderEpoch <= partition.SourceEpoch)
            {
                Epoch = Math.Max(Epoch, batch.PartitionLeaderEpoch);
            }
        }

        Error = batches.Error switch
        {
            // No checksum covers the base offset.
            RecordErrorKind.None when Batches.IsEmpty && batches.BytesUsed > 0 && next < data.HighWatermark =>
                new($"The batch at offset {next} of {partition.Name} has an offset beyond the end of the source."),
            RecordErrorKind.None => null,
            RecordErrorKind.UnsupportedMagic => new(
                $"Offset {next} of {partition.Name} is damaged at the source, or in a message format from before Kafka "
                + "0.11. Delete the records up to there at the source.",
                NeedsOperator: true),
            _ => new($"The batch at offset {next} of {partition.Name} is damaged at the source.", NeedsOperator: true),
        };
    }

    public MirroredPartition Partition { get; }

    public Memory<byte> Batches { get; }

    /// <summary>The source's leader epoch of the last batch, or -1.</summary>
    public int Epoch { get; } = -1;

    /// <summary>True if compaction has removed records.</summary>
    public bool HasGap { get; }

    public bool MayLackTombstones { get; set; }

    /// <summary>The cause for which the bytes after <see cref="Batches"/> cannot be copied.</summary>
    public SourceError? Error { get; }

    /// <summary>True if the next leader must know something about this piece, before any replica has it.</summary>
    public bool NeedsRecord => Partition.Stored is not { } stored || Epoch > stored.SourceEpoch
        || Partition.SkipTo > Partition.EndOffset || MayLackTombstones;

    public MirrorChangeData.Progress ToProgress() => new()
    {
        TopicId = Partition.Topic.TopicId,
        PartitionIndex = Partition.Name.Partition,
        LeaderEpoch = Partition.LeaderEpoch,
        SourceEpoch = Epoch,
        SkippedFrom = Partition.EndOffset,
        SkippedTo = Partition.SkipTo > Partition.EndOffset ? Partition.SkipTo : 0,
        MayLackTombstones = MayLackTombstones,
    };
}
