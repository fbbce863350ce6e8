using System.Buffers;
using System.Globalization;
using System.Text.Json;
using KRaftSharp.Log.Epochs;
using KRaftSharp.Protocol;

namespace KRaftSharp.Log.Remote.Layout;

/// <summary>Reads and writes a manifest in the format of Aiven's plugin, which rejects fields that it does not know.
/// </summary>
internal static class ManifestJson
{
    private const string Version = "1";
    private const int MaxIndexBytes = 256 * 1024 * 1024;

    private static readonly string[] IndexNames =
        ["offset", "timestamp", "producerSnapshot", "leaderEpoch", "transaction"];

    /// <exception cref="InvalidDataException">The text is no manifest.</exception>
    public static Manifest Parse(ReadOnlyMemory<byte> json)
    {
        try
        {
            using JsonDocument document = JsonDocument.Parse(json);
            JsonElement root = document.RootElement;
            if (Text(root, "version") != Version)
            {
                throw new InvalidDataException($"its version is not {Version}");
            }

            JsonElement indexes = Field(root, "segmentIndexes");
            return new Manifest(
                ChunksOf(Field(root, "chunkIndex")),
                Array.ConvertAll(IndexNames, name => PlaceOf(Field(indexes, name))),
                Field(root, "compression").GetBoolean(),
                Optional(root, "encryption") is { } encryption ? EncryptionOf(encryption) : null,
                Optional(root, "remoteLogSegmentMetadata") is { } metadata
                    ? Uuid.Parse(Text(Field(metadata, "remoteLogSegmentId"), "id"))
                    : null);
        }
        catch (Exception error) when (error is JsonException or InvalidOperationException or FormatException)
        {
            throw new InvalidDataException($"it is no manifest: {error.Message}", error);
        }
    }

    /// <summary>Returns the segment that a manifest describes, for a reader without the catalog.</summary>
    /// <exception cref="InvalidDataException">The text is no manifest of the named segment.</exception>
    public static RemoteSegment SegmentOf(ReadOnlyMemory<byte> json, ObjectName name)
    {
        try
        {
            using JsonDocument document = JsonDocument.Parse(json);
            JsonElement metadata = Field(document.RootElement, "remoteLogSegmentMetadata");
            IEnumerable<EpochEntry> epochs = Field(metadata, "segmentLeaderEpochs").EnumerateObject().Select(
                static one => new EpochEntry(int.Parse(one.Name, CultureInfo.InvariantCulture), one.Value.GetInt64()));
            RemoteSegment segment = new()
            {
                Partition = new RemotePartition(name.Topic, name.TopicId, name.Partition),
                Id = name.SegmentId,
                StartOffset = Field(metadata, "startOffset").GetInt64(),
                EndOffset = Field(metadata, "endOffset").GetInt64(),
                MaxTimestampMs = Field(metadata, "maxTimestampMs").GetInt64(),
                SizeBytes = Number(Field(document.RootElement, "chunkIndex"), "originalFileSize"),
                Epochs = [.. epochs.OrderBy(static entry => entry.Epoch)],
                State = RemoteSegmentState.CopyFinished,
            };
            return segment is { Epochs.Count: > 0, EndOffset: < long.MaxValue }
                && segment.StartOffset == name.StartOffset && segment.StartOffset <= segment.EndOffset
                    ? segment
                    : throw new InvalidDataException("its offsets or leader epochs are not valid");
        }
        catch (Exception error) when (
            error is JsonException or InvalidOperationException or FormatException or OverflowException)
        {
            throw new InvalidDataException($"it is no manifest: {error.Message}", error);
        }
    }

    /// <param name="manifest">Its chunks have a fixed size.</param>
    public static ReadOnlyMemory<byte> Write(Manifest manifest, RemoteSegment segment)
    {
        ArrayBufferWriter<byte> text = new();
        using (Utf8JsonWriter json = new(text))
        {
            json.WriteStartObject();
            json.WriteString("version", Version);
            WriteChunks(json, manifest.Chunks);
            WriteIndexes(json, manifest.Indexes);
            json.WriteBoolean("compression", manifest.IsCompressed);
            if (manifest.Encryption is { } encryption)
            {
                json.WriteStartObject("encryption");
                json.WriteString("dataKey", $"{encryption.KeyId}:{Convert.ToBase64String(encryption.WrappedKey)}");
                json.WriteBase64String("aad", encryption.AssociatedData);
                json.WriteEndObject();
            }

            WriteSegment(json, segment);
            json.WriteEndObject();
        }

        return text.WrittenMemory;
    }

