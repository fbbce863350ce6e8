using KRaftSharp.Client.Producer.Transactions;
using KRaftSharp.Protocol.Records;

namespace KRaftSharp.Client.Producer;

/// <summary>A batch that the broker rejected as too large (KIP-126) or for some invalid records (KIP-467), and the
/// results of its parts.</summary>
/// <remarks>Owned by the sender. The original batch keeps the memory, tasks and callbacks, and completes with its last
/// part. The parts take over its sequences, so the batches behind it stay valid unless records are dropped.</remarks>
internal sealed class BatchSplit(ProducerBatch original)
{
    private int _pendingRecords = original.Count;

    public ProducerBatch Original => original;

    /// <summary>The result of each record of the original batch.</summary>
    public BatchResult[] Results { get; } = new BatchResult[original.Count];

    /// <summary>True once the parts have fewer records than the original, which leaves a gap in the
    /// sequences.</summary>
    public bool HasDroppedRecords { get; private set; }

    /// <summary>Copies a sent batch, or a part of one, into parts of at most the given uncompressed size. A larger
    /// record gets a part of its own.</summary>
    /// <param name="invalid">The records that fail instead, by their index. At least one other must remain.</param>
    public static List<ProducerBatch> Cut(
        ProducerBatch batch, int maxBytes, RecordBatchOptions options, Dictionary<int, BatchResult>? invalid = null)
    {
        BatchSplit split = batch.Split ?? new BatchSplit(batch);
        List<ProducerBatch> parts = [];
        _ = RecordBatchView.TryParse(batch.Bytes.Span, out RecordBatchView view);
        using RecordReader records = new(view);
        for (int index = 0, kept = 0; records.MoveNext(); index++)
        {
            int original = batch.Indexes?[index] ?? index;
            if (invalid is not null && invalid.TryGetValue(index, out BatchResult failure))
            {
                (split.Results[original], split.HasDroppedRecords) = (failure, true);
                split._pendingRecords--;
                continue;
            }

            RecordView record = records.Current;
            int recordBytes =
                RecordBatchBuilder.MaxSizeOf(record.Key.Length, record.Value.Length, []) + record.HeaderBytes.Length;
            if (kept == 0 || parts[^1].Builder.UncompressedSize + recordBytes > maxBytes)
            {
                parts.Add(new ProducerBatch(
                    batch.Queue, new RecordBatchBuilder(options), 0, batch.Order, batch.CreatedAtMs, batch.DeadlineMs)
                {
                    Split = split,
                    Indexes = [],
                    SplitDepth = batch.SplitDepth + 1,
                    Attempts = batch.Attempts,
                    UncountedAttempts = batch.UncountedAttempts,
                    IsSealed = true,
                });
                if (batch.IsStamped)
                {
                    parts[^1].Stamp(
                        new ProducerIdentity(view.ProducerId, view.ProducerEpoch),
                        RecordBatchLayout.IncrementSequence(batch.BaseSequence, kept));
                }
            }

            parts[^1].Builder.AppendAt(parts[^1].Count, record);
            parts[^1].Indexes!.Add(original);
            kept++;
        }

        return records.Error == RecordErrorKind.None
            ? parts
            : throw new InvalidOperationException($"the producer cannot read its own batch: {records.Error}");
    }

    /// <summary>Stores the result of a part and releases its buffers.</summary>
    /// <returns>True if it was the last part.</returns>
    public bool Complete(ProducerBatch part, in BatchResult result)
    {
        foreach ((int position, int index) in part.Indexes!.Index())
        {
            Results[index] = (result.ByRecord?[position] ?? result) with { FirstIndex = index - position };
        }

        _pendingRecords -= part.Count;
        part.Builder.Dispose();
        return _pendingRecords == 0;
    }
}
