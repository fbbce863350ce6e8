using KRaftSharp.Schemas.Avro;

namespace KRaftSharp.Schemas.Tables;

/// <summary>Describes Avro's types for a table.</summary>
internal static class AvroFields
{
    public static FieldType Of(AvroType type) => type.Kind switch
    {
        AvroKind.Null => new() { IsNullable = true },
        AvroKind.Union => OfUnion(type.Children),
        AvroKind.Record => FieldType.Of(CellKind.Json) with { Members = () => MembersOf(type) },
        AvroKind.Enum => new(new CellType(CellKind.Symbol) { Symbols = type.Symbols }),
        _ when AvroTime.Of(type) is { } time => new(new CellType(CellKind.Time) { Time = time }),
        _ => FieldType.Of(KindOf(type)),
    };

    private static CellKind KindOf(AvroType type) => type.Kind switch
    {
        AvroKind.Boolean => CellKind.Boolean,
        AvroKind.Int or AvroKind.Long => CellKind.Integer,
        AvroKind.Float or AvroKind.Double => CellKind.Real,
        AvroKind.Array or AvroKind.Map => CellKind.Json,
        AvroKind.String when type.Properties.Get("logicalType") is "uuid" => CellKind.Uuid,
        _ => AvroDecimal.Of(type) is null ? CellKind.Text : CellKind.Decimal,
    };

    // A date is written as a number, so in a union with other numbers it must specify its branch.
    private static FieldType OfUnion(IReadOnlyList<AvroType> branches) => FieldType.Union(
    [
        .. from branch in branches
           let type = Of(branch)
           select type.Cells is [{ Kind: CellKind.Time } time] && branches.Count(one => one.Kind != AvroKind.Null) > 1
               ? new FieldType(time with { Branch = branch.BranchName })
               : type,
    ]);

    private static OrderedDictionary<string, FieldType> MembersOf(AvroType record) => new(record.Fields.Values.Select(
        field => KeyValuePair.Create(field.Name, Of(field.Type) with { IsOptional = field.HasDefault })));
}
