using System.Buffers.Binary;
using System.Text;
using KRaftSharp.Schemas.Core;
using KRaftSharp.Schemas.Text;
using static KRaftSharp.Schemas.Core.PayloadBytes;

namespace KRaftSharp.Schemas.Avro;

/// <summary>Writes one Avro payload as JSON that <see cref="AvroEncoder"/> converts to the same value.</summary>
/// <param name="withDates">True to write dates and times as text instead of as numbers.</param>
internal sealed class AvroDecoder(JsonOutput output, WorkLimit limit, bool withDates)
{
    private const int StepsPerNumber = 4;

    // The fields and items around the current value, for an error message.
    private readonly List<(string? Field, long Item)> _path = [];

    public void Decode(AvroType root, ReadOnlySpan<byte> payload)
    {
        // Confluent's serializers write a top-level "bytes" value without its length.
        if (root.Kind == AvroKind.Bytes)
        {
            WriteBytes(root, payload);
            return;
        }

        try
        {
            Read(root, ref payload, 0);
        }
        catch (FormatException error) when (error is not LimitException && _path.Count > 0)
        {
            IEnumerable<string> places =
                _path.Select(one => one.Field is null ? $"item {one.Item}" : $"field {JsonInput.Brief(one.Field)}");
            throw new FormatException($"{string.Join(": ", places)}: {error.Message}", error);
        }

        if (!payload.IsEmpty)
        {
            throw new FormatException($"{payload.Length} bytes follow the Avro value");
        }
    }

    private static ReadOnlySpan<byte> ReadSized(scoped ref ReadOnlySpan<byte> input) =>
        Take(ref input, ReadZigZag(ref input));

    private static int ReadIndex(ref ReadOnlySpan<byte> input, int count) => ReadZigZag(ref input) switch
    {
        >= 0 and long index when index < count => (int)index,
        long index => throw new FormatException($"the union or enum has no index {index}"),
    };

    private static ulong ReadBits(ref ReadOnlySpan<byte> input, RealBits reals) => reals.Size == sizeof(float)
        ? BinaryPrimitives.ReadUInt32LittleEndian(Take(ref input, reals.Size))
        : BinaryPrimitives.ReadUInt64LittleEndian(Take(ref input, reals.Size));

    /// <summary>Reads the number of items in the next block of an array or map.</summary>
    private static ulong ReadCount(ref ReadOnlySpan<byte> input)
    {
        long count = ReadZigZag(ref input);
        if (count < 0)
        {
            ReadZigZag(ref input); // the size of the block in bytes
        }

        return (ulong)(count < 0 ? -count : count);
    }

    /// <summary>True if the value at the start of the input must be written with the name of its branch, because the
    /// encoder would misread the plain value. NaN would be taken for text, and an object whose only key is the name of
    /// a branch would be taken for that branch.</summary>
    private static bool LooksLikeAnother(AvroBranches branches, AvroType type, ReadOnlySpan<byte> input)
    {
        switch (type.Kind)
        {
            case AvroKind.Float or AvroKind.Double:
                RealBits reals = type.Reals;
                return branches.HasText && !reals.IsFinite(ReadBits(ref input, reals));
            case AvroKind.Record:
                return type.Fields.Count == 1 && branches.IndexOf(type.Fields.GetAt(0).Key) is not null;
            case AvroKind.Map:
                return ReadCount(ref input) == 1
                    && branches.IndexOf(Encoding.UTF8.GetString(ReadSized(ref input))) is not null;
            default:
                return false;
        }
    }

