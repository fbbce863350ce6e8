using System.Text;
using KRaftSharp.Log;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Records;

namespace KRaftSharp.Tests.Property.Simulation.Mirrors;

/// <summary>The records that consumers get from a replica under both isolation levels.</summary>
internal sealed class LogContent
{
    public LogContent(PartitionLog log)
    {
        (Start, End, StableEnd) = (log.LogStartOffset, log.HighWatermark, log.LastStableOffset);
        (CopiedEnd, CopiedStableEnd) = (End, StableEnd);
        Dictionary<long, long> open = [];
        for (long next = Start, before = -1; next < End && next > before;)
        {
            before = next;
            using LogReadResult read = log.Read(next, 1 << 16, End, minOneBatch: true);
            AbortedRanges aborted = new(log.AbortedTransactions(next, read).Select(one =>
                new FetchResponse.AbortedTransaction { ProducerId = one.ProducerId, FirstOffset = one.FirstOffset }));
            foreach (RecordBatchView batch in new RecordBatchEnumerator(read.Records.Span))
            {
                Add(batch, aborted.IsAborted(batch), open);
                next = batch.NextOffset;
            }
        }
    }

    public long Start { get; }

    public long End { get; }

    public long StableEnd { get; }

    /// <summary>The end of the records from the source. Markers of a failover and new records lie beyond it.</summary>
    public long CopiedEnd { get; private set; }

    /// <summary>The first offset of a transaction that a failover has aborted, or <see cref="StableEnd"/>.</summary>
    public long CopiedStableEnd { get; private set; }

    public List<Entry> Records { get; } = [];

    /// <summary>Our ids of the producers whose transactions a failover has aborted.</summary>
    public List<long> FailedOver { get; } = [];

    public IEnumerable<Entry> Between(long start, long end, bool onlyCommitted) =>
        Records.Where(one => one.Offset >= start && one.Offset < end && !(onlyCommitted && one.IsAborted));

    private static string Text(ReadOnlySpan<byte> bytes) => Encoding.UTF8.GetString(bytes);

    private void Add(RecordBatchView batch, bool isAborted, Dictionary<long, long> open)
    {
        using RecordReader records = new(batch);
        if (batch.IsTransactional && !batch.IsControl)
        {
            open.TryAdd(batch.ProducerId, batch.BaseOffset);
        }

        while (records.MoveNext())
        {
            RecordView record = records.Current;
            if (!batch.IsControl)
            {
                (string key, string value) = (Text(record.Key), Text(record.Value));
                CopiedEnd = value == MirrorOperator.NewRecord ? Math.Min(CopiedEnd, record.Offset) : CopiedEnd;
                Records.Add(new(record.Offset, record.Timestamp, key, value, isAborted));
                continue;
            }

            long first = open.Remove(batch.ProducerId, out long offset) ? offset : Start;
            if (ControlRecords.TryReadEndTxnMarker(record.Value, out int epoch)
                && epoch != SourceWriter.CoordinatorEpoch)
            {
                FailedOver.Add(batch.ProducerId);
                (CopiedEnd, CopiedStableEnd) = (Math.Min(CopiedEnd, record.Offset), Math.Min(CopiedStableEnd, first));
            }
        }
    }

    internal sealed record Entry(long Offset, long TimestampMs, string Key, string Value, bool IsAborted)
    {
        public string Text => $"{Offset}: {Key}={Value} at {TimestampMs}";
    }
}
