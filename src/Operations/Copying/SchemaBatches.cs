using KRaftSharp.Protocol.Records;
using KRaftSharp.Registry.State;

namespace KRaftSharp.Operations.Copying;

/// <summary>Decodes the batches of <c>_schemas</c>, whether they come from this cluster or from another.</summary>
internal static class SchemaBatches
{
    public const string MaxIdsHeader = "kraftsharp.max.ids";

    private const int MaxDecompressedBytes = 64 * 1024 * 1024;

    public static IOException Damaged() => new("its log is corrupt on the leader");

    /// <summary>Returns the records from an offset on, and moves the offset past them.</summary>
    public static List<SchemaRecord> RecordsOf(ReadOnlySpan<byte> bytes, ref long offset)
    {
        List<SchemaRecord> records = [];
        for (RecordBatchEnumerator batches = new(bytes); batches.MoveNext();)
        {
            RecordBatchView batch = batches.Current;
            if (!batch.IsCrcValid())
            {
                throw Damaged();
            }

            using RecordReader reader = new(batch, MaxDecompressedBytes);
            while (!batch.IsControl && reader.MoveNext())
            {
                ref readonly RecordView record = ref reader.Current;
                if (record.Offset >= offset)
                {
                    records.Add(new SchemaRecord(record.Key.ToArray(), record.HasValue ? record.Value.ToArray() : null)
                    {
                        Offset = record.Offset,
                        TimestampMs = record.Timestamp,
                        MaxIds = MaxIdsOf(record),
                    });
                }
            }

            offset = reader.Error == RecordErrorKind.None
                ? batch.NextOffset
                : throw new RegistryException(50001, $"Cannot read _schemas at offset {offset}: {reader.Error}");
        }

        return records;
    }

    private static byte[]? MaxIdsOf(in RecordView record)
    {
        RecordHeaderEnumerator headers = record.Headers;
        return headers.MoveNext() && headers.Current.KeyText == MaxIdsHeader ? headers.Current.Value.ToArray() : null;
    }
}
