using System.Globalization;
using System.Text;
using KRaftSharp.Broker.ShareCoordinator;
using KRaftSharp.Protocol.Compression;
using KRaftSharp.Protocol.Records;

namespace KRaftSharp.Broker.SharePartitions;

/// <summary>Builds dead letter records: headers with the origin and, optionally, the original key and value
/// (KIP-1191).</summary>
internal sealed class DeadLetterBatch(SharePartitionKey from, string topic, StateBatch records, string reason)
{
    private const string Prefix = "__dlq.errors.";

    // Upper bound on a record's size without its key, value and headers.
    private const int RecordOverhead = 64;

    /// <summary>Builds one record batch with as many dead letters as fit, and at least one. If a single dead letter is
    /// too large, it is compressed, because its original may have fitted only that way. If it is still too large, it
    /// gets only the headers, without key and value.</summary>
    /// <param name="originals">The records that are copied, by offset.</param>
    /// <param name="nextOffset">The first offset that did not fit.</param>
    public byte[] Write(
        long firstOffset, IReadOnlyDictionary<long, OriginalRecord> originals, int maxBytes, long timestampMs,
        out long nextOffset, out bool lacksCopy)
    {
        using RecordBatchBuilder builder = new();
        long size = RecordBatchLayout.HeaderSize;
        nextOffset = firstOffset;
        while (nextOffset <= records.LastOffset)
        {
            OriginalRecord original = originals.GetValueOrDefault(nextOffset);
            RecordHeader[] headers = HeadersOf(nextOffset, original);
            size += RecordOverhead + original.Size + headers.Sum(
                header => header.Key.Length + header.Value!.Value.Length + RecordOverhead / 4);
            if (size > maxBytes && nextOffset > firstOffset)
            {
                break;
            }

            builder.Append(timestampMs, original.Key, original.Value, headers);
            nextOffset++;
        }

        lacksCopy = false;
        if (builder.UncompressedSize > maxBytes && originals.TryGetValue(firstOffset, out OriginalRecord large))
        {
            builder.Reset(new RecordBatchOptions { Compression = CompressionCodec.Zstd });
            builder.Append(timestampMs, large.Key, large.Value, HeadersOf(firstOffset, large));
            Memory<byte> compressed = builder.Build();
            if (compressed.Length <= maxBytes)
            {
                return compressed.ToArray();
            }

            lacksCopy = true;
            builder.Reset(RecordBatchOptions.Default);
            builder.Append(timestampMs, key: null, value: null, HeadersOf(firstOffset, default));
        }

        return builder.Build().ToArray();
    }

    private RecordHeader[] HeadersOf(long offset, OriginalRecord copied) =>
    [
        .. copied.SchemaIds ?? [],
        Header("topic", topic),
        Header("partition", from.Partition.ToString(CultureInfo.InvariantCulture)),
        Header("offset", offset.ToString(CultureInfo.InvariantCulture)),
        Header("group", from.GroupId),
        Header("delivery.count", records.DeliveryCount.ToString(CultureInfo.InvariantCulture)),
        Header("message", reason),
    ];

    private static RecordHeader Header(string name, string value) =>
        new(Prefix + name, Encoding.UTF8.GetBytes(value));
}
