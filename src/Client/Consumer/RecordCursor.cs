using KRaftSharp.Protocol.Records;

namespace KRaftSharp.Client.Consumer;

/// <summary>Returns a poll's records one at a time and advances the positions with them. Owned by the polling
/// caller.</summary>
internal sealed class RecordCursor
{
    private readonly IReadOnlyList<PartitionRecords> _partitions;
    private readonly Queue<ConsumerRecord> _records = [];
    private PartitionRecords? _open;
    private KafkaException? _failure;
    private long _position;
    private int _next;

    public RecordCursor(FetchedRecords fetched)
    {
        _partitions = fetched.Partitions;
        foreach (PartitionRecords partition in _partitions.Where(static partition => partition.IsCurrent))
        {
            partition.State.AdvancePosition(partition.FirstOffset, partition.LeaderEpoch);
        }
    }

    /// <summary>Returns the next record, which is then in hand; or null at the end.</summary>
    /// <exception cref="KafkaException">The record is corrupt. The position stays at it.</exception>
    public ConsumerRecord? Next()
    {
        while (true)
        {
            if (_open is { } open && Continues(open))
            {
                if (_records.TryDequeue(out ConsumerRecord? record))
                {
                    _position = record.Offset + 1;
                    open.State.AdvancePosition(_position, open.LeaderEpoch);
                    open.State.InHandFrom = record.Offset;
                    return record;
                }

                if (_failure is not null)
                {
                    open.State.Rewind();
                    throw _failure;
                }

                open.State.AdvancePosition(open.NextOffset, open.LeaderEpoch);
            }

            if (_next == _partitions.Count)
            {
                return null;
            }

            Open(_partitions[_next++]);
        }
    }

    /// <summary>Counts the record in hand as processed.</summary>
    public void Finish() => _open!.State.InHandFrom = null;

    // After a pause, a seek or a revocation, the rest of the slice is left to later polls.
    private bool Continues(PartitionRecords slice) =>
        slice.State is { IsPaused: false } state && state.Position == _position && state.Buffer.First == slice.Part;

    private void Open(PartitionRecords slice)
    {
        (_open, _position, _failure) = (slice, slice.FirstOffset, null);
        _records.Clear();
        try
        {
            foreach (RecordView record in slice)
            {
                _records.Enqueue(slice.Copy(record));
            }
        }
        catch (KafkaException failure)
        {
            _failure = failure; // thrown after the readable records
        }
    }
}
