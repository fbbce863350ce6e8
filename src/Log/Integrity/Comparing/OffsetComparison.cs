using KRaftSharp.Protocol.Records;
using static KRaftSharp.Protocol.Records.RecordBatchLayout;

namespace KRaftSharp.Log.Integrity.Comparing;

/// <summary>Compares the committed records of a copy with those of its source, offset by offset. It holds no more
/// than the batches that it is given. Not thread-safe.</summary>
/// <param name="end">The offset after the last one that is compared.</param>
/// <param name="keys">Judges the records of a compacted log, in place of <see cref="Differences"/>.</param>
public sealed class OffsetComparison(long end, KeyComparison? keys = null)
{
    private readonly List<CopyDifference> _differences = [];
    private bool _isInDifference;

    public Side Source { get; } = new();

    public Side Copy { get; } = new();

    /// <summary>The offset below which records do not count, because retention has taken them on one side.</summary>
    public long Start { get; set; }

    public IReadOnlyList<CopyDifference> Differences => _differences;

    /// <summary>The offset up to which all is compared.</summary>
    public long Position => Math.Min(end, Math.Max(Start, Math.Min(Source.Position, Copy.Position)));

    /// <summary>Compares as much as both sides have supplied, or until the keys need a review.</summary>
    /// <exception cref="InvalidDataException">A batch is damaged.</exception>
    public void Run()
    {
        while (keys is not { IsFull: true })
        {
            // Batches with the same bytes need not be decompressed.
            while (Source.Records.Count + Copy.Records.Count == 0 && Source.Batches.TryPeek(out var theirs)
                && Copy.Batches.TryPeek(out var ours) && AreEqual(theirs.Span, ours.Span))
            {
                Source.Batches.Dequeue();
                Copy.Batches.Dequeue();
                _isInDifference = false;
                if (keys is { HasOpenKeys: true } && RecordBatchView.TryParse(ours.Span, out RecordBatchView batch))
                {
                    keys.Close(batch, from: 0);
                }
            }

            (long inSource, long inCopy) = (Source.Position, Copy.Position);
            long offset = Math.Min(inSource, inCopy);
            if (offset >= end || (Source.IsEmpty && inSource == offset) || (Copy.IsEmpty && inCopy == offset))
            {
                return;
            }

            if (!(inSource == offset && Source.TryOpen(keys)) && !(inCopy == offset && Copy.TryOpen(keys)))
            {
                Judge(offset, Source.TakeAt(offset), Copy.TakeAt(offset));
            }
        }
    }

    // A copy has other leader epochs and producer ids, and so other checksums.
    private static bool AreEqual(ReadOnlySpan<byte> one, ReadOnlySpan<byte> other) =>
        one[..LengthAt].SequenceEqual(other[..LengthAt])
        && one[AttributesAt..ProducerIdAt].SequenceEqual(other[AttributesAt..ProducerIdAt])
        && one[RecordCountAt..].SequenceEqual(other[RecordCountAt..]);

    private void Judge(long offset, ComparedRecord? theirs, ComparedRecord? ours)
    {
        if (keys is not null && offset >= Start)
        {
            keys.Add(theirs, ours);
            return;
        }

        bool differs = offset >= Start && theirs != ours;
        if (differs)
        {
            DifferenceKind kind = (theirs, ours) switch
            {
                (_, null) => DifferenceKind.Missing,
                (null, _) => DifferenceKind.Extra,
                _ => DifferenceKind.Different,
            };
            new CopyDifference(kind, offset, offset + 1).AddTo(_differences, _isInDifference);
        }

        _isInDifference = differs;
    }

    /// <summary>The committed batches of one log that are read and not yet compared.</summary>
    public sealed class Side
    {
        /// <summary>Whole batches of format 2, in order. Their bytes must stay valid while they are here.</summary>
        public Queue<ReadOnlyMemory<byte>> Batches { get; } = [];

        /// <summary>The offset up to which the log is read.</summary>
        public long ReadTo { get; set; }

        public bool IsEmpty => Batches.Count + Records.Count == 0;

        internal Queue<ComparedRecord> Records { get; } = [];

        /// <summary>The lowest offset at which the side can still have a record.</summary>
        internal long Position => this switch
        {
            { Records.Count: > 0 } => Records.Peek().Offset,
            { Batches.Count: > 0 } => BatchOrder.BaseOffsetOf(Batches.Peek().Span)!.Value,
            _ => ReadTo,
        };

        /// <summary>Turns the next batch into records, unless some are left.</summary>
        internal bool TryOpen(KeyComparison? keys)
        {
            if (Records.Count > 0 || !RecordBatchView.TryParse(Batches.Dequeue().Span, out RecordBatchView batch))
            {
                return false;
            }

            using RecordReader records = RecordDigests.Open(batch);
            while (records.MoveNext())
            {
                ref readonly RecordView one = ref records.Current;
                Records.Enqueue(new(one.Offset, RecordDigests.Of(one), keys?.KeyOf(one) ?? 0, one.HasValue));
            }

            RecordDigests.CheckEnd(records, batch);
            return true;
        }

        internal ComparedRecord? TakeAt(long offset) =>
            Records.TryPeek(out var record) && record.Offset == offset ? Records.Dequeue() : null;
    }
}
