using System.Text.Json;
using KRaftSharp.Cli.Records;
using KRaftSharp.Cli.Records.Consume;
using KRaftSharp.Protocol.Compression;
using KRaftSharp.Protocol.Records;

namespace KRaftSharp.Cli.Dump;

/// <summary>Prints the batches of a segment or of a metadata snapshot, and their records.</summary>
internal static class SegmentDump
{
    /// <returns>False if any part of the file is not a valid batch.</returns>
    public static bool Write(string path, bool isMetadata, bool deep, DumpOutput output)
    {
        using BatchFile file = new(path);
        bool isValid = true;
        for (long at = 0, length = file.Length; at < length;)
        {
            if (file.Read(at, out RecordBatchView batch) is { } error)
            {
                return output.WriteError(error, at);
            }

            isValid &= WriteBatch(file, batch, at, output);
            if (deep || isMetadata)
            {
                isValid &= WriteRecords(batch, isMetadata, at, output);
            }

            at += batch.SizeInBytes;
        }

        return isValid;
    }

    private static bool WriteBatch(BatchFile file, RecordBatchView batch, long position, DumpOutput output)
    {
        bool isValid = batch.IsCrcValid();
        Utf8JsonWriter json = output.Begin();
        json.WriteNumber("baseOffset", batch.BaseOffset);
        json.WriteNumber("lastOffset", batch.LastOffset);
        json.WriteNumber("count", batch.RecordCount);
        json.WriteNumber("baseSequence", batch.BaseSequence);
        json.WriteNumber("lastSequence", batch.LastSequence);
        json.WriteNumber("producerId", batch.ProducerId);
        json.WriteNumber("producerEpoch", batch.ProducerEpoch);
        json.WriteNumber("partitionLeaderEpoch", batch.PartitionLeaderEpoch);
        json.WriteBoolean("isTransactional", batch.IsTransactional);
        json.WriteBoolean("isControl", batch.IsControl);
        json.WriteNumber("position", position);
        json.WriteString("timestampType", batch.TimestampType.ToString());
        json.WriteNumber("maxTimestamp", batch.MaxTimestamp);
        if (batch.DeleteHorizonMs is { } horizon)
        {
            json.WriteNumber("deleteHorizonMs", horizon);
        }

        json.WriteNumber("size", batch.SizeInBytes);
        json.WriteString("compression", PayloadCodecs.NameOf(file.Stored.Codec));
        json.WriteNumber("crc", file.Stored.Crc);
        json.WriteBoolean("isValid", isValid);
        output.End();
        return isValid;
    }

    private static bool WriteRecords(RecordBatchView batch, bool isMetadata, long position, DumpOutput output)
    {
        using RecordReader records = new(batch);
        while (records.MoveNext())
        {
            Utf8JsonWriter json = output.Begin();
            json.WriteNumber("offset", records.Current.Offset);
            json.WriteNumber("timestamp", records.Current.Timestamp);
            if (batch.IsControl)
            {
                RecordContents.WriteControl(json, records.Current);
            }
            else if (isMetadata)
            {
                RecordContents.WriteMetadata(json, records.Current, output.ShowsSecrets);
            }
            else
            {
                json.WriteNumber("sequence", records.Current.Sequence);
                JsonRecordFormat.WriteContents(json, new PrintedRecord(default, records.Current));
            }

            output.End();
        }

        return records.Error == RecordErrorKind.None
            || output.WriteError($"records cannot be read: {records.Error}", position);
    }
}
