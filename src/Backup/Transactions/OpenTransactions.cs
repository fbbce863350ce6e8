using KRaftSharp.Backup.Format;
using KRaftSharp.Protocol.Records;

namespace KRaftSharp.Backup.Transactions;

/// <summary>Follows the transactions of one partition through its batches. A producer's first transactional batch opens
/// a <see cref="TransactionPart"/>, and its next marker ends that part.</summary>
internal sealed class OpenTransactions
{
    private readonly Dictionary<long, TransactionPart> _open = [];

    public IEnumerable<TransactionPart> Parts => _open.Values;

    /// <summary>Continues after the end of a point, with the parts that were open there.</summary>
    /// <param name="saved">Null at the start of a log.</param>
    public static OpenTransactions After(SavedPartition? saved)
    {
        OpenTransactions open = new();
        foreach (TransactionPart part in saved?.Transactions ?? [])
        {
            if (part.FirstOffset < saved!.End && part.ReachesPast(saved.End))
            {
                open._open[part.Producer] = part with { Marker = null };
            }
        }

        return open;
    }

    /// <summary>Takes the next batch. Returns the part that it ends, if it is a marker that follows records.</summary>
    public TransactionPart? Add(RecordBatchView batch)
    {
        if (!batch.IsTransactional)
        {
            return null;
        }

        if (!batch.IsControl)
        {
            long first = _open.GetValueOrDefault(batch.ProducerId)?.FirstOffset ?? batch.BaseOffset;
            _open[batch.ProducerId] = new(batch.ProducerId, batch.ProducerEpoch, first, batch.MaxTimestamp, null);
            return null;
        }

        using RecordReader records = new(batch);
        if (!records.MoveNext() || !ControlRecords.TryReadKey(records.Current.Key, out ControlRecordType type)
            || type is not (ControlRecordType.Commit or ControlRecordType.Abort)
            || !_open.Remove(batch.ProducerId, out TransactionPart? part))
        {
            return null;
        }

        return part with
        {
            Marker = new(batch.BaseOffset, batch.MaxTimestamp, batch.ProducerEpoch, type == ControlRecordType.Commit),
        };
    }
}
