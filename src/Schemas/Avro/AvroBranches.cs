using System.Text.Json;
using KRaftSharp.Schemas.Text;

namespace KRaftSharp.Schemas.Avro;

/// <summary>The branches of a union, by name and by the kind of JSON value that they have.</summary>
internal sealed class AvroBranches
{
    private readonly IReadOnlyList<AvroType> _types;
    private readonly Dictionary<string, int> _byName;
    private readonly Dictionary<JsonValueKind, int[]> _byKind;
    private readonly bool[] _isAlone;

    public AvroBranches(IReadOnlyList<AvroType> types)
    {
        _types = types;
        _byName = types.Index().ToDictionary(one => one.Item.BranchName, one => one.Index);
        _byKind = Enumerable.Range(0, types.Count)
            .OrderBy(index => types[index].Kind is AvroKind.Bytes or AvroKind.Fixed)
            .GroupBy(index => KindOf(types[index])).ToDictionary(same => same.Key, same => same.ToArray());
        _isAlone = [.. types.Select(type => _byKind[KindOf(type)].Length == 1)];
        HasText = _byKind.ContainsKey(JsonValueKind.String);

        // JSON has no numbers for NaN and the infinities, so they arrive as strings, and so can a date. For a string,
        // therefore try the branches of such numbers too, but only after the branches that take text.
        _byKind[JsonValueKind.String] =
        [
            .. For(JsonValueKind.String),
            .. For(JsonValueKind.Number).Where(index => types[index].IsReal || AvroTime.Of(types[index]) is not null),
        ];
    }

    public bool HasText { get; }

    public int? IndexOf(string name) => _byName.TryGetValue(name, out int index) ? index : null;

    /// <summary>True if no other branch has the same kind of JSON value.</summary>
    public bool IsAlone(int index) => _isAlone[index];

    /// <summary>Returns the branches that may take a plain value, the best one first.</summary>
    public int[] For(JsonElement value)
    {
        int[] indexes = For(value.ValueKind == JsonValueKind.False ? JsonValueKind.True : value.ValueKind);
        return value.ValueKind == JsonValueKind.Number && indexes.Length > 1 ? ByFit(indexes, value) : indexes;
    }

    private static JsonValueKind KindOf(AvroType type) => type.Kind switch
    {
        AvroKind.Null => JsonValueKind.Null,
        AvroKind.Boolean => JsonValueKind.True,
        AvroKind.Int or AvroKind.Long or AvroKind.Float or AvroKind.Double => JsonValueKind.Number,
        AvroKind.Array => JsonValueKind.Array,
        AvroKind.Map or AvroKind.Record => JsonValueKind.Object,
        _ => AvroDecimal.Of(type) is null ? JsonValueKind.String : JsonValueKind.Number,
    };

    private static Fit FitOf(AvroType type, JsonElement value, ExactNumber number)
    {
        if (type.Kind is AvroKind.Int or AvroKind.Long)
        {
            bool looksReal = value.Raw().ContainsAny(".eE"u8) || value.Raw().SequenceEqual("-0"u8);
            return looksReal ? Fit.RespelledInteger : Fit.Integer;
        }

        if (!type.IsReal)
        {
            return Fit.Decimal;
        }

        RealBits reals = type.Reals;
        if (reals.FromNumber(value.Raw()) is { } bits && reals.Holds(bits, number))
        {
            return Fit.Real;
        }

        return type.Kind == AvroKind.Double ? Fit.RoundedDouble : Fit.RoundedFloat;
    }

    private int[] For(JsonValueKind kind) => _byKind.GetValueOrDefault(kind, []);

    private int[] ByFit(int[] indexes, JsonElement value)
    {
        ExactNumber number = value.Exact();
        return [.. indexes.OrderBy(index => FitOf(_types[index], value, number))];
    }

    /// <summary>The order in which the branches of a union are tried for a number. Only the last two change the
    /// number's value, by rounding it.</summary>
    private enum Fit
    {
        Integer,
        Decimal,
        Real,
        RespelledInteger,
        RoundedDouble,
        RoundedFloat,
    }
}
