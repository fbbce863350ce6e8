using System.Buffers;
using System.IO.Pipelines;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using KRaftSharp.Operations;
using KRaftSharp.Operations.Search.Decoding;
using KRaftSharp.Operations.Search.Matching;
using KRaftSharp.Protocol.Records;
using KRaftSharp.Registry;
using KRaftSharp.Server.Admin.Budget;
using KRaftSharp.Server.Admin.Json;
using KRaftSharp.Server.Admin.Search.Scanning;

namespace KRaftSharp.Server.Admin.Search;

/// <summary>Writes the hits and the progress of a search as lines of JSON.</summary>
/// <remarks>Keys and values are strings even if they hold JSON, so that no parser can change their numbers.</remarks>
internal sealed class SearchOutput(PipeWriter body, SearchQuery query, RequestBudget budget) : IDisposable
{
    private const int FlushBytes = 32 * 1024;

    private readonly Utf8JsonWriter _json = new(body, new JsonWriterOptions
    {
        Encoder = System.Text.Encodings.Web.JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
    });

    private readonly MemoryLease _decoded = budget.NewLease();
    private long _flushed;

    private long Unflushed => _json.BytesCommitted + _json.BytesPending - _flushed;

    /// <summary>Writes hits in turns. Even a large hit is sent in pieces, so a slow reader holds no copy.</summary>
    /// <exception cref="BudgetException">The budget has no room for too long.</exception>
    public async Task WriteAsync(IEnumerable<(int Partition, SearchHit Hit)> hits)
    {
        Queue<(int Partition, SearchHit Hit)> left = new(hits);
        IEnumerator<long>? line = null;
        while (left.Count > 0)
        {
            await budget.RetryAsync(() => budget.RunAsync(Print));
            await (left.Count > 0 ? FlushAsync() : default);
        }

        bool Print()
        {
            while (Unflushed < FlushBytes && left.TryPeek(out (int Partition, SearchHit Hit) next))
            {
                line ??= Start(next.Partition, next.Hit).GetEnumerator();
                if (line.MoveNext())
                {
                    TurnMeter.Spend(line.Current);
                }
                else
                {
                    (_, line) = (left.Dequeue(), null);
                    _decoded.Resize(0);
                }
            }

            return true;
        }
    }

    public void Write(SearchProgress progress)
    {
        JsonSerializer.Serialize(_json, progress, SearchJson.Default.SearchProgress);
        EndLine();
    }

    public async ValueTask FlushAsync()
    {
        _json.Flush();
        _flushed = _json.BytesCommitted;
        await body.FlushAsync(budget.Aborted);
    }

    public void Dispose()
    {
        _decoded.Dispose();
        _json.Dispose();
    }

    private void EndLine()
    {
        _json.Flush();
        _flushed -= _json.BytesCommitted;
        _json.Reset();
        body.Write("\n"u8);
    }

    private IEnumerable<long> Start(int partition, SearchHit hit)
    {
        (Part key, Part value) = (Shorten(Decode(hit, isKey: true)), Decode(hit, isKey: false));
        string?[] fields = FieldsOf(
            hit.Value, query.HasDatesInFields && value.Shown is { } dated ? new(dated, null) : value.Decoded);
        value = Shorten(value);
        _decoded.Resize(key.HeldBytes + value.HeldBytes);
        return Write(partition, hit, key, value, fields);
    }

    private string?[] FieldsOf(byte[]? stored, ShownJson? shown)
    {
        string?[] fields = new string?[query.ShownFields.Length];
        ReadOnlySpan<byte> json =
            fields.Length > 0 ? query.Scan.Filter.Decoder.FieldsOf(stored, shown, TurnMeter.SpendCheck) : [];
        for (int i = 0; i < fields.Length; i++)
        {
            TurnMeter.Spend(json.Length);
            fields[i] = query.ShownFields[i].Select(json);
        }

        return fields;
    }

