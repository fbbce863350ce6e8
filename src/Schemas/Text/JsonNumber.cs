using System.Globalization;
using System.Text;

namespace KRaftSharp.Schemas.Text;

/// <summary>A JSON number as text. Its spelling is part of a schema's guid, so it follows Java's rules.</summary>
internal sealed record JsonNumber(string Text)
{
    private const int MaxLength = 1000;

    public bool IsInteger => !Text.AsSpan().ContainsAny(".eE");

    public double Value => double.Parse(Text, CultureInfo.InvariantCulture);

    /// <exception cref="FormatException">The number has too many digits.</exception>
    public static JsonNumber Read(ReadOnlySpan<byte> token) => token.Length <= MaxLength
        ? new JsonNumber(Encoding.UTF8.GetString(token))
        : throw new FormatException($"a number has more than {MaxLength} digits");

    /// <summary>Spells a number as Java's Double.toString does. Infinities and NaN become strings.</summary>
    public static object Of(double value)
    {
        string text = value.ToString("R", CultureInfo.InvariantCulture);
        if (!double.IsFinite(value))
        {
            return text;
        }

        if (value == 0 || Math.Abs(value) is >= 1e-3 and < 1e7)
        {
            return new JsonNumber(text.Contains('.') ? text : text + ".0");
        }

        (string sign, string digits, int scale) = new JsonNumber(text).Split();
        string fraction = digits[1..].TrimEnd('0').PadRight(1, '0');
        return new JsonNumber(FormattableString.Invariant($"{sign}{digits[0]}.{fraction}E{digits.Length - 1 - scale}"));
    }

    /// <summary>Spells a float by its own shortest digits, which keeps 0.1 from becoming 0.10000000149.</summary>
    public static object Of(float value) =>
        Of(double.Parse(value.ToString(CultureInfo.InvariantCulture), CultureInfo.InvariantCulture));

    /// <summary>Spells this number as Java's BigDecimal.toString does.</summary>
    public JsonNumber AsDecimal()
    {
        (string sign, string digits, int scale) = Split();
        sign = digits == "0" ? "" : sign;
        int exponent = digits.Length - 1 - scale;
        if (scale < 0 || exponent < -6)
        {
            string mantissa = digits.Length > 1 ? digits.Insert(1, ".") : digits;
            return new JsonNumber(FormattableString.Invariant($"{sign}{mantissa}E{exponent:+0;-0}"));
        }

        digits = digits.PadLeft(scale + 1, '0');
        return new JsonNumber(sign + (scale == 0 ? digits : digits.Insert(digits.Length - scale, ".")));
    }

    /// <summary>Returns the parts of <c>sign digits / 10^scale</c>.</summary>
    public (string Sign, string Digits, int Scale) Split()
    {
        string[] parts = Text.TrimStart('-').Split('e', 'E');
        short exponent = 0;
        if (parts.Length > 1 && !short.TryParse(parts[1], CultureInfo.InvariantCulture, out exponent))
        {
            throw new FormatException($"the exponent of {Text} is out of range");
        }

        string[] halves = parts[0].Split('.');
        return (Text[0] == '-' ? "-" : "", string.Concat(halves).TrimStart('0').PadLeft(1, '0'),
            (halves.Length > 1 ? halves[1].Length : 0) - exponent);
    }
}
