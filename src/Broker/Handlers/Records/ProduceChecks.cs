using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Compression;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Records;

namespace KRaftSharp.Broker.Handlers.Records;

/// <summary>Validates a produce request before any append.</summary>
internal static class ProduceChecks
{
    private const short FirstVersionWithZstd = 7;

    /// <summary>
    /// Checks for errors that fail the whole request: corrupt framing, or a transactional batch without a transactional
    /// id. Stops at the first transactional batch, as Kafka does. Later batches are checked per partition.
    /// </summary>
    public static (ErrorCode Error, string? Message) CheckRequest(ProduceRequest request, out bool isTransactional)
    {
        isTransactional = false;
        foreach (ProduceRequest.TopicProduceData topic in request.TopicData)
        {
            foreach (ProduceRequest.PartitionProduceData partition in topic.PartitionData)
            {
                if (partition.Records is not { } records)
                {
                    continue;
                }

                var batches = new RecordBatchSplitter(records.Span);
                if (!batches.MoveNext())
                {
                    if (batches.Error != RecordErrorKind.None)
                    {
                        return (ErrorCode.CorruptMessage, "The records are no record batches");
                    }

                    continue;
                }

                isTransactional = RecordBatchView.TryParse(batches.Current, out RecordBatchView batch)
                    && batch.IsTransactional;
                if (isTransactional)
                {
                    return request.TransactionalId is null
                        ? (ErrorCode.TransactionalIdAuthorizationFailed, null)
                        : (ErrorCode.None, null);
                }
            }
        }

        return (ErrorCode.None, null);
    }

    /// <summary>True when the batch is transactional and has a producer id.</summary>
    public static bool IsTransactional(ReadOnlySpan<byte> records) =>
        RecordBatchView.TryParse(records, out RecordBatchView batch) && batch is
        {
            IsTransactional: true, HasProducerId: true
        };

    /// <summary>Requires exactly one batch of format 2, with a codec that the request version supports.</summary>
    public static ErrorCode CheckRecords(ReadOnlyMemory<byte>? records, short version)
    {
        if (records is not { } bytes)
        {
            return ErrorCode.InvalidRecord;
        }

        var batches = new RecordBatchSplitter(bytes.Span);
        if (!batches.MoveNext() || batches.Magic != RecordBatchLayout.CurrentMagic)
        {
            return batches.Error == RecordErrorKind.None ? ErrorCode.InvalidRecord : ErrorCode.CorruptMessage;
        }

        if (version < FirstVersionWithZstd && RecordBatchView.TryParse(batches.Current, out RecordBatchView batch)
            && batch.Compression >= CompressionCodec.Zstd)
        {
            return batch.Compression == CompressionCodec.Zstd
                ? ErrorCode.UnsupportedCompressionType
                : ErrorCode.UnknownServerError;
        }

        if (batches.MoveNext())
        {
            return ErrorCode.InvalidRecord;
        }

        return batches.Error == RecordErrorKind.None ? ErrorCode.None : ErrorCode.CorruptMessage;
    }
}
