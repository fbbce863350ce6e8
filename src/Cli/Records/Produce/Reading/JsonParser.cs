using System.Runtime.InteropServices;
using System.Text;
using System.Text.Json;
using System.Text.Unicode;
using KRaftSharp.Cli.Input;
using KRaftSharp.Cli.Records.Consume;
using KRaftSharp.Cli.Records.Produce.Encoders;
using KRaftSharp.Cli.Records.Schemas;
using KRaftSharp.Client.Producer;
using KRaftSharp.Operations;
using KRaftSharp.Protocol.Records;

namespace KRaftSharp.Cli.Records.Produce.Reading;

/// <summary>Reads a record from the JSON of <see cref="JsonRecordFormat"/> or of <c>kcat -J</c>.</summary>
/// <remarks>Any other shape is an error: an unknown field would be lost, and a missing value would become a tombstone.
/// A key or value that is not a string is sent as its JSON text.</remarks>
/// <param name="shown">Turns a key or value that was decoded to JSON back into its stored format. With null, it is sent
/// as that JSON.</param>
/// <param name="warn">Receives one warning, for the first record whose timestamp is -1.</param>
internal sealed class JsonParser(ShownRecords? shown = null, Action<string>? warn = null) : RecordParser
{
    private const string Shape = "a record is an object such as {\"key\": \"a\", \"value\": \"b\"}; "
        + "to send each line as a value, leave out --format json";

    // These describe the place that a record was read from.
    private static readonly string[] IgnoredFields =
    [
        "topic", "offset", "deliveries", "tstype", "broker", "timestampType", "leaderEpoch", "sequence",
    ];

    private bool _hasWarnedOfTime;

    /// <summary>Converts the text of <c>key</c>. The bytes of <c>keyBase64</c> stay as they are.</summary>
    public PartEncoder Key { get; init; } = text => text;

    /// <summary>Converts the text of <c>value</c> in the same way.</summary>
    public PartEncoder Value { get; init; } = text => text;

    /// <summary>True for a line as <c>consume</c>, <c>search</c> and kcat print it: it has the place of a record, and
    /// no field that a record lacks.</summary>
    public static bool IsPrinted(ReadOnlySpan<byte> line)
    {
        try
        {
            Dictionary<string, JsonProperty> fields = ReadFields(JsonElement.Parse(line), isHeader: false);
            return fields.ContainsKey("topic") && fields.ContainsKey("partition") && fields.ContainsKey("offset");
        }
        catch (Exception error) when (error is JsonException or InvalidOperationException or FormatException)
        {
            return false;
        }
    }

    public override ProducerRecord Parse(ReadOnlyMemory<byte> line, ProducerRecord template)
    {
        try
        {
            using JsonDocument document = JsonDocument.Parse(line);
            Dictionary<string, JsonProperty> fields = ReadFields(document.RootElement, isHeader: false);
            if (fields["value"].Name != "payload" && !Utf8.IsValid(line.Span))
            {
                throw new FormatException($"the text is not UTF-8; {TextFile.EncodingHint}");
            }

            ProducerRecord record = template with
            {
                Key = fields.TryGetValue("key", out JsonProperty key) ? ReadBytes(key) : null,
                Value = ReadBytes(fields["value"]),
                Partition = template.Partition ?? (int?)ReadNumber(fields, "partition", int.MaxValue),
                TimestampMs = ReadNumber(fields, "timestamp", long.MaxValue),
                Headers = fields.TryGetValue("headers", out JsonProperty headers)
                    ? [.. template.Headers ?? [], .. ReadHeaders(headers.Value)]
                    : template.Headers,
            };
            if (record.Key is { } text && key.Name == "key" && !fields.ContainsKey("key" + StoredForm.Suffix))
            {
                record = record with { Key = Key(text) };
            }

            if (record.Value is { } value && fields["value"].Name != "valueBase64"
                && !fields.ContainsKey("value" + StoredForm.Suffix))
            {
                record = record with { Value = Value(value) };
            }

            if (!_hasWarnedOfTime && record.TimestampMs is null
                && fields.TryGetValue("timestamp", out var time) && time.Value.ValueKind == JsonValueKind.Number)
            {
                _hasWarnedOfTime = true;
                warn?.Invoke("warning: a record without a timestamp (-1) gets the current time");
            }

            return Restore(Restore(record, fields, "key"), fields, "value");
        }
        catch (Exception error) when (error is JsonException or InvalidOperationException)
        {
            throw new FormatException($"invalid JSON (each line must hold one object): {error.Message}", error);
        }
    }

    private ProducerRecord Restore(ProducerRecord record, Dictionary<string, JsonProperty> fields, string part)
    {
        if (!fields.TryGetValue(part + StoredForm.Suffix, out JsonProperty form)
            || form.Value.ValueKind == JsonValueKind.Null || !fields.TryGetValue(part, out JsonProperty field)
            || field.Name != part)
        {
            return record;
        }

        (StoredForm stored, bool isKey) = (StoredForm.Read(form), part == "key");
        if (isKey && shown is not null && PlainFormat.Find(stored.Format) is { } plain && record.Key is not null)
        {
            string text = $"{field.Value}";
            return record with
            {
                Key = text == plain.ToText(stored.Bytes) ? stored.Bytes : plain.ToBytes(text)
                    ?? throw new FormatException($"the key \"{TextFile.Excerpt(text)}\" is no {plain.Name}"),
            };
        }

        bool isCopy = !fields.TryGetValue("topic", out JsonProperty origin) || $"{origin.Value}" != record.Topic;
        return shown?.Restore(record, isKey, field.Value, stored, isCopy)
            ?? (stored.HasSchema ? ShownRecords.WithoutId(record, isKey) : record);
    }

