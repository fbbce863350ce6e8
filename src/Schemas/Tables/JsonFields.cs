using KRaftSharp.Schemas.Json;
using KRaftSharp.Schemas.Text;

namespace KRaftSharp.Schemas.Tables;

/// <summary>Describes the shapes of a JSON Schema for a table. A shape that specifies no type gives a string.</summary>
internal static class JsonFields
{
    public static FieldType Of(JsonShape shape) => Find(shape, []) ?? FieldType.AnyRecord;

    /// <param name="visited">The shapes that describe this value already. References can form cycles.</param>
    private static FieldType? Find(JsonShape shape, HashSet<JsonShape> visited)
    {
        if (!visited.Add(shape))
        {
            return null;
        }

        FieldType? type = shape switch
        {
            ReferenceShape reference => Find(reference.Target, visited),
            CombinationShape { Kind: JsonKind.AllOf } all => Intersection(FindAll(all)),
            CombinationShape any => FindAll(any) is [_, ..] found ? FieldType.Union(found) : null,
            EnumShape => OfValues(
                shape.Kind == JsonKind.Enum ? shape.Keywords.List("enum")! : [shape.Keywords.Get("const")]),
            ObjectShape record => FieldType.Of(CellKind.Json) with
            {
                Members = () => MembersOf(record),
                IsOpen = record.Additional is not { Kind: JsonKind.False },
            },
            ArrayShape => FieldType.Of(CellKind.Json),
            NumberShape number => FieldType.Of(number.IsInteger ? CellKind.Integer : CellKind.Real),
            StringShape => OfFormat(shape.Keywords.Get("format")),
            { Kind: JsonKind.Boolean } => FieldType.Of(CellKind.Boolean),
            { Kind: JsonKind.Null } => new FieldType { IsNullable = true },
            _ => null,
        };
        return type is not null && shape.ToleratesNull ? type with { IsNullable = true } : type;

        FieldType[] FindAll(CombinationShape combination) =>
            [.. combination.Branches.Select(branch => Find(branch, visited)).OfType<FieldType>()];
    }

    // Records add up their fields. Of other parts the first decides, which is the enum if there is one.
    private static FieldType? Intersection(FieldType[] parts)
    {
        FieldType[] records = Array.FindAll(parts, part => part.Members is not null);
        return records.Length < 2 ? parts.FirstOrDefault() : records[0] with
        {
            Members = () => new(records.SelectMany(record => record.Members!()).DistinctBy(member => member.Key)),
            IsOpen = records.All(record => record.IsOpen),
        };
    }

    private static FieldType OfValues(List<object?> values) => FieldType.Union(
    [
        .. values.Where(value => value is not string).Select(value => value switch
        {
            null => new FieldType { IsNullable = true },
            bool => FieldType.Of(CellKind.Boolean),
            JsonNumber => FieldType.Of(CellKind.Real),
            _ => FieldType.Of(CellKind.Json),
        }).DistinctBy(type => type.Cells.FirstOrDefault()),
        values.OfType<string>().ToArray() is [_, ..] symbols
            ? new FieldType(new CellType(CellKind.Symbol) { Symbols = symbols })
            : new FieldType(),
    ]);

    private static FieldType OfFormat(object? format) => format switch
    {
        "date" => new(new CellType(CellKind.TimeText) { Time = new(true, false, false, 0) }),
        "date-time" => new(new CellType(CellKind.TimeText) { Time = new(true, true, true, 6) }),
        "uuid" => FieldType.Of(CellKind.Uuid),
        _ => FieldType.Text,
    };

    private static OrderedDictionary<string, FieldType> MembersOf(ObjectShape record) => new(record.Properties.Select(
        property => KeyValuePair.Create(
            property.Key,
            (Find(property.Value, []) ?? FieldType.Text) with
            {
                IsOptional = !record.Required.Contains(property.Key),
            })));
}
