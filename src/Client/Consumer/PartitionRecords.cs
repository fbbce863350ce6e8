using KRaftSharp.Protocol.Records;

namespace KRaftSharp.Client.Consumer;

/// <summary>The fetched records of one partition, read in place. Valid until the poll result is disposed.</summary>
/// <remarks>
/// <code>
/// foreach (RecordView record in partitionRecords) { use(record.Key, record.Value); }
/// </code>
/// </remarks>
public sealed class PartitionRecords
{
    private readonly FetchedPart _part;

    internal PartitionRecords(FetchedPart part, long firstOffset, long nextOffset, int lastEpoch, int count)
    {
        Count = count;
        _part = part;
        FirstOffset = firstOffset;
        NextOffset = nextOffset;
        LastEpoch = lastEpoch;
    }

    public TopicPartition Partition => _part.State.Partition;

    /// <summary>The raw record batches; the last one can be incomplete. They can extend beyond
    /// <see cref="FirstOffset"/> and <see cref="NextOffset"/>, and can include aborted records.</summary>
    public ReadOnlyMemory<byte> Batches => _part.Bytes;

    /// <summary>The first offset to enumerate. Earlier records of the first batch are skipped.</summary>
    public long FirstOffset { get; }

    /// <summary>The position after these records.</summary>
    public long NextOffset { get; }

    /// <summary>The leader epoch that the last batch was written in.</summary>
    public int LastEpoch { get; }

    /// <summary>The high watermark at the time of the fetch.</summary>
    public long HighWatermark => _part.HighWatermark;

    internal FetchedPart Part => _part;

    /// <summary>The record count from the batch headers, including aborted records.</summary>
    internal int Count { get; }

    public PartitionRecordEnumerator GetEnumerator() => new(
        Batches.Span, FirstOffset, NextOffset, _part.CheckCrcs,
        _part.Aborted is { Count: > 0 } aborted ? new AbortedRanges(aborted) : null, _part);
}
