using System.Globalization;
using KRaftSharp.Schemas.Core;
using KRaftSharp.Schemas.Text;

namespace KRaftSharp.Schemas.Avro;

/// <summary>Checks the defaults of fields against their types.</summary>
/// <param name="checksSymbols">False takes any text for an enum, as Apache Avro for Java does when it parses a schema.
/// </param>
internal sealed class AvroDefaults(WorkLimit limit, bool checksSymbols)
{
    public AvroField? FindInvalid(IEnumerable<AvroType> records) => records.SelectMany(type => type.Fields.Values)
        .FirstOrDefault(field => field.HasDefault && !IsValid(field.Type, field.Default));

    private bool IsValid(AvroType type, object? value)
    {
        limit.Step();
        return (type.Kind, value) switch
        {
            (AvroKind.Null, null) or (AvroKind.Boolean, bool) => true,
            (AvroKind.String or AvroKind.Bytes or AvroKind.Fixed, string) => true,
            (AvroKind.Enum, string symbol) => !checksSymbols || type.SymbolIndexes.ContainsKey(symbol),
            (AvroKind.Float or AvroKind.Double, JsonNumber or "NaN" or "Infinity" or "-Infinity") => true,
            (AvroKind.Int, JsonNumber number) => int.TryParse(number.Text, CultureInfo.InvariantCulture, out _),
            (AvroKind.Long, JsonNumber number) => long.TryParse(number.Text, CultureInfo.InvariantCulture, out _),
            (AvroKind.Array, List<object?> items) => items.All(item => IsValid(type.Children[0], item)),
            (AvroKind.Map, JsonMap map) => map.Values.All(item => IsValid(type.Children[0], item)),
            (AvroKind.Union, _) => type.Children.Any(branch => IsValid(branch, value)),
            (AvroKind.Record, JsonMap map) => type.Fields.Values.All(field =>
                map.TryGetValue(limit.Charge(field.Name), out object? given)
                    ? IsValid(field.Type, given)
                    : field.HasDefault && IsValid(field.Type, field.Default)),
            _ => false,
        };
    }
}
