using System.Text.Json;
using KRaftSharp.Cli.Subjects;
using KRaftSharp.Operations;

namespace KRaftSharp.Cli.Records;

/// <summary>The stored bytes of a key or value that is shown as JSON. A line of JSON has them in <c>keyStored</c> or
/// <c>valueStored</c>, so that <c>produce</c> can send the record again in its own format.</summary>
/// <param name="Format">avro, json-schema, protobuf or msgpack; the name of a <see cref="PlainFormat"/>; or json for a
/// text that was only reformatted.</param>
/// <param name="SchemaGuid">Shows whether the id means the same schema in another registry.</param>
internal sealed record StoredForm(string Format, byte[] Bytes, int? SchemaId = null, Guid? SchemaGuid = null)
{
    public const string Suffix = "Stored";
    public const string Json = "json";
    public const string MessagePack = "msgpack";

    /// <summary>True for a line of <c>consume --decode</c>, whose user has asked for JSON.</summary>
    public bool IsDecodedOnRequest { get; init; }

    public bool HasSchema => SchemaFiles.TypeOf(Format) is not null;

    /// <exception cref="FormatException">The field is not from <see cref="Write"/>.</exception>
    public static StoredForm Read(JsonProperty field)
    {
        JsonElement? Part(string name, JsonValueKind kind) =>
            field.Value.ValueKind == JsonValueKind.Object && field.Value.TryGetProperty(name, out JsonElement part)
            && part.ValueKind == kind ? part : null;

        return Part("format", JsonValueKind.String)?.GetString() is { } format
            && (format is Json or MessagePack || SchemaFiles.TypeOf(format) is not null
                || PlainFormat.Find(format) is not null)
            && Part("base64", JsonValueKind.String) is { } text && text.TryGetBytesFromBase64(out byte[]? bytes)
            ? new(format, bytes, SchemaGuid: Part("schemaGuid", JsonValueKind.String)?.GetGuid())
            {
                IsDecodedOnRequest = Part("decodedOnRequest", JsonValueKind.True) is not null,
            }
            : throw new FormatException(
                $"\"{field.Name}\" needs the \"format\" and the \"base64\" that 'search --format json' prints");
    }

    public void Write(Utf8JsonWriter json, string part)
    {
        json.WriteStartObject(part + Suffix);
        json.WriteString("format", Format);
        if (SchemaId is { } id)
        {
            json.WriteNumber("schemaId", id);
        }

        if (SchemaGuid is { } guid)
        {
            json.WriteString("schemaGuid", guid);
        }

        if (IsDecodedOnRequest)
        {
            json.WriteBoolean("decodedOnRequest", true);
        }

        json.WriteBase64String("base64", Bytes);
        json.WriteEndObject();
    }
}
