namespace KRaftSharp.Protocol.Records;

/// <summary>Enumerates consecutive batches in a buffer. A message of the old formats 0 and 1 counts as a batch.
/// </summary>
/// <remarks>
/// <code>
/// var batches = new RecordBatchEnumerator(buffer);
/// while (batches.MoveNext()) { use(batches.Current); }
/// if (batches.Error != RecordErrorKind.None) { reject(); }
/// </code>
/// An incomplete last batch is ignored; <see cref="BytesUsed"/> excludes it.
/// </remarks>
public ref struct RecordBatchEnumerator
{
    private RecordBatchSplitter _splitter;

    public RecordBatchEnumerator(ReadOnlySpan<byte> buffer)
    {
        _splitter = new RecordBatchSplitter(buffer);
        Current = default;
    }

    /// <summary>The batch; valid after <see cref="MoveNext"/> returned true.</summary>
    public RecordBatchView Current { get; private set; }

    /// <summary>The position of the current batch in the buffer.</summary>
    public readonly int Position => _splitter.Position;

    /// <summary>Bytes of the batches returned so far.</summary>
    public int BytesUsed { get; private set; }

    /// <summary>The error that stopped the enumeration. None at the end or at an incomplete last batch.</summary>
    public RecordErrorKind Error { get; private set; }

    public readonly RecordBatchEnumerator GetEnumerator() => this;

    public bool MoveNext()
    {
        if (Error != RecordErrorKind.None)
        {
            return false;
        }

        if (!_splitter.MoveNext())
        {
            Error = _splitter.Error;
            return false;
        }

        if (!RecordBatchView.TryParseStored(_splitter.Current, out RecordBatchView view))
        {
            Error = RecordErrorKind.CorruptBatch;
            return false;
        }

        Current = view;
        BytesUsed = _splitter.BytesUsed;
        return true;
    }
}
