using System.Buffers.Binary;
using System.Text;
using KRaftSharp.Schemas.Core;
using KRaftSharp.Schemas.Text;
using static KRaftSharp.Schemas.Core.PayloadBytes;

namespace KRaftSharp.Schemas.Protobuf;

/// <summary>Converts one Protobuf message to JSON with the declared field names. Skips unknown fields.</summary>
/// <param name="isForOptions">Keeps maps as lists of entries and bytes as text, as option values have them.</param>
internal sealed class ProtoDecoder(bool isForOptions)
{
    private static readonly ProtoBlock UnknownGroup = new(BlockKind.Group, "");

    private readonly WorkLimit _limit = new();

    public JsonMap Read(ProtoBlock type, ReadOnlySpan<byte> input, int depth = 0) =>
        ReadFields(type, ref input, depth);

    private static object DefaultOf(ProtoField field) => field.Kind switch
    {
        FieldKind.Message or FieldKind.Group => new JsonMap(),
        FieldKind.String or FieldKind.Bytes => "",
        FieldKind.Bool => false,
        _ => 0,
    };

    private static BareWord Word(object number) => new(JsonText.ScalarText(number)!);

    private JsonMap ReadFields(ProtoBlock type, ref ReadOnlySpan<byte> input, int depth)
    {
        depth = WorkLimit.Deeper(depth + 1); // a repeated field adds a level in JSON
        JsonMap message = [];
        while (!input.IsEmpty)
        {
            ulong tag = ReadVarint(ref input);
            WireType? wire = tag is < 8 or > uint.MaxValue ? null : (WireType)(tag & 7);
            if (wire == WireType.GroupEnd && type.Kind == BlockKind.Group)
            {
                break;
            }

            ProtoField? field = type.ByNumber.GetValueOrDefault((int)(tag >> 3));
            if (field is not null && wire == field.Wire)
            {
                Store(message, field, ReadValue(field, ref input, depth));
            }
            else if (field is { IsRepeated: true } && wire == WireType.Sized)
            {
                ReadOnlySpan<byte> packed = TakeSized(ref input);
                while (!packed.IsEmpty)
                {
                    Store(message, field, ReadValue(field, ref packed, depth));
                }
            }
            else
            {
                Skip(wire, ref input, depth);
            }
        }

        // The canonical text has the standard options in the order of their declaration, and then the custom ones.
        return isForOptions && type.Name is "FileOptions" or "FieldOptions"
            ? new JsonMap(message.OrderBy(entry => (uint)type.Fields.FindIndex(field => field.Key == entry.Key)))
            : message;
    }

    private void Skip(WireType? wire, ref ReadOnlySpan<byte> input, int depth) => _ = wire switch
    {
        WireType.Varint => (int)ReadVarint(ref input),
        WireType.Fixed64 => Take(ref input, 8).Length,
        WireType.Fixed32 => Take(ref input, 4).Length,
        WireType.Sized => TakeSized(ref input).Length,
        WireType.GroupStart => ReadFields(UnknownGroup, ref input, depth).Count,
        _ => throw new FormatException("the data has an invalid Protobuf tag"),
    };

    private void Store(JsonMap message, ProtoField field, object value)
    {
        _limit.Charge(field.Key);
        if (!isForOptions && field.Target is { IsMapEntry: true, Fields: [var key, var content] })
        {
            var entry = (JsonMap)value;
            string name = JsonText.ScalarText(entry.Get(key.Key) ?? DefaultOf(key)) ?? "";
            message[field.Key] = (message.Map(field.Key) ?? []).Set(name, entry.Get(content.Key) ?? DefaultOf(content));
        }
        else if (field.IsRepeated)
        {
            List<object?> items = message.List(field.Key) ?? [];
            items.Add(value);
            message[field.Key] = items;
        }
        else
        {
            message[field.Key] = value;
        }
    }

    private object ReadValue(ProtoField field, ref ReadOnlySpan<byte> input, int depth) =>
        field.Kind switch
        {
            FieldKind.Message => Read(field.Target!, TakeSized(ref input), depth),
            FieldKind.Group => ReadFields(field.Target!, ref input, depth),
            FieldKind.Enum => EnumValue(field.Target!, (int)ReadVarint(ref input)),
            FieldKind.Bytes when !isForOptions => Convert.ToBase64String(TakeSized(ref input)),
            FieldKind.String or FieldKind.Bytes => Encoding.UTF8.GetString(TakeSized(ref input)),
            FieldKind.Bool => ReadVarint(ref input) != 0,
            FieldKind.Float => ReadFloat(ref input),
            FieldKind.Double => ReadDouble(ref input),
            FieldKind.Int32 => (int)ReadVarint(ref input),
            FieldKind.Uint32 => (uint)ReadVarint(ref input),
            FieldKind.Sint32 => (int)ReadZigZag(ref input),
            FieldKind.Fixed32 => BinaryPrimitives.ReadUInt32LittleEndian(Take(ref input, 4)),
            FieldKind.Sfixed32 => BinaryPrimitives.ReadInt32LittleEndian(Take(ref input, 4)),
            FieldKind.Int64 => Word((long)ReadVarint(ref input)),
            FieldKind.Uint64 => Word(ReadVarint(ref input)),
            FieldKind.Sint64 => Word(ReadZigZag(ref input)),
            FieldKind.Fixed64 => Word(BinaryPrimitives.ReadUInt64LittleEndian(Take(ref input, 8))),
            _ => Word(BinaryPrimitives.ReadInt64LittleEndian(Take(ref input, 8))),
        };

    // A client may register descriptor.proto itself. The descriptor reader needs these of its enums as numbers.
    private object EnumValue(ProtoBlock type, int number) => type.ByNumber.TryGetValue(number, out ProtoField? value)
        && !(isForOptions && type.FullName is ".google.protobuf.Edition"
            or ".google.protobuf.FieldDescriptorProto.Type" or ".google.protobuf.FieldDescriptorProto.Label")
            ? new BareWord(_limit.Charge(value.Name))
            : number;
}
