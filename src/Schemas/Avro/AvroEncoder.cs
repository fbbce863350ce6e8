using System.Buffers;
using System.Text;
using System.Text.Json;
using KRaftSharp.Schemas.Core;
using KRaftSharp.Schemas.Text;
using static KRaftSharp.Schemas.Core.PayloadBytes;

namespace KRaftSharp.Schemas.Avro;

/// <summary>Converts one JSON value to an Avro payload.</summary>
/// <remarks>A union is its plain value, or names the branch as in <c>{"int":1}</c>. Bytes are a string of code points
/// up to 255, and decimals are numbers. A date or time is its number, or a text of <see cref="AvroTime"/>. The methods
/// return the reason if a value does not match, otherwise null.</remarks>
/// <param name="checksUnits">True to refuse a timestamp with a <see cref="AvroTime.Mistake"/>.</param>
internal sealed class AvroEncoder(WorkLimit limit, bool checksUnits)
{
    private const int MaxLongDigits = 19;
    private const int StepsPerTrial = 4;
    private const int StepsPerNumber = 12;

    private readonly ArrayBufferWriter<byte> _output = new();
    private int _heldBytes;

    // True while a field's default value is written. Avro's specification spells a default differently from the input:
    // a union names no branch, and a decimal is a string of its bytes.
    private bool _isDefault;
    private bool _hasMetDateText;
    private bool _takesDateText;

    public ReadOnlySpan<byte> Encode(AvroType root, JsonElement value)
    {
        // A text is taken for a date only if the value fits in no other way, as in a union of a date and a string.
        Misfit? error = Write(root, value);
        if (error is not null && _hasMetDateText)
        {
            _output.ResetWrittenCount();
            _takesDateText = true;
            error = Write(root, value);
        }

        if (error is not null)
        {
            throw new MisfitException(error);
        }

        // Confluent's serializers write a top-level "bytes" value without its length.
        ReadOnlySpan<byte> payload = _output.WrittenSpan;
        return root.Kind == AvroKind.Bytes ? Take(ref payload, ReadZigZag(ref payload)) : payload;
    }

    private static Misfit Mismatch(AvroType type, JsonElement value) =>
        $"{value.Describe()} is not of type {JsonInput.Brief(type.BranchName)}";

    private static long? IntegerOf(JsonElement value)
    {
        if (value.TryGetInt64(out long integer))
        {
            return integer;
        }

        return value.Exact().Scaled(0, MaxLongDigits) is { } whole && whole.GetBitLength() < 64 ? (long)whole : null;
    }

    private Misfit? Write(AvroType type, JsonElement value)
    {
        limit.Scan(value.ValueKind is JsonValueKind.Object or JsonValueKind.Array ? 0 : value.Raw().Length);
        limit.Hold(_output.Capacity - _heldBytes);
        _heldBytes = _output.Capacity;
        switch (type.Kind, value.ValueKind)
        {
            case (AvroKind.Null, JsonValueKind.Null):
                return null;
            case (AvroKind.Boolean, JsonValueKind.True or JsonValueKind.False):
                WriteFixed(_output, value.GetBoolean() ? 1u : 0u, 1);
                return null;
            case (AvroKind.Int or AvroKind.Long, JsonValueKind.Number)
                when IntegerOf(value) is { } integer && type.Holds(integer):
                return WriteInteger(type, integer);
            case (AvroKind.Int or AvroKind.Long, JsonValueKind.String)
                when !_isDefault && AvroTime.Of(type) is { } time:
                _hasMetDateText = true;
                return _takesDateText ? WriteTime(time, value) : Mismatch(type, value);
            case (AvroKind.Float or AvroKind.Double, JsonValueKind.Number or JsonValueKind.String):
                return WriteReal(type, value);
            case (AvroKind.String, JsonValueKind.String):
                WriteSized(value.Utf8Text());
                return null;
            case (AvroKind.Bytes or AvroKind.Fixed, _):
                return WriteBytes(type, value);
            case (AvroKind.Enum, JsonValueKind.String):
                return WriteSymbol(type, value);
            case (AvroKind.Array, JsonValueKind.Array):
                return WriteArray(type.Children[0], value);
            case (AvroKind.Map, JsonValueKind.Object):
                return WriteMap(type.Children[0], value);
            case (AvroKind.Record, JsonValueKind.Object):
                return WriteRecord(type, value);
            case (AvroKind.Union, _):
                return _isDefault
                    ? WriteFirst(type, [.. Enumerable.Range(0, type.Children.Count)], value)
                    : WriteUnion(type, value);
            default:
                return Mismatch(type, value);
        }
    }

