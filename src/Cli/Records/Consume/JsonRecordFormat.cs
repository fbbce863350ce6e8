using System.Text;
using System.Text.Json;
using KRaftSharp.Protocol.Compression;
using KRaftSharp.Protocol.Records;

namespace KRaftSharp.Cli.Records.Consume;

/// <summary>Writes a record as one line of JSON. Bytes that are not valid UTF-8 become base64.</summary>
internal static class JsonRecordFormat
{
    public static void Write(Utf8JsonWriter json, PooledBytes output, in PrintedRecord record)
    {
        json.Reset(output);
        json.WriteStartObject();
        json.WriteString("topic", record.Partition.Topic);
        json.WriteNumber("partition", record.Partition.Partition);
        json.WriteNumber("offset", record.Offset);
        json.WriteNumber("timestamp", record.TimestampMs);
        if (record.DeliveryCount is { } deliveries)
        {
            json.WriteNumber("deliveries", deliveries);
        }

        WriteContents(json, record);
        record.StoredKey?.Write(json, "key");
        record.StoredValue?.Write(json, "value");
        json.WriteEndObject();
        json.Flush();
        output.WriteByte((byte)'\n');
    }

    /// <summary>Writes the key, the value and the headers into the current object.</summary>
    public static void WriteContents(Utf8JsonWriter json, in PrintedRecord record)
    {
        WriteBytes(json, "key", record.HasKey, record.Key);
        WriteBytes(json, "value", record.HasValue, record.Value);
        json.WriteStartArray("headers");
        foreach (RecordHeader header in record.Headers)
        {
            json.WriteStartObject();
            json.WriteString("key", Encoding.UTF8.GetString(header.Key.Span));
            WriteBytes(json, "value", header.Value is not null, header.Value.GetValueOrDefault().Span);
            json.WriteEndObject();
        }

        json.WriteEndArray();
    }

    /// <summary>Writes UTF-8 as a string, and other bytes as base64 in a field with the suffix <c>Base64</c>.</summary>
    private static void WriteBytes(Utf8JsonWriter json, string name, bool isPresent, ReadOnlySpan<byte> bytes)
    {
        if (!isPresent)
        {
            json.WriteNull(name);
        }
        else if (System.Text.Unicode.Utf8.IsValid(bytes))
        {
            json.WriteString(name, bytes);
        }
        else
        {
            json.WriteBase64String(name + "Base64", bytes);
        }
    }
}
