using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Compression;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Records;

namespace KRaftSharp.Client.Consumer;

/// <summary>The data of one partition in a fetch response. Polls return it in one or more slices.</summary>
internal sealed class FetchedPart
{
    // A position in the bytes, and an offset at or below which all earlier batches end. A slice that begins at this
    // offset or later skips those batches.
    private (int At, long Offset) _start;
    private int _openedAt = -1;

    public FetchedPart(AssignedPartitionState state, ReadOnlyMemory<byte> bytes, long firstOffset, bool checkCrcs)
    {
        State = state;

        // Convert batches of the old message formats here, once, because each slice enumerates the batches again.
        Bytes = LegacyBatches.Upgrade(bytes);
        CheckCrcs = checkCrcs;
        FirstOffset = NextOffset = firstOffset;
        LastEpoch = RecordBatchLayout.NoPartitionLeaderEpoch;
        RecordBatchEnumerator batches = new(Bytes.Span);
        while (batches.MoveNext())
        {
            NextOffset = Math.Max(NextOffset, batches.Current.NextOffset);
            LastEpoch = batches.Current.PartitionLeaderEpoch;
            LargestBatch = Math.Max(LargestBatch, batches.Current.Bytes.Length);
        }
    }

    public AssignedPartitionState State { get; }

    public ReadOnlyMemory<byte> Bytes { get; private set; }

    public int LargestBatch { get; }

    /// <summary>The offset that was requested.</summary>
    public long FirstOffset { get; }

    public bool CheckCrcs { get; }

    /// <summary>The offset after the last complete batch.</summary>
    public long NextOffset { get; }

    public int LastEpoch { get; }

    public long HighWatermark { get; init; }

    public Uuid TopicId { get; init; }

    public IReadOnlyList<FetchResponse.AbortedTransaction>? Aborted { get; init; }

    /// <summary>The place at which the last enumeration stopped within a batch. It is replaced as a whole, because
    /// several threads can enumerate slices.</summary>
    public BatchBookmark? Bookmark { get; set; }

    /// <summary>The buffer that holds the bytes.</summary>
    public FetchBuffer? Buffer { get; set; }

    public OpenBatch? Open { get; private set; }

    /// <summary>True if a batch could not be read. Another fetch may bring it intact.</summary>
    public bool IsCorrupt { get; set; }

    /// <summary>Returns the next whole batches within the record limit, or a part of the first if it is
    /// larger.</summary>
    public PartitionRecords Slice(int maxRecords, FetchBudget budget)
    {
        long from = State.Position;
        (long next, int epoch, int count, bool isCut) = (from, LastEpoch, 0, false);
        int startAt = from >= _start.Offset ? _start.At : 0;
        RecordBatchEnumerator batches = new(Bytes.Span[startAt..]);
        while (batches.MoveNext())
        {
            RecordBatchView batch = batches.Current;
            if (batch.NextOffset <= next)
            {
                continue;
            }

            long first = Math.Max(from, batch.BaseOffset);
            long records = batch.IsControl ? 0 : Math.Clamp(batch.RecordCount, 0, batch.NextOffset - first);
            if (count + records > maxRecords)
            {
                _start = (startAt + batches.Position, next);
                if (count == 0)
                {
                    (next, epoch, count, isCut) = (first + maxRecords, batch.PartitionLeaderEpoch, maxRecords, true);
                    OpenOnce(batch, _start.At, budget);
                }

                break;
            }

            (next, epoch, count) = (batch.NextOffset, batch.PartitionLeaderEpoch, count + (int)records);
        }

        return new PartitionRecords(this, from, next, epoch, count)
        {
            StartAt = Aborted is { Count: > 0 } ? 0 : startAt, // earlier markers tell which batches are aborted
            EndsWithinBatch = isCut,
        };
    }

    /// <summary>Copies the bytes, so that they do not keep the whole response alive.</summary>
    public void LeaveResponse(FetchBudget budget)
    {
        if (Buffer is { IsPooled: true } response)
        {
            Bytes = Bytes.ToArray();
            Buffer = new FetchBuffer(pooled: null, Bytes.Length, budget).Keep();
            response.Drop();
        }
    }

    public void CloseBatch()
    {
        Open?.Buffer.Drop();
        (Open, _openedAt) = (null, -1);
    }

    public void Drop()
    {
        CloseBatch();
        Buffer?.Drop();
    }

    private void OpenOnce(RecordBatchView batch, int at, FetchBudget budget)
    {
        if (batch.Compression != CompressionCodec.None && at != _openedAt)
        {
            CloseBatch();
            _openedAt = at;
            Open = !CheckCrcs || batch.IsCrcValid() ? OpenBatch.Decompress(batch, at, budget) : null;
        }
    }
}
