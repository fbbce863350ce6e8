using System.Collections;
using Avro;
using Avro.Generic;
using Avro.Specific;
using Avro.Util;
using Encoder = Avro.IO.Encoder;

namespace KRaftSharp.Client.SchemaRegistry;

/// <summary>Converts the values of <c>local-timestamp-millis</c> and <c>local-timestamp-micros</c>.</summary>
/// <remarks>By Avro's specification, they are the reading of a clock, without a time zone. Apache.Avro takes them for
/// instants, and shifts them by the zone of the machine. So in Tokyo, it would read a stored 12:00 as 21:00.</remarks>
internal static class AvroLocalTimes
{
    private static readonly Dictionary<string, LogicalType> InstantByName = new()
    {
        [LocalTimestampMillisecond.LogicalTypeName] = new TimestampMillisecond(),
        [LocalTimestampMicrosecond.LogicalTypeName] = new TimestampMicrosecond(),
    };

    public static DatumWriter<GenericRecord?> GenericWriter(Schema schema) => AreIn(schema)
        ? new GenericWriter<GenericRecord?>(new Generic(schema))
        : new GenericDatumWriter<GenericRecord?>(schema);

    public static DatumWriter<T> SpecificWriter<T>(Schema schema) =>
        AreIn(schema) ? new SpecificWriter<T>(new Specific(schema)) : new SpecificDatumWriter<T>(schema);

    /// <summary>Returns the value of .NET for a stored value of any logical type.</summary>
    public static object ValueOf(object stored, LogicalType type, LogicalSchema schema) =>
        InstantByName.TryGetValue(type.Name, out LogicalType? instant)
            ? DateTime.SpecifyKind((DateTime)instant.ConvertToLogicalValue(stored, schema), DateTimeKind.Unspecified)
            : type.ConvertToLogicalValue(stored, schema);

    // The writers that resolve their schema in advance are faster, but they have no hook for a logical value.
    private static bool AreIn(Schema schema) =>
        InstantByName.Keys.Any(name => schema.ToString().Contains(name, StringComparison.Ordinal));

    // Apache.Avro does not shift a time that is marked as UTC.
    private static object Unshifted(object value, LogicalSchema schema) =>
        value is DateTime time && InstantByName.ContainsKey(schema.LogicalTypeName)
            ? DateTime.SpecifyKind(time, DateTimeKind.Utc)
            : value;

    private sealed class Generic(Schema schema) : DefaultWriter(schema)
    {
        protected override void WriteLogical(LogicalSchema ls, object value, Encoder encoder) =>
            base.WriteLogical(ls, Unshifted(value, ls), encoder);

        // The base class takes only a dictionary of objects, while the other writers take any dictionary.
        protected override void WriteMap(MapSchema schema, object value, Encoder encoder) => base.WriteMap(
            schema,
            value is IDictionary map ? map.Keys.Cast<string>().ToDictionary(key => key, key => map[key]) : value,
            encoder);
    }

    private sealed class Specific(Schema schema) : SpecificDefaultWriter(schema)
    {
        protected override void WriteLogical(LogicalSchema ls, object value, Encoder encoder) =>
            base.WriteLogical(ls, Unshifted(value, ls), encoder);
    }
}
