using KRaftSharp.Schemas.Core;
using KRaftSharp.Schemas.Text;

namespace KRaftSharp.Schemas.Avro;

/// <summary>Prints one schema with the key order of Apache Avro for Java.</summary>
internal sealed class AvroPrinter(bool normalize, bool embedsImports)
{
    private readonly HashSet<AvroType> _printed = [];

    /// <summary>True if values are rewritten too: an empty doc is dropped, and the numbers of a default are spelled as
    /// their type. Normalization does that, but not for the text by which schemas are compared
    /// (<c>ParsedAvro.Meaning</c>).</summary>
    private bool Respells => normalize && !embedsImports;

    public string Print(AvroType root) => JsonText.Print(ToJson(root, "", 0));

    private static string Relative(AvroName name, string space) =>
        name.Space != space || EnumNames.FromLower<AvroKind>(name.Simple) is not null ? name.Full : name.Simple;

    /// <summary>Spells the numbers of a default as their type does, such as 0.0 for a double.</summary>
    private static object? Typed(AvroType type, object? value) => (type.Kind, value) switch
    {
        (AvroKind.Union, _) when type.Children is [var first, ..] => Typed(first, value),
        (AvroKind.Double, JsonNumber number) => JsonNumber.Of(number.Value),
        (AvroKind.Float, JsonNumber number) => JsonNumber.Of((float)number.Value),
        (AvroKind.Array, List<object?> items) => items.ConvertAll(item => Typed(type.Children[0], item)),
        (AvroKind.Map, JsonMap map) => map.Convert((_, item) => Typed(type.Children[0], item)),
        (AvroKind.Record, JsonMap map) => map.Convert((name, item) =>
            type.Fields.TryGetValue(name, out AvroField? field) ? Typed(field.Type, item) : item),
        _ => value,
    };

    private object ToJson(AvroType type, string space, int depth)
    {
        depth = WorkLimit.Deeper(depth);
        if (type.Kind == AvroKind.Union)
        {
            return type.Children.Select(branch => ToJson(branch, space, depth)).ToList();
        }

        JsonMap json = new() { ["type"] = type.IsError ? AvroParser.ErrorRecord : type.Kind.Lower() };
        if (type.Name is not { } name)
        {
            if (type.Children is [var element])
            {
                json[AvroType.ElementKeyOf(type.Kind)] = ToJson(element, space, depth);
            }

            return json.SetAll(PropertiesOf(type)).Count == 1 ? type.Kind.Lower() : json;
        }

        // Print only the name of a type that is printed already, or that is the outermost type of a referenced schema.
        // A type that is nested inside a referenced schema gets its definition at its first use.
        if ((type.IsReferenced && !embedsImports) || !_printed.Add(type))
        {
            return Relative(name, space);
        }

        json.Set("name", name.Simple).Set("namespace", name.Space == space ? null : name.Space)
            .Set("doc", Respells && type.Doc is "" ? null : type.Doc);
        json = type.Kind switch
        {
            AvroKind.Enum => json.Set("symbols", type.Symbols).Set("default", type.DefaultSymbol),
            AvroKind.Fixed => json.Set("size", type.Size),
            _ => json.Set("fields", type.Fields.Values.Select(field => ToJson(field, name.Space, depth + 2)).ToList()),
        };
        return json.SetAll(PropertiesOf(type)).SetList("aliases", Ordered(type.Aliases.Select(alias =>
            alias.Space.Length == 0 && name.Space.Length > 0 ? "." + alias.Simple : Relative(alias, name.Space))));
    }

    private JsonMap ToJson(AvroField field, string space, int depth)
    {
        JsonMap json = new() { ["name"] = field.Name, ["type"] = ToJson(field.Type, space, depth) };
        json.Set("doc", field.Doc);
        if (field.HasDefault)
        {
            object? value = Respells ? Typed(field.Type, field.Default) : field.Default;
            json["default"] = normalize ? JsonText.Sorted(value) : value;
        }

        return json.Set("order", field.Order == FieldOrder.Ascending ? null : field.Order.Lower())
            .SetList("aliases", Ordered(field.Aliases)).SetAll(Ordered(field.Properties));
    }

    // Normalization puts the keys of a standard logical type first.
    private JsonMap PropertiesOf(AvroType type)
    {
        string? logical = normalize ? type.Properties.Get("logicalType") as string : null;
        JsonMap first = (logical?.Split('-')[0], type.Kind) switch
        {
            ("decimal", AvroKind.Bytes or AvroKind.Fixed) when type.Properties.Get("precision") is JsonNumber digits =>
                new JsonMap { ["logicalType"] = logical, ["precision"] = digits }
                    .Set("scale", type.Properties.Get("scale") is JsonNumber(not "0") scale ? scale : null),
            ("date" or "time", AvroKind.Int) or ("time" or "timestamp" or "local", AvroKind.Long)
                or ("uuid", AvroKind.String or AvroKind.Fixed) => new() { ["logicalType"] = logical },
            _ => [],
        };
        return first.SetAll(Ordered(type.Properties));
    }

    private JsonMap Ordered(JsonMap properties) => normalize ? (JsonMap)JsonText.Sorted(properties)! : properties;

    private IEnumerable<string> Ordered(IEnumerable<string> names) =>
        normalize ? names.Order(StringComparer.Ordinal) : names;
}
