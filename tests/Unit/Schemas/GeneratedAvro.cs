using System.Globalization;
using System.Numerics;
using System.Text;
using System.Text.Json;
using Avro;
using Avro.Generic;

namespace KRaftSharp.Tests.Unit.Schemas;

/// <summary>Generates Avro schemas, and values both as objects of Apache.Avro and as JSON.</summary>
internal sealed class GeneratedAvro(Random random)
{
    // Names of branches, symbols and the words for reals are the texts that can be mistaken for something else.
    private static readonly string[] Texts = ["", "A", "int", "map", "null", "T1", "NaN", "12.50", "é\"\\\n", "😀"];
    private static readonly string[] FieldNames = ["id", "id", "int", "string", "T1", "T2"];
    private static readonly long[] Integers = [0, -1, 16_777_217, 1_735_689_600_123, long.MinValue, long.MaxValue];

    private static readonly double[] Reals =
        [0.0, -0.0, 0.1, 1, 1e7, 1234567.89, double.Epsilon, double.MaxValue, double.NaN, double.NegativeInfinity];

    private static readonly string[] Primitives =
        ["null", "boolean", "int", "long", "float", "double", "string", "bytes"];

    private int _names;

    public Schema NextSchema()
    {
        _names = 0;
        return Schema.Parse($$"""{"type":"record","name":"Top","fields":[{"name":"v","type":{{Type(3)}}}]}""");
    }

    /// <summary>Returns a value. Its JSON names each branch but null, as the specification does.</summary>
    public (object? Datum, string Json) NextValue(Schema schema)
    {
        switch (schema)
        {
            case UnionSchema union:
                Schema branch = union[random.Next(union.Count)];
                (object? datum, string json) = NextValue(branch);
                string name = ((branch as LogicalSchema)?.BaseSchema ?? branch).Fullname;
                return (datum, datum is null ? json : $"{{\"{name}\":{json}}}");
            case RecordSchema type:
                GenericRecord record = new(type);
                var fields = type.Fields.ConvertAll(one => (one.Name, Value: NextValue(one.Schema)));
                fields.ForEach(one => record.Add(one.Name, one.Value.Datum));
                return (record, ObjectOf(fields));
            case MapSchema map:
                var entries = Some(() => (Name: Pick(Texts), Value: NextValue(map.ValueSchema)))
                    .DistinctBy(one => one.Name).ToList();
                return (entries.ToDictionary(one => one.Name, one => one.Value.Datum), ObjectOf(entries));
            case ArraySchema array:
                var items = Some(() => NextValue(array.ItemSchema));
                string listed = string.Join(',', items.Select(one => one.Json));
                return (items.Select(one => one.Datum).ToArray(), $"[{listed}]");
            case EnumSchema type:
                string symbol = Pick([.. type.Symbols]);
                return (new GenericEnum(type, symbol), $"\"{symbol}\"");
            case FixedSchema type:
                byte[] bytes = Bytes(type.Size);
                return (new GenericFixed(type, bytes), JsonSerializer.Serialize(Encoding.Latin1.GetString(bytes)));
            case LogicalSchema logical:
                return LogicalValue(logical);
            default:
                return PrimitiveValue(schema.Tag);
        }
    }

    private static string ObjectOf(List<(string Name, (object? Datum, string Json) Value)> members) =>
        $"{{{string.Join(',', members.Select(one => $"{JsonSerializer.Serialize(one.Name)}:{one.Value.Json}"))}}}";

    private static (object, string) Plain(IFormattable value) =>
        (value, value.ToString(null, CultureInfo.InvariantCulture));

    private static (object, string) Real<T>(T value, ulong bits)
        where T : IFloatingPointIeee754<T> => value switch
        {
            _ when T.IsFinite(value) => Plain(value),
            _ when T.IsInfinity(value) => (value, T.IsNegative(value) ? "\"-Infinity\"" : "\"Infinity\""),
            _ when bits is 0xFFC0_0000 or 0xFFF8_0000_0000_0000 => (value, "\"-NaN\""),
            _ => (value, $"\"NaN(0x{bits:x})\""),
        };

