using System.Globalization;
using KRaftSharp.Schemas.Text;

namespace KRaftSharp.Schemas.Avro;

/// <summary>The meaning that a logical type of Avro's specification gives to a stored number or to stored bytes.
/// </summary>
/// <remarks>Most libraries resolve only the types below, and then apply the reader's logical type. So after a change of
/// a decimal's scale from 2 to 4, they read a stored 12.50 as 0.1250.</remarks>
/// <param name="Precision">That of a decimal, or else 0.</param>
/// <param name="Scale">That of a decimal, or else 0.</param>
internal sealed record AvroMeaning(string Name, int Precision = 0, int Scale = 0)
{
    private const string Decimal = "decimal";
    private const string BigDecimal = "big-decimal";
    private const int UuidBytes = 16;
    private const int DurationBytes = 12;

    // The bytes of an amount mean nothing without their logical type. A plain long can well hold a timestamp.
    private bool IsAmount => Name is Decimal or BigDecimal;

    /// <summary>True for the name of a logical type in the specification.</summary>
    public static bool IsStandard(string name) =>
        name is Decimal or BigDecimal or "uuid" or "duration" || AvroTime.IsName(name);

    /// <summary>Returns null without a logical type, and for one that readers ignore because it is unknown or does not
    /// fit the type.</summary>
    public static AvroMeaning? Of(AvroType type) => (type.Properties.Get("logicalType") as string, type) switch
    {
        (Decimal, { Kind: AvroKind.Bytes or AvroKind.Fixed }) =>
            new(Decimal, Number(type, "precision") ?? int.MaxValue, Number(type, "scale") ?? 0),
        (BigDecimal, { Kind: AvroKind.Bytes }) => new(BigDecimal),
        ("uuid", { Kind: AvroKind.String } or { Kind: AvroKind.Fixed, Size: UuidBytes }) => new("uuid"),
        ("duration", { Kind: AvroKind.Fixed, Size: DurationBytes }) => new("duration"),
        ({ } name, _) when AvroTime.Of(type) is not null => new(name),
        _ => null,
    };

    /// <summary>True if a reader gets the value that the writer has meant, provided that it can read the type below.
    /// </summary>
    public static bool IsKept(AvroType reader, AvroType writer) => (Of(reader), Of(writer)) switch
    {
        ({ } read, { } written) =>
            read.Name == written.Name && read.Scale == written.Scale && read.Precision >= written.Precision,

        // An int that becomes a timestamp has held something else, such as seconds.
        ({ } added, null) => !added.IsAmount && reader.Kind == writer.Kind,
        (null, { } removed) => !removed.IsAmount,
        _ => true,
    };

    /// <summary>Names a type with its meaning, for a message.</summary>
    public static string Describe(AvroType type) => Of(type) switch
    {
        null => $"plain {type.Kind.Lower()}",
        { Name: Decimal } amount => $"decimal with precision {amount.Precision} and scale {amount.Scale}",
        var other => other.Name,
    };

    private static int? Number(AvroType type, string key) =>
        int.TryParse(JsonText.ScalarText(type.Properties.Get(key)), CultureInfo.InvariantCulture, out int number)
            ? number
            : null;
}
