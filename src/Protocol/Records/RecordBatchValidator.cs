using System.Buffers.Binary;
using System.Globalization;
using KRaftSharp.Protocol.Compression;
using static KRaftSharp.Protocol.Records.RecordBatchLayout;

namespace KRaftSharp.Protocol.Records;

/// <summary>Validates a batch before a leader appends it, and assigns offsets, leader epoch and timestamps in place.
/// Recompresses it if the topic requires another codec.</summary>
/// <remarks>Applies Kafka 4's rules for one format 2 batch. Compressed batches are scanned without keeping their
/// contents; only a rewritten batch needs the validator's own buffer. Not thread-safe.</remarks>
public sealed class RecordBatchValidator : IDisposable
{
    private const int ErrorsShown = 3;

    private RecordBatchBuilder? _builder;
    private PooledBytes? _transcoded;
    private int _lastRebuiltBytes;

    /// <summary>Validates the records for one partition and prepares them for the log.</summary>
    /// <param name="records">Exactly one batch; an incomplete batch after it is ignored. Changed in place.</param>
    /// <param name="options">The topic's and the request's rules.</param>
    /// <param name="firstOffset">The offset the batch's first record gets.</param>
    /// <param name="leaderEpoch">Stamped on the batch.</param>
    /// <param name="nowMs">The wall clock, milliseconds since the epoch.</param>
    public RecordValidationResult Validate(
        Memory<byte> records, RecordValidationOptions options, long firstOffset, int leaderEpoch, long nowMs)
    {
        try
        {
            return CheckAndAssign(records, options, firstOffset, leaderEpoch, nowMs);
        }
        catch (OutOfMemoryException)
        {
            // The log is not changed yet, so only this batch fails.
            ReleaseBuffers();
            return RecordValidationResult.Rejected(
                RecordErrorKind.DecompressedTooLarge, "The broker does not have enough memory to validate the batch.");
        }
    }

    /// <summary>Frees the buffers of the last rewritten batch. Every partition has its own validator, so buffers that
    /// were kept would add up.</summary>
    public void ReleaseBuffers()
    {
        _builder?.Dispose();
        _transcoded?.Dispose();
        (_builder, _transcoded) = (null, null);
    }

    public void Dispose() => ReleaseBuffers();

    private RecordValidationResult CheckAndAssign(
        Memory<byte> records, RecordValidationOptions options, long firstOffset, int leaderEpoch, long nowMs)
    {
        RecordValidationResult framed = CheckFrames(records.Span, options, out int size);
        if (!framed.IsValid)
        {
            return framed;
        }

        Memory<byte> bytes = records[..size];
        string? error = RecordBatchView.TryParse(bytes.Span, out RecordBatchView batch)
            ? CheckHeader(batch, options)
            : "The batch is incomplete.";
        if (error is not null)
        {
            return RecordValidationResult.Rejected(RecordErrorKind.InvalidRecord, error);
        }

        CompressionCodec source = batch.Compression;
        CompressionCodec target = options.TargetCompression ?? source;
        bool inPlace = source == target || (source == CompressionCodec.None && batch.IsControl);
        RecordBatchBuilder? builder =
            inPlace ? null : OpenBuilder(batch, options, firstOffset, leaderEpoch, nowMs, target);
        RecordValidationResult walked = WalkRecords(batch, options, nowMs, firstOffset, builder, inPlace);
        if (builder is not null && walked.Error == RecordErrorKind.DecompressedTooLarge)
        {
            builder = null;
            walked = WalkRecords(batch, options, nowMs, firstOffset, builder, inPlace);
        }

        if (!walked.IsValid)
        {
            return walked;
        }

        bool isAppendTime = options.TimestampType == TimestampType.LogAppendTime;
        long maxTimestamp = isAppendTime ? nowMs : walked.MaxTimestampMs;
        long lastOffset = firstOffset + walked.RecordCount - 1;
        Memory<byte> result = inPlace ? bytes : builder?.Build() ?? Transcode(batch, options, target);
        if (!inPlace && result.Length > MaxBytesOf(options, builder))
        {
            return TooLarge(result.Length, options);
        }

        _lastRebuiltBytes = builder?.UncompressedSize ?? 0;
        if (builder is null)
        {
            Span<byte> header = result.Span;
            RecordBatchMutator.SetLastOffset(header, lastOffset);
            RecordBatchMutator.SetPartitionLeaderEpoch(header, leaderEpoch);
            RecordBatchMutator.SetMaxTimestamp(header, options.TimestampType, maxTimestamp);
        }

        return walked with
        {
            Batch = result,
            IsRewritten = !inPlace,
            FirstOffset = firstOffset,
            LastOffset = lastOffset,
            MaxTimestampMs = maxTimestamp,
            LogAppendTimeMs = isAppendTime ? nowMs : NoTimestamp,
        };
    }

