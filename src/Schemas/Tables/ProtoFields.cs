using KRaftSharp.Schemas.Protobuf;

namespace KRaftSharp.Schemas.Tables;

/// <summary>Describes Protobuf's types for a table.</summary>
internal static class ProtoFields
{
    public static FieldType Of(ProtoBlock message) => message.FullName switch
    {
        WellKnownTypes.Timestamp => new(new CellType(CellKind.TimeText) { Time = new(true, true, true, 6) }),
        ".google.type.Date" => new(new CellType(CellKind.DateMessage) { Time = new(true, false, false, 0) }),
        ".confluent.type.Decimal" => FieldType.Of(CellKind.DecimalMessage),
        ".google.protobuf.Duration" or ".google.protobuf.FieldMask" => FieldType.Text,
        _ when WellKnownTypes.IsWrapper(message) => Of(message.Fields[0]),
        _ => FieldType.Of(CellKind.Json) with { Members = () => MembersOf(message) },
    };

    private static FieldType Of(ProtoField field) => field.Kind switch
    {
        _ when field.IsRepeated => FieldType.Of(CellKind.Json),
        FieldKind.Message or FieldKind.Group => Of(field.Target!),
        FieldKind.Enum => new(
            new CellType(CellKind.Integer),
            new CellType(CellKind.Symbol) { Symbols = field.Target!.Fields.ConvertAll(value => value.Name) }),
        FieldKind.String or FieldKind.Bytes => FieldType.Text,
        FieldKind.Bool => FieldType.Of(CellKind.Boolean),
        FieldKind.Float or FieldKind.Double => FieldType.Of(CellKind.Real),
        _ => FieldType.Of(CellKind.Integer),
    };

    private static OrderedDictionary<string, FieldType> MembersOf(ProtoBlock message) => new(
        message.Fields.DistinctBy(field => field.Name).Select(
            field => KeyValuePair.Create(field.Name, Of(field) with { IsOptional = !field.IsRequired })));
}
