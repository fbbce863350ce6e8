using System.Buffers;
using System.Globalization;
using System.Text;
using KRaftSharp.Schemas.Text;
using static KRaftSharp.Schemas.Core.PayloadBytes;

namespace KRaftSharp.Schemas.Protobuf;

/// <summary>Converts JSON to a Protobuf message. Accepts declared and camel-case field names.</summary>
/// <param name="isForOptions">Ignores unknown fields, and takes bytes as text instead of base64.</param>
internal sealed class ProtoEncoder(bool isForOptions)
{
    private readonly Dictionary<ProtoBlock, ILookup<string, ProtoField>> _names = [];

    public void Write(ProtoBlock type, object? value, IBufferWriter<byte> output)
    {
        JsonMap message = value as JsonMap
            ?? throw new FormatException($"{JsonText.Describe(value)} is not of type {type.Name}");
        SortedDictionary<int, (ProtoField Field, object Value)> given = [];
        HashSet<ProtoBlock> oneofs = [];
        foreach ((string name, object? content) in message)
        {
            ProtoField? field = Find(type, name);
            if (field is null && !isForOptions)
            {
                throw new FormatException($"{type.Name} has no field {name}");
            }

            if (field is not null && content is not null)
            {
                given[field.Number] = field.Oneof is null || oneofs.Add(field.Oneof)
                    ? (field, content)
                    : throw new FormatException($"only one field of oneof {field.Oneof.Name} may be set");
            }
        }

        if (!isForOptions
            && type.Fields.Find(one => one.Label == "required" && !given.ContainsKey(one.Number)) is { } missing)
        {
            throw new FormatException($"field {missing.Name} is missing");
        }

        foreach ((ProtoField field, object content) in given.Values)
        {
            WriteField(field, content, output);
        }
    }

    private static void WriteTag(ProtoField field, int wire, IBufferWriter<byte> output) =>
        WriteVarint(output, ((uint)field.Number << 3) | (uint)wire);

    private static void WriteSized(ReadOnlySpan<byte> bytes, IBufferWriter<byte> output)
    {
        WriteVarint(output, (ulong)bytes.Length);
        output.Write(bytes);
    }

    private static FormatException Mismatch(ProtoField field, object? value) =>
        new($"field {field.Name}: {JsonText.Describe(value)} is not of type {field.Type}");

    private static ulong? IntegerBits(string type, string text)
    {
        int bits = type.EndsWith("64", StringComparison.Ordinal) ? 64 : 32;
        Int128 min = type[0] is 'u' or 'f' ? 0 : -(Int128.One << (bits - 1));
        return ProtoLexer.IntegerOf(text) is { } number && number >= min && number < min + (Int128.One << bits)
            ? (ulong)(type is "sint32" or "sint64" ? (number << 1) ^ (number >> 127) : number)
            : null;
    }

    private static double? RealOf(string text) => double.TryParse(
        text is "inf" or "-inf" ? text + "inity" : text, CultureInfo.InvariantCulture, out double real) ? real : null;

    private ProtoField? Find(ProtoBlock type, string name)
    {
        if (!_names.TryGetValue(type, out ILookup<string, ProtoField>? names))
        {
            _names[type] = names = type.Fields.Union(type.ByNumber.Values).Select(field => (field.Key, field))
                .Concat(type.Fields.Select(field => (Key: field.Option("json_name") ?? field.CamelName, field)))
                .ToLookup(entry => entry.Key, entry => entry.field);
        }

        return names[name].FirstOrDefault();
    }

    private void WriteField(ProtoField field, object value, IBufferWriter<byte> output)
    {
        IEnumerable<object?> items = value switch
        {
            JsonMap map when !isForOptions && field.Target is { IsMapEntry: true } =>
                map.Select(entry => new JsonMap { ["key"] = entry.Key, ["value"] = entry.Value }),
            List<object?> list when field.IsRepeated => list,
            _ => [value],
        };
        int wire = ProtoDecoder.WireTypeOf(field);
        ArrayBufferWriter<byte>? packed =
            field.IsRepeated && field.IsPacked && wire is not (ProtoDecoder.Sized or ProtoDecoder.GroupStart)
                ? new()
                : null;
        foreach (object? item in items)
        {
            if (packed is null)
            {
                WriteTag(field, wire, output);
            }

            WriteValue(field, wire, item, packed ?? output);
        }

        if (packed is { WrittenCount: > 0 })
        {
            WriteTag(field, ProtoDecoder.Sized, output);
            WriteSized(packed.WrittenSpan, output);
        }
    }

    private void WriteValue(ProtoField field, int wire, object? value, IBufferWriter<byte> output)
    {
        switch (wire)
        {
            case ProtoDecoder.GroupStart:
                Write(field.Target!, value, output);
                WriteTag(field, ProtoDecoder.GroupEnd, output);
                break;
            case ProtoDecoder.Sized when field.Target is { } type:
                ArrayBufferWriter<byte> nested = new();
                Write(type, value, nested);
                WriteSized(nested.WrittenSpan, output);
                break;
            case ProtoDecoder.Sized:
                string text = value as string ?? throw Mismatch(field, value);
                bool isBase64 = field.Type == "bytes" && !isForOptions;
                WriteSized(isBase64 ? Convert.FromBase64String(text) : Encoding.UTF8.GetBytes(text), output);
                break;
            case ProtoDecoder.Varint:
                WriteVarint(output, BitsOf(field, value));
                break;
            default:
                WriteFixed(output, BitsOf(field, value), wire == ProtoDecoder.Fixed32 ? 4 : 8);
                break;
        }
    }

    private ulong BitsOf(ProtoField field, object? value)
    {
        string text = JsonText.ScalarText(value) ?? "";
        string type = field.Target?.Kind ?? field.Type;
        ulong? bits = type switch
        {
            "enum" when Find(field.Target!, text) is { } named => (ulong)named.Number,
            "bool" => text switch { "true" => 1, "false" => 0, _ => null },
            "float" => RealOf(text) is { } real ? BitConverter.SingleToUInt32Bits((float)real) : null,
            "double" => RealOf(text) is { } real ? BitConverter.DoubleToUInt64Bits(real) : null,
            _ => IntegerBits(type, text),
        };
        return bits ?? throw Mismatch(field, value);
    }
}
