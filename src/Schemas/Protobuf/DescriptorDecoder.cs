using System.Globalization;
using KRaftSharp.Schemas.Core;
using KRaftSharp.Schemas.Text;

namespace KRaftSharp.Schemas.Protobuf;

/// <summary>Converts the bytes of a descriptor to a tree of maps, lists and scalars, the same form that the values of
/// parsed options have. Skips unknown fields.</summary>
internal sealed class DescriptorDecoder(WorkLimit limit)
{
    private const int BytesPerMessage = 192;
    private const int BytesPerValue = 96;
    private const int StepsPerValue = 4;
    private const string FieldType = ".google.protobuf.FieldDescriptorProto";

    /// <param name="optionDepth">The levels of braces in an option. Negative outside of options.</param>
    public JsonMap Read(ProtoBlock type, IEnumerable<ArraySegment<byte>> parts, int depth = 0, int optionDepth = -1)
    {
        depth = WorkLimit.Deeper(depth + 1); // a repeated field adds a level
        limit.Hold(BytesPerMessage);
        JsonMap message = [];
        var fields = new WireMessage(type, parts, limit).Fields();
        foreach ((ProtoField field, IEnumerable<ArraySegment<byte>> values, _) in
            optionDepth < 0 ? fields : fields.OrderBy(one => RankOf(type, one.Field, one.Offset)))
        {
            // Inside braces a group has the name of its type.
            string key = optionDepth > 0 && field is { Group: { } group, Key: not ['[', ..] } ? group.Name : field.Key;
            message[key] = field.IsRepeated ? values.Select(value => Value([value])).ToList() : Value(values);

            object? Value(IEnumerable<ArraySegment<byte>> same)
            {
                limit.Step(StepsPerValue);

                // The printed file repeats an option's name and indentation for each value, so count that memory.
                long printed = optionDepth < 0 ? 0 : key.Length + depth;
                limit.Hold(BytesPerValue + (ProtoLexer.BytesPerCharacter * printed));
                return field.IsMessage
                    ? Read(field.Target!, same, depth, optionDepth + (optionDepth >= 0 || key == "options" ? 1 : 0))
                    : Scalar(type, field, same.Last());
            }
        }

        return message;
    }

    // The canonical text has these standard options in the order of their declaration, and then the custom ones.
    private static (uint, int) RankOf(ProtoBlock type, ProtoField field, int offset) =>
        (type.Name is "FileOptions" or "FieldOptions" ? (uint)type.Fields.IndexOf(field) : 0, offset);

    private object Scalar(ProtoBlock owner, ProtoField field, ArraySegment<byte> bytes)
    {
        if (field.Wire == WireType.Sized)
        {
            limit.Scan(bytes.Count);
            limit.Hold((long)ProtoLexer.BytesPerCharacter * bytes.Count);
            return ProtoStrings.FromBytes(bytes);
        }

        // DescriptorReader needs the enum fields of these two message types as numbers, not as names. The built-in
        // descriptor.proto declares them as integers, but a client may register the real file, where they are enums.
        bool showsNames = owner.FullName is not (DescriptorWriter.FileType or FieldType);
        ulong bits = ProtoScalars.ReadBits(field, bytes);
        switch (field.Kind)
        {
            case FieldKind.Bool:
                return bits != 0;
            case FieldKind.Float or FieldKind.Double:
                object real = ProtoScalars.RealOf(field.Kind, bits);
                return real is string word ? new BareWord(word.ToLowerInvariant().Replace("inity", "")) : real;
            case FieldKind.Enum when showsNames && field.Target!.ByNumber.TryGetValue((int)bits, out ProtoField? value):
                limit.Hold((long)ProtoLexer.BytesPerCharacter * value.Name.Length);
                return new BareWord(limit.Charge(value.Name));
            default:
                Int128 number = ProtoScalars.IntegerOf(field.Kind, bits);
                return number >= int.MinValue && number <= int.MaxValue
                    ? (int)number
                    : new BareWord(number.ToString(CultureInfo.InvariantCulture));
        }
    }
}
