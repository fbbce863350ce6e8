using KRaftSharp.Client.Producer.Transactions;
using KRaftSharp.Protocol.Records;

namespace KRaftSharp.Client.Producer;

/// <summary>A batch that the broker rejected as too large, and the results of its parts (KIP-126).</summary>
/// <remarks>Owned by the sender. The original batch keeps the memory, tasks and callbacks, and completes with its last
/// part. The parts take over its sequences, so the batches behind it stay valid.</remarks>
internal sealed class BatchSplit(ProducerBatch original)
{
    private int _pendingRecords = original.Count;

    public ProducerBatch Original => original;

    /// <summary>The result of each record of the original batch.</summary>
    public BatchResult[] Results { get; } = new BatchResult[original.Count];

    /// <summary>Copies a sent batch, or a part of one, into parts of at most the given uncompressed size. A larger
    /// record gets a part of its own.</summary>
    public static List<ProducerBatch> Cut(ProducerBatch batch, int maxBytes, RecordBatchOptions options)
    {
        BatchSplit split = batch.Split ?? new BatchSplit(batch);
        List<ProducerBatch> parts = [];
        _ = RecordBatchView.TryParse(batch.Bytes.Span, out RecordBatchView view);
        using RecordReader records = new(view);
        for (int index = 0; records.MoveNext(); index++)
        {
            RecordView record = records.Current;
            int recordBytes =
                RecordBatchBuilder.MaxSizeOf(record.Key.Length, record.Value.Length, []) + record.HeaderBytes.Length;
            if (index == 0 || parts[^1].Builder.UncompressedSize + recordBytes > maxBytes)
            {
                parts.Add(new ProducerBatch(
                    batch.Queue, new RecordBatchBuilder(options), 0, batch.Order, batch.CreatedAtMs, batch.DeadlineMs)
                {
                    Split = split,
                    FirstIndex = batch.FirstIndex + index,
                    SplitDepth = batch.SplitDepth + 1,
                    Attempts = batch.Attempts,
                    UncountedAttempts = batch.UncountedAttempts,
                    IsSealed = true,
                });
                if (batch.IsStamped)
                {
                    parts[^1].Stamp(
                        new ProducerIdentity(view.ProducerId, view.ProducerEpoch),
                        RecordBatchLayout.IncrementSequence(batch.BaseSequence, index));
                }
            }

            parts[^1].Builder.AppendAt(parts[^1].Count, record);
        }

        return records.Error == RecordErrorKind.None
            ? parts
            : throw new InvalidOperationException($"the producer cannot read its own batch: {records.Error}");
    }

    /// <summary>Stores the result of a part and releases its buffers.</summary>
    /// <returns>True if it was the last part.</returns>
    public bool Complete(ProducerBatch part, in BatchResult result)
    {
        Results.AsSpan(part.FirstIndex, part.Count).Fill(result with { FirstIndex = part.FirstIndex });
        _pendingRecords -= part.Count;
        part.Builder.Dispose();
        return _pendingRecords == 0;
    }
}
