using System.Buffers;
using KRaftSharp.Log.Indexes;
using KRaftSharp.Log.Producers;
using KRaftSharp.Log.Segments;
using KRaftSharp.Log.Storage;
using KRaftSharp.Protocol.Primitives;
using KRaftSharp.Protocol.Records;

namespace KRaftSharp.Log.Cleaning;

/// <summary>The segment that a cleaning writes in place of a group of others.</summary>
internal sealed class CleanedSegment : IDisposable
{
    private readonly IStorage _storage;
    private readonly string _directory;
    private readonly int _indexIntervalBytes;
    private readonly byte[] _buffer;
    private int _buffered;
    private int _position;
    private long _nextOffset;
    private int _copied;
    private int _skipped;
    private bool _isTakenOver;

    public CleanedSegment(
        IStorage storage, string directory, long baseOffset, int indexIntervalBytes, long createdMs, int bufferBytes)
    {
        _storage = storage;
        _directory = directory;
        _indexIntervalBytes = indexIntervalBytes;
        _nextOffset = baseOffset;
        string path = SegmentFiles.Path(directory, baseOffset, SegmentFiles.Log) + SegmentFiles.Cleaned;
        IStorageFile file = storage.Open(path, StorageOpenMode.CreateOrTruncate);
        Segment = new LogSegment(storage, directory, baseOffset, file, createdMs);
        Segment.DetachIndexes();
        _buffer = ArrayPool<byte>.Shared.Rent(bufferBytes);
    }

    public LogSegment Segment { get; }

    /// <summary>Bytes of all batches so far.</summary>
    public int SizeBytes => _position;

    /// <summary>The size of the batches that <see cref="Skip"/> has added, and that <see cref="CopySkipped"/> has yet
    /// to copy from the old file.</summary>
    public int OwedBytes => _skipped - _copied;

    public void Append(ReadOnlySpan<byte> batch)
    {
        if (batch.Length > _buffer.Length - _buffered)
        {
            WriteBuffered();
        }

        if (batch.Length > _buffer.Length)
        {
            Segment.File.Write(batch, _position);
        }
        else
        {
            batch.CopyTo(_buffer.AsSpan(_buffered));
            _buffered += batch.Length;
        }

        Index(batch);
    }

    /// <summary>Adds an unchanged batch to the indexes, but does not write it, because the new segment is not needed if
    /// no batch changes. All batches so far must be as in the old file.</summary>
    public void Skip(ReadOnlySpan<byte> batch)
    {
        Index(batch);
        _skipped = _position;
    }

    /// <summary>Copies the next slice of the skipped batches. Returns false if the old file lacks it.</summary>
    public bool CopySkipped(IStorageFile old)
    {
        WriteBuffered();
        Span<byte> slice = _buffer.AsSpan(0, Math.Min(_buffer.Length, OwedBytes));
        if (old.Read(slice, _copied) < slice.Length)
        {
            return false;
        }

        Segment.File.Write(slice, _copied);
        _copied += slice.Length;
        return true;
    }

    private void Index(ReadOnlySpan<byte> batch)
    {
        Invariant.Require(
            RecordBatchView.TryParseStored(batch, out RecordBatchView view), "a filtered batch is well-formed");
        Segment.IndexBatch(BatchInfo.Of(view), _position, _indexIntervalBytes);
        _position = checked(_position + batch.Length);
        _nextOffset = view.NextOffset;
    }

    public void Keep(AbortedTransaction transaction) => Segment.Aborted.AppendIfNew(transaction);

    /// <summary>Writes and flushes all files under their temporary names.</summary>
    public async Task FinishAsync()
    {
        WriteBuffered();
        Segment.AddFinalTimeEntry();
        Segment.Publish(_position, _nextOffset);
        WriteIndex(Segment.Offsets.File, SegmentFiles.OffsetIndex);
        WriteIndex(Segment.Times.File, SegmentFiles.TimeIndex);
        if (Segment.Aborted.TakeChanges() is { Entries.Count: > 0 })
        {
            Write(SegmentFiles.TransactionIndex, Segment.Aborted.ToBytes());
        }

        await Segment.File.FlushAsync();
    }

    /// <summary>Transfers ownership of the segment to the log.</summary>
    public void TransferOwnership() => _isTakenOver = true;

    /// <summary>Deletes the files unless the log owns the segment.</summary>
    public void Dispose()
    {
        ArrayPool<byte>.Shared.Return(_buffer);
        if (!_isTakenOver)
        {
            Segment.Dispose();
            SegmentSwap.Abandon(_storage, _directory, Segment.BaseOffset);
        }
    }

    private void WriteBuffered()
    {
        if (_buffered > 0)
        {
            Segment.File.Write(_buffer.AsSpan(0, _buffered), _position - _buffered);
            _buffered = 0;
        }
    }

    private void WriteIndex(IndexFile index, string suffix)
    {
        Write(suffix, index.ToBytes());
        index.MarkWritten();
    }

    private void Write(string suffix, ReadOnlySpan<byte> bytes)
    {
        string path = SegmentFiles.Path(_directory, Segment.BaseOffset, suffix) + SegmentFiles.Cleaned;
        using IStorageFile file = _storage.Open(path, StorageOpenMode.CreateOrTruncate);
        if (bytes.Length > 0)
        {
            file.Write(bytes, 0);
        }

        file.Flush();
    }
}