    private Part Decode(SearchHit hit, bool isKey)
    {
        if ((isKey ? hit.Key : hit.Value) is not { } bytes)
        {
            return default;
        }

        byte[]? id = hit.Headers.FindLast(header => Ascii.Equals(SchemaIdHeader.Name(isKey), header.Name))?.Value;
        ShownDecoder decoder = query.Scan.Filter.Decoder;
        Part part = new(bytes, decoder.Decode(bytes, isKey, id, TurnMeter.SpendCheck));
        if (isKey && decoder.KeyFormat?.ToText(bytes) is { } text)
        {
            return part with { Shown = Encoding.UTF8.GetBytes(text), ShownFormat = decoder.KeyFormat.Name };
        }

        return part with { Shown = decoder.WithDates(bytes, isKey, id, part.Decoded, TurnMeter.SpendCheck) };
    }

    // Keeps one byte more than the preview needs, so that WriteText notices the excess and marks the text as cut.
    private Part Shorten(Part part) => part with
    {
        Decoded = part.Decoded is var (json, schema) && json.Length - 1 > query.Preview
            ? new(json[..(query.Preview + 1)], schema is null ? null : schema with { Json = [] })
            : part.Decoded,
        Shown = part.Shown?.Length - 1 > query.Preview ? part.Shown![..(query.Preview + 1)] : part.Shown,
    };

    /// <summary>Writes the line of a hit. Yields the size of each piece of its strings.</summary>
    private IEnumerable<long> Write(int partition, SearchHit hit, Part key, Part value, string?[] fields)
    {
        _json.WriteStartObject();
        _json.WriteString("type"u8, "record"u8);
        _json.WriteString("topic"u8, query.Topic.Name);
        _json.WriteNumber("partition"u8, partition);
        _json.WriteNumber("offset"u8, hit.Offset);
        _json.WriteNumber("timestamp_ms"u8, hit.TimestampMs);
        foreach (long piece in Write("key", key).Concat(Write("value", value)))
        {
            yield return piece;
        }

        _json.WriteStartArray("headers"u8);
        foreach (HitHeader header in hit.Headers)
        {
            _json.WriteStartObject();
            foreach (long piece in WriteString("name", Encoding.UTF8.GetBytes(header.Name), asBase64: false)
                .Concat(Write("value", new Part(header.Value, null))))
            {
                yield return piece;
            }

            _json.WriteEndObject();
        }

        _json.WriteEndArray();
        if (fields.Length > 0)
        {
            _json.WriteStartObject("fields"u8);
            foreach ((JsonCondition field, string? text) in query.ShownFields.Zip(fields))
            {
                _json.WriteString(field.Path, text);
                yield return text?.Length ?? 0;
            }

            _json.WriteEndObject();
        }

        _json.WritePropertyName("batch"u8);
        JsonSerializer.Serialize(_json, hit.Batch, SearchJson.Default.HitBatch);
        _json.WriteEndObject();
        EndLine();
    }

    private IEnumerable<long> WriteString(string name, ReadOnlyMemory<byte> bytes, bool asBase64)
    {
        _json.WritePropertyName(name);
        do
        {
            int length = _json.WriteSegment(bytes.Span, asBase64);
            bytes = bytes[length..];
            yield return length;
        }
        while (!bytes.IsEmpty);
    }

    private static string FormatOf(ReadOnlySpan<byte> bytes) => bytes.Trim(" \t\r\n"u8) switch
    {
        _ when !PlainFormat.IsText(bytes) => "base64",
        [(byte)'{', .., (byte)'}'] or [(byte)'[', .., (byte)']'] => "json",
        _ => "text",
    };