    private static long MaxBytesOf(RecordValidationOptions options, RecordBatchBuilder? builder) =>
        builder is null ? Math.Min(options.MaxBatchBytes, RecordReader.MaxHeldBytes) : options.MaxBatchBytes;

    /// <summary>Copies the batch with its records unchanged, in another codec.</summary>
    private Memory<byte> Transcode(RecordBatchView batch, RecordValidationOptions options, CompressionCodec target)
    {
        _transcoded ??= new PooledBytes();
        _transcoded.Clear();
        _transcoded.Write(batch.Bytes[..HeaderSize]);
        PayloadTranscoder.Transcode(
            batch.Payload, PayloadCodecs.Find(batch.Compression)!, PayloadCodecs.Find(target), options.TargetLevel,
            _transcoded, MaxBytesOf(options, builder: null));
        Span<byte> bytes = _transcoded.MutableSpan;
        BinaryPrimitives.WriteInt32BigEndian(bytes[LengthAt..], bytes.Length - LogOverhead);
        BinaryPrimitives.WriteInt16BigEndian(
            bytes[AttributesAt..], (short)((int)target | (batch.IsTransactional ? TransactionalFlag : 0)));
        RecordBatchMutator.UpdateCrc(bytes);
        return _transcoded.MutableMemory;
    }

    // Checks lengths, formats, checksums and the number of batches.
    private static RecordValidationResult CheckFrames(
        ReadOnlySpan<byte> records, RecordValidationOptions options, out int size)
    {
        size = 0;
        int batchCount = 0;
        RecordValidationResult rejected = default;
        var frames = new RecordBatchSplitter(records);
        while (frames.MoveNext())
        {
            if (batchCount++ == 0)
            {
                size = frames.Current.Length;
            }

            // Continue after an error: an invalid length in a later batch takes precedence.
            if (rejected.IsValid)
            {
                rejected = CheckFrame(frames.Current, frames.Magic, options);
            }
        }

        if (frames.Error != RecordErrorKind.None)
        {
            return RecordValidationResult.Rejected(
                frames.Error, "The records contain a batch with an impossible length or an unknown format.");
        }

        if (!rejected.IsValid)
        {
            return rejected;
        }

        return batchCount == 1 ? default : RecordValidationResult.Rejected(
            RecordErrorKind.InvalidRecord,
            batchCount == 0 ? "The records contain no batch." : "The records contain more than one batch.");
    }

    private static RecordValidationResult CheckFrame(
        ReadOnlySpan<byte> frame, sbyte magic, RecordValidationOptions options)
    {
        if (magic != CurrentMagic)
        {
            return LegacyMessage.IsCrcValid(frame)
                ? RecordValidationResult.Rejected(
                    RecordErrorKind.UnsupportedMagic, $"Message format {magic} is no longer accepted, only format 2.")
                : RecordValidationResult.Rejected(
                    RecordErrorKind.CorruptBatch, "The message's checksum does not match.");
        }

        if (!RecordBatchView.TryParse(frame, out RecordBatchView batch))
        {
            return RecordValidationResult.Rejected(
                RecordErrorKind.CorruptBatch, "The batch is shorter than its header.");
        }

        if (options.Origin == AppendOrigin.Client && batch.BaseOffset != 0)
        {
            return RecordValidationResult.Rejected(
                RecordErrorKind.InvalidRecord,
                $"The base offset of a batch appended to {options.PartitionName} should be 0, but it is "
                + $"{batch.BaseOffset}.");
        }

        if (batch.SizeInBytes > options.MaxBatchBytes)
        {
            return TooLarge(batch.SizeInBytes, options);
        }

        if (!batch.IsCrcValid())
        {
            return RecordValidationResult.Rejected(
                RecordErrorKind.CorruptBatch,
                $"Record is corrupt (stored crc = {batch.Crc}) in topic partition {options.PartitionName}.");
        }

        return batch.Compression > CompressionCodec.Zstd
            ? RecordValidationResult.Rejected(
                RecordErrorKind.UnknownCompression, $"Unknown compression type id: {(int)batch.Compression}")
            : default;
    }

    private static RecordValidationResult TooLarge(int size, RecordValidationOptions options) =>
        RecordValidationResult.Rejected(
            RecordErrorKind.BatchTooLarge,
            $"The record batch size in the append to {options.PartitionName} is {size} bytes which exceeds the "
            + $"maximum configured value of {options.MaxBatchBytes}.");

