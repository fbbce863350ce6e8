using System.Buffers;
using System.Globalization;
using System.Numerics;
using System.Text;
using KRaftSharp.Schemas.Core;
using KRaftSharp.Schemas.Text;
using static KRaftSharp.Schemas.Core.PayloadBytes;

namespace KRaftSharp.Schemas.Avro;

/// <summary>Converts one value between Avro's binary encoding and JSON.</summary>
/// <remarks>A union is its plain value; input may also name the branch, as in <c>{"int":1}</c>. Bytes are a string
/// of code points up to 255, and decimals are numbers.</remarks>
internal sealed class AvroCodec(WorkLimit limit)
{
    private const int MaxDecimalDigits = 1000;

    public object? Read(AvroType type, ref ReadOnlySpan<byte> input, int depth)
    {
        limit.Step();
        depth = WorkLimit.Deeper(depth);
        return type.Kind switch
        {
            AvroKind.Null => null,
            AvroKind.Boolean => Take(ref input, 1)[0] != 0,
            AvroKind.Int or AvroKind.Long => ReadZigZag(ref input),
            AvroKind.Float => ReadFloat(ref input),
            AvroKind.Double => ReadDouble(ref input),
            AvroKind.String => Encoding.UTF8.GetString(Take(ref input, ReadZigZag(ref input))),
            AvroKind.Bytes => FromBytes(type, Take(ref input, ReadZigZag(ref input))),
            AvroKind.Fixed => FromBytes(type, Take(ref input, type.Size)),
            AvroKind.Enum => limit.Charge(Pick(type.Symbols, ReadZigZag(ref input))),
            AvroKind.Union => Read(Pick(type.Children, ReadZigZag(ref input)), ref input, depth),
            AvroKind.Record => ReadRecord(type, ref input, depth),
            _ => ReadBlocks(type, ref input, depth),
        };
    }

    /// <summary>Writes a value. Returns the reason if it does not match the type, otherwise null.</summary>
    public string? Write(AvroType type, object? value, IBufferWriter<byte> output)
    {
        limit.Step();
        switch (type.Kind, value)
        {
            case (AvroKind.Null, null):
                return null;
            case (AvroKind.Boolean, bool flag):
                WriteFixed(output, flag ? 1u : 0u, 1);
                return null;
            case (AvroKind.Int or AvroKind.Long, JsonNumber number)
                when long.TryParse(number.Text, CultureInfo.InvariantCulture, out long integer)
                    && (type.Kind == AvroKind.Long || integer == (int)integer):
                WriteZigZag(output, integer);
                return null;
            case (AvroKind.Float, JsonNumber or "NaN" or "Infinity" or "-Infinity"):
                WriteFixed(output, BitConverter.SingleToUInt32Bits((float)Real(value)), 4);
                return null;
            case (AvroKind.Double, JsonNumber or "NaN" or "Infinity" or "-Infinity"):
                WriteFixed(output, BitConverter.DoubleToUInt64Bits(Real(value)), 8);
                return null;
            case (AvroKind.String, string text):
                WriteBytes(output, Encoding.UTF8.GetBytes(text));
                return null;
            case (AvroKind.Bytes, _) when ToBytes(type, value) is { } bytes:
                WriteBytes(output, bytes);
                return null;
            case (AvroKind.Fixed, _) when ToBytes(type, value) is { } bytes && bytes.Length == type.Size:
                output.Write(bytes);
                return null;
            case (AvroKind.Enum, string symbol) when type.Symbols.IndexOf(symbol) is >= 0 and int index:
                WriteZigZag(output, index);
                return null;
            case (AvroKind.Array, List<object?> items):
                return WriteBlock(type.Children[0], items, null, output);
            case (AvroKind.Map, JsonMap map):
                return WriteBlock(type.Children[0], map.Values, map.Keys, output);
            case (AvroKind.Record, JsonMap map):
                return WriteRecord(type, map, output);
            case (AvroKind.Union, _):
                return WriteUnion(type, value, output);
            default:
                return $"{JsonText.Describe(value)} is not of type {type.BranchName}";
        }
    }

    private static double Real(object? value) => new JsonNumber(JsonText.ScalarText(value)!).Value;

    private static T Pick<T>(IReadOnlyList<T> items, long index) => index >= 0 && index < items.Count
        ? items[(int)index]
        : throw new FormatException($"the union or enum has no index {index}");

    private static int? ScaleOf(AvroType type) => type.Properties.Get("logicalType") is "decimal"
        && type.Size <= MaxDecimalDigits
        && (type.Properties.Int("scale") ?? 0) is >= 0 and <= MaxDecimalDigits and int scale
            ? scale
            : null;

