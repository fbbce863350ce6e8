using System.Diagnostics.CodeAnalysis;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Compression;
using KRaftSharp.Protocol.Records;

namespace KRaftSharp.Client.Consumer;

/// <summary>Enumerates the records in an offset range. Skips control batches, and aborted transactions under
/// <c>read_committed</c>.</summary>
public ref struct PartitionRecordEnumerator : IDisposable
{
    private readonly long _firstOffset;
    private readonly long _endOffset;
    private readonly AbortedRanges? _aborted;
    private readonly PartitionRecords _slice;
    private RecordBatchEnumerator _batches;
    private RecordReader _records;
    private bool _isInBatch;

    internal PartitionRecordEnumerator(PartitionRecords slice)
    {
        _batches = new RecordBatchEnumerator(slice.Batches.Span[slice.StartAt..]);
        _firstOffset = slice.FirstOffset;
        _endOffset = slice.NextOffset;
        _aborted = slice.Part.Aborted is { Count: > 0 } aborted ? new AbortedRanges(aborted) : null;
        _slice = slice;
    }

    /// <summary>The record; its spans are valid until the next call.</summary>
    [UnscopedRef]
    public readonly ref readonly RecordView Current => ref _records.Current;

    private readonly int BatchAt => _slice.StartAt + _batches.Position;

    /// <exception cref="KafkaException">A batch is malformed or has a wrong checksum.</exception>
    public bool MoveNext()
    {
        while (true)
        {
            while (_isInBatch)
            {
                if (_records.MoveNext())
                {
                    long offset = _records.Current.Offset;
                    if (offset >= _endOffset)
                    {
                        _slice.Part.Bookmark = new BatchBookmark(BatchAt, offset, _records.Position);
                        return false;
                    }

                    if (offset >= _firstOffset)
                    {
                        return true;
                    }
                }
                else
                {
                    ThrowOn(_records.Error);
                    _records.Dispose();
                    _isInBatch = false;
                }
            }

            if (!_batches.MoveNext())
            {
                ThrowOn(_batches.Error);
                return false;
            }

            if (!TryEnter(_batches.Current))
            {
                return false;
            }
        }
    }

    public void Dispose()
    {
        if (_isInBatch)
        {
            _records.Dispose();
            _isInBatch = false;
        }
    }

    /// <summary>Opens or skips a batch.</summary>
    /// <returns>False if the batch is past the end of the range.</returns>
    private bool TryEnter(RecordBatchView batch)
    {
        if (batch.BaseOffset >= _endOffset)
        {
            return false;
        }

        if (_aborted?.IsAborted(batch) is true || batch.IsControl || batch.NextOffset <= _firstOffset)
        {
            return true;
        }

        BatchBookmark? mark = _slice.Part.Bookmark;
        bool resumes = mark?.BatchAt == BatchAt && mark.Offset <= _firstOffset;
        if (_slice.Open is { } open && open.At == BatchAt)
        {
            _ = RecordBatchView.TryParse(open.Bytes.Span, out batch);
        }
        else if (_slice.Part.CheckCrcs && !resumes && !batch.IsCrcValid())
        {
            ThrowOn(RecordErrorKind.CorruptBatch);
        }

        _records = new RecordReader(batch);
        _records.StartAt(resumes && batch.Compression == CompressionCodec.None ? mark!.Position : default);
        _isInBatch = true;
        return true;
    }

    private readonly void ThrowOn(RecordErrorKind fault)
    {
        if (fault != RecordErrorKind.None)
        {
            _slice.Part.IsCorrupt = true;
            throw new KafkaException(
                ErrorCode.CorruptMessage, $"a batch near offset {_firstOffset} cannot be read: {fault}");
        }
    }
}
