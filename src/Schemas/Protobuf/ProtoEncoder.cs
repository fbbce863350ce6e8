using System.Buffers;
using System.Buffers.Text;
using System.Globalization;
using System.Text;
using System.Text.Json;
using KRaftSharp.Schemas.Core;
using KRaftSharp.Schemas.Text;

namespace KRaftSharp.Schemas.Protobuf;

/// <summary>Converts JSON to one Protobuf message, by Protobuf's JSON mapping.</summary>
/// <param name="pool">The types that an Any can hold.</param>
/// <param name="keepsDefaults">False to leave out a field without presence if it has its default value.</param>
internal sealed class ProtoEncoder(ProtoPool pool, WorkLimit limit, bool keepsDefaults)
{
    public const string TypeKey = "@type";

    private readonly FieldPath _path = new();
    private readonly TagWriter _output = new(limit);
    private bool _isShort;

    public void Write(ProtoBlock type, JsonElement json, IBufferWriter<byte> output)
    {
        try
        {
            WriteMessage(type, json);
        }
        catch (FormatException error) when (_path.IsCauseOf(error))
        {
            throw new MisfitException(new(_path.Explain(error).Message, [.. _path.Names]));
        }

        output.Write(_output.Written);
    }

    private static FormatException Mismatch(JsonElement json, string type) =>
        new($"{json.Describe()} is not of type {JsonInput.Brief(type)}");

    private static FormatException Twice(string what, string name) =>
        new($"{what} {JsonInput.Brief(name)} is given twice");

    /// <summary>Reads base64 in either alphabet, with or without padding.</summary>
    private static byte[] BytesOf(JsonElement json)
    {
        byte[] text = json.ValueKind == JsonValueKind.String ? [.. json.Utf8Text()] : throw Mismatch(json, "bytes");
        text.AsSpan().Replace((byte)'+', (byte)'-');
        text.AsSpan().Replace((byte)'/', (byte)'_');

        // Base64Url accepts % as a padding character, but it is not valid in base64, so reject it here.
        return !text.Contains((byte)'%') && Base64Url.IsValid(text)
            ? Base64Url.DecodeFromUtf8(text)
            : throw new FormatException($"{json.Describe()} is not base64");
    }

    private static ulong BitsOf(ProtoField field, JsonElement json)
    {
        ulong? bits = json.ValueKind switch
        {
            JsonValueKind.String => ProtoScalars.FromJson(field, json.GetString()!),
            JsonValueKind.Null when field.Target?.FullName == WellKnownTypes.NullValue => 0,
            JsonValueKind.Null or JsonValueKind.Object or JsonValueKind.Array => null,
            _ => ProtoScalars.FromJson(field, json.GetRawText()),
        };
        return bits ?? throw Mismatch(json, field.Type);
    }

    private static bool IsUnset(ProtoField field, JsonElement json) => json.ValueKind == JsonValueKind.Null
        && (field.IsRepeated || field.Target?.FullName is not (WellKnownTypes.Value or WellKnownTypes.NullValue));

    private void WriteMessage(ProtoBlock type, JsonElement json)
    {
        if (WellKnownTypes.FieldFor(type, json, _isShort) is { } only)
        {
            bool wasShort = _isShort;
            _isShort = true;
            WriteField(only, json);
            _isShort = wasShort;
        }
        else if (json.ValueKind != JsonValueKind.Object)
        {
            if (json.ValueKind != JsonValueKind.String || !WellKnownTypes.TryWrite(type, TextOf(json), _output))
            {
                throw Mismatch(json, type.Name);
            }
        }
        else if (type.FullName == WellKnownTypes.Any && json.TryGetProperty(TypeKey, out JsonElement url))
        {
            WriteAny(url.ValueKind == JsonValueKind.String ? TextOf(url) : throw Mismatch(url, "string"), json);
        }
        else
        {
            WriteFields(type, json.EnumerateObject());
        }
    }

    private string TextOf(JsonElement json) => limit.Charge(json.GetString()!);

    private void WriteAny(string url, JsonElement json)
    {
        ProtoBlock type = pool.MessageOfUrl(url)
            ?? throw new FormatException($"{JsonInput.Brief(url)} is no message of the schema or its imports");
        IEnumerable<JsonProperty> content = json.EnumerateObject().Where(member => !member.NameEquals(TypeKey));
        if (content.Count() != json.GetPropertyCount() - 1)
        {
            throw Twice("key", TypeKey);
        }

        _output.Sized(1, Encoding.UTF8.GetBytes(url));
        _path.Enter("value");
        int start = _output.Open(2);
        if (WellKnownTypes.HasShortForm(type) && content.Take(2).ToArray() is [{ Name: "value" } only])
        {
            WriteMessage(type, only.Value);
        }
        else
        {
            WriteFields(type, content);
        }

        _output.Close(start, 2);
        _path.Leave();
    }

