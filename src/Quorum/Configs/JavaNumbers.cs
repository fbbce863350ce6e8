using System.Globalization;
using System.Text.RegularExpressions;

namespace KRaftSharp.Quorum.Configs;

/// <summary>Parses and formats numbers as Java does, for compatibility with Kafka's configs.</summary>
public static partial class JavaNumbers
{
    // Java omits the exponent in [0.001, 10,000,000). These are the matching positions of the decimal point.
    private const int PlainFrom = -2;
    private const int PlainTo = 7;

    /// <summary>Parses an integer with an optional sign. Accepts any Unicode decimal digits.</summary>
    public static bool TryParseInteger(string text, out long value)
    {
        if (long.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out value))
        {
            return true;
        }

        if (!text.Any(c => !char.IsAscii(c) && char.IsDigit(c)))
        {
            return false;
        }

        string ascii = string.Concat(text.Select(c => char.IsDigit(c) ? (char)('0' + char.GetNumericValue(c)) : c));
        return long.TryParse(ascii, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out value);
    }

    /// <summary>Parses NaN, Infinity, or a decimal or hexadecimal (0x1.8p-1) number with an optional suffix d or
    /// f.</summary>
    public static bool TryParseDouble(string text, out double value)
    {
        string unsigned = text.TrimStart('+', '-');
        if (unsigned is "NaN" or "Infinity")
        {
            double infinity = text[0] == '-' ? double.NegativeInfinity : double.PositiveInfinity;
            value = unsigned == "NaN" ? double.NaN : infinity;
            return text.Length - unsigned.Length <= 1;
        }

        if (HexadecimalForm().Match(text) is { Success: true } hexadecimal)
        {
            value = ReadHexadecimal(hexadecimal);
            return true;
        }

        string number = text.Length > 1 && text[^1] is 'd' or 'D' or 'f' or 'F' ? text[..^1] : text;
        return double.TryParse(
                number,
                NumberStyles.AllowLeadingSign | NumberStyles.AllowDecimalPoint | NumberStyles.AllowExponent,
                CultureInfo.InvariantCulture, out value)
            && (char.IsAsciiDigit(unsigned[0]) || unsigned[0] == '.');
    }

    // The digits are added up in a double, so any digits beyond its precision have no effect.
    private static double ReadHexadecimal(Match match)
    {
        double value = 0, scale = 1;
        foreach (char digit in match.Groups["whole"].Value)
        {
            value = (value * 16) + Convert.ToInt32(digit.ToString(), 16);
        }

        foreach (char digit in match.Groups["part"].Value)
        {
            scale /= 16;
            value += scale * Convert.ToInt32(digit.ToString(), 16);
        }

        double exponent = double.Parse(match.Groups["exponent"].Value, CultureInfo.InvariantCulture);
        return Math.ScaleB(match.Groups["sign"].Value == "-" ? -value : value, (int)Math.Clamp(exponent, -9999, 9999));
    }

    [GeneratedRegex(
        @"\A(?<sign>[-+]?)0[xX](?=\.?[0-9a-fA-F])(?<whole>[0-9a-fA-F]*)\.?(?<part>[0-9a-fA-F]*)"
        + @"[pP](?<exponent>[-+]?[0-9]+)[dDfF]?\z",
        RegexOptions.CultureInvariant)]
    private static partial Regex HexadecimalForm();

    /// <summary>Returns the shortest round-trip text with at least one fractional digit: 1.0, 0.05, 1.0E-4.</summary>
    public static string Write(double value)
    {
        if (!double.IsFinite(value))
        {
            return value.ToString(CultureInfo.InvariantCulture); // NaN, Infinity or -Infinity
        }

        string[] parts = Math.Abs(value).ToString("R", CultureInfo.InvariantCulture).Split('E');
        string[] mantissa = parts[0].Split('.');
        string digits = string.Concat(mantissa).TrimStart('0');
        int leadingZeros = string.Concat(mantissa).Length - digits.Length;
        int exponent = parts.Length > 1 ? int.Parse(parts[1], CultureInfo.InvariantCulture) : 0;
        return (double.IsNegative(value) ? "-" : "")
            + Write(digits.TrimEnd('0'), mantissa[0].Length + exponent - leadingZeros);
    }

    /// <param name="digits">The digits without leading or trailing zeros. Empty for zero.</param>
    /// <param name="point">The number of digits before the decimal point. Can be negative.</param>
    private static string Write(string digits, int point)
    {
        if (digits.Length == 0)
        {
            return "0.0";
        }

        if (point is < PlainFrom or > PlainTo)
        {
            return $"{digits[0]}.{(digits.Length > 1 ? digits[1..] : "0")}E{point - 1}";
        }

        string whole = point <= 0 ? "0" : digits[..Math.Min(point, digits.Length)].PadRight(point, '0');
        string rest = point <= 0 ? new string('0', -point) + digits : digits[Math.Min(point, digits.Length)..];
        return $"{whole}.{(rest.Length > 0 ? rest : "0")}";
    }
}
