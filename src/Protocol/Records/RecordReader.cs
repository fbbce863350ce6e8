using System.Diagnostics.CodeAnalysis;
using KRaftSharp.Protocol.Compression;
using KRaftSharp.Protocol.Primitives;

namespace KRaftSharp.Protocol.Records;

/// <summary>Reads the records of one batch: in place if uncompressed, otherwise through a pooled window that grows only
/// to fit the largest actual record. Must be disposed.</summary>
/// <remarks>
/// <code>
/// using var records = new RecordReader(batch);
/// while (records.MoveNext()) { use(records.Current); }
/// if (records.Error != RecordErrorKind.None) { reject(); }
/// </code>
/// Malformed input stops the reader and sets <see cref="Error"/> instead of throwing. The last record is returned
/// only if no bytes follow it, as in Kafka.
/// </remarks>
public ref struct RecordReader : IDisposable
{
    /// <summary>The default limit on the decompressed size of a batch: Java's maximum array length.</summary>
    public const long DefaultMaxDecompressedBytes = 2147483639;

    private const int SmallestWindow = 1024;
    private const int FirstWindow = 128 * 1024;

    // The fields before the key: attributes, timestamp delta, offset delta and key length.
    private const int MaxRecordHead = 1 + RecordVarint.MaxBytes64 + (2 * RecordVarint.MaxBytes32);

    private readonly ReadOnlySpan<byte> _source;
    private readonly PayloadDecoder? _decoder;
    private readonly long _maxDecompressedBytes;
    private readonly int _maxRecordBytes;
    private readonly long _baseOffset;
    private readonly long _baseTimestamp;
    private readonly long _appendTimestamp;
    private readonly int _baseSequence;
    private readonly int _count;
    private readonly bool _isAppendTime;
    private readonly bool _skipsContents;
    private ReadOnlySpan<byte> _data;
    private byte[]? _window;
    private long _produced;
    private int _at;
    private int _read;
    private bool _ended;
    private RecordView _current;

    /// <param name="batch">Must not change while it is read.</param>
    /// <param name="maxDecompressedBytes">The limit on the decompressed size of the payload.</param>
    /// <param name="skipsContents">True to skip the keys, values and headers of a compressed batch, for validation.
    /// Record lengths are then not checked against the contents.</param>
    /// <param name="maxRecordBytes">The size limit for a record in a compressed batch. A larger one is rejected before
    /// memory is allocated.</param>
    public RecordReader(
        RecordBatchView batch,
        long maxDecompressedBytes = DefaultMaxDecompressedBytes,
        bool skipsContents = false,
        int maxRecordBytes = int.MaxValue)
    {
        _maxRecordBytes = maxRecordBytes;
        _maxDecompressedBytes = maxDecompressedBytes;
        _baseOffset = batch.BaseOffset;
        _baseTimestamp = batch.BaseTimestamp;
        _appendTimestamp = batch.MaxTimestamp;
        _isAppendTime = batch.TimestampType == TimestampType.LogAppendTime;
        _baseSequence = batch.BaseSequence;
        _count = batch.RecordCount;
        CompressionCodec codec = batch.Compression;
        if (_count < 0)
        {
            Error = RecordErrorKind.InvalidRecord;
        }
        else if (codec == CompressionCodec.None)
        {
            _data = batch.Payload;
            _ended = true;
        }
        else if (PayloadCodecs.Find(codec) is not { } found)
        {
            Error = RecordErrorKind.UnknownCompression;
        }
        else if (_count > 0)
        {
            _source = batch.Payload;
            _decoder = found.OpenDecoder();
            _skipsContents = skipsContents;
        }
    }

    /// <summary>The limit for a decompressed batch whose records a node holds in memory.</summary>
    public static long MaxHeldBytes { get; } = Math.Min(BytePool.HeapLimitBytes / 16, 1 << 30);

    /// <summary>For a record of a compressed batch that is larger than this, the reader returns only the key, and skips
    /// the value and the headers. It skips the key too if the key itself is larger than this.</summary>
    public long KeyOnlyAboveBytes { get; init; } = long.MaxValue;

    /// <summary>The error that stopped the reader, or None.</summary>
    public RecordErrorKind Error { get; private set; }

    /// <summary>Records returned so far.</summary>
    public readonly int RecordsRead => _read;

    /// <summary>The record; valid after <see cref="MoveNext"/> returned true, until the next call.</summary>
    [UnscopedRef]
    public readonly ref readonly RecordView Current => ref _current;

    /// <summary>The position of <see cref="Current"/>; in a compressed batch, that of the first record.</summary>
    public readonly (int Bytes, int Records) Position =>
        _decoder is null ? (_at - _current.SizeInBytes, _read - 1) : default;

    /// <summary>Makes a new reader start at the <see cref="Position"/> of another reader of the same batch.</summary>
    public void StartAt((int Bytes, int Records) position) => (_at, _read) = position;

    public bool MoveNext()
    {
        if (Error != RecordErrorKind.None || _read >= _count)
        {
            return false;
        }

        if (!TryReadLength(out int bodyLength, out int prefixLength)
            || !(_skipsContents || (bodyLength > KeyOnlyAboveBytes && _decoder is not null)
                ? TrySkipRecord(bodyLength, prefixLength)
                : TryReadRecord(bodyLength, prefixLength)))
        {
            return false;
        }

        if (_read == _count - 1 && !IsAtEnd())
        {
            return Fail(RecordErrorKind.InvalidRecord);
        }

        _read++;
        return true;
    }

    public void Dispose()
    {
        _decoder?.Dispose();
        if (_window is { } window)
        {
            _window = null;
            _data = default;
            BytePool.Return(window);
        }
    }

    private bool TryReadRecord(int bodyLength, int prefixLength)
    {
        if (bodyLength > _maxDecompressedBytes && _decoder is not null && bodyLength <= DefaultMaxDecompressedBytes)
        {
            return Fail(RecordErrorKind.DecompressedTooLarge);
        }

        if (bodyLength < 0 || !Ensure(bodyLength))
        {
            return Fail(RecordErrorKind.InvalidRecord);
        }

        ReadOnlySpan<byte> body = _data.Slice(_at, bodyLength);
        _at += bodyLength;
        int at = 1;
        if (body.IsEmpty
            || !RecordVarint.TryReadLong(body, ref at, out long timestampDelta)
            || !RecordVarint.TryRead(body, ref at, out int offsetDelta)
            || !TryReadBytes(body, ref at, out int keyLength, out ReadOnlySpan<byte> key)
            || !TryReadBytes(body, ref at, out int valueLength, out ReadOnlySpan<byte> value)
            || !RecordVarint.TryRead(body, ref at, out int headerCount)
            || (uint)headerCount > (uint)(body.Length - at))
        {
            return Fail(RecordErrorKind.InvalidRecord);
        }

        ReadOnlySpan<byte> headers = body[at..];
        if (headerCount == 0 ? !headers.IsEmpty : !AreHeadersWellFormed(headers, headerCount))
        {
            return Fail(RecordErrorKind.InvalidRecord);
        }

        _current = new RecordView
        {
            KeyBytes = key,
            ValueBytes = value,
            KeyLength = keyLength,
            ValueLength = valueLength,
            Offset = unchecked(_baseOffset + offsetDelta),
            Timestamp = TimestampOf(timestampDelta),
            TimestampDelta = timestampDelta,
            Sequence = SequenceOf(offsetDelta),
            SizeInBytes = prefixLength + bodyLength,
            Attributes = body[0],
            HeaderCount = headerCount,
            HeaderBytes = headers,
        };
        return true;
    }

    private static bool TryReadBytes(
        ReadOnlySpan<byte> body, scoped ref int at, out int length, out ReadOnlySpan<byte> bytes)
    {
        bytes = default;
        if (!RecordVarint.TryRead(body, ref at, out length) || length > body.Length - at)
        {
            return false;
        }

        if (length > 0)
        {
            bytes = body.Slice(at, length);
            at += length;
        }

        return true;
    }

    private static bool AreHeadersWellFormed(ReadOnlySpan<byte> headers, int count)
    {
        int at = 0;
        for (int i = 0; i < count; i++)
        {
            if (!TryReadBytes(headers, ref at, out int keyLength, out _)
                || keyLength < 0
                || !TryReadBytes(headers, ref at, out _, out _))
            {
                return false;
            }
        }

        return at == headers.Length;
    }

    // Ignores the declared record length, as Kafka's skipping reader does.
    private bool TrySkipRecord(int bodyLength, int prefixLength)
    {
        Ensure(MaxRecordHead);
        if (bodyLength < 0 || _at >= _data.Length)
        {
            return Fail(RecordErrorKind.InvalidRecord);
        }

        byte attributes = _data[_at++];
        if (!RecordVarint.TryReadLong(_data, ref _at, out long timestampDelta)
            || !RecordVarint.TryRead(_data, ref _at, out int offsetDelta)
            || !RecordVarint.TryRead(_data, ref _at, out int keyLength)
            || !TrySkipKey(keyLength, out byte[]? key)
            || !TryReadAhead(out int valueLength)
            || !TrySkip(valueLength)
            || !TryReadAhead(out int headerCount)
            || headerCount < 0)
        {
            return Fail(RecordErrorKind.InvalidRecord);
        }

        for (int i = 0; i < headerCount; i++)
        {
            if (!TryReadAhead(out int headerKeyLength)
                || headerKeyLength < 0
                || !TrySkip(headerKeyLength)
                || !TryReadAhead(out int headerValueLength)
                || !TrySkip(headerValueLength))
            {
                return Fail(RecordErrorKind.InvalidRecord);
            }
        }

        _current = new RecordView
        {
            KeyBytes = key,
            KeyLength = keyLength,
            ValueLength = valueLength,
            Offset = unchecked(_baseOffset + offsetDelta),
            Timestamp = TimestampOf(timestampDelta),
            TimestampDelta = timestampDelta,
            Sequence = SequenceOf(offsetDelta),
            SizeInBytes = unchecked(prefixLength + bodyLength),
            Attributes = attributes,
        };
        return true;
    }

    private bool TryReadAhead(out int value)
    {
        Ensure(RecordVarint.MaxBytes32);
        return RecordVarint.TryRead(_data, ref _at, out value);
    }

    private bool TrySkipKey(int length, out byte[]? copy)
    {
        bool keeps = !_skipsContents && length > 0 && length <= KeyOnlyAboveBytes && Ensure(length);
        copy = keeps ? _data.Slice(_at, length).ToArray() : null;
        return TrySkip(length);
    }

    private bool TrySkip(int length)
    {
        while (length > 0)
        {
            int here = Math.Min(length, _data.Length - _at);
            _at += here;
            length -= here;
            if (length > 0 && !Ensure(1))
            {
                return false;
            }
        }

        return true;
    }

    private bool TryReadLength(out int bodyLength, out int prefixLength)
    {
        Ensure(RecordVarint.MaxBytes32);
        int at = _at;
        if (RecordVarint.TryRead(_data, ref at, out bodyLength))
        {
            prefixLength = at - _at;
            _at = at;
            return _decoder is null || bodyLength <= _maxRecordBytes || Fail(RecordErrorKind.InvalidRecord);
        }

        prefixLength = 0;
        return Fail(
            RecordVarint.IsOverlong(_data, _at) ? RecordErrorKind.NumberOverflow : RecordErrorKind.InvalidRecord);
    }

    private readonly long TimestampOf(long delta) =>
        _isAppendTime ? _appendTimestamp : unchecked(_baseTimestamp + delta);

    private readonly int SequenceOf(int offsetDelta) => _baseSequence >= 0
        ? RecordBatchLayout.IncrementSequence(_baseSequence, offsetDelta)
        : RecordBatchLayout.NoSequence;

    private bool IsAtEnd() => !Ensure(1) && Error == RecordErrorKind.None;

    // Keep the first error: a decompression failure also makes the record look truncated.
    private bool Fail(RecordErrorKind errorKind)
    {
        if (Error == RecordErrorKind.None)
        {
            Error = errorKind;
        }

        return false;
    }

    private bool Ensure(int bytes) => _data.Length - _at >= bytes || (!_ended && Refill(bytes));

    // Decompresses until the requested bytes are available. Returns false if the payload ends first.
    private bool Refill(int bytes)
    {
        byte[] window = _window ??= BytePool.Rent(FirstWindowBytes());
        int held = _data.Length - _at;
        _data[_at..].CopyTo(window);
        _at = 0;
        while (held < bytes)
        {
            if (held == window.Length)
            {
                window = Grow(window);
            }

            int read = _decoder!.Read(_source, window.AsSpan(held));
            _produced += read;
            if (read == 0 || _produced > _maxDecompressedBytes)
            {
                _ended = true;
                if (read != 0)
                {
                    Fail(RecordErrorKind.DecompressedTooLarge);
                }
                else if (_decoder.Failed)
                {
                    Fail(RecordErrorKind.DecompressionFailed);
                }

                break;
            }

            held += read;
        }

        _data = window.AsSpan(0, held);
        return held >= bytes;
    }

    private readonly int FirstWindowBytes() =>
        (int)Math.Clamp(4L * _source.Length, SmallestWindow, FirstWindow);

    private byte[] Grow(byte[] window)
    {
        byte[] larger = BytePool.Rent((int)Math.Min(2L * window.Length, Array.MaxLength));
        window.CopyTo(larger, 0);
        BytePool.Return(window);
        _window = larger;
        return larger;
    }
}
