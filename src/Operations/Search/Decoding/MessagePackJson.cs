using System.Buffers;
using System.Globalization;
using System.Text;
using System.Text.Json;
using KRaftSharp.Protocol.Primitives;
using MessagePack;

namespace KRaftSharp.Operations.Search.Decoding;

/// <summary>Converts between MessagePack and JSON.</summary>
/// <remarks>Binary values become base64, extensions <c>{"type": 5, "base64": "..."}</c>, and timestamps ISO 8601 text.
/// Map keys that are not strings become their JSON text. NaN and infinity become null.</remarks>
internal static class MessagePackJson
{
    // Limits recursion, because record contents are untrusted.
    private const int MaxDepth = 64;

    // MessagePack-CSharp's typeless format wraps an object in this extension: the name of its type, then its value.
    private const sbyte Typeless = 100;

    /// <param name="unwraps">Writes an object of the typeless format as its value, instead of as an extension.</param>
    /// <param name="check">Gets the size of the JSON so far, before each value. It may throw to end the work.</param>
    /// <exception cref="FormatException">The bytes are not exactly one MessagePack value.</exception>
    public static void Write(
        Utf8JsonWriter json, ReadOnlySpan<byte> bytes, bool unwraps = false, Action<long>? check = null)
    {
        byte[] copy = bytes.ToArray();
        try
        {
            MessagePackReader reader = new(copy);
            Write(json, ref reader, MaxDepth, unwraps, check);
            if (!reader.End)
            {
                throw new FormatException("more bytes follow the MessagePack value");
            }
        }
        catch (Exception error) when (error is MessagePackSerializationException or EndOfStreamException
            or OverflowException or ArgumentOutOfRangeException)
        {
            throw new FormatException($"invalid MessagePack: {error.Message}", error);
        }
    }

    /// <exception cref="FormatException">The text is not valid JSON.</exception>
    public static ReadOnlyMemory<byte> FromJson(ReadOnlyMemory<byte> text)
    {
        try
        {
            using JsonDocument document = JsonDocument.Parse(text);
            ArrayBufferWriter<byte> output = new();
            MessagePackWriter writer = new(output);
            Write(ref writer, document.RootElement);
            writer.Flush();
            return output.WrittenMemory;
        }
        catch (Exception error) when (error is JsonException or InvalidOperationException)
        {
            throw new FormatException($"invalid JSON for conversion to MessagePack: {error.Message}", error);
        }
    }

    private static void Write(
        Utf8JsonWriter json, ref MessagePackReader reader, int depth, bool unwraps, Action<long>? check)
    {
        if (depth == 0)
        {
            throw new FormatException($"the MessagePack value is deeper than {MaxDepth}");
        }

        check?.Invoke(json.BytesCommitted + json.BytesPending);
        switch (reader.NextMessagePackType)
        {
            case MessagePackType.Nil:
                reader.ReadNil();
                json.WriteNullValue();
                break;
            case MessagePackType.Boolean:
                json.WriteBooleanValue(reader.ReadBoolean());
                break;
            case MessagePackType.Integer when reader.NextCode == MessagePackCode.UInt64:
                json.WriteNumberValue(reader.ReadUInt64());
                break;
            case MessagePackType.Integer:
                json.WriteNumberValue(reader.ReadInt64());
                break;
            case MessagePackType.Float:
                WriteFloat(json, ref reader);
                break;
            case MessagePackType.String:
                json.WriteStringValue(reader.ReadStringSequence().GetValueOrDefault().ToArray());
                break;
            case MessagePackType.Binary:
                json.WriteBase64StringValue(reader.ReadBytes().GetValueOrDefault().ToArray());
                break;
            case MessagePackType.Array:
                json.WriteStartArray();
                for (int left = reader.ReadArrayHeader(); left > 0; left--)
                {
                    Write(json, ref reader, depth - 1, unwraps, check);
                }

                json.WriteEndArray();
                break;
            case MessagePackType.Map:
                json.WriteStartObject();
                for (int left = reader.ReadMapHeader(); left > 0; left--)
                {
                    json.WritePropertyName(ReadName(ref reader, depth - 1, unwraps, check));
                    Write(json, ref reader, depth - 1, unwraps, check);
                }

                json.WriteEndObject();
                break;
            case MessagePackType.Extension when unwraps && IsTypeless(reader.CreatePeekReader()):
                reader.ReadExtensionFormatHeader();
                reader.Skip();
                Write(json, ref reader, depth - 1, unwraps, check);
                break;
            case MessagePackType.Extension:
                WriteExtension(json, ref reader);
                break;
            default:
                throw new FormatException($"invalid MessagePack type code 0x{reader.NextCode:x2}");
        }
    }