    private IEnumerable<long> Write(string name, Part part)
    {
        if (part is not ({ } stored, var decoded))
        {
            _json.WriteNull(name);
            yield break;
        }

        _json.WriteStartObject(name);
        _json.WriteNumber("size"u8, stored.Length);
        foreach (long piece in WriteText(decoded?.Json ?? stored, decoded is null ? FormatOf(stored) : "json"))
        {
            yield return piece;
        }

        if (decoded is not null)
        {
            WriteOrigin(decoded.Value.Schema);
            foreach (long piece in query.Preview == int.MaxValue ? WriteString("base64", stored, asBase64: true) : [])
            {
                yield return piece;
            }
        }

        if (part.Shown is { } shown)
        {
            _json.WriteStartObject("shown"u8);
            foreach (long piece in WriteText(shown, part.ShownFormat ?? "json"))
            {
                yield return piece;
            }

            _json.WriteEndObject();
        }

        _json.WriteEndObject();
    }

    private IEnumerable<long> WriteText(byte[] bytes, string format)
    {
        int length = Math.Min(bytes.Length, query.Preview);
        while (format != "base64" && length < bytes.Length && (bytes[length] & 0xC0) == 0x80)
        {
            length--; // back to the start of a character
        }

        _json.WriteString("format"u8, format);
        foreach (long piece in WriteString("text", bytes.AsMemory(0, length), format == "base64"))
        {
            yield return piece;
        }

        if (length < bytes.Length)
        {
            _json.WriteBoolean("is_cut"u8, true);
        }
    }

    private void WriteOrigin(DecodedRecord? schema)
    {
        if (schema is null)
        {
            _json.WriteString("encoding"u8, "msgpack"u8);
            return;
        }

        _json.WriteStartObject("schema"u8);
        _json.WriteNumber("id"u8, schema.Id);
        _json.WriteString("type"u8, schema.Type);
        _json.WriteString("subject"u8, schema.Subject);
        _json.WriteNumber("version"u8, schema.Version);
        _json.WriteString("guid"u8, schema.Guid);
        _json.WriteBoolean("is_deleted"u8, schema.IsDeleted);
        _json.WriteEndObject();
    }

    /// <summary>A key, a value, or the value of a header.</summary>
    private readonly record struct Part(byte[]? Stored, ShownJson? Decoded)
    {
        /// <summary>The text for people, if it differs: a key in the chosen form, or JSON with dates.</summary>
        public byte[]? Shown { get; init; }

        /// <summary>The name of the key's form; null for JSON.</summary>
        public string? ShownFormat { get; init; }

        public long HeldBytes => (Decoded?.Json.Length ?? 0L) + (Shown?.Length ?? 0);
    }
}

/// <param name="Type">progress, or end in the last line.</param>
/// <param name="Older">The cursor before the records so far.</param>
/// <param name="Newer">The cursor after them.</param>
/// <param name="Waiting">The partitions that are being retried.</param>
/// <param name="FetchedFrom">The leaders that were read with Fetch requests.</param>
/// <param name="WaitingCause">The last error of the first partition that is being retried.</param>
/// <param name="Warnings">The parts of the search that had no effect, and the records that it has not read.</param>
internal sealed record SearchProgress(
    string Type, long Hits, long ScannedRecords, long ScannedBytes, long TotalBytes, long BytesPerSecond,
    long ElapsedMs, string Older, string Newer, bool HasMore, int[] Waiting, int[] FetchedFrom, SearchError[] Errors,
    string? WaitingCause, string[] Warnings, UnsearchedRange[] Unread)
{
    public required string Topic { get; init; }

    /// <summary>The id of the topic to which the cursors belong.</summary>
    public string? TopicId { get; init; }

    /// <summary>The number of topics that the response has after this one.</summary>
    public int TopicsLeft { get; init; }

    /// <summary>What the search has compared. Set only in the last line of a search without hits.</summary>
    public string? Compared { get; init; }

    /// <summary>The line for people that says what such a search did.</summary>
    public string? Summary { get; init; }
}

internal sealed record SearchError(int Partition, string Message);

// The generated writers would turn a null array of bytes into an empty string, so only metadata is generated.
[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower, GenerationMode = JsonSourceGenerationMode.Metadata)]
[JsonSerializable(typeof(ScanResult[]))]
[JsonSerializable(typeof(SearchProgress))]
internal sealed partial class SearchJson : JsonSerializerContext;
