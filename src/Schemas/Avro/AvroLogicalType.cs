using System.Buffers.Text;

namespace KRaftSharp.Schemas.Avro;

/// <summary>The values that deserializers can convert to a logical type. A producer that writes microseconds into a
/// <c>timestamp-millis</c> makes a valid long, but Apache.Avro for .NET throws when it reads that as a date.</summary>
/// <param name="Min">The lowest number, or for bytes and text the lowest length.</param>
internal sealed record AvroLogicalType(string Name, long Min, long Max)
{
    private const int UuidLength = 36;

    public string Mismatch => $"it is not a valid {Name}";

    /// <summary>Returns null for a type whose values can all be read.</summary>
    public static AvroLogicalType? Of(AvroType type)
    {
        string name = type.Properties.Get("logicalType") as string ?? "";
        return (type.Kind, name) switch
        {
            (AvroKind.String, "uuid") => new(name, UuidLength, UuidLength),
            (AvroKind.Bytes, _) when AvroDecimal.Of(type) is not null => new(name, 1, AvroDecimal.MaxBytes),
            _ => AvroTime.Of(type) is { } time ? new(name, time.Min, time.Max) : null,
        };
    }

    public bool Holds(long numberOrLength) => numberOrLength >= Min && numberOrLength <= Max;

    /// <summary>True for a uuid in the one form that all languages read.</summary>
    public bool HoldsText(ReadOnlySpan<byte> text) =>
        Holds(text.Length) && Utf8Parser.TryParse(text, out Guid _, out _);
}
