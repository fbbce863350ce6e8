using System.Buffers;
using System.IO.Pipelines;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Unicode;
using KRaftSharp.Registry;
using KRaftSharp.Server.Admin.Search.Scanning;

namespace KRaftSharp.Server.Admin.Search;

/// <summary>Writes the hits and the progress of a search as lines of JSON.</summary>
/// <remarks>Keys and values are strings even if they hold JSON, so that no parser can change their numbers.</remarks>
internal sealed class SearchOutput(PipeWriter body, SearchQuery query, CancellationToken cancellation) : IDisposable
{
    private const int FlushBytes = 64 * 1024;

    private static readonly SearchValues<byte> ControlBytes = SearchValues.Create(
        [.. Enumerable.Range(0, 32).Where(code => code is not ('\t' or '\n' or '\r')).Select(code => (byte)code)]);

    private readonly Utf8JsonWriter _json = new(body, new JsonWriterOptions
    {
        Encoder = System.Text.Encodings.Web.JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
    });

    private long _unflushed;

    public ValueTask WriteAsync(int partition, SearchHit hit)
    {
        _json.WriteStartObject();
        _json.WriteString("type"u8, "record"u8);
        _json.WriteNumber("partition"u8, partition);
        _json.WriteNumber("offset"u8, hit.Offset);
        _json.WriteNumber("timestamp_ms"u8, hit.TimestampMs);
        Write("key"u8, hit.Key, Decode(hit, isKey: true));
        Write("value"u8, hit.Value, Decode(hit, isKey: false));
        _json.WriteStartArray("headers"u8);
        foreach (HitHeader header in hit.Headers)
        {
            _json.WriteStartObject();
            _json.WriteString("name"u8, header.Name);
            Write("value"u8, header.Value, null);
            _json.WriteEndObject();
        }

        _json.WriteEndArray();
        _json.WritePropertyName("batch"u8);
        JsonSerializer.Serialize(_json, hit.Batch, SearchJson.Default.HitBatch);
        _json.WriteEndObject();
        EndLine();
        return _unflushed < FlushBytes ? default : FlushAsync();
    }

    public void Write(SearchProgress progress)
    {
        JsonSerializer.Serialize(_json, progress, SearchJson.Default.SearchProgress);
        EndLine();
    }

    public async ValueTask FlushAsync()
    {
        _unflushed = 0;
        await body.FlushAsync(cancellation);
    }

    public void Dispose() => _json.Dispose();

    private void EndLine()
    {
        _json.Flush();
        _unflushed += _json.BytesCommitted;
        _json.Reset();
        body.Write("\n"u8);
    }

    private DecodedRecord? Decode(SearchHit hit, bool isKey) => (isKey ? hit.Key : hit.Value) is not { } bytes ? null
        : query.Scan.Filter.Decoder?.Decode(query.Topic.Name, isKey, bytes,
            hit.Headers.FindLast(header => Ascii.Equals(RecordDecoder.HeaderName(isKey), header.Name))?.Value);

    private void Write(ReadOnlySpan<byte> name, byte[]? stored, DecodedRecord? decoded)
    {
        if (stored is null)
        {
            _json.WriteNull(name);
            return;
        }

        ReadOnlySpan<byte> bytes = decoded?.Json ?? stored;
        int length = Math.Min(bytes.Length, query.Preview);
        _json.WriteStartObject(name);
        _json.WriteNumber("size"u8, stored.Length);
        if (Utf8.IsValid(bytes) && !bytes.ContainsAny(ControlBytes))
        {
            while (length < bytes.Length && (bytes[length] & 0xC0) == 0x80)
            {
                length--; // back to the start of a character
            }

            bool isJson = bytes.Trim(" \t\r\n"u8) is [(byte)'{', .., (byte)'}'] or [(byte)'[', .., (byte)']'];
            _json.WriteString("format"u8, isJson || decoded is not null ? "json"u8 : "text"u8);
            _json.WriteString("text"u8, bytes[..length]);
        }
        else
        {
            _json.WriteString("format"u8, "base64"u8);
            _json.WriteBase64String("text"u8, bytes[..length]);
        }

        if (length < bytes.Length)
        {
            _json.WriteBoolean("is_cut"u8, true);
        }

        if (decoded is not null)
        {
            _json.WriteStartObject("schema"u8);
            _json.WriteNumber("id"u8, decoded.Id);
            _json.WriteString("type"u8, decoded.Type);
            _json.WriteString("subject"u8, decoded.Subject);
            _json.WriteNumber("version"u8, decoded.Version);
            _json.WriteEndObject();
            if (query.Preview == int.MaxValue)
            {
                _json.WriteBase64String("base64"u8, stored);
            }
        }

        _json.WriteEndObject();
    }
}

/// <param name="Type">progress, or end in the last line.</param>
/// <param name="Older">The cursor before the records so far.</param>
/// <param name="Newer">The cursor after them.</param>
/// <param name="Waiting">The partitions that are being retried.</param>
/// <param name="FetchedFrom">The leaders that were read with Fetch requests.</param>
internal sealed record SearchProgress(
    string Type, long Hits, long ScannedRecords, long ScannedBytes, long TotalBytes, long BytesPerSecond,
    long ElapsedMs, string Older, string Newer, bool HasMore, int[] Waiting, int[] FetchedFrom, SearchError[] Errors);

internal sealed record SearchError(int Partition, string Message);

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower)]
[JsonSerializable(typeof(ScanResult[]))]
[JsonSerializable(typeof(SearchProgress))]
internal sealed partial class SearchJson : JsonSerializerContext;
