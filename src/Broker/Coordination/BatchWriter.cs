using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Compression;
using KRaftSharp.Protocol.Records;

namespace KRaftSharp.Broker.Coordination;

/// <summary>Builds the record batch of a decision. The batch is valid until the next call. One instance per
/// shard.</summary>
internal sealed class BatchWriter(CompressionCodec compression) : IDisposable
{
    private const int MaxKeptBytes = 256 * 1024;

    private RecordBatchBuilder _builder = new();

    /// <summary>Returns the batch; empty when it is too large to be held in memory.</summary>
    /// <param name="maxBytes">The log's limit, which each batch of a divisible decision keeps.</param>
    /// <param name="next">The index of the first record to write. It is moved past the batch.</param>
    public Memory<byte> Write(CoordinatorDecision decision, long nowMs, int maxBytes, ref int next)
    {
        ProducerStamp? producer = decision.End?.Producer ?? decision.Producer;
        _builder.Reset(new RecordBatchOptions
        {
            Compression = decision.End is null ? compression : CompressionCodec.None,
            ProducerId = producer?.ProducerId ?? -1,
            ProducerEpoch = producer?.ProducerEpoch ?? -1,
            IsTransactional = producer is not null,
            IsControl = decision.End is not null,
        });
        if (decision.End is { } end)
        {
            ControlRecords.AppendEndTxnMarker(_builder, nowMs, end.IsCommit, end.CoordinatorEpoch);
            return _builder.Build();
        }

        // Half of the limit leaves room for a codec that expands its input.
        int room = Math.Min(maxBytes / 2, MaxKeptBytes);
        for (; next < decision.Records.Count; next++)
        {
            CoordinatorRecord record = decision.Records[next];
            byte[] key = CoordinatorRecordCodec.EncodeKey(record.Key);

            // A null array would convert to an empty value instead of a tombstone.
            ReadOnlyMemory<byte>? value = record.Value is { } body
                ? CoordinatorRecordCodec.EncodeValue(body, record.Version).AsMemory()
                : default(ReadOnlyMemory<byte>?);
            if (decision.IsDivisible && _builder.Count > 0
                && _builder.UncompressedSize + key.Length + (value?.Length ?? 0) > room)
            {
                break;
            }

            _builder.Append(nowMs, key, value);
            if (_builder.UncompressedSize > RecordReader.MaxHeldBytes)
            {
                return default;
            }
        }

        return _builder.Build();
    }

    /// <summary>Frees the buffers of a large batch after its append.</summary>
    public void Trim()
    {
        if (_builder.UncompressedSize > MaxKeptBytes)
        {
            _builder.Dispose();
            _builder = new RecordBatchBuilder();
        }
    }

    public void Dispose() => _builder.Dispose();
}