    private static bool IsTypeless(MessagePackReader ahead) =>
        ahead.ReadExtensionFormat() is { TypeCode: Typeless, Data: var data }
        && MessagePackFrame.HasValues(data.FirstSpan, 2)
        && new MessagePackReader(data).NextMessagePackType == MessagePackType.String;

    private static void WriteFloat(Utf8JsonWriter json, ref MessagePackReader reader)
    {
        bool isSingle = reader.NextCode == MessagePackCode.Float32;
        double number = reader.ReadDouble();
        if (!double.IsFinite(number))
        {
            json.WriteNullValue();
        }
        else if (isSingle)
        {
            json.WriteNumberValue((float)number);
        }
        else
        {
            json.WriteNumberValue(number);
        }
    }

    private static void WriteExtension(Utf8JsonWriter json, ref MessagePackReader reader)
    {
        MessagePackReader ahead = reader.CreatePeekReader();
        ExtensionHeader header = ahead.ReadExtensionFormatHeader();
        if (header.TypeCode == ReservedMessagePackExtensionTypeCode.DateTime)
        {
            json.WriteStringValue(reader.ReadDateTime());
            return;
        }

        ExtensionResult extension = reader.ReadExtensionFormat();
        json.WriteStartObject();
        json.WriteNumber("type", extension.TypeCode);
        json.WriteBase64String("base64", extension.Data.ToArray());
        json.WriteEndObject();
    }

    private static string ReadName(ref MessagePackReader reader, int depth, bool unwraps, Action<long>? check)
    {
        if (reader.NextMessagePackType == MessagePackType.String)
        {
            return reader.ReadString() ?? "";
        }

        using MemoryStream name = new();
        using (Utf8JsonWriter json = new(name))
        {
            Write(json, ref reader, depth, unwraps, check);
        }

        return Encoding.UTF8.GetString(name.ToArray());
    }

    private static void Write(ref MessagePackWriter writer, JsonElement element)
    {
        switch (element.ValueKind)
        {
            case JsonValueKind.Object:
                writer.WriteMapHeader(element.EnumerateObject().Count());
                foreach (JsonProperty property in element.EnumerateObject())
                {
                    writer.Write(property.Name);
                    Write(ref writer, property.Value);
                }

                break;
            case JsonValueKind.Array:
                writer.WriteArrayHeader(element.GetArrayLength());
                foreach (JsonElement item in element.EnumerateArray())
                {
                    Write(ref writer, item);
                }

                break;
            case JsonValueKind.String:
                writer.Write(element.GetString());
                break;
            case JsonValueKind.Number when element.TryGetInt64(out long whole):
                writer.Write(whole);
                break;
            case JsonValueKind.Number when element.TryGetUInt64(out ulong large):
                writer.Write(large);
                break;
            case JsonValueKind.Number:
                string text = element.GetRawText();
                double number = double.Parse(text, CultureInfo.InvariantCulture);
                writer.Write(double.IsFinite(number) && text.AsSpan().ContainsAny('.', 'e', 'E')
                    ? number
                    : throw new FormatException($"MessagePack cannot hold the number {ForeignText.OneLine(text, 80)}"));
                break;
            case JsonValueKind.True or JsonValueKind.False:
                writer.Write(element.GetBoolean());
                break;
            default:
                writer.WriteNil();
                break;
        }
    }
}
