using System.Collections;
using Google.Protobuf;
using Google.Protobuf.Reflection;
using Google.Protobuf.WellKnownTypes;

namespace KRaftSharp.Tests.Unit.Schemas.Protobuf;

/// <summary>Fills Google's generated classes with random values, many of them at the edges of their types.</summary>
internal sealed class RandomMessages(Random random)
{
    private const int MaxDepth = 3;

    private static readonly double NaN = BitConverter.UInt64BitsToDouble(0x7FF8_0000_0000_0000);

    private static readonly string[] Letters =
        ["a", "0", "é", "–", "😀", "\"", "\\", "'", "\n", "\0", "\u007F", "?"];

    public bool HasNegativeZero { get; set; } = true;

    public IMessage Next(MessageDescriptor type, int depth = 0)
    {
        IMessage message = type.Parser.ParseFrom(ByteString.Empty);
        foreach (FieldDescriptor field in type.Fields.InDeclarationOrder())
        {
            int count = depth < MaxDepth ? random.Next(4) - depth : 0;
            object? current = field.Accessor.GetValue(message);
            for (int i = 0; i < Math.Max(count, field.IsRequired ? 1 : 0); i++)
            {
                if (field.IsMap)
                {
                    ((IDictionary)current!)[ValueOf(field.MessageType.Fields[1], depth)] =
                        ValueOf(field.MessageType.Fields[2], depth);
                }
                else if (field.IsRepeated)
                {
                    ((IList)current!).Add(ValueOf(field, depth));
                }
                else
                {
                    field.Accessor.SetValue(message, ValueOf(field, depth));
                }
            }
        }

        // Implicit presence can drop a -0.
        return type.Parser.ParseFrom(message.ToByteArray());
    }

    private T Pick<T>(params T[] items) => items[random.Next(items.Length)];

    private long Bits() => Pick(
        0, 1, -1, int.MaxValue, int.MinValue, long.MaxValue, long.MinValue, random.Next(300),
        random.NextInt64(long.MinValue, long.MaxValue), random.NextInt64(long.MinValue, long.MaxValue));

    private double Real(double any) => Pick(any, any, any, 0.1, -0.0, 1e7, NaN, double.NegativeInfinity) switch
    {
        double.NaN => NaN,
        0 when !HasNegativeZero => 0,
        var other => other,
    };

    private string Text() => string.Concat(random.GetItems(Letters, Pick(0, 1, 3, 150)));

    private object ValueOf(FieldDescriptor field, int depth) => field.FieldType switch
    {
        FieldType.Int32 or FieldType.SInt32 or FieldType.SFixed32 => (int)Bits(),
        FieldType.UInt32 or FieldType.Fixed32 => (uint)Bits(),
        FieldType.Int64 or FieldType.SInt64 or FieldType.SFixed64 => Bits(),
        FieldType.UInt64 or FieldType.Fixed64 => (ulong)Bits(),
        FieldType.Float => (float)Real(BitConverter.Int32BitsToSingle((int)Bits())),
        FieldType.Double => Real(BitConverter.Int64BitsToDouble(Bits())),
        FieldType.Bool => Pick(true, false),
        FieldType.String => Text(),
        FieldType.Bytes => ByteString.CopyFrom(BitConverter.GetBytes(Bits()), 0, random.Next(9)),
        FieldType.Enum => System.Enum.ToObject(
            field.EnumType.ClrType, Pick(0, 1, int.MinValue, field.File.Package == "proto2" ? 1 : 77)),
        FieldType.Message when field.MessageType.File == WrappersReflection.Descriptor =>
            ValueOf(field.MessageType.Fields[1], depth),
        _ => MessageOf(field.MessageType, field.File, depth + 1),
    };

    private IMessage MessageOf(MessageDescriptor type, FileDescriptor file, int depth) => type.Name switch
    {
        "Timestamp" =>
            new Timestamp { Seconds = random.NextInt64(-62_135_596_800, 253_402_300_800), Nanos = Nanos() },
        "Duration" => Duration(Pick(-1, 1)),
        "FieldMask" => new FieldMask { Paths = { random.GetItems(["a", "user.display_name"], random.Next(3)) } },
        "Any" => Any.Pack(MessageOf(
            Pick(Value.Descriptor, Timestamp.Descriptor, file.FindTypeByName<MessageDescriptor>("M0")), file, depth)),
        "Struct" => Struct(depth),
        "ListValue" => List(depth).ListValue,
        "Value" => Json(depth),
        _ => Next(type, depth),
    };

    private int Nanos() => Pick(0, 500_000_000, random.Next(1_000_000_000));

    private Duration Duration(int sign) =>
        new() { Seconds = sign * Pick(0, 315_576_000_000, random.Next()), Nanos = sign * Nanos() };

    private Struct Struct(int depth)
    {
        Struct json = new();
        for (int i = random.Next(3); i > 0; i--)
        {
            json.Fields["k" + Text()] = Json(depth + 1);
        }

        return json;
    }

    private Value List(int depth) =>
        Value.ForList([.. Enumerable.Range(0, random.Next(3)).Select(_ => Json(depth + 1))]);

    private Value Json(int depth) => random.Next(depth > MaxDepth ? 4 : 7) switch
    {
        0 => Value.ForNull(),
        1 => Value.ForBool(Pick(true, false)),
        2 => Value.ForNumber(Bits() / 8.0),
        3 => Value.ForString(Text()),
        4 => List(depth),
        _ => Value.ForStruct(Struct(depth)),
    };
}