    private Misfit? WriteInteger(AvroType type, long integer)
    {
        if (checksUnits && !_isDefault && type.Logical is not null
            && AvroTime.Of(type)?.Mistake(integer) is { } mistake)
        {
            return $"{integer} {mistake}";
        }

        WriteZigZag(_output, integer);
        return null;
    }

    private void WriteSized(ReadOnlySpan<byte> bytes)
    {
        WriteZigZag(_output, bytes.Length);
        _output.Write(bytes);
    }

    private Misfit? WriteReal(AvroType type, JsonElement value)
    {
        RealBits reals = type.Reals;
        bool isNumber = value.ValueKind == JsonValueKind.Number;
        if ((isNumber ? reals.FromNumber(value.Raw()) : reals.FromWord(value.GetString()!)) is not { } bits)
        {
            return isNumber ? $"{value.Describe()} is out of the range of a {type.BranchName}" : Mismatch(type, value);
        }

        WriteFixed(_output, bits, reals.Size);
        return null;
    }

    private Misfit? WriteTime(AvroTime time, JsonElement value)
    {
        limit.Step(StepsPerNumber);
        if (time.ToNumber(value.GetString()!) is not { } number)
        {
            return time.IsTooPrecise(value.GetString()!)
                ? $"{value.Describe()} has more digits after the seconds than the {time.Digits} that its type holds"
                : $"{value.Describe()} is neither a number nor a valid text of the form {time.Example}";
        }

        if (checksUnits && time.Excess(number) is { } excess)
        {
            return $"{value.Describe()} {excess}";
        }

        WriteZigZag(_output, number);
        return null;
    }

    private Misfit? WriteBytes(AvroType type, JsonElement value)
    {
        string? text = value.ValueKind == JsonValueKind.String ? value.GetString() : null;
        byte[]? bytes;
        if (AvroDecimal.Of(type) is { } number && !(_isDefault && text is not null))
        {
            // Accept only a JSON number. A string would be ambiguous: it could hold digits, or the decimal's bytes as
            // in the JSON encoding of Avro's specification.
            bytes = value.ValueKind == JsonValueKind.Number ? number.ToBytes(value.Exact()) : null;
            limit.Step(StepsPerTrial + ((bytes?.Length ?? 0) / 4));
            if (bytes is null)
            {
                return $"{value.Describe()} is not a JSON number that fits a decimal with precision "
                    + $"{number.Precision} and scale {number.Scale}"
                    + (text is null ? "" : "; write it without quotes");
            }
        }
        else
        {
            bool isLatin1 = text is not null && !text.AsSpan().ContainsAnyExceptInRange('\0', '\u00FF');
            bytes = isLatin1 ? Encoding.Latin1.GetBytes(text!) : null;
        }

        if (bytes is null || (type.Kind == AvroKind.Fixed && bytes.Length != type.Size))
        {
            return Mismatch(type, value);
        }

        if (type.Kind == AvroKind.Bytes)
        {
            WriteZigZag(_output, bytes.Length);
        }

        _output.Write<byte>(bytes);
        return null;
    }

    private Misfit? WriteSymbol(AvroType type, JsonElement value)
    {
        if (!type.SymbolIndexes.TryGetValue(value.GetString()!, out int index))
        {
            return Mismatch(type, value);
        }

        WriteZigZag(_output, index);
        return null;
    }

    private Misfit? WriteArray(AvroType element, JsonElement items)
    {
        WriteZigZag(_output, items.GetArrayLength());
        int index = 0;
        foreach (JsonElement item in items.EnumerateArray())
        {
            if (Write(element, item) is { } error)
            {
                return limit.Charge($"item {index}: {error.Reason}");
            }

            index++;
        }

        EndBlocks(index);
        return null;
    }

    private Misfit? WriteMap(AvroType element, JsonElement map)
    {
        WriteZigZag(_output, map.GetPropertyCount());
        foreach (JsonProperty entry in map.EnumerateObject())
        {
            WriteSized(Encoding.UTF8.GetBytes(limit.Charge(entry.Name)));
            if (Write(element, entry.Value) is { } error)
            {
                return limit.Charge($"key {JsonInput.Brief(entry.Name)}: {error.Reason}");
            }
        }

        EndBlocks(map.GetPropertyCount());
        return null;
    }

    // A block with the count 0 ends an array or map. If it is empty, the caller has written that 0 already.
    private void EndBlocks(int count)
    {
        if (count > 0)
        {
            WriteZigZag(_output, 0);
        }
    }