    private string Type(int depth) => depth > 0 && random.Next(2) == 0
        ? $"[{string.Join(',', Enumerable.Range(0, random.Next(1, 7)).Select(_ => Branch(depth))
            .DistinctBy(one => one.Name).Select(one => one.Text))}]"
        : Branch(depth).Text;

    private (string Name, string Text) Branch(int depth)
    {
        string name = $"T{++_names}";
        string primitive = Pick(Primitives);
        return random.Next(depth > 0 ? 16 : 11) switch
        {
            < 6 => (primitive, $"\"{primitive}\""),
            6 => (name, $$"""{"type":"enum","name":"{{name}}","symbols":["A","NaN","int"]}"""),
            7 => (name, $$"""{"type":"fixed","name":"{{name}}","size":{{random.Next(1, 4)}}}"""),
            8 => ("bytes", $$"""{"type":"bytes","logicalType":"decimal","precision":38,"scale":{{random.Next(12)}}}"""),
            9 => ("long", """{"type":"long","logicalType":"timestamp-micros"}"""),
            10 => ("string", """{"type":"string","logicalType":"uuid"}"""),
            11 => ("array", $$"""{"type":"array","items":{{Type(depth - 1)}}}"""),
            12 => ("map", $$"""{"type":"map","values":{{Type(depth - 1)}}}"""),
            _ => (name, $$"""{"type":"record","name":"{{name}}","fields":[{{Fields(depth - 1)}}]}"""),
        };
    }

    private string Fields(int depth) => string.Join(',', Some(() => Pick(FieldNames)).Distinct()
        .Select(name => $$"""{"name":"{{name}}","type":{{Type(depth)}}}"""));

    private (object, string) LogicalValue(LogicalSchema schema)
    {
        switch (schema.LogicalTypeName)
        {
            case "decimal":
                int scale = int.Parse(schema.GetProperty("scale"), CultureInfo.InvariantCulture);
                BigInteger unscaled = new(Bytes(random.Next(15)));
                return (new AvroDecimal(unscaled, scale), FormattableString.Invariant($"{unscaled}e-{scale}"));
            case "uuid":
                Guid guid = new(Bytes(16));
                return (guid, $"\"{guid}\"");
            default:
                long micros = random.NextInt64(1L << 52);
                return (DateTime.UnixEpoch.AddTicks(10 * micros), Plain(micros).Item2);
        }
    }

    private (object?, string) PrimitiveValue(Schema.Type kind)
    {
        bool isSpecial = random.Next(2) == 0;
        long integer = isSpecial ? Pick(Integers) : BitConverter.ToInt64(Bytes(8));
        double real = isSpecial ? Pick(Reals) : BitConverter.Int64BitsToDouble(integer);
        float single = isSpecial ? (float)real : BitConverter.Int32BitsToSingle((int)integer);
        (string text, byte[] bytes) = (Pick(Texts), Bytes(random.Next(4)));
        return kind switch
        {
            Schema.Type.Boolean => (isSpecial, isSpecial ? "true" : "false"),
            Schema.Type.Int => Plain((int)integer),
            Schema.Type.Long => Plain(integer),
            Schema.Type.Float => Real(single, BitConverter.SingleToUInt32Bits(single)),
            Schema.Type.Double => Real(real, BitConverter.DoubleToUInt64Bits(real)),
            Schema.Type.String => (text, JsonSerializer.Serialize(text)),
            Schema.Type.Bytes => (bytes, JsonSerializer.Serialize(Encoding.Latin1.GetString(bytes))),
            _ => ((object?)null, "null"),
        };
    }

    private T Pick<T>(T[] items) => items[random.Next(items.Length)];

    private List<T> Some<T>(Func<T> next) => [.. Enumerable.Range(0, random.Next(3)).Select(_ => next())];

    private byte[] Bytes(int count)
    {
        byte[] bytes = new byte[count];
        random.NextBytes(bytes);
        return bytes;
    }
}
