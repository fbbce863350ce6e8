using System.Globalization;
using System.Numerics;
using Avro;
using Avro.Generic;
using Avro.Specific;
using KRaftSharp.Schemas.Avro;
using Decoder = Avro.IO.Decoder;

namespace KRaftSharp.Client.SchemaRegistry;

/// <summary>Reads a value whose logical type differs between the writer's and the reader's schema. The value keeps its
/// meaning, or the read fails.</summary>
/// <remarks>Apache.Avro gives the writer's digits the reader's scale, so it would read a stored 12.50 as 0.1250. It
/// also takes an instant for a local time, and a time of day for a timestamp.</remarks>
internal static class AvroLogicalValues
{
    public static DatumReader<GenericRecord> GenericReader(Schema writer, Schema reader) =>
        new GenericReader<GenericRecord>(new Generic(writer, reader));

    public static DatumReader<T> SpecificReader<T>(Schema writer, Schema reader) =>
        new SpecificReader<T>(new Specific(writer, reader));

    private static object Read(
        DefaultReader source, object reuse, LogicalSchema writer, LogicalSchema reader, Decoder decoder)
    {
        string written = writer.LogicalTypeName;
        string wanted = reader.LogicalTypeName;
        if (written == wanted || !(AvroMeaning.IsStandard(written) || AvroMeaning.IsStandard(wanted)))
        {
            object stored = source.Read(reuse, writer.BaseSchema, reader.BaseSchema, decoder);
            object value = AvroLocalTimes.ValueOf(stored, writer.LogicalType, reader);
            return value is Avro.AvroDecimal amount ? Rescale(amount, ScaleOf(writer)) : value;
        }

        // Milliseconds and microseconds of one kind of time become the same type of .NET.
        return WithoutUnit(written) == WithoutUnit(wanted)
            ? AvroLocalTimes.ValueOf(
                source.Read(null, writer.BaseSchema, writer.BaseSchema, decoder), writer.LogicalType, writer)
            : throw new FormatException($"a value of the logical type {written} cannot be read as {wanted}");
    }

    private static string WithoutUnit(string name) => name.Replace("-micros", "-millis", StringComparison.Ordinal);

    private static int ScaleOf(LogicalSchema schema) =>
        int.Parse(schema.GetProperty("scale") ?? "0", CultureInfo.InvariantCulture);

    /// <param name="read">The stored digits, with the reader's scale.</param>
    private static Avro.AvroDecimal Rescale(Avro.AvroDecimal read, int storedScale)
    {
        BigInteger factor = BigInteger.Pow(10, Math.Abs(read.Scale - storedScale));
        if (read.Scale >= storedScale)
        {
            return new(read.UnscaledValue * factor, read.Scale);
        }

        (BigInteger digits, BigInteger lost) = BigInteger.DivRem(read.UnscaledValue, factor);
        return lost.IsZero
            ? new(digits, read.Scale)
            : throw new FormatException(
                $"a decimal with the scale {storedScale} has more digits than the reader's scale {read.Scale} holds");
    }

    private sealed class Generic(Schema writer, Schema reader) : DefaultReader(writer, reader)
    {
        protected override object ReadLogical(
            object reuse, LogicalSchema writerSchema, Schema readerSchema, Decoder d) =>
            AvroLogicalValues.Read(this, reuse, writerSchema, (LogicalSchema)readerSchema, d);
    }

    private sealed class Specific(Schema writer, Schema reader) : SpecificDefaultReader(writer, reader)
    {
        protected override object ReadLogical(
            object reuse, LogicalSchema writerSchema, Schema readerSchema, Decoder d) =>
            AvroLogicalValues.Read(this, reuse, writerSchema, (LogicalSchema)readerSchema, d);
    }
}
