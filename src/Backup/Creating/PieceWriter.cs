using KRaftSharp.Backup.Format;
using KRaftSharp.Protocol.Records;

namespace KRaftSharp.Backup.Creating;

/// <summary>Gathers the consecutive batches of one partition in a buffer. Each full buffer goes to the
/// <see cref="DataFileWriter"/> as one <see cref="Piece"/>, with its range of offsets and timestamps.</summary>
/// <param name="id">The number by which the pieces name their partition.</param>
/// <param name="from">The offset at which the first piece begins.</param>
internal sealed class PieceWriter(DataFileWriter files, int id, long from)
{
    private byte[]? _buffer;
    private int _size;
    private long _from = from;
    private long _minTimestamp = long.MaxValue;
    private long _maxTimestamp = RecordBatchLayout.NoTimestamp;
    private bool _hasTransactions;

    public int Id => id;

    public long From { get; } = from;

    /// <summary>The offset after the last batch.</summary>
    public long To { get; private set; } = from;

    public long Bytes { get; private set; }

    /// <summary>Returns false if the batch needs <see cref="MakeRoomAsync"/> first.</summary>
    public bool TryAdd(RecordBatchView batch)
    {
        if (_buffer is null || batch.SizeInBytes > _buffer.Length - _size)
        {
            return false;
        }

        batch.Bytes.CopyTo(_buffer.AsSpan(_size));
        _size += batch.SizeInBytes;
        Bytes += batch.SizeInBytes;
        To = batch.NextOffset;
        _hasTransactions |= batch.IsTransactional;
        _maxTimestamp = Math.Max(_maxTimestamp, batch.MaxTimestamp);
        bool hasBase = batch is { TimestampType: TimestampType.CreateTime, HasDeleteHorizon: false };
        long oldest = hasBase ? Math.Min(batch.BaseTimestamp, batch.MaxTimestamp) : batch.MaxTimestamp;
        if (oldest >= 0 && batch is { RecordCount: > 0, IsControl: false })
        {
            _minTimestamp = Math.Min(_minTimestamp, oldest);
        }

        return true;
    }

    public async Task MakeRoomAsync(int bytes)
    {
        EndPiece(isLast: false);
        _buffer = await files.RentAsync(bytes);
    }

    public void Finish() => EndPiece(isLast: true);

    /// <summary>Drops the batches that are not in a file yet.</summary>
    public void Discard()
    {
        _size = 0;
        EndPiece(isLast: true);
    }

    private void EndPiece(bool isLast)
    {
        if (_buffer is not null && _size == 0)
        {
            files.Return(_buffer);
        }
        else if (_buffer is not null)
        {
            long min = _minTimestamp == long.MaxValue ? RecordBatchLayout.NoTimestamp : _minTimestamp;
            files.Add(id, _buffer, _size, new PieceContents(_from, To, min, _maxTimestamp, _hasTransactions), isLast);
        }

        (_buffer, _size, _from, _hasTransactions) = (null, 0, To, false);
        (_minTimestamp, _maxTimestamp) = (long.MaxValue, RecordBatchLayout.NoTimestamp);
    }
}
