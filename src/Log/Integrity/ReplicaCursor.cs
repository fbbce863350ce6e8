using KRaftSharp.Log.Segments;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Records;

namespace KRaftSharp.Log.Integrity;

/// <summary>Reads the intact batches of one replica, during one attempt to repair a log.</summary>
/// <param name="committedEnd">The offset below which an in-sync replica must have records.</param>
internal sealed class ReplicaCursor(RepairSource source, long committedEnd)
{
    private readonly Queue<(BatchInfo Info, ReadOnlyMemory<byte> Bytes)> _batches = [];
    private long _offset;
    private long _end = long.MaxValue;

    public RepairSource Source => source;

    /// <summary>The cause of <see cref="ReplicaContent.Unknown"/>. Such a replica is not asked again.</summary>
    public ErrorCode Failure { get; private set; }

    public BatchInfo Batch => _batches.Peek().Info;

    public ReadOnlyMemory<byte> Bytes => _batches.Peek().Bytes;

    /// <summary>Moves to the first batch that ends at or after an offset.</summary>
    public async ValueTask<ReplicaContent> SeekAsync(long offset)
    {
        while (_batches.Count > 0 && (offset < _offset || Batch.LastOffset < offset))
        {
            _batches.Dequeue();
        }

        _offset = offset;
        if (_batches.Count > 0)
        {
            return ReplicaContent.Batch;
        }

        if (offset >= _end)
        {
            return ReplicaContent.End;
        }

        return Failure == ErrorCode.None ? await ReadAsync() : ReplicaContent.Unknown;
    }

    private async Task<ReplicaContent> ReadAsync()
    {
        (ErrorCode error, ReadOnlyMemory<byte> records) = await source.ReadAsync(_offset);
        switch (error)
        {
            case ErrorCode.None when !records.IsEmpty:
                return TryTake(records) ? ReplicaContent.Batch : Fail(ErrorCode.CorruptMessage);
            case ErrorCode.None or ErrorCode.OffsetNotAvailable when source.IsInSync && _offset < committedEnd:
                return Fail(ErrorCode.OffsetNotAvailable); // its high watermark lags
            case ErrorCode.None or ErrorCode.OffsetNotAvailable:
                _end = _offset;
                return ReplicaContent.End;
            case ErrorCode.CorruptMessage or ErrorCode.OffsetOutOfRange:
                return ReplicaContent.Damage;
            default:
                return Fail(error);
        }
    }

    private ReplicaContent Fail(ErrorCode error)
    {
        Failure = error;
        _batches.Clear();
        return ReplicaContent.Unknown;
    }

    private bool TryTake(ReadOnlyMemory<byte> records)
    {
        long expected = _offset;
        var batches = new RecordBatchEnumerator(records.Span);
        while (batches.MoveNext() && batches.Current.IsCrcValid())
        {
            BatchInfo batch = BatchInfo.Of(batches.Current);
            OrderVerdict verdict = BatchOrder.Judge(
                expected, batch.BaseOffset, batch.LastOffset,
                next: BatchOrder.BaseOffsetOf(records.Span[batches.BytesUsed..]), isStart: _batches.Count == 0);
            if (verdict == OrderVerdict.Damaged)
            {
                return false;
            }

            if (verdict == OrderVerdict.NeedsNext && _batches.Count > 0)
            {
                break; // the next read begins with it, and can bring the batch after it
            }

            _batches.Enqueue((batch, records.Slice(batches.Position, batch.SizeBytes)));
            expected = batch.LastOffset + 1;
        }

        return _batches.Count > 0;
    }
}
