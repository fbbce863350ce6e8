using System.Diagnostics.CodeAnalysis;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Records;

namespace KRaftSharp.Client.Consumer;

/// <summary>Enumerates the records in an offset range. Skips control batches, and aborted transactions under
/// <c>read_committed</c>.</summary>
public ref struct PartitionRecordEnumerator : IDisposable
{
    private readonly long _firstOffset;
    private readonly long _endOffset;
    private readonly bool _checkCrcs;
    private readonly AbortedRanges? _aborted;
    private readonly FetchedPart? _part;
    private RecordBatchEnumerator _batches;
    private RecordReader _records;
    private bool _isInBatch;

    internal PartitionRecordEnumerator(
        ReadOnlySpan<byte> batches, long firstOffset, long endOffset, bool checkCrcs, AbortedRanges? aborted,
        FetchedPart? part = null)
    {
        _batches = new RecordBatchEnumerator(batches);
        _firstOffset = firstOffset;
        _endOffset = endOffset;
        _checkCrcs = checkCrcs;
        _aborted = aborted;
        _part = part;
    }

    /// <summary>The record; its spans are valid until the next call.</summary>
    [UnscopedRef]
    public readonly ref readonly RecordView Current => ref _records.Current;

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
                        _part?.Bookmark = new BatchBookmark(_batches.Position, offset, _records.Position);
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

        BatchBookmark? mark = _part?.Bookmark;
        bool resumes = mark?.BatchAt == _batches.Position && mark.Offset <= _firstOffset;
        ThrowOn(_checkCrcs && !resumes && !batch.IsCrcValid() ? RecordErrorKind.CorruptBatch : RecordErrorKind.None);
        _records = new RecordReader(batch);
        _records.StartAt(resumes ? mark!.Position : default);
        _isInBatch = true;
        return true;
    }

    private readonly void ThrowOn(RecordErrorKind fault)
    {
        if (fault != RecordErrorKind.None)
        {
            throw new KafkaException(
                ErrorCode.CorruptMessage, $"a batch near offset {_firstOffset} cannot be read: {fault}");
        }
    }
}