    // Returns the error message for an invalid header from a client, or null.
    private static string? CheckHeader(RecordBatchView batch, RecordValidationOptions options)
    {
        if (options.Origin != AppendOrigin.Client)
        {
            return null;
        }

        long lastOffset = batch.LastOffset;
        long count = unchecked(lastOffset - batch.BaseOffset + 1);
        if (count <= 0)
        {
            return $"Batch has an invalid offset range: [{batch.BaseOffset}, {lastOffset}]";
        }

        if (batch.RecordCount <= 0)
        {
            return $"Invalid reported count for record batch: {batch.RecordCount}";
        }

        if (count != batch.RecordCount)
        {
            return $"Inconsistent batch offset range [{batch.BaseOffset}, {lastOffset}] and count of records "
                + $"{batch.RecordCount}";
        }

        if (batch.IsControl)
        {
            return "Clients are not allowed to write control records";
        }

        return batch.HasProducerId && batch.BaseSequence < 0
            ? $"Invalid sequence number {batch.BaseSequence} in record batch with producerId {batch.ProducerId}"
            : null;
    }

    private static RecordValidationResult WalkRecords(
        RecordBatchView batch,
        RecordValidationOptions options,
        long nowMs,
        long firstOffset,
        RecordBatchBuilder? builder,
        bool inPlace)
    {
        bool checksTime = options.TimestampType == TimestampType.CreateTime;
        bool isAppendTime = batch.TimestampType == TimestampType.LogAppendTime;
        long maxTimestamp = NoTimestamp;
        int index = 0;
        bool isInOrder = true;
        bool isWritable = inPlace || HasValidProducer(batch);
        RecordErrorList errors = new(batch.SizeInBytes);
        long maxBytes = builder is null ? RecordReader.DefaultMaxDecompressedBytes : options.MaxRewrittenBytes;
        using var records = new RecordReader(
            batch, maxBytes, skipsContents: builder is null, options.MaxRecordBytes);
        while (records.MoveNext())
        {
            ref readonly RecordView record = ref records.Current;
            long timestamp = record.Timestamp;
            if (options.IsCompacted && !record.HasKey)
            {
                errors.AddNoKey(index, options);
            }
            else if (checksTime && timestamp != NoTimestamp)
            {
                long age = unchecked(nowMs - timestamp);
                if (age > options.TimestampBeforeMaxMs || unchecked(-age) > options.TimestampAfterMaxMs)
                {
                    errors.AddOutOfRange(index, record, nowMs, options);
                }
            }
            else if (isAppendTime)
            {
                errors.AddTimestampType(index, record);
            }

            if (errors.IsEmpty)
            {
                maxTimestamp = Math.Max(maxTimestamp, timestamp);
                builder?.AppendAt(firstOffset + index, record);
            }

            isWritable &= inPlace || timestamp >= NoTimestamp;
            isInOrder &= record.Offset - batch.BaseOffset == index;
            index++;
        }

        RecordErrorKind errorKind = records.Error == RecordErrorKind.None && errors.IsEmpty && !isWritable
            ? RecordErrorKind.NotRewritable
            : records.Error;
        if (errorKind != RecordErrorKind.None)
        {
            return RecordValidationResult.Rejected(errorKind, DescribeError(errorKind, index));
        }

        if (!errors.IsEmpty)
        {
            return errors.ToResult(ErrorsShown);
        }

        // Kafka rejects a compressed batch whose offsets are not consecutive.
        return isInOrder || builder is not null || batch.Compression == CompressionCodec.None
            ? new RecordValidationResult { RecordCount = index, MaxTimestampMs = maxTimestamp }
            : RecordValidationResult.Rejected(
                RecordErrorKind.InvalidRecord, "The records of the compressed batch are not numbered one by one.");
    }

    private static bool HasValidProducer(RecordBatchView batch) => batch.ProducerId == NoProducerId
        ? !batch.IsTransactional
        : batch.ProducerEpoch != NoProducerEpoch && (batch.BaseSequence >= 0 || batch.IsControl);

    private static string DescribeError(RecordErrorKind errorKind, int index) => errorKind switch
    {
        RecordErrorKind.DecompressionFailed => "Failed to decompress record stream",
        RecordErrorKind.DecompressedTooLarge => "The decompressed records are too large",
        RecordErrorKind.NotRewritable => "A batch with an invalid producer or timestamp cannot be recompressed",
        _ => string.Create(CultureInfo.InvariantCulture, $"Found invalid record structure at record {index}"),
    };

    private RecordBatchBuilder OpenBuilder(
        RecordBatchView batch, RecordValidationOptions options, long firstOffset, int leaderEpoch, long nowMs,
        CompressionCodec target)
    {
        _builder ??= new RecordBatchBuilder(capacity: Math.Max(batch.SizeInBytes, _lastRebuiltBytes));
        _builder.Reset(new RecordBatchOptions
        {
            BaseOffset = firstOffset,
            PartitionLeaderEpoch = leaderEpoch,
            Compression = target,
            CompressionLevel = options.TargetLevel,
            TimestampType = options.TimestampType,
            LogAppendTimeMs = nowMs,
            ProducerId = batch.ProducerId,
            ProducerEpoch = batch.ProducerEpoch,
            BaseSequence = batch.BaseSequence,
            IsTransactional = batch.IsTransactional,
        });
        return _builder;
    }
}