    private Misfit? WriteRecord(AvroType type, JsonElement record)
    {
        limit.Scan(type.Fields.Count);
        var given = new JsonElement?[type.Fields.Count];
        foreach (JsonProperty member in record.EnumerateObject())
        {
            int index = type.Fields.IndexOf(limit.Charge(member.Name));
            if (index < 0 && !_isDefault)
            {
                return $"{JsonInput.Brief(type.BranchName)} has no field {JsonInput.Brief(member.Name)}";
            }

            if (index >= 0 && given[index] is not null)
            {
                return $"field {JsonInput.Brief(member.Name)} occurs twice";
            }

            if (index >= 0)
            {
                given[index] = member.Value;
            }
        }

        for (int i = 0; i < given.Length; i++)
        {
            AvroField field = type.Fields.GetAt(i).Value;
            if ((given[i] is { } value ? Write(field.Type, value) : WriteDefault(field)) is { } error)
            {
                string name = JsonInput.Brief(field.Name);
                string reason = given[i] is null ? $"field {name} is missing" : $"field {name}: {error.Reason}";
                return new(limit.Charge(reason), [field.Name, .. error.Path]);
            }
        }

        return null;
    }

    // Writes a field that the input leaves out. If the field has no default, this writes null, so the field may be left
    // out only if its type allows null.
    private Misfit? WriteDefault(AvroField field)
    {
        bool wasDefault = _isDefault;
        _isDefault = true;
        Misfit? error = Write(field.Type, field.DefaultJson);
        _isDefault = wasDefault;
        return error;
    }

    private Misfit? WriteUnion(AvroType type, JsonElement value)
    {
        Misfit? reason = null;
        if (value.ValueKind == JsonValueKind.Object && value.GetPropertyCount() == 1)
        {
            JsonProperty only = value.EnumerateObject().First();
            if (type.Branches.IndexOf(limit.Charge(only.Name)) is { } index)
            {
                reason = WriteBranch(type, index, only.Value);
                if (reason is null)
                {
                    return null;
                }
            }
        }

        int[] candidates = type.Branches.For(value);
        if (value.ValueKind == JsonValueKind.String && candidates.Length == 0
            && type.Children.FirstOrDefault(branch => AvroDecimal.Of(branch) is not null) is { } number)
        {
            return Write(number, value);
        }

        if (value.ValueKind == JsonValueKind.Number && candidates.Length > 1)
        {
            limit.Step(StepsPerNumber);
        }

        return WriteFirst(type, candidates, value) is { } error ? reason ?? error : null;
    }

    private Misfit? WriteFirst(AvroType type, int[] candidates, JsonElement value)
    {
        limit.Step(StepsPerTrial * Math.Max(0L, candidates.Length - 1));
        Misfit? reason = null;
        for (int i = 0; i < candidates.Length; i++)
        {
            int start = _output.WrittenCount;
            if (WriteBranch(type, candidates[i], value) is { } error)
            {
                reason ??= error;
            }
            else if (FindTwin(type, candidates.AsSpan(i), value) is { } twin)
            {
                Truncate(start);
                string first = JsonInput.Brief(type.Children[candidates[i]].BranchName);
                return $"{value.Describe()} fits both {first} and {JsonInput.Brief(twin.BranchName)}: name the branch, "
                    + $"as in {{\"{first}\":...}}";
            }
            else
            {
                return null;
            }
        }

        return reason ?? $"{value.Describe()} matches no branch of the union";
    }

    /// <summary>Finds a later candidate that is a record, enum or fixed type like the first one, and that the value
    /// fits too. The names of such types carry meaning, so the caller rejects the value instead of choosing
    /// one.</summary>
    private AvroType? FindTwin(AvroType type, ReadOnlySpan<int> candidates, JsonElement value)
    {
        AvroType first = type.Children[candidates[0]];
        if (first.Name is null || _isDefault)
        {
            return null;
        }

        int end = _output.WrittenCount;
        foreach (int index in candidates[1..])
        {
            if (type.Children[index].Kind == first.Kind && WriteBranch(type, index, value) is null)
            {
                Truncate(end);
                return type.Children[index];
            }
        }

        return null;
    }

    /// <summary>Writes nothing if the value does not match.</summary>
    private Misfit? WriteBranch(AvroType type, int index, JsonElement value)
    {
        int start = _output.WrittenCount;
        WriteZigZag(_output, index);
        Misfit? error = Write(type.Children[index], value);
        if (error is not null)
        {
            Truncate(start);
        }

        return error;
    }

    private void Truncate(int length)
    {
        _output.ResetWrittenCount();
        _output.Advance(length);
    }
}