    private static object FromBytes(AvroType type, ReadOnlySpan<byte> bytes) =>
        ScaleOf(type) is { } scale && bytes.Length <= MaxDecimalDigits / 3
            ? new JsonNumber($"{JsonText.ScalarText(new BigInteger(bytes, isBigEndian: true))}E-{scale}").AsDecimal()
            : Encoding.Latin1.GetString(bytes);

    private static byte[]? ToBytes(AvroType type, object? value)
    {
        if (value is not JsonNumber number || ScaleOf(type) is not { } scale)
        {
            return value is string text && text.All(letter => letter <= 255) ? Encoding.Latin1.GetBytes(text) : null;
        }

        (string sign, string digits, int given) = number.Split();
        if (!BigInteger.TryParse(
            FormattableString.Invariant($"{sign}{digits}E{scale - given}"), NumberStyles.Float,
            CultureInfo.InvariantCulture, out BigInteger unscaled))
        {
            return null;
        }

        byte[] bytes = unscaled.ToByteArray(isBigEndian: true);
        byte padding = unscaled.Sign < 0 ? byte.MaxValue : byte.MinValue;
        return [.. Enumerable.Repeat(padding, Math.Max(0, type.Size - bytes.Length)), .. bytes];
    }

    private static void WriteBytes(IBufferWriter<byte> output, byte[] bytes)
    {
        WriteZigZag(output, bytes.Length);
        output.Write(bytes);
    }

    private JsonMap ReadRecord(AvroType type, ref ReadOnlySpan<byte> input, int depth)
    {
        JsonMap record = [];
        foreach (AvroField field in type.Fields.Values)
        {
            record[limit.Charge(field.Name)] = Read(field.Type, ref input, depth);
        }

        return record;
    }

    private object ReadBlocks(AvroType type, ref ReadOnlySpan<byte> input, int depth)
    {
        JsonMap? map = type.Kind == AvroKind.Map ? [] : null;
        List<object?> items = [];
        while (ReadZigZag(ref input) is not 0 and long count)
        {
            if (count < 0)
            {
                count = -count;
                ReadZigZag(ref input); // the size of the block in bytes
            }

            for (; count > 0; count--)
            {
                if (map is null)
                {
                    items.Add(Read(type.Children[0], ref input, depth));
                }
                else
                {
                    map[Encoding.UTF8.GetString(Take(ref input, ReadZigZag(ref input)))] =
                        Read(type.Children[0], ref input, depth);
                }
            }
        }

        return map ?? (object)items;
    }

    private string? WriteBlock(
        AvroType element, IReadOnlyList<object?> items, IReadOnlyList<string>? keys, IBufferWriter<byte> output)
    {
        if (items.Count > 0)
        {
            WriteZigZag(output, items.Count);
        }

        for (int i = 0; i < items.Count; i++)
        {
            if (keys is not null)
            {
                WriteBytes(output, Encoding.UTF8.GetBytes(keys[i]));
            }

            if (Write(element, items[i], output) is { } error)
            {
                return $"item {i}: {error}";
            }
        }

        WriteZigZag(output, 0);
        return null;
    }

    private string? WriteRecord(AvroType type, JsonMap record, IBufferWriter<byte> output)
    {
        if (record.Keys.FirstOrDefault(key => !type.Fields.ContainsKey(key)) is { } unknown)
        {
            return $"{type.BranchName} has no field {unknown}";
        }

        foreach (AvroField field in type.Fields.Values)
        {
            bool isGiven = record.TryGetValue(field.Name, out object? value);
            if (Write(field.Type, isGiven ? value : field.Default, output) is { } error)
            {
                return isGiven ? $"field {field.Name}: {error}" : $"field {field.Name} is missing";
            }
        }

        return null;
    }

    private string? WriteUnion(AvroType type, object? value, IBufferWriter<byte> output)
    {
        var candidates = type.Children.Select((_, index) => (Index: index, Value: value));
        if (value is JsonMap { Count: 1 } named)
        {
            candidates = candidates.Where(one => named.ContainsKey(type.Children[one.Index].BranchName))
                .Select(one => (one.Index, named.GetAt(0).Value)).Concat(candidates);
        }

        string? reason = null;
        ArrayBufferWriter<byte> trial = new();
        foreach ((int index, object? content) in candidates)
        {
            trial.ResetWrittenCount();
            if (Write(type.Children[index], content, trial) is not { } error)
            {
                WriteZigZag(output, index);
                output.Write(trial.WrittenSpan);
                return null;
            }

            reason ??= type.Children[index].Kind == AvroKind.Null ? null : error;
        }

        return reason ?? $"{JsonText.Describe(value)} matches no branch of the union";
    }
}
