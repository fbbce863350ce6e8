using System.Globalization;
using System.Numerics;

namespace KRaftSharp.Schemas.Text;

/// <summary>The value of a JSON number, <c>Digits * 10^Exponent</c>. It is the same for 10, 10.0 and 1e1.</summary>
/// <param name="Digits">Has no zero at either end, and is empty for zero.</param>
internal readonly record struct ExactNumber(int Sign, string Digits, long Exponent)
{
    private const double MaxExponent = 1e15;

    public bool IsInteger => Exponent >= 0;

    /// <summary>The number of digits before the decimal point.</summary>
    public long Magnitude => Digits.Length + Exponent;

    public static ExactNumber Parse(string text)
    {
        int end = text.AsSpan().IndexOfAny('e', 'E') is >= 0 and int mark ? mark : text.Length;
        double exponent = end < text.Length ? double.Parse(text.AsSpan(end + 1), CultureInfo.InvariantCulture) : 0;
        int decimals = text.IndexOf('.') is >= 0 and int point ? end - point - 1 : 0;
        string all = text[..end].Replace(".", "").TrimStart('-').TrimStart('0');
        string digits = all.TrimEnd('0');
        if (digits.Length == 0)
        {
            return new ExactNumber(0, "", 0);
        }

        long shift = (long)Math.Clamp(exponent, -MaxExponent, MaxExponent);
        return new ExactNumber(text[0] == '-' ? -1 : 1, digits, shift - decimals + all.Length - digits.Length);
    }

    public int CompareTo(ExactNumber other)
    {
        if (Sign != other.Sign)
        {
            return Sign - other.Sign;
        }

        int order = Magnitude.CompareTo(other.Magnitude);
        return Sign * (order != 0 ? order : string.CompareOrdinal(Digits, other.Digits));
    }

    /// <summary>Returns this times 10^scale, or null if that has a fraction or too many digits.</summary>
    public BigInteger? Scaled(int scale, int maxDigits) => this switch
    {
        { Sign: 0 } => BigInteger.Zero,
        _ when Exponent + scale < 0 || Magnitude + scale > maxDigits => null,
        _ => Sign * Unsigned() * BigInteger.Pow(10, (int)Exponent + scale),
    };

    /// <summary>True if this number is a whole multiple of the divisor. The time for the test can grow with the square
    /// of the number of digits.</summary>
    public bool IsMultipleOf(ExactNumber divisor)
    {
        if (Sign == 0 || divisor.Sign == 0 || Exponent < divisor.Exponent)
        {
            return Sign == 0;
        }

        BigInteger modulus = divisor.Unsigned();
        return Unsigned() * BigInteger.ModPow(10, Exponent - divisor.Exponent, modulus) % modulus == 0;
    }

    public override string ToString() =>
        string.Create(CultureInfo.InvariantCulture, $"{(Sign < 0 ? "-" : "")}0{Digits}E{Exponent}");

    private BigInteger Unsigned() => BigInteger.Parse(Digits, CultureInfo.InvariantCulture);
}
