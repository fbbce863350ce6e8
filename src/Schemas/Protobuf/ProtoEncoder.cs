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

        if (!isForOptions && type.Fields.Find(IsMissing) is { } missing)
        {
            throw new FormatException($"field {missing.Name} is missing");
        }

        foreach ((ProtoField field, object content) in given.Values)
        {
            WriteField(field, content, output);
        }

        bool IsMissing(ProtoField field) => field.Label == FieldLabel.Required && !given.ContainsKey(field.Number);
    }

    private static void WriteTag(ProtoField field, WireType wire, IBufferWriter<byte> output) =>
        WriteVarint(output, ((uint)field.Number << 3) | (uint)wire);

    private static void WriteSized(ReadOnlySpan<byte> bytes, IBufferWriter<byte> output)
    {
        WriteVarint(output, (ulong)bytes.Length);
        output.Write(bytes);
    }

    private static FormatException Mismatch(ProtoField field, object? value) =>
        new($"field {field.Name}: {JsonText.Describe(value)} is not of type {field.Type}");

    private static ulong? IntegerBits(FieldKind? kind, string text)
    {
        (Int128 min, Int128 max) = kind switch
        {
            FieldKind.Int64 or FieldKind.Sint64 or FieldKind.Sfixed64 => ((Int128)long.MinValue, (Int128)long.MaxValue),
            FieldKind.Uint64 or FieldKind.Fixed64 => (0, ulong.MaxValue),
            FieldKind.Uint32 or FieldKind.Fixed32 => (0, uint.MaxValue),
            _ => (int.MinValue, int.MaxValue),
        };
        if (ProtoLexer.IntegerOf(text) is not { } number || number < min || number > max)
        {
            return null;
        }

        return (ulong)(kind is FieldKind.Sint32 or FieldKind.Sint64 ? (number << 1) ^ (number >> 127) : number);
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
        bool packs = field is { IsRepeated: true, IsPacked: true, Wire: not (WireType.Sized or WireType.GroupStart) };
        ArrayBufferWriter<byte>? packed = packs ? new() : null;
        foreach (object? item in items)
        {
            if (packed is null)
            {
                WriteTag(field, field.Wire, output);
            }

            WriteValue(field, item, packed ?? output);
        }

        if (packed is { WrittenCount: > 0 })
        {
            WriteTag(field, WireType.Sized, output);
            WriteSized(packed.WrittenSpan, output);
        }
    }

    private void WriteValue(ProtoField field, object? value, IBufferWriter<byte> output)
    {
        switch (field.Wire)
        {
            case WireType.GroupStart:
                Write(field.Target!, value, output);
                WriteTag(field, WireType.GroupEnd, output);
                break;
            case WireType.Sized when field.Target is { } type:
                ArrayBufferWriter<byte> nested = new();
                Write(type, value, nested);
                WriteSized(nested.WrittenSpan, output);
                break;
            case WireType.Sized:
                string text = value as string ?? throw Mismatch(field, value);
                bool isBase64 = field.Kind == FieldKind.Bytes && !isForOptions;
                WriteSized(isBase64 ? Convert.FromBase64String(text) : Encoding.UTF8.GetBytes(text), output);
                break;
            case WireType.Varint:
                WriteVarint(output, BitsOf(field, value));
                break;
            default:
                WriteFixed(output, BitsOf(field, value), field.Wire == WireType.Fixed32 ? 4 : 8);
                break;
        }
    }

    private ulong BitsOf(ProtoField field, object? value)
    {
        string text = JsonText.ScalarText(value) ?? "";
        ulong? bits = field.Kind switch
        {
            FieldKind.Enum when Find(field.Target!, text) is { } named => (ulong)named.Number,
            FieldKind.Bool => text switch { "true" => 1, "false" => 0, _ => null },
            FieldKind.Float => RealOf(text) is { } real ? BitConverter.SingleToUInt32Bits((float)real) : null,
            FieldKind.Double => RealOf(text) is { } real ? BitConverter.DoubleToUInt64Bits(real) : null,
            _ => IntegerBits(field.Kind, text),
        };
        return bits ?? throw Mismatch(field, value);
    }
}
