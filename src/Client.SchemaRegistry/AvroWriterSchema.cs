using Avro;
using KRaftSharp.Schemas.Avro;
using KRaftSharp.Schemas.Text;

namespace KRaftSharp.Client.SchemaRegistry;

/// <summary>Parses a writer's schema for one reader.</summary>
/// <remarks>A plain long may become a timestamp in a later version, and the registry accepts that. Apache.Avro cannot
/// resolve a plain type with a logical one, so the writer's type gets or loses its logical type to match the reader's.
/// The stored bytes are the same.</remarks>
internal static class AvroWriterSchema
{
    private const string LogicalType = "logicalType";

    public static Schema For(Schema reader, string text) =>
        Schema.Parse(JsonText.Print(Align(JsonText.Parse(JsonInput.ToUtf8(text)), reader)));

    private static object? Align(object? written, Schema reader)
    {
        IList<Schema> readers = (reader as UnionSchema)?.Schemas ?? [reader];
        JsonMap type = written as JsonMap ?? new() { ["type"] = written };
        return type.Get("type") switch
        {
            List<object?> branches => branches.ConvertAll(branch => Align(branch, reader)),
            "record" when RecordOf(type, readers) is { } record => AlignFields(type, record),
            "array" when readers.OfType<ArraySchema>().FirstOrDefault() is { } array =>
                type.Set("items", Align(type["items"], array.ItemSchema)),
            "map" when readers.OfType<MapSchema>().FirstOrDefault() is { } map =>
                type.Set("values", Align(type["values"], map.ValueSchema)),
            "int" or "long" or "string" => AlignPrimitive(type, readers),
            _ => written,
        };
    }

    private static RecordSchema? RecordOf(JsonMap type, IList<Schema> readers)
    {
        RecordSchema[] records = [.. readers.OfType<RecordSchema>()];
        string name = AvroName.Of(type.String("name")!, "").Simple;
        return records is [var only] ? only : Array.Find(records, one => one.Name == name);
    }

    private static JsonMap AlignFields(JsonMap type, RecordSchema reader)
    {
        foreach (JsonMap field in type.Maps("fields"))
        {
            if (reader.TryGetFieldAlias(field.String("name"), out Field? target))
            {
                field["type"] = Align(field["type"], target.Schema);
            }
        }

        return type;
    }

    private static object AlignPrimitive(JsonMap type, IList<Schema> readers)
    {
        string kind = type.String("type")!;
        return (type.Get(LogicalType), readers.FirstOrDefault(one => one.Name == kind)) switch
        {
            (null, LogicalSchema added) => type.Set(LogicalType, added.LogicalTypeName),
            (not null, LogicalSchema) => type,

            // The reader's logical type has another type below it, as time-micros has after time-millis.
            (not null, null) when readers.OfType<LogicalSchema>().Any() => type,
            _ => kind,
        };
    }
}
