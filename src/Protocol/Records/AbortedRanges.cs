using KRaftSharp.Protocol.Messages;

namespace KRaftSharp.Protocol.Records;

/// <summary>Finds the batches of aborted transactions in the result of a <c>read_committed</c> read (KIP-98).</summary>
public sealed class AbortedRanges(IEnumerable<FetchResponse.AbortedTransaction> aborted)
{
    private readonly FetchResponse.AbortedTransaction[] _byOffset = [.. aborted.OrderBy(one => one.FirstOffset)];
    private readonly HashSet<long> _open = [];
    private int _next;

    /// <summary>True for aborted records, and false for every marker. Pass each batch once, in order.</summary>
    public bool IsAborted(RecordBatchView batch)
    {
        while (_next < _byOffset.Length && _byOffset[_next].FirstOffset <= batch.LastOffset)
        {
            _open.Add(_byOffset[_next++].ProducerId);
        }

        if (!batch.IsControl)
        {
            return batch.IsTransactional && _open.Contains(batch.ProducerId);
        }

        // As in Kafka's consumer, no other control batch ends the range.
        using RecordReader records = new(batch);
        if (records.MoveNext() && ControlRecords.TryReadKey(records.Current.Key, out ControlRecordType type)
            && type == ControlRecordType.Abort)
        {
            _open.Remove(batch.ProducerId);
        }

        return false;
    }
}
