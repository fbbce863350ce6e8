using System.Buffers;
using System.Text.Json;
using System.Text.Unicode;
using KRaftSharp.Protocol.Records;
using KRaftSharp.Server.Admin.Budget;
using KRaftSharp.Server.Admin.Json;

namespace KRaftSharp.Server.Admin.Routes.Records;

/// <summary>Writes records as the JSON of <see cref="RecordData"/>, with commas between them. It reads them in their
/// batches, because objects for them could take many times their size.</summary>
internal sealed class RecordListWriter(ResponseBuffer buffer)
{
    private static readonly SearchValues<byte> ControlBytes = SearchValues.Create(
        [.. Enumerable.Range(0, 32).Except(['\t', '\n', '\r']).Append(0x7F).Select(code => (byte)code)]);

    public int Count { get; private set; }

    /// <returns>False if the budget has no room for another record.</returns>
    /// <exception cref="BudgetException">It has none for the first.</exception>
    public bool TryWrite(in RecordView record)
    {
        long start = buffer.Length;
        try
        {
            buffer.Write(Count > 0 ? ","u8 : []);
            using Utf8JsonWriter json = new(buffer);
            Write(json, record);
        }
        catch (BudgetException) when (Count > 0)
        {
            buffer.Truncate(start);
            return false;
        }

        Count++;
        return true;
    }

    private static void Write(Utf8JsonWriter json, in RecordView record)
    {
        json.WriteStartObject();
        json.WriteNumber("offset"u8, record.Offset);
        json.WriteNumber("timestamp_ms"u8, record.Timestamp);
        Write(json, "key"u8, record.Key, record.HasKey);
        Write(json, "value"u8, record.Value, record.HasValue);
        json.WriteStartArray("headers"u8);
        foreach (RecordHeaderView header in record.Headers)
        {
            json.WriteStartObject();
            json.WritePropertyName("name"u8);
            json.WriteSegments(header.Key, asBase64: false);
            Write(json, "value"u8, header.Value, header.HasValue);
            json.WriteEndObject();
        }

        json.WriteEndArray();
        json.WriteEndObject();
    }

    /// <summary>Writes bytes as JSON, as text, or else as base64.</summary>
    private static void Write(Utf8JsonWriter json, ReadOnlySpan<byte> name, ReadOnlySpan<byte> bytes, bool exists)
    {
        if (!exists)
        {
            json.WriteNull(name);
            return;
        }

        string format = FormatOf(bytes);
        json.WriteStartObject(name);
        json.WriteString("format"u8, format);
        json.WriteNumber("size"u8, bytes.Length);
        if (format == "json")
        {
            json.WriteNull("text"u8);
            json.WritePropertyName("json"u8);
            json.WriteRawValue(bytes, skipInputValidation: true);
        }
        else
        {
            json.WritePropertyName("text"u8);
            json.WriteSegments(bytes, asBase64: format == "base64");
            json.WriteNull("json"u8);
        }

        json.WriteEndObject();
    }

    private static string FormatOf(ReadOnlySpan<byte> bytes) => bytes switch
    {
        _ when !Utf8.IsValid(bytes) => "base64",
        [(byte)'{' or (byte)'[', ..] when IsJson(bytes) => "json",
        _ => HasControlCharacter(bytes) ? "base64" : "text",
    };

    private static bool IsJson(ReadOnlySpan<byte> utf8)
    {
        TurnMeter.Spend(utf8.Length);
        try
        {
            Utf8JsonReader reader = new(utf8);
            reader.Read();
            reader.Skip();
            return !reader.Read();
        }
        catch (JsonException)
        {
            return false;
        }
    }

    private static bool HasControlCharacter(ReadOnlySpan<byte> utf8)
    {
        // U+0080 to U+009F are the bytes C2 80 to C2 9F.
        for (ReadOnlySpan<byte> rest = utf8; rest.IndexOf((byte)0xC2) is >= 0 and int at; rest = rest[(at + 1)..])
        {
            if (rest[at + 1] < 0xA0)
            {
                return true;
            }
        }

        return utf8.ContainsAny(ControlBytes);
    }
}
