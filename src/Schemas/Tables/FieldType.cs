using KRaftSharp.Schemas.Avro;
using KRaftSharp.Schemas.Core;
using KRaftSharp.Schemas.Json;
using KRaftSharp.Schemas.Protobuf;

namespace KRaftSharp.Schemas.Tables;

/// <summary>The values that a table's cell can stand for. If a field allows several, the first that fits is meant.
/// </summary>
internal enum CellKind
{
    Boolean,
    Integer,
    Decimal,

    /// <summary>Protobuf's <c>confluent.type.Decimal</c>.</summary>
    DecimalMessage,
    Real,

    /// <summary>A date or time that JSON has as a number.</summary>
    Time,

    /// <summary>A date or time that JSON has as a string.</summary>
    TimeText,

    /// <summary>Protobuf's <c>google.type.Date</c>.</summary>
    DateMessage,
    Uuid,
    Symbol,

    /// <summary>A list, a map or a record, which the cell contains as JSON.</summary>
    Json,
    Text,
}

internal sealed record CellType(CellKind Kind)
{
    /// <summary>The name of the branch, for an Avro union whose branches JSON cannot tell apart.</summary>
    public string? Branch { get; init; }

    public IReadOnlyList<string> Symbols { get; init; } = [];

    public AvroTime? Time { get; init; }
}

/// <summary>The type of a field in any of the three schema languages, as far as a table needs to know it.
/// </summary>
/// <param name="Cells">The types that a value can have, in the order of <see cref="CellKind"/>.</param>
internal sealed record FieldType(params CellType[] Cells)
{
    public static readonly FieldType Text = Of(CellKind.Text);

    /// <summary>A record without a schema, in which each column is a string.</summary>
    public static readonly FieldType AnyRecord = Of(CellKind.Json) with { Members = () => [], IsOpen = true };

    public bool IsNullable { get; init; }

    /// <summary>True if a value may leave this field out.</summary>
    public bool IsOptional { get; init; }

    /// <summary>Lists the fields of a record; null for other types. It is lazy, because a record can contain itself.
    /// </summary>
    public Func<OrderedDictionary<string, FieldType>>? Members { get; init; }

    /// <summary>True if the record may have other fields than its members.</summary>
    public bool IsOpen { get; init; }

    public static FieldType Of(CellKind kind) => new(new CellType(kind));

    /// <param name="message">The name of a Protobuf message; null for the first.</param>
    public static FieldType Of(ParsedSchema schema, string? message) => schema switch
    {
        ParsedAvro avro => AvroFields.Of(avro.Root),
        ParsedProtobuf file => ProtoFields.Of(file.MessageAt(file.PathOf(message))),
        _ => JsonFields.Of(((ParsedJsonSchema)schema).Root),
    };

    /// <summary>Returns the type that allows the values of all branches.</summary>
    public static FieldType Union(IReadOnlyList<FieldType> branches)
    {
        FieldType[] filled = [.. branches.Where(branch => branch.Cells.Length > 0)];
        FieldType all = filled is [var only]
            ? only
            : new([.. filled.SelectMany(branch => branch.Cells).OrderBy(cell => cell.Kind)]);
        return all with { IsNullable = branches.Any(branch => branch.IsNullable) };
    }
}
