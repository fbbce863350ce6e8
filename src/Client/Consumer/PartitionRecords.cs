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
    private readonly ReadOnlyMemory<byte> _batches;
    private readonly FetchBuffer? _buffer;
    private readonly int _version;
    private bool _isReleased;

    internal PartitionRecords(FetchedPart part, long firstOffset, long nextOffset, int lastEpoch, int count)
    {
        Count = count;
        _part = part;
        _batches = part.Bytes;
        _buffer = part.Buffer?.Share();
        _version = part.State.Version;
        Open = part.Open;
        Open?.Buffer.Share();
        FirstOffset = firstOffset;
        NextOffset = nextOffset;
        LeaderEpoch = lastEpoch;
    }

    public TopicPartition Partition => _part.State.Partition;

    /// <summary>The raw record batches; the last one can be incomplete. They can extend beyond
    /// <see cref="FirstOffset"/> and <see cref="NextOffset"/>, and can include aborted records.</summary>
    /// <exception cref="ObjectDisposedException">The poll result is disposed.</exception>
    internal ReadOnlyMemory<byte> Batches => _isReleased
        ? throw new ObjectDisposedException(
            nameof(FetchedRecords), "the poll result is disposed; to keep its records, call ToRecords before that")
        : _batches;

    /// <summary>The first offset to enumerate. Earlier records of the first batch are skipped.</summary>
    public long FirstOffset { get; }

    /// <summary>The position after these records.</summary>
    public long NextOffset { get; }

    /// <summary>The leader epoch that the last batch was written in.</summary>
    public int LeaderEpoch { get; }

    /// <summary>The high watermark at the time of the fetch.</summary>
    public long HighWatermark => _part.HighWatermark;

    internal FetchedPart Part => _part;

    /// <summary>The record count from the batch headers, including aborted records.</summary>
    internal int Count { get; }

    internal AssignedPartitionState State => _part.State;

    internal OpenBatch? Open { get; }

    /// <summary>The position in <see cref="Batches"/> at which the enumeration begins.</summary>
    internal int StartAt { get; init; }

    internal bool EndsWithinBatch { get; init; }

    /// <summary>False after a seek.</summary>
    internal bool IsCurrent => State.Version == _version;

    /// <exception cref="ObjectDisposedException">The poll result is disposed.</exception>
    public PartitionRecordEnumerator GetEnumerator() => new(this);

    internal ConsumerRecord Copy(RecordView record) => new(Partition, record, LeaderEpoch) { TopicId = _part.TopicId };

    /// <summary>Makes a later poll return the records from this offset on, unless there was a seek.</summary>
    internal void RewindTo(long offset)
    {
        if (IsCurrent)
        {
            State.StepBack(offset);
        }
    }

    internal void Release()
    {
        if (!Interlocked.Exchange(ref _isReleased, true))
        {
            _buffer?.Release();
            Open?.Buffer.Release();
        }
    }
}