    private static ChunkMap ChunksOf(JsonElement chunks)
    {
        (int chunkBytes, int segmentBytes) = (Number(chunks, "originalChunkSize"), Number(chunks, "originalFileSize"));
        return Text(chunks, "type") switch
        {
            "fixed" => ChunkMap.Fixed(
                chunkBytes, segmentBytes, Number(chunks, "transformedChunkSize"),
                Number(chunks, "finalTransformedChunkSize")),
            "variable" => ChunkMap.Variable(
                chunkBytes, segmentBytes, Convert.FromBase64String(Text(chunks, "transformedChunks"))),
            _ => throw new InvalidDataException("its chunks have an unknown type"),
        };
    }

    private static IndexPlace PlaceOf(JsonElement index)
    {
        IndexPlace place = index.ValueKind == JsonValueKind.Null
            ? new IndexPlace(0, 0)
            : new IndexPlace(Number(index, "position"), Number(index, "size"));
        return place is { Position: >= 0, Size: >= 0 and <= MaxIndexBytes }
            ? place
            : throw new InvalidDataException("the place of an index is not valid");
    }

    private static Encryption EncryptionOf(JsonElement encryption) =>
        Text(encryption, "dataKey") is var key && key.LastIndexOf(':') is >= 0 and int colon
            ? new Encryption(
                key[..colon], Convert.FromBase64String(key[(colon + 1)..]),
                Convert.FromBase64String(Text(encryption, "aad")))
            : throw new InvalidDataException("its data key names no key pair");

    private static JsonElement Field(JsonElement parent, string name) =>
        parent.TryGetProperty(name, out JsonElement value) ? value : throw new InvalidDataException($"it lacks {name}");

    private static JsonElement? Optional(JsonElement parent, string name) =>
        parent.TryGetProperty(name, out JsonElement value) && value.ValueKind != JsonValueKind.Null ? value : null;

    private static int Number(JsonElement parent, string name) => Field(parent, name).GetInt32();

    private static string Text(JsonElement parent, string name) => Field(parent, name).GetString() ?? "";

    private static void WriteChunks(Utf8JsonWriter json, ChunkMap chunks)
    {
        json.WriteStartObject("chunkIndex");
        json.WriteString("type", "fixed");
        json.WriteNumber("originalChunkSize", chunks.ChunkBytes);
        json.WriteNumber("originalFileSize", chunks.SegmentBytes);
        json.WriteNumber("transformedChunkSize", chunks.StoredChunkBytes);
        json.WriteNumber("finalTransformedChunkSize", chunks.Count == 0 ? 0 : chunks.StoredSizeOf(chunks.Count - 1));
        json.WriteEndObject();
    }

    private static void WriteIndexes(Utf8JsonWriter json, IndexPlace[] places)
    {
        json.WriteStartObject("segmentIndexes");
        for (int i = 0; i < places.Length; i++)
        {
            if ((IndexKind)i == IndexKind.Transaction && places[i].Size == 0)
            {
                json.WriteNull(IndexNames[i]);
                continue;
            }

            json.WriteStartObject(IndexNames[i]);
            json.WriteNumber("position", places[i].Position);
            json.WriteNumber("size", places[i].Size);
            json.WriteEndObject();
        }

        json.WriteEndObject();
    }

    private static void WriteSegment(Utf8JsonWriter json, RemoteSegment segment)
    {
        json.WriteStartObject("remoteLogSegmentMetadata");
        json.WriteStartObject("remoteLogSegmentId");
        json.WriteStartObject("topicIdPartition");
        json.WriteString("topicId", segment.Partition.TopicId.ToString());
        json.WriteStartObject("topicPartition");
        json.WriteString("topic", segment.Partition.Topic);
        json.WriteNumber("partition", segment.Partition.Index);
        json.WriteEndObject();
        json.WriteEndObject();
        json.WriteString("id", segment.Id.ToString());
        json.WriteEndObject();
        json.WriteNumber("startOffset", segment.StartOffset);
        json.WriteNumber("endOffset", segment.EndOffset);
        json.WriteNumber("maxTimestampMs", segment.MaxTimestampMs);
        json.WriteNumber("brokerId", segment.BrokerId);
        json.WriteNumber("eventTimestampMs", segment.EventTimestampMs);
        json.WriteStartObject("segmentLeaderEpochs");
        foreach (EpochEntry entry in segment.Epochs)
        {
            json.WriteNumber(entry.Epoch.ToString(CultureInfo.InvariantCulture), entry.StartOffset);
        }

        json.WriteEndObject();
        json.WriteBoolean("txnIdxEmpty", segment.IsTxnIndexEmpty);
        json.WriteEndObject();
    }
}
