using System.Globalization;
using System.Numerics;
using KRaftSharp.Schemas.Text;

namespace KRaftSharp.Schemas.Avro;

/// <summary>The logical type decimal, which is a number in JSON.</summary>
/// <param name="Size">The size of a fixed type, or null for bytes.</param>
internal readonly record struct AvroDecimal(int Precision, int Scale, int? Size)
{
    public const int MaxBytes = 400;

    private const int MaxDigits = 900;

    /// <summary>Returns the decimal that a type describes. Returns null for another type, and for a decimal whose
    /// precision, scale or size is invalid or too large. The caller then treats the value as plain bytes.</summary>
    public static AvroDecimal? Of(AvroType type)
    {
        if (type is not ({ Kind: AvroKind.Bytes } or { Kind: AvroKind.Fixed, Size: > 0 and <= MaxBytes })
            || type.Properties.Get("logicalType") is not "decimal")
        {
            return null;
        }

        (int precision, int scale) = (Property("precision", MaxDigits), Property("scale", 0));
        return precision is > 0 and <= MaxDigits && scale is >= 0 and <= MaxDigits
            ? new AvroDecimal(precision, scale, type.Kind == AvroKind.Fixed ? type.Size : null)
            : null;

        int Property(string key, int usual) => JsonText.ScalarText(type.Properties.Get(key)) switch
        {
            null => usual,
            var text => int.TryParse(text, CultureInfo.InvariantCulture, out int number) ? number : -1,
        };
    }

    public JsonNumber ToJson(ReadOnlySpan<byte> bytes) => bytes.Length <= MaxBytes
        ? new JsonNumber($"{JsonText.ScalarText(new BigInteger(bytes, isBigEndian: true))}E-{Scale}").AsDecimal()
        : throw new FormatException($"the decimal has more than {MaxBytes} bytes");

    /// <summary>Returns null if the type cannot hold the number exactly.</summary>
    public byte[]? ToBytes(ExactNumber number)
    {
        if (number.Scaled(Scale, Precision)?.ToByteArray(isBigEndian: true) is not { } bytes || bytes.Length > Size)
        {
            return null;
        }

        byte padding = number.Sign < 0 ? byte.MaxValue : byte.MinValue;
        return [.. Enumerable.Repeat(padding, (Size ?? bytes.Length) - bytes.Length), .. bytes];
    }
}