    private void Read(AvroType type, ref ReadOnlySpan<byte> input, int depth)
    {
        limit.Step();
        depth = WorkLimit.Deeper(depth);
        switch (type.Kind)
        {
            case AvroKind.Null:
                output.Null();
                break;
            case AvroKind.Boolean:
                byte flag = Take(ref input, 1)[0];
                output.Bool(flag <= 1 ? flag == 1 : throw new FormatException($"{flag} is not of type boolean"));
                break;
            case AvroKind.Int or AvroKind.Long:
                WriteInteger(type, ReadZigZag(ref input));
                break;
            case AvroKind.Float or AvroKind.Double:
                limit.Step(StepsPerNumber);
                RealBits reals = type.Reals;
                output.Value(reals.ToJson(ReadBits(ref input, reals)));
                break;
            case AvroKind.String:
                output.String(Charged(ReadSized(ref input)));
                break;
            case AvroKind.Bytes or AvroKind.Fixed:
                WriteBytes(type, type.Kind == AvroKind.Fixed ? Take(ref input, type.Size) : ReadSized(ref input));
                break;
            case AvroKind.Enum:
                output.String(limit.Charge(type.Symbols[ReadIndex(ref input, type.Symbols.Count)]));
                break;
            case AvroKind.Union:
                ReadUnion(type, ref input, depth);
                break;
            case AvroKind.Record:
                ReadRecord(type, ref input, depth);
                break;
            case AvroKind.Array:
                output.StartArray();
                ReadBlocks(type, ref input, depth);
                output.EndArray();
                break;
            default:
                output.StartObject();
                ReadBlocks(type, ref input, depth);
                output.EndObject();
                break;
        }
    }

    private ReadOnlySpan<byte> Charged(ReadOnlySpan<byte> bytes)
    {
        limit.Scan(bytes.Length);
        return bytes;
    }

    private void WriteInteger(AvroType type, long integer)
    {
        AvroTime? time =
            type.Holds(integer) ? AvroTime.Of(type) : throw new FormatException($"{integer} is not of type int");
        output.HasDates |= time is not null;
        if (withDates && time?.ToText(integer) is { } text)
        {
            limit.Step(StepsPerNumber);
            output.String(text);
        }
        else
        {
            output.Integer(integer);
        }
    }

    private void WriteBytes(AvroType type, ReadOnlySpan<byte> bytes)
    {
        if (AvroDecimal.Of(type) is { } number)
        {
            output.Value(number.ToJson(bytes));
            limit.Step(StepsPerNumber + (bytes.Length / 4));
        }
        else
        {
            output.Latin1(Charged(bytes));
        }
    }

    private void ReadUnion(AvroType type, ref ReadOnlySpan<byte> input, int depth)
    {
        int index = ReadIndex(ref input, type.Children.Count);
        AvroType branch = type.Children[index];
        bool looksLikeText = withDates && type.Branches.HasText && AvroTime.Of(branch) is not null;
        if (type.Branches.IsAlone(index) && !looksLikeText && !LooksLikeAnother(type.Branches, branch, input))
        {
            Read(branch, ref input, depth);
            return;
        }

        output.StartObject();
        output.Name(limit.Charge(branch.BranchName));
        Read(branch, ref input, depth);
        output.EndObject();
    }

    private void ReadRecord(AvroType type, ref ReadOnlySpan<byte> input, int depth)
    {
        output.StartObject();
        foreach ((string name, AvroField field) in type.Fields)
        {
            _path.Add((name, 0));
            output.Name(limit.Charge(name));
            Read(field.Type, ref input, depth);
            _path.RemoveAt(_path.Count - 1);
        }

        output.EndObject();
    }

    // A key that occurs twice is written twice: a reader of the JSON takes the last one, as Avro's readers do.
    private void ReadBlocks(AvroType type, ref ReadOnlySpan<byte> input, int depth)
    {
        long item = 0;
        while (ReadCount(ref input) is > 0 and ulong count)
        {
            for (; count > 0; count--)
            {
                _path.Add((null, item++));
                if (type.Kind == AvroKind.Map)
                {
                    output.Name(Charged(ReadSized(ref input)));
                }

                Read(type.Children[0], ref input, depth);
                _path.RemoveAt(_path.Count - 1);
            }
        }
    }
}