    private void WriteFields(ProtoBlock type, IEnumerable<JsonProperty> members)
    {
        SortedDictionary<int, (ProtoField Field, JsonElement Json)> given = [];
        HashSet<ProtoBlock>? oneofs = null;
        JsonElement? unknown = null;
        foreach (JsonProperty member in members)
        {
            string name = limit.Charge(member.Name);
            if (name == ProtoDecoder.UnknownKey)
            {
                unknown = unknown is null ? member.Value : throw Twice("key", name);
                continue;
            }

            ProtoField field = type.FieldNamed(name)
                ?? throw new FormatException($"{JsonInput.Brief(type.Name)} has no field {JsonInput.Brief(name)}");
            if (IsUnset(field, member.Value))
            {
                continue;
            }

            // Confluent's registry stores schemas with invalid or duplicate field numbers, so such a schema loads here
            // too. But a value of such a field cannot be written.
            if (field.Number is < 1 or > ProtoField.MaxNumber || type.ByNumber[field.Number] != field)
            {
                throw new FormatException($"field {JsonInput.Brief(name)} cannot be written: it needs a number of "
                    + $"its own from 1 to {ProtoField.MaxNumber}");
            }

            if (!given.TryAdd(field.Number, (field, member.Value)))
            {
                throw Twice("field", field.Key);
            }

            if (field.Oneof is { } oneof && !(oneofs ??= []).Add(oneof))
            {
                throw new FormatException($"only one field of oneof {JsonInput.Brief(oneof.Name)} may be set");
            }
        }

        foreach (ProtoField required in type.RequiredFields)
        {
            if (!given.ContainsKey(required.Number))
            {
                throw new FormatException($"field {JsonInput.Brief(required.Name)} is missing");
            }
        }

        foreach ((ProtoField field, JsonElement json) in given.Values)
        {
            WriteField(field, json);
        }

        if (unknown is { } bytes)
        {
            WriteUnknown(type, bytes);
        }
    }

    private void WriteUnknown(ProtoBlock type, JsonElement json)
    {
        _path.Enter(ProtoDecoder.UnknownKey);
        byte[] bytes = BytesOf(json);
        if (new WireMessage(type, [bytes], limit).Fields().FirstOrDefault().Field is { } known)
        {
            throw new FormatException($"the bytes have the number of field {JsonInput.Brief(known.Key)}");
        }

        _output.Raw(bytes);
        _path.Leave();
    }

    private void WriteField(ProtoField field, JsonElement json)
    {
        _path.Enter(field.Key);
        if (field.IsMap)
        {
            WriteMap(field, json.ValueKind == JsonValueKind.Object ? json : throw Mismatch(json, "map"));
        }
        else if (!field.IsRepeated)
        {
            int start = _output.Written.Length;
            WriteValue(field, json);
            if (!keepsDefaults && field.IsImplicit)
            {
                _output.RemoveIfZero(start);
            }
        }
        else
        {
            WriteList(field, json.ValueKind == JsonValueKind.Array ? json : throw Mismatch(json, "array"));
        }

        _path.Leave();
    }

    private void WriteList(ProtoField field, JsonElement json)
    {
        if (field.IsPacked && json.GetArrayLength() > 0)
        {
            int start = _output.Open(field.Number);
            foreach (JsonElement item in json.EnumerateArray())
            {
                limit.Scan(item.Raw().Length);
                _output.Bits(field.Wire, BitsOf(field, item));
            }

            _output.Close(start, field.Number);
            return;
        }

        foreach (JsonElement item in json.EnumerateArray())
        {
            WriteValue(field, item);
        }
    }

    private void WriteMap(ProtoField field, JsonElement json)
    {
        (ProtoField key, ProtoField content) = (field.Target!.Fields[0], field.Target.Fields[1]);
        HashSet<string> keys = [];
        foreach (JsonProperty entry in json.EnumerateObject())
        {
            string name = limit.Charge(entry.Name);
            limit.Hold(ProtoDecoder.BytesPerKey + (2L * name.Length));
            int start = _output.Open(field.Number);
            if (!keys.Add(WriteKey(key, name)))
            {
                throw Twice("key", name);
            }

            WriteValue(content, entry.Value);
            _output.Close(start, field.Number);
        }
    }

    /// <summary>Writes the key of a map, and returns a text that all its spellings share.</summary>
    private string WriteKey(ProtoField key, string name)
    {
        if (key.Kind == FieldKind.String)
        {
            _output.Sized(key.Number, Encoding.UTF8.GetBytes(name));
            return name;
        }

        ulong bits = ProtoScalars.FromJson(key, name)
            ?? throw new FormatException($"key {JsonInput.Brief(name)} is not of type {key.Type}");
        _output.Scalar(key.Number, key.Wire, bits);
        return bits.ToString(CultureInfo.InvariantCulture);
    }

    private void WriteValue(ProtoField field, JsonElement json)
    {
        limit.Scan(field.IsMessage ? 0 : json.Raw().Length);
        switch (field.Kind)
        {
            case FieldKind.Message or FieldKind.Group:
                int start = _output.Open(field.Number, field.Wire);
                WriteMessage(field.Target!, json);
                _output.Close(start, field.Number, field.Wire);
                break;
            case FieldKind.String:
                _output.Sized(
                    field.Number,
                    json.ValueKind == JsonValueKind.String ? json.Utf8Text() : throw Mismatch(json, field.Type));
                break;
            case FieldKind.Bytes:
                _output.Sized(field.Number, BytesOf(json));
                break;
            default:
                _output.Scalar(field.Number, field.Wire, BitsOf(field, json));
                break;
        }
    }
}