    /// <summary>
    /// Returns the fields of a record or a header, each under one name for all its spellings. For example,
    /// <c>valueBase64</c> and kcat's <c>payload</c> are both found under <c>value</c>.
    /// </summary>
    private static Dictionary<string, JsonProperty> ReadFields(JsonElement owner, bool isHeader)
    {
        string shape = isHeader ? "a header is an object such as {\"key\": \"a\", \"value\": \"b\"}" : Shape;
        if (owner.ValueKind != JsonValueKind.Object)
        {
            throw new FormatException(shape);
        }

        Dictionary<string, JsonProperty> fields = [];
        foreach (JsonProperty field in owner.EnumerateObject())
        {
            string name = field.Name;
            string meaning = name switch
            {
                "key" or "keyBase64" => "key",
                "value" or "valueBase64" or "payload" => "value",
                "timestamp" or "ts" when !isHeader => "timestamp",
                "keyStored" or "valueStored" when !isHeader => name,
                _ when !isHeader && (name is "partition" or "headers" || IgnoredFields.Contains(name)) => name,
                _ => throw new FormatException($"unknown field \"{TextFile.Excerpt(name)}\": {shape}"),
            };
            if (!fields.TryAdd(meaning, field))
            {
                throw new FormatException($"\"{fields[meaning].Name}\" and \"{name}\" both give the {meaning}");
            }
        }

        return fields.ContainsKey("value")
            ? fields
            : throw new FormatException($"\"value\" is missing (write \"value\": null for a null value): {shape}");
    }

    private static IEnumerable<RecordHeader> ReadHeaders(JsonElement headers) => headers.ValueKind switch
    {
        JsonValueKind.Null => [],
        JsonValueKind.Object => headers.EnumerateObject().Select(
            header => new RecordHeader(header.Name, ReadBytes(header.Value))),
        JsonValueKind.Array when headers.GetArrayLength() > 0 && headers[0].ValueKind == JsonValueKind.String =>
            headers.EnumerateArray().Chunk(2).Select(pair => pair is [{ ValueKind: JsonValueKind.String }, _]
                ? new RecordHeader(ReadBytes(pair[0]), ReadBytes(pair[1]))
                : throw new FormatException("a flat list of \"headers\" must alternate between name and value")),
        JsonValueKind.Array => headers.EnumerateArray().Select(header => ReadFields(header, isHeader: true)).Select(
            fields => fields.TryGetValue("key", out JsonProperty key) && ReadBytes(key) is { } name
                ? new RecordHeader(name, ReadBytes(fields["value"]))
                : throw new FormatException("a header has no \"key\"")),
        _ => throw new FormatException("\"headers\" must be a list or an object"),
    };

    // Kafka writes -1 for an unknown partition or timestamp.
    private static long? ReadNumber(Dictionary<string, JsonProperty> fields, string meaning, long max)
    {
        if (!fields.TryGetValue(meaning, out JsonProperty field) || field.Value.ValueKind == JsonValueKind.Null)
        {
            return null;
        }

        if (field.Value.ValueKind != JsonValueKind.Number || !field.Value.TryGetInt64(out long number)
            || number < -1 || number > max)
        {
            throw new FormatException($"\"{field.Name}\" must be a whole number from 0 to {max}, "
                + $"not {TextFile.Excerpt(field.Value.GetRawText())}");
        }

        return number < 0 ? null : number;
    }

    private static byte[]? ReadBytes(JsonProperty field) => field.Value.ValueKind switch
    {
        _ when !field.Name.EndsWith("Base64", StringComparison.Ordinal) => ReadBytes(field.Value),
        JsonValueKind.Null => null,
        JsonValueKind.String when field.Value.TryGetBytesFromBase64(out byte[]? bytes) => bytes,
        _ => throw new FormatException($"\"{field.Name}\" is not base64"),
    };

    private static byte[]? ReadBytes(JsonElement value) => value.ValueKind switch
    {
        JsonValueKind.Null => null,
        JsonValueKind.String when JsonMarshal.GetRawUtf8Value(value) is var raw && !Utf8.IsValid(raw) => OfKcat(raw),
        JsonValueKind.String => Encoding.UTF8.GetBytes(value.GetString()!),
        _ => JsonMarshal.GetRawUtf8Value(value).ToArray(),
    };

    // kcat escapes only quotes, backslashes and control characters, and copies all other bytes. Read as ISO 8859-1,
    // each byte is one character.
    private static byte[] OfKcat(ReadOnlySpan<byte> quoted) =>
        Encoding.Latin1.GetBytes(JsonElement.Parse(Encoding.Latin1.GetString(quoted)).GetString()!);
}
